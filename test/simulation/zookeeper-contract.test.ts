/**
 * The contract's checks are tested by mutation: every anomaly of the catalogue is found wherever it is put
 * into the journal of a good run, and the good runs themselves pass.
 */

import { beforeAll, describe, expect, test } from 'vitest';
import { lock, register } from '../../src/api/workloads.ts';
import { prngStream } from '../../src/base/prng.ts';
import { checkZooKeeper, contractChecks } from '../../src/systems/zookeeper/contract/contract.ts';
import { treeWorkload } from '../../workloads/tree/workload.ts';
import {
  complaints,
  type GoodRun,
  goodContractRun,
  kindsOf,
  withExpiries,
} from '../support/contract/contract-runs.ts';
import { modelJournal } from '../support/contract/model-ensemble.ts';
import { sized } from '../support/setup/size.ts';
import { contractAnomalies } from '../unit/systems/zookeeper/contract/anomalies.ts';
import { Forgery } from '../unit/systems/zookeeper/contract/injection.ts';

/** Clients that wait long for their watches lose their connections meanwhile. */
const PATIENT_MS = 2500;
const MAX_ATTEMPTS = 200;
const MAX_MOVED_RUNS = sized(30, 400);
const runs: Record<'calm' | 'reconnects', GoodRun[]> = { calm: [], reconnects: [] };

beforeAll(() => {
  for (let seed = 0; seed < sized(2, 50); seed++) {
    runs.calm.push(goodContractRun({ seed: `calm ${seed}`, concurrency: 5, timeLimitMs: 6000 }));
  }
  // Until enough watches were caught up with, and a session expired.
  for (let seed = 0; seed < MAX_MOVED_RUNS && !hasMovedEnough(runs.reconnects); seed++) {
    const nemesis = seed % 2 === 0 ? ['partition-one'] : ['kill', 'power-loss'];
    const shape = { nemesis, workload: treeWorkload(PATIENT_MS, 4), concurrency: 8 };
    const run = goodContractRun({ seed: `moved ${seed}`, ...shape, timeLimitMs: 6000 });
    if (isMoved(run) || run.options.expiry !== undefined) runs.reconnects.push(run);
  }
});

/** A client received the events that it had missed. */
function isMoved({ journal }: GoodRun): boolean {
  return journal.some((record) => record.type === 'event' && record.zxid === -1);
}

function hasMovedEnough(moved: readonly GoodRun[]): boolean {
  const expired = moved.filter(({ options }) => options.expiry !== undefined);
  return moved.filter(isMoved).length >= sized(2, 50) && expired.length >= sized(1, 6);
}

test('the good runs pass, and every check looked at something', () => {
  const looked = new Map<string, number>();
  for (const { journal, options } of [...runs.calm, ...runs.reconnects]) {
    const results = checkZooKeeper(journal, options);
    expect(complaints(results)).toEqual([]);
    for (const result of results) {
      looked.set(result.checker, (looked.get(result.checker) ?? 0) + result.looked);
    }
  }
  const idle = [...looked].filter(([, count]) => count === 0).map(([checker]) => checker);
  expect(idle).toEqual([]);
});

/** Another place each time, until one fits. */
function forge(
  journal: GoodRun['journal'],
  index: number,
  inject: (forgery: Forgery) => boolean,
): Forgery | undefined {
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    const forgery = new Forgery(journal, prngStream(`${index}`, `anomaly/${attempt}`));
    if (inject(forgery)) return forgery;
  }
  return undefined;
}

test('the journals of the plainest ensemble pass', () => {
  for (let seed = 0; seed < 20; seed++) {
    const prng = prngStream(`${seed}`, 'model');
    const journal = modelJournal({ prng, operations: 400, clients: 4, nodes: 4 });
    expect(complaints(checkZooKeeper(journal))).toEqual([]);
  }
});

test('a long journal passes', () => {
  const prng = prngStream('million', 'model');
  const journal = modelJournal({
    prng,
    operations: sized(10_000, 1_000_000),
    clients: 20,
    nodes: 2000,
  });
  expect(complaints(checkZooKeeper(journal))).toEqual([]);
});

test('short runs under all kinds of faults raise no alarm', () => {
  const nemeses = [
    ['none'],
    ['kill'],
    ['pause'],
    ['partition-one'],
    ['partition-halves'],
    ['power-loss'],
    ['partition-majorities-ring'],
    ['kill', 'partition-halves', 'power-loss', 'pause'],
  ];
  const tree = treeWorkload();
  const watching = treeWorkload(1500, 2);
  const workloads = [tree, watching, tree, watching, tree, lock, tree, register];

  for (let seed = 0; seed < sized(8, 10_000); seed++) {
    const nemesis = nemeses[seed % nemeses.length];
    const workload = workloads[(seed + Math.floor(seed / nemeses.length)) % workloads.length];
    const shape = {
      nemesis,
      workload,
      nodes: seed % 5 === 4 ? 5 : 3,
      concurrency: 3,
      timeLimitMs: 600,
    };
    const { checks } = goodContractRun({ seed: `untouched ${seed}`, ...shape }).outcome.result;
    const results = checks.filter(({ checker }) => contractChecks.includes(checker));
    expect(results).not.toEqual([]);
    expect(complaints(results), `seed ${seed}`).toEqual([]);
  }
});

describe('every anomaly is found', () => {
  test.each(contractAnomalies)('$name', ({ run, found, inject }) => {
    let injected = 0;
    for (const [index, { journal, options }] of runs[run].entries()) {
      const forgery = forge(journal, index, inject);
      if (forgery === undefined) continue;
      injected++;
      // The log would betray some of them even to a checker that is blind otherwise.
      const { log: _, ...raw } = options;
      const used = withExpiries(run === 'calm' ? raw : options, forgery.expiries);
      const kinds = kindsOf(forgery.records, used);
      const hits = kinds.filter((kind) => found.includes(kind));
      expect(hits, `run ${index}: ${kinds.join()}`).not.toEqual([]);
    }
    expect(injected).toBeGreaterThan(sized(0, 5));
  });
});
