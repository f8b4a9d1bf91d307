/**
 * The writer's side of the shared edit log, after the QuorumJournalManager of HDFS. A writer asks each of three journals
 * and goes on with the answers of two. Before it may write, it takes a new epoch, which fences earlier writers, and
 * recovers the newest segment: all journals must agree on its end.
 */

import { zk } from '../../src/client/core/zk.ts';
import type { Service } from '../../src/harness/interfaces/world.ts';
import type { Program } from '../../src/program/program.ts';
import type { Draft } from '../shared/operations.ts';
import {
  Journal,
  type JournalAnswer,
  type JournalRequest,
  type LogSegment,
  type Promised,
  type SegmentState,
} from './journal.ts';

const journalNames = ['journal-1', 'journal-2', 'journal-3'] as const;
type JournalName = (typeof journalNames)[number];
const MAJORITY = 2;

/** The first edit of each segment. It only marks the beginning. */
export const SEGMENT_START = '';

/**
 * Journals that are silent to one client for a while. Either the request does not reach the journal, or it does, and only
 * the answer gets lost.
 */
export type Silence = Readonly<Partial<Record<JournalName, 'request' | 'answer'>>>;

/** A writer that may write: its epoch, its open segment, and the next transaction id. */
export interface Writer {
  readonly epoch: number;
  readonly segment: number;
  readonly txid: number;
}

export interface RecoveredLog {
  readonly epoch: number;
  /** The next transaction id. */
  readonly txid: number;
}

/** The journals as services of a workload. They can reach each other at all times. */
export function journalServices(): readonly (readonly [string, Service])[] {
  const journals: Journal[] = [];
  return journalNames.map((name) => {
    const journal = new Journal(journals);
    journals.push(journal);
    const answer: Service = (value) => {
      const { request, lost } = value as { request: JournalRequest; lost?: 'request' | 'answer' };
      const answered = lost === 'request' ? undefined : journal.answer(request);
      return lost === 'answer' ? undefined : answered;
    };
    return [name, answer];
  });
}

/** Picks the silence of the next operations of a client. */
export function drawSilence(prng: Draft['prng']): Silence {
  const silent = prng.pick(journalNames);
  const lost = (): 'request' | 'answer' => prng.pick(['request', 'answer'] as const);
  const one: Silence = { [silent]: lost() };
  // Without a majority the writer must give up.
  return prng.chance(100) ? { ...one, [prng.pick(journalNames)]: lost() } : one;
}

interface Answers {
  /** By the index of the journal. */
  readonly granted: ReadonlyMap<number, JournalAnswer>;
  readonly refused: number;
}

function* askJournals(request: JournalRequest, silence: Silence): Program<Answers> {
  const granted = new Map<number, JournalAnswer>();
  let refused = 0;
  for (const [index, name] of journalNames.entries()) {
    const lost = silence[name];
    const value = lost === undefined ? { request } : { request, lost };
    const answer = (yield* zk.external(name, value)) as JournalAnswer | undefined;
    if (answer?.refused !== undefined) refused++;
    else if (answer !== undefined) granted.set(index, answer);
  }
  return { granted, refused };
}

/** The answers of a majority, or undefined. */
function* askMajority(
  request: JournalRequest,
  silence: Silence,
): Program<Answers['granted'] | undefined> {
  const { granted } = yield* askJournals(request, silence);
  return granted.size >= MAJORITY ? granted : undefined;
}

/** Fences all earlier writers and recovers the log. Returns undefined without a majority. */
export function* recoverLog(name: string, silence: Silence): Program<RecoveredLog | undefined> {
  const states = yield* askMajority({ ask: 'state' }, silence);
  if (states === undefined) return undefined;
  const epoch = 1 + Math.max(...[...states.values()].map(({ promised }) => promised?.epoch ?? 0));
  const promises = yield* askMajority({ ask: 'new-epoch', epoch, name }, silence);
  if (promises === undefined) return undefined;
  const segment = Math.max(...[...promises.values()].map(({ lastSegment = 0 }) => lastSegment));
  if (segment === 0) return { epoch, txid: 1 };
  const prepared = yield* askMajority({ ask: 'prepare-recovery', epoch, segment }, silence);
  if (prepared === undefined) return undefined;
  const best = bestOf(prepared);
  // Its writer had begun the segment on a minority of the journals only.
  if (best === undefined) return { epoch, txid: segment };
  const { from, end } = best;
  const accept = { ask: 'accept-recovery', epoch, segment, end, from } as const;
  if ((yield* askMajority(accept, silence)) === undefined) return undefined;
  const finalized = yield* askMajority({ ask: 'finalize', epoch, segment, end }, silence);
  return finalized === undefined ? undefined : { epoch, txid: end + 1 };
}

