/** Two data centres and the link between them: who may serve, who must, and when. */

import { describe, expect, test } from 'vitest';
import type { RunOutcome } from '../../src/harness/run/one-run.ts';
import { workloads } from '../../workloads/index.ts';
import {
  type DataCentres,
  dataCentresPlan,
  linkStretches,
  runDataCentres,
  servingBoundMs,
  unservedRests,
  writesWithin,
} from '../support/harness/datacenters.ts';
import { sized } from '../support/setup/size.ts';

function run(options: Partial<DataCentres>): RunOutcome {
  return runDataCentres(dataCentresPlan({ first: 3, timeLimitMs: 35_000, calm: 4, ...options }));
}

const explain = ({ result }: RunOutcome): string => [result.verdict, ...result.reasons].join('\n');

describe('a link that stays cut', () => {
  const outages = () => [{ atMs: 1000, forMs: 20_000, periodMs: 0 }];

  test('between three and three servers leaves no side to serve', () => {
    const outcome = run({ seed: 'dc33', workload: 'register', second: 3, outages });
    expect(explain(outcome)).toBe('pass');
    const { cut } = linkStretches(outcome);
    expect(cut).toHaveLength(1);
    expect(writesWithin(outcome, cut).flat()).toEqual([]);
  });

  test('between three and two leaves the three', () => {
    const outcome = run({ seed: 'dc32', workload: 'register', second: 2, outages });
    expect(explain(outcome)).toBe('pass');
    const { cut } = linkStretches(outcome);
    const served = writesWithin(outcome, cut).flat();
    expect(served.length).toBeGreaterThan(10);
    expect(served.filter(({ node = 0 }) => node > 3)).toEqual([]);
  });
});

describe('a link that flaps at the period of the session timeout', () => {
  const timeLimitMs = sized(35_000, 600_000);
  const burstMs = sized(14_000, 40_000);
  const names = sized(['register', 'lock'], [...workloads.keys()]);

  /** Between the bursts, the link rests for so long that service is required. */
  function bursts(plan) {
    const roundMs = burstMs + servingBoundMs(plan) + 3000;
    const count = Math.max(1, Math.floor((timeLimitMs - 1000) / roundMs));
    const periodMs = plan.knobs.sessionTimeoutMs;
    return Array.from({ length: count }, (_, index) => ({
      atMs: 1000 + index * roundMs,
      forMs: burstMs,
      periodMs,
    }));
  }

  test('breaks nothing, and all are served when it rests', () => {
    let rests = 0;
    let restsWithWrites = 0;
    for (let index = 0; index < sized(2, 100); index++) {
      const seed = `dcf${(index + 1).toString(16)}`;
      const workload = names[index % names.length];
      const outcome = run({
        seed,
        workload,
        second: 3,
        timeLimitMs,
        calm: sized(4, 20),
        outages: bursts,
      });
      const { plan } = outcome;
      expect(explain(outcome), seed).toBe('pass');
      const { cut } = linkStretches(outcome);
      expect(cut.length, seed).toBeGreaterThan(2 * plan.faults.length);
      expect(writesWithin(outcome, cut).flat(), seed).toEqual([]);
      expect(servingBoundMs(plan)).toBeGreaterThan(5000);
      const { owed, written, unserved } = unservedRests(outcome);
      expect([owed, unserved], seed).toEqual([plan.faults.length, []]);
      rests += owed;
      restsWithWrites += written;
    }
    expect(restsWithWrites).toBeGreaterThan(0.9 * rests);
  });
});
