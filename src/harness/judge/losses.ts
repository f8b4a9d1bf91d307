/**
 * Relates lost writes to the faults of a run. A fault loses writes that were acknowledged before it or during it, so the
 * last lost write points at it. This is nearness in time, and no proof of a cause.
 */

import { counted, formatCount } from '../../base/counted.ts';
import {
  formatTime,
  type HistoryEntry,
  type Loss,
  serversOf,
} from '../../checker/doors/results.ts';
import { type Fault, faultsIn } from '../facts/faults.ts';
import type { FaultRecord } from '../interfaces/result.ts';

/** A fault that follows a write so closely is named even if another one was open. */
const SOON_NS = 1e9;

/** The times of the acknowledgements, ascending. */
export function timesOfLoss(
  { entries }: Loss,
  history: readonly HistoryEntry[],
): readonly number[] {
  const times = new Map(history.map(({ index, time }) => [index, time] as const));
  return entries.flatMap((index) => times.get(index) ?? []).sort((a, b) => a - b);
}

/** The newest fault that was held at that time, and the next one. If there is neither, the last one of the run. */
export function faultsNear(time: number, faults: readonly Fault[]): readonly Fault[] {
  const all = faults
    .filter(({ isMissed }) => isMissed !== true)
    .sort((a, b) => a.applied - b.applied);
  const open = all.findLast(({ held }) => held.from < time && time <= held.until);
  const next = all.find(({ applied }) => applied >= time);
  const isSoon = next !== undefined && next.applied - time <= SOON_NS;
  // A deposed leader may acknowledge writes until it hears of the heal.
  const recent = all.findLast(({ healed = time }) => healed < time && time - healed <= SOON_NS);
  const earlier =
    open ?? (isSoon && next.applied - time < time - (recent?.healed ?? 0) ? undefined : recent);
  if (earlier !== undefined) return isSoon ? [earlier, next] : [earlier];
  return next === undefined ? all.slice(-1) : [next];
}

/** A fault of clients has no servers. */
export const faultName = ({ kind, nodes }: FaultRecord): string =>
  nodes.length === 0 ? kind : `${kind} of ${serversOf(nodes)}`;

export function amountOfLoss({ lost, acknowledged, isPartial }: Loss): string {
  const where = isPartial === true ? ' on at least one node' : '';
  return `${formatCount(lost)} of ${formatCount(acknowledged)} acknowledged writes ${lost === 1 ? 'is' : 'are'} lost${where}`;
}

/** The message of a finding without its own count of the loss, to follow `lossHeadline`. */
export function lossExample(message: string): string {
  return message.replace(/^[\d,]+ of [\d,]+ \w+ lost(?: (on .+?))?[;:] /, (_, where?: string) =>
    where === undefined ? '' : `${where}, `,
  );
}

/** `129 of 369 acknowledged writes are lost, the last one written 0.012 s before kill of server 1 (at 4.940 s)` */
export function lossHeadline(
  loss: Loss,
  history: readonly HistoryEntry[],
  faults: readonly FaultRecord[],
): string {
  const last = timesOfLoss(loss, history).at(-1);
  if (last === undefined) return amountOfLoss(loss);
  const near = faultsNear(last, faultsIn({ history, faults })).map((fault) => {
    const { applied, healed = last } = fault;
    const name = `${faultName(fault)} (at ${formatTime(applied)})`;
    if (last <= applied) return `${formatTime(applied - last)} before ${name}`;
    return last <= healed
      ? `during ${name}`
      : `${formatTime(last - healed)} after the end of ${faultName(fault)} (at ${formatTime(healed)})`;
  });
  if (near.length === 0) return `${amountOfLoss(loss)}, without any fault`;
  return `${amountOfLoss(loss)}, ${loss.entries.length === 1 ? '' : 'the last one '}written ${near.join(' and ')}`;
}

const FAULTS_SAID_MAX = 4;

/** When the lost writes were acknowledged, and how many of them near each fault. */
export function spreadOfLoss(times: readonly number[], faults: readonly Fault[]): string {
  const counts = new Map<Fault, number>();
  for (const time of times) {
    const fault = faultsNear(time, faults).at(-1);
    if (fault !== undefined) counts.set(fault, (counts.get(fault) ?? 0) + 1);
  }
  const [first, last] = [times[0], times.at(-1)].map((time = 0) => formatTime(time));
  const when = `the lost data was acknowledged ${first === last ? `at ${last}` : `between ${first} and ${last}`}`;
  if (counts.size === 0) return `${when}; no fault was injected in this run`;
  const said = [...counts]
    .sort(([, a], [, b]) => b - a)
    .slice(0, FAULTS_SAID_MAX)
    .map(
      ([fault, count]) =>
        `${formatCount(count)} near ${faultName(fault)} (at ${formatTime(fault.applied)})`,
    );
  if (counts.size > said.length)
    said.push(`the rest near ${counted(counts.size - said.length, 'other fault')}`);
  return `${when}: ${said.join('; ')}`;
}