/** A finalized segment wins, then the newest epoch, then the longest segment. */
function bestOf(
  prepared: Answers['granted'],
): { readonly from: number; readonly end: number } | undefined {
  const found = [...prepared].flatMap(([from, { recovery }]) =>
    recovery === undefined ? [] : [{ from, ...recovery }],
  );
  const rank = ({ isFinalized, seenEpoch, end }: SegmentState): readonly number[] => [
    Number(isFinalized),
    seenEpoch,
    end,
  ];
  return found.sort((one, other) => {
    const [a, b] = [rank(one), rank(other)];
    const differs = a.findIndex((value, index) => value !== b[index]);
    return differs < 0 ? 0 : (b[differs] ?? 0) - (a[differs] ?? 0);
  })[0];
}

/** Makes the NameNode `name` the writer. Returns undefined without a majority. */
export function* openLog(name: string, silence: Silence): Program<Writer | undefined> {
  const recovered = yield* recoverLog(name, silence);
  return recovered === undefined ? undefined : yield* startSegment(recovered, silence);
}

function* startSegment(
  { epoch, txid }: RecoveredLog,
  silence: Silence,
): Program<Writer | undefined> {
  const start = { ask: 'start-segment', epoch, segment: txid } as const;
  if ((yield* askMajority(start, silence)) === undefined) return undefined;
  const writer = { epoch, segment: txid, txid };
  const { outcome } = yield* writeEdit(writer, SEGMENT_START, silence);
  return outcome === 'committed' ? { ...writer, txid: txid + 1 } : undefined;
}

/** Ends the segment and begins another one. Returns undefined without a majority. */
export function* rollLog(writer: Writer, silence: Silence): Program<Writer | undefined> {
  const { epoch, segment, txid } = writer;
  const finalize = { ask: 'finalize', epoch, segment, end: txid - 1 } as const;
  if ((yield* askMajority(finalize, silence)) === undefined) return undefined;
  return yield* startSegment(writer, silence);
}

export interface Written {
  /**
   * `refused`: all journals have refused the edit, so no recovery can find it. `unknown`: a later recovery may find it or
   * not. After both the writer must not go on.
   */
  readonly outcome: 'committed' | 'refused' | 'unknown';
  /** The newest epoch that a majority had promised when they took the edit. It must be that of the writer. */
  readonly promised?: Promised;
}

/** Writes one edit under the writer's next transaction id. */
export function* writeEdit(
  { epoch, segment, txid }: Writer,
  edit: string,
  silence: Silence,
): Program<Written> {
  const request = { ask: 'write', epoch, segment, txid, edit } as const;
  const { granted, refused } = yield* askJournals(request, silence);
  const promises = [...granted.values()].flatMap(({ promised }) => promised ?? []);
  const promised = promises.sort((a, b) => b.epoch - a.epoch)[MAJORITY - 1];
  if (promised !== undefined) return { outcome: 'committed', promised };
  return { outcome: refused === journalNames.length ? 'refused' : 'unknown' };
}

/**
 * The finalized segments of all journals, in order. Each one is there once, unless journals have different edits in it.
 */
export function* readLog(): Program<readonly LogSegment[]> {
  const { granted } = yield* askJournals({ ask: 'read' }, {});
  const segments = new Map<string, LogSegment>();
  for (const segment of [...granted.values()].flatMap((answer) => answer.segments ?? [])) {
    segments.set(JSON.stringify(segment), segment);
  }
  return [...segments.values()].sort((a, b) => a.first - b.first);
}
