/** Finds the faults that met a call or its node. Only these may be named for a violation: nearness in time is no evidence. */

import type { HistoryEntry, Operation } from '../../checker/history.ts';
import type { Fault } from '../facts/faults.ts';
import { overlaps, type Span } from '../facts/spans.ts';
import type { FaultRecord } from '../interfaces/result.ts';

/** The nodes and the client of a call or a finding. Without a node, any one may have taken part. */
export interface Place {
  readonly nodes: readonly number[];
  readonly client?: HistoryEntry['client'];
}

export function placeOf({ invoke, completion }: Operation): Place {
  const node = completion?.node ?? invoke.node;
  return { nodes: node === undefined ? [] : [node], client: invoke.client };
}

/** A fault of a link reaches both of its ends. One that names no node, such as the stop of a service, reaches all, as does one of a worker. */
function reaches({ nodes, injections, isMissed, isInBackground }: Fault, place: Place): boolean {
  const isOfLinks = injections.every((one) => 'from' in one || one.action === 'break');
  // A power loss that could lose nothing has still stopped its victim.
  if (isMissed === true && isOfLinks && nodes.length > 0) return false;
  if (isInBackground === true) return true;
  const clients = injections.flatMap((one) => ('client' in one ? one.client : []));
  if (clients.length > 0) return place.client === undefined || clients.includes(place.client);
  const ends = [
    ...nodes,
    ...injections.flatMap((one) => ('from' in one ? [one.from, one.to] : [])),
  ];
  return ends.length * place.nodes.length === 0 || place.nodes.some((one) => ends.includes(one));
}

/** A fault acts from its request on, because its injector returns later. */
export function faultsThatMet(
  faults: readonly Fault[],
  place: Place,
  span: Span,
): readonly Fault[] {
  return faults.filter(
    (fault) =>
      overlaps({ from: fault.requested, until: fault.held.until }, span) && reaches(fault, place),
  );
}

const SLOW_NS = 5e6;

/** A fault whose injection was slow is dated by its request. */
export const beginningOf = ({ requested, applied = requested }: FaultRecord): number =>
  applied - requested > SLOW_NS ? requested : applied;
