/** The two formats in which recordings up to 0.1.0 kept messages. They are converted to a message trace. */

import { hasTag } from '../../interfaces/fault-kind.ts';
import type { FaultRecord } from '../../interfaces/result.ts';
import {
  clientEndpoint,
  type MessageTrace,
  type TracedCut,
  type TracedMessage,
} from '../../messages/message-trace.ts';
import { faultKinds } from '../../nemesis/faults.ts';

type WithEnds<Item, End> = Readonly<Omit<Item, 'from' | 'to'> & { from: End; to: End }>;

export interface Film {
  readonly fromUs: number;
  readonly toUs: number;
  /** A node has its number, and a client has −1 − its number. */
  readonly flights: readonly WithEnds<Omit<TracedMessage, 'text'> & { message: string }, number>[];
}

export interface ProgramFilm {
  readonly toUs: number;
  /** The names of the test's machine and of the nodes' machines. All other machines belong to services. */
  readonly programs: readonly string[];
  readonly messages: readonly WithEnds<Omit<TracedMessage, 'dueUs'>, string>[];
  readonly cuts: readonly WithEnds<TracedCut, string>[];
  readonly omitted: number;
}

const mapEnds =
  <From, To>(convert: (end: From) => To) =>
  <Item extends { from: From; to: From }>(item: Item): WithEnds<Item, To> => ({
    ...item,
    from: convert(item.from),
    to: convert(item.to),
  });

/** A film has no cuts. They are those of the partitions with two sides, by the names that these releases stored. */
export function fromFilm(film: Film, faults: readonly FaultRecord[], nodes: number): MessageTrace {
  const all = Array.from({ length: nodes }, (_, index) => index + 1);
  const cuts = faults.flatMap(({ kind, nodes: side, applied, healed }) => {
    if (applied === undefined || !hasTag(faultKinds.get(kind), 'two-sided')) return [];
    const times = { fromUs: applied / 1000, toUs: healed === undefined ? null : healed / 1000 };
    const others = all.filter((node) => !side.includes(node));
    return side.flatMap((from) => others.map((to) => ({ from, to, ...times })));
  });
  const messages = film.flights
    .map(mapEnds((end: number) => (end < 0 ? clientEndpoint(-1 - end) : end)))
    .map(({ message, ...rest }) => ({ ...rest, text: message }));
  const nodeNames = all.map((node) => `server ${node}`);
  return { fromUs: film.fromUs, toUs: film.toUs, nodeNames, messages, cuts, omitted: 0 };
}

export function fromProgramFilm({ programs, messages, cuts, ...rest }: ProgramFilm): MessageTrace {
  const convert = mapEnds((name: string) =>
    programs.indexOf(name) > 0 ? programs.indexOf(name) : name,
  );
  return {
    ...rest,
    fromUs: 0,
    nodeNames: programs.slice(1).map((_, index) => `node ${index + 1}`),
    messages: messages.map((one) => convert({ ...one, dueUs: one.arrivedUs ?? one.sentUs })),
    cuts: cuts.map(convert),
  };
}
