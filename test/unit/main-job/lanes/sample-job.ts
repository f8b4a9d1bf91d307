/** The parts of a small job in which everything happened that it owes. */

import { usualFaults } from '../../../../src/harness/generate/phase-table.ts';
import { realPatterns } from '../../../../src/main-job/list/job-list.ts';
import { sampleRun } from '../../report/sample-run.ts';

export const request = { seed: '1', workloads: ['lock'], nemesis: usualFaults, concurrency: 5 };

export const measures = {
  ...{ linearizable: 600, minorityWrites: 7, minorityAcks: 0, majorityAcks: 20 },
  ...{ reads: 50, staleReads: 3, epochs: 4, leaderChanges: 2, evenSplits: 1 },
};

export function sampleResult(world, more = {}) {
  const { result } = sampleRun({ operations: 4, verdict: 'pass' });
  const overlappedParts = ['lock', 'counter', 'registration'];
  const faults = usualFaults
    .slice(1)
    .map((kind) => Object.assign({}, result.faults[0], { kind, overlappedParts }));
  return {
    ...result,
    world,
    workload: 'mixed',
    nemesis: usualFaults,
    faults,
    checks: [],
    measures,
    ...more,
  };
}

export function observed(pattern, serves = (alive, size) => 2 * alive > size) {
  const groups = pattern.groups.map((members) => ({
    members,
    outcome: serves(members.length, pattern.size) ? 'served' : 'refused',
    servedAfterMs: null,
    watchedMs: 3000,
    evidence: 'seen',
  }));
  return { pattern, leader: pattern.leader, groups, problems: [] };
}

export const observations = (sizes, serves) =>
  sizes.flatMap((size) => realPatterns(request, size)).map((pattern) => observed(pattern, serves));

export function sampleParts({ realResult, real, simulated, tally, ...more } = {}) {
  const model = { isSound: true, sentence: 'Checked.' };
  return {
    models: { Paxos: model, CAP: model },
    simulated: {
      tally: { results: [sampleResult('simulation')], ...tally },
      observations: observations([3, 4, 5, 6]),
      ...simulated,
    },
    real: {
      world: 'process',
      runs: [{ result: sampleResult('process', realResult) }],
      observations: observations([3, 4]),
      ...real,
    },
    ...{ times: [], leftOut: [], isInterrupted: false },
    ...more,
  };
}
