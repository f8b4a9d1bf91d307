/**
 * Histories of a small database with snapshot isolation: every transaction reads the state at its start, and fails
 * where another one has committed a write to one of its keys since. One anomaly may be hidden in the middle.
 */

import { type Prng, prngStream } from '../../../src/base/prng.ts';
import type { HistoryEvent } from '../../../src/checker/history/builder.ts';
import { scaled } from '../scale.ts';

const TRANSACTIONS = scaled(10_000, 100);
const OPERATIONS = 8;
const CLIENTS = 25;
const KEYS = 10_000;

export const hiddenAnomalies = ['none', 'lost-update', 'long-fork', 'stale-read'] as const;
export type HiddenAnomaly = (typeof hiddenAnomalies)[number];

type Micro = readonly [f: 'r' | 'w', key: number, value: number | null];

interface Running {
  readonly micros: readonly Micro[];
  readonly startedAt: number;
  isCommitted: boolean;
}

/** Answered transactions of eight operations, of which so many of a thousand are reads. */
export function snapshotHistory(readPermille: number, anomaly: HiddenAnomaly): HistoryEvent[] {
  const prng = prngStream('bench', `transactions ${readPermille}`);
  const values = new Map<number, number | null>();
  const committedAt = new Map<number, number>();
  const running = new Map<number, Running>();
  const events: HistoryEvent[] = [];
  let lastValue = 0;
  let answered = 0;
  let isHidden = anomaly === 'none';
  const commit = (micros: readonly Micro[], now: number): void => {
    for (const [f, key, value] of micros) {
      if (f === 'r') continue;
      values.set(key, value);
      committedAt.set(key, now);
    }
  };
  for (let now = 1; answered < TRANSACTIONS; now++) {
    if (!isHidden && answered === Math.floor(TRANSACTIONS / 2)) {
      isHidden = true;
      const [x = 0, y = 0] = drawKeys(prng);
      const old = [values.get(x) ?? null, values.get(y) ?? null] as const;
      const written = [++lastValue, ++lastValue] as const;
      for (const [session, micros] of hiddenIn(anomaly, [x, y], old, written)) {
        events.push(...recorded(CLIENTS + session, micros));
        commit(micros, now);
      }
    }
    const process = prng.int(0, CLIENTS - 1);
    const transaction = running.get(process);
    if (transaction === undefined) {
      const micros = drawKeys(prng).map((key): Micro => {
        const isRead = prng.chance(readPermille);
        return isRead ? ['r', key, values.get(key) ?? null] : ['w', key, ++lastValue];
      });
      running.set(process, { micros, startedAt: now, isCommitted: false });
      events.push(recorded(process, micros)[0]);
      continue;
    }
    const { micros, startedAt } = transaction;
    const isLate = micros.some(([f, key]) => f === 'w' && (committedAt.get(key) ?? 0) > startedAt);
    if (transaction.isCommitted) {
      answered++;
      events.push(recorded(process, micros)[1]);
    } else if (isLate) {
      events.push({ process, type: 'fail', f: 'txn', value: micros });
    } else {
      commit(micros, now);
      transaction.isCommitted = true;
      continue;
    }
    running.delete(process);
  }
  return events;
}

function drawKeys(prng: Prng): readonly number[] {
  const keys = new Set<number>();
  while (keys.size < OPERATIONS) keys.add(prng.int(0, KEYS - 1));
  return [...keys];
}

/** Invocation and answer. */
function recorded(process: number, micros: readonly Micro[]): [HistoryEvent, HistoryEvent] {
  const asked = micros.map(([f, key, value]) => [f, key, f === 'r' ? null : value]);
  return [
    { process, type: 'invoke', f: 'txn', value: asked },
    { process, type: 'ok', f: 'txn', value: micros },
  ];
}

/** Transactions with their sessions; `old` is what the keys hold. */
function hiddenIn(
  anomaly: HiddenAnomaly,
  [x, y]: readonly [number, number],
  [oldX, oldY]: readonly [number | null, number | null],
  [a, b]: readonly [number, number],
): readonly (readonly [session: number, micros: readonly Micro[]])[] {
  switch (anomaly) {
    case 'lost-update':
      return [
        [
          0,
          [
            ['r', x, oldX],
            ['w', x, a],
          ],
        ],
        [
          1,
          [
            ['r', x, oldX],
            ['w', x, b],
          ],
        ],
      ];
    case 'long-fork':
      return [
        [
          0,
          [
            ['r', x, oldX],
            ['w', x, a],
          ],
        ],
        [
          1,
          [
            ['r', y, oldY],
            ['w', y, b],
          ],
        ],
        [
          2,
          [
            ['r', x, a],
            ['r', y, oldY],
          ],
        ],
        [
          3,
          [
            ['r', x, oldX],
            ['r', y, b],
          ],
        ],
      ];
    // A session sees a write, replaces another one of the same transaction, and then reads that one.
    case 'stale-read':
      return [
        [
          0,
          [
            ['w', x, a],
            ['w', y, a],
          ],
        ],
        [
          1,
          [
            ['r', y, a],
            ['w', x, b],
          ],
        ],
        [1, [['r', x, a]]],
      ];
    default:
      return [];
  }
}
