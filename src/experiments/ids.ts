/** Experiments on ids (claims I2, I3). */

import { v1, v4, v7 } from 'uuid';
import { prngStream } from '../base/prng.ts';
import { increment } from '../client/core/recipes/counter.ts';
import { takeSegment } from '../client/core/recipes/segment.ts';
import { zk } from '../client/core/zk.ts';
import type { Program } from '../program/program.ts';
import type { Ensemble, Script } from './ensemble.ts';
import { type Experiment, simulated } from './experiment.ts';
import { costOf, type Measurement, type Readings } from './measurements.ts';
import type { Observations } from './observations.ts';

const COUNT = 200;
const EVERY_MS = 60_000;
const START_MS = Date.UTC(2026, 0);

/** One id a minute for some hours, of the library that most programs in JavaScript use. */
function* uuids(ensemble: Ensemble, see: Observations): Script<void> {
  yield* ensemble.serving();
  const prng = prngStream(ensemble.seed, 'uuid');
  const random = (): Uint8Array => Uint8Array.from({ length: 16 }, () => prng.int(0, 255));
  const node = random().subarray(0, 6);
  const options = (index: number) => ({ msecs: START_MS + index * EVERY_MS, random: random() });
  const made = (make: (index: number) => string) =>
    Array.from({ length: COUNT }, (_, i) => make(i));
  const ids = {
    1: made((index) => v1({ ...options(index), node, nsecs: 0, clockseq: 1 })),
    4: made((index) => v4(options(index))),
    7: made((index) => v7({ ...options(index), seq: 0 })),
  };
  for (const [version, own] of Object.entries(ids)) {
    see.stated(`version ${version} is not in the order of time`, !isInOrder(own));
    if (version !== '7') see.onlyIf(`version ${version} is not`, !isInOrder(own));
  }
  // Two machines in turn. The clock of the second one is behind.
  const mixed = made((index) => v7({ ...options(index - (index % 2) * 10), seq: 0 }));
  see.onlyIf('version 7 of machines whose clocks differ is not', !isInOrder(mixed));
}

const isInOrder = (ids: readonly string[]): boolean =>
  ids.every((id, index) => index === 0 || id > (ids[index - 1] as string));

const SIZE = 50;

/** Asks for as many ids in both ways. */
function* accesses(ensemble: Ensemble): Script<Readings> {
  const leader = yield* ensemble.serving();
  for (const path of ['/one', '/block']) yield* ensemble.client().ask(zk.create(path));
  const one = yield* costOf(ensemble, leader, () => increment(zk, '/one'));
  let left = 0;
  function* next(): Program<void> {
    if (left === 0) left = (yield* takeSegment(zk, '/block', SIZE)).last % SIZE || SIZE;
    left--;
  }
  const block = yield* costOf(ensemble, leader, next);
  return {
    'messages for an id by itself': one.messages,
    'messages for an id of a block': block.messages,
    'flushes for an id by itself': one.flushes,
    'flushes for an id of a block': block.flushes,
  };
}

function blocksCostOneAccess(readings: ReadonlyMap<number, Readings>, see: Observations): void {
  for (const own of readings.values()) {
    for (const name of ['messages', 'flushes']) {
      const one = own[`${name} for an id by itself`] ?? Number.NaN;
      const ratio = one / (own[`${name} for an id of a block`] ?? Number.NaN);
      see.stated(`an id by itself costs ${name}`, one >= 1);
      // One flush may cover two transactions.
      const isSame = Math.abs(ratio / SIZE - 1) < 0.1;
      see.stated(`a block of ${SIZE} costs as many ${name} as one id`, isSame);
    }
  }
}

export const idExperiments: readonly Experiment[] = [
  { claim: 'I3', title: 'the order of UUIDs', worlds: simulated, nodes: 1, script: uuids },
];

export const idMeasurements: readonly Measurement[] = [
  {
    claim: 'I2',
    title: 'store accesses for ids one by one, and for ids of a block',
    sizes: [3],
    script: accesses,
    conclude: blocksCostOneAccess,
  },
];
