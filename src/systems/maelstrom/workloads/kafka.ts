/** `kafka`: a log for each key, with committed offsets. Each client remembers how far it has read. */

import { addNumbers, type Exact } from '../../../checker/history/numbers.ts';
import { checkKafka } from '../../../checker/jepsen/kafka/check.ts';
import type { Program } from '../../../client/core/program.ts';
import type { OperationContext } from '../../../harness/interfaces/workload.ts';
import { judging } from '../checks/operations.ts';
import { ask } from '../system.ts';
import type { Definition } from './definition.ts';

type Offsets = Readonly<Record<string, Exact>>;
type Records = Readonly<Record<string, readonly (readonly [offset: Exact, value: unknown])[]>>;
type Memory = OperationContext['memory'];

const keysOf = (count: number): string[] => Array.from({ length: count }, (_, key) => `${key}`);

/** The next offset of each key that this client reads. */
const positionsIn = (memory: Memory): Offsets => (memory.get('positions') ?? {}) as Offsets;

function* poll(offsets: Offsets): Program<{ readonly records: Records; readonly next: Offsets }> {
  const { msgs } = yield* ask('kafka', { type: 'poll', offsets });
  const records = msgs as Records;
  const next = Object.entries(records).flatMap(([key, found]) => {
    const last = found.at(-1);
    return last === undefined ? [] : [[key, addNumbers(last[0], 1)] as const];
  });
  return { records, next: { ...offsets, ...Object.fromEntries(next) } };
}

/** Polls until nothing new comes. */
function* readToEnd(start: Offsets): Program<Records> {
  const all: Record<string, Records[string]> = {};
  for (let offsets = start; ;) {
    const { records, next } = yield* poll(offsets);
    for (const [key, found] of Object.entries(records)) all[key] = [...(all[key] ?? []), ...found];
    if (Object.keys(next).every((key) => next[key] === offsets[key])) return all;
    offsets = next;
  }
}

export const kafka: Definition = {
  name: 'kafka',
  title: 'A log for each key, which clients read starting at their committed offsets',
  draw(prng, { keyCount }) {
    const keys = keysOf(keyCount);
    let next = 0;
    return () => {
      const dice = prng.int(1, 100);
      if (dice <= 45) return { f: 'send', key: prng.pick(keys), value: next++ };
      if (dice <= 85) return { f: 'poll' };
      if (dice <= 93) return { f: 'commit_offsets' };
      const some = prng.shuffle(keys).slice(0, prng.int(1, keyCount));
      return { f: dice <= 97 ? 'assign' : 'list_committed_offsets', value: some };
    };
  },
  operations: {
    send: {
      request: ({ key, value }) => ({ type: 'send', key, msg: value }),
      value: ({ offset }) => offset,
    },
    *poll({ value }, memory) {
      if (value !== undefined) return yield* readToEnd(value as Offsets);
      const { records, next } = yield* poll(positionsIn(memory));
      memory.set('positions', next);
      return records;
    },
    /** Commits what this client has read. */
    *commit_offsets(_, memory) {
      const read = Object.entries(positionsIn(memory)).filter(([, next]) => next > 0);
      const offsets = Object.fromEntries(read.map(([key, next]) => [key, addNumbers(next, -1)]));
      yield* ask('kafka', { type: 'commit_offsets', offsets });
      return offsets;
    },
    list_committed_offsets: {
      request: ({ value }) => ({ type: 'list_committed_offsets', keys: value }),
      value: ({ offsets }) => offsets,
    },
    /** Reads these keys from now on, behind the committed offsets. */
    *assign({ value }, memory) {
      const keys = value as readonly string[];
      const { offsets } = yield* ask('kafka', { type: 'list_committed_offsets', keys });
      const committed = offsets as Offsets;
      const positions = keys.map((key) => [key, addNumbers(committed[key] ?? -1, 1)] as const);
      memory.set('positions', Object.fromEntries(positions));
      return value;
    },
  },
  owed: ['send', 'poll'],
  final: ({ keyCount }) => [
    { f: 'poll', value: Object.fromEntries(keysOf(keyCount).map((key) => [key, 0])) },
  ],
  checkers: () => [
    judging('kafka', 'every log has one order, and clients miss nothing of it', (operations) =>
      checkKafka(operations, { isReadToEnd: true }),
    ),
  ],
};
