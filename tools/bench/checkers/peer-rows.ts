/** The generated histories on which `umpire check` is compared with porcupine. */
import { closeSync, openSync, writeSync } from 'node:fs';
import { prngStream } from '../../../src/base/prng.ts';
import type { HistoryEvent } from '../../../src/checker/history/builder.ts';
import {
  longHistory,
  type Shape,
} from '../../../test/unit/checker/linearizability/long-histories.ts';
import { subjects } from '../../../test/unit/checker/linearizability/objects.ts';
import { scaled } from '../scale.ts';

export interface PeerRow {
  /** The name of the object that generates the history. */
  readonly subject: string;
  readonly model: string;
  readonly options: Readonly<Record<string, unknown>>;
  readonly shape: Shape;
  readonly isEdn?: boolean;
}

const USUAL: Shape = { operations: 100_000, clients: 10, unanswered: 0, keys: 100 };
/** Clients that wait for the locks of several keys could wait for each other. */
const ONE_OBJECT: Shape = { operations: 20_000, clients: 5, unanswered: 0 };
/** Each read returns all elements of its key. */
const SHORT_LISTS: Shape = { ...USUAL, keys: 1000 };

const row = (
  subject: string,
  model: string,
  options: PeerRow['options'] = {},
  shape: Shape = USUAL,
): PeerRow => ({ subject, model, options, shape });

const cas = (shape: Shape): PeerRow =>
  row('cas-register, failed cas without effect', 'cas-register', { init: 0 }, shape);

export const peerRows: readonly PeerRow[] = [
  cas({ operations: 1000, clients: 5, unanswered: 0 }),
  cas(ONE_OBJECT),
  cas({ operations: 10_000, clients: 20, unanswered: 0 }),
  cas({ operations: 10_000, clients: 10, unanswered: 50 }),
  cas(USUAL),
  { ...cas(USUAL), isEdn: true },
  cas({ ...USUAL, lie: 'near' }),
  cas({ ...USUAL, unanswered: 10 }),
  cas({ ...USUAL, unanswered: 100 }),
  cas({ ...USUAL, clients: 100 }),
  cas({ ...USUAL, operations: 1_000_000, keys: 1000 }),
  row('register, unique values', 'register', { init: 0 }),
  row('register, unique values', 'register', { init: 0 }, { ...USUAL, lie: 'stale' }),
  row('multi-register', 'multi-register', { init: { x: 0, y: 0 } }),
  row('counter, amounts', 'counter'),
  row('counter, amounts', 'counter', {}, { ...USUAL, unanswered: 10, lie: 'stale' }),
  row('sequence', 'sequence'),
  row('queue', 'queue'),
  row('queue', 'queue', {}, { ...USUAL, unanswered: 10, lie: 'stale' }),
  row('stack', 'stack'),
  row('priority queue', 'priority-queue'),
  row('set', 'set'),
  row('grow-only set', 'grow-only-set', {}, SHORT_LISTS),
  row('append list', 'append-list', {}, SHORT_LISTS),
  row('kv', 'kv'),
  row('mutex', 'mutex', {}, ONE_OBJECT),
  row('semaphore', 'semaphore', { permits: 2 }, ONE_OBJECT),
  row('shared lock', 'shared-lock', {}, ONE_OBJECT),
  row('fenced lock', 'fenced-lock', {}, ONE_OBJECT),
];

export function titleOf({ model, shape, isEdn }: PeerRow): string {
  const { operations, clients, keys, unanswered, lie } = shape;
  const parts = [
    `\`${model}\``,
    `${operations.toLocaleString('en')} operations`,
    `${clients} clients`,
    keys !== undefined && `${keys} keys`,
    unanswered > 0 && `${unanswered / 10} % unanswered`,
    lie !== undefined && 'a wrong response',
    isEdn === true && 'EDN',
  ];
  return parts.filter((part) => part !== false).join(', ');
}

function ednOf({ process, type, f, key, value, time }: HistoryEvent): string {
  const text = JSON.stringify(value).replaceAll(',', ' ').replaceAll('null', 'nil');
  return `{:process ${process}, :type :${type}, :f :${f}, :key ${key}, :value ${text}, :time ${time}}`;
}

const LINES_PER_WRITE = 10_000;

export function writeHistory(path: string, { subject, shape, isEdn }: PeerRow, seed: string): void {
  const object = subjects.find(({ name }) => name === subject);
  if (object === undefined) throw new Error(`there is no object ${subject}`);
  const sized = { ...shape, operations: scaled(shape.operations, 30) };
  const file = openSync(path, 'w');
  const lines: string[] = [];
  let time = 0;
  for (const { process, type, f, key, value = null } of longHistory(
    object,
    prngStream(seed, subject),
    sized,
  )) {
    time += 12_345;
    const event = { process, type, f, key, value, time };
    lines.push(`${isEdn === true ? ednOf(event) : JSON.stringify(event)}\n`);
    if (lines.length === LINES_PER_WRITE) writeSync(file, lines.splice(0).join(''));
  }
  writeSync(file, lines.join(''));
  closeSync(file);
}
