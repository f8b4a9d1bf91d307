/** Who is served, observed in simulation and compared with the model; and the comparison's own mutants. */

import { describe, expect, test } from 'vitest';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import { judgeTolerance } from '../../src/harness/tolerance/judge-tolerance.ts';
import type { Observation } from '../../src/harness/tolerance/observation.ts';
import type { Pattern } from '../../src/harness/tolerance/pattern.ts';
import { observationsOf, observingChecker } from '../../src/harness/tolerance/pattern-fault.ts';
import { contextFor } from '../../src/jobs/engine/run-context.ts';
import { testbed } from '../../src/main-job/testbeds/built-in.ts';
import { engine } from '../../src/main-job/testbeds/engine.ts';
import { observeTolerance } from '../../src/main-job/tolerance/ensembles.ts';
import { judgeClaims } from '../../src/systems/zookeeper/claims.ts';
import { planOf } from '../../src/systems/zookeeper/scenarios/job-scenario.ts';
import {
  tolerancePatterns,
  wordOf,
} from '../../src/systems/zookeeper/scenarios/quorum-patterns.ts';
import { patternPlan, toleranceScenario } from '../../src/systems/zookeeper/scenarios/tolerance.ts';
import { register } from '../../workloads/register/workload.ts';

const SEED = '5eed';
const draw = { seed: SEED, world: 'simulation', workloads: engine.workloads };

function simulate(patterns: readonly Pattern[], isInert = false) {
  const plan = planOf(toleranceScenario(patterns, 0, draw), draw);
  const { result, recording } = engine.simulate({ plan, isInert, keep: 'always' });
  return { observations: observationsOf(patterns, result), evidence: { ...recording, plan } };
}

const judge = (observations: readonly Observation[]) =>
  judgeTolerance([{ world: 'simulation', observations }], wordOf(), [], false);

const observeSizes = (sizes: readonly number[], zoo: readonly string[] = []) =>
  observeTolerance({ worlds: ['simulation'], sizes, seed: SEED, zoo }, contextFor(testbed));

describe('tolerance in simulation', () => {
  test('every subset of victims of 1 to 4 servers is served or refused as the model says', async () => {
    const { seen, judged } = await observeSizes([1, 2, 3, 4]);
    const [{ observations }] = seen;
    expect(observations).toHaveLength(1 + 3 + 7 + 15);
    expect(judged.reasons).toEqual([]);
    expect(judged.verdict).toBe('pass');
    expect(judged.sentence).toBe(
      'An even number of servers buys nothing: 1 and 2 both survive no crash, 3 and 4 both survive one crash.',
    );
    for (const { groups } of observations) {
      for (const one of groups) {
        expect(one.isServedAgain).toBe(true);
        if (one.outcome !== 'refused') continue;
        // Positive evidence from every living server, many times over.
        for (const sid of one.members) expect(one.refusals[sid]).toBeGreaterThan(8);
      }
    }
  });

  test('of 3 + 3 servers neither side serves, of 3 + 2 the three', () => {
    const observations = [5, 6].flatMap(
      (size) =>
        simulate(tolerancePatterns('process', size).filter(({ groups }) => groups.length > 1))
          .observations,
    );
    const outcomes = observations.map(({ groups }) =>
      groups.map(({ members, outcome }) => `${members.length} ${outcome}`),
    );
    // The leader is on the larger side, and then on the smaller one.
    expect(observations.slice(0, 2).map(({ groups }) => groups[0].hadLeader)).toEqual([
      true,
      false,
    ]);
    expect(outcomes).toEqual([
      ['3 served', '2 refused'],
      ['3 served', '2 refused'],
      ['3 refused', '3 refused'],
    ]);
  });

  test.each([
    ['half-is-enough', 'served-without-quorum'],
    ['quorum-rounded-up', 'refused-with-quorum'],
  ])('a server with the bug %s differs from the model', async (bug, kind) => {
    const { judged } = await observeSizes([3, 4], [bug]);
    expect([judged.verdict, judged.checks[0]?.anomalies[0]?.kind]).toEqual(['violation', kind]);
  });

  test('patterns as plans are judged as all plans are, and by the model', () => {
    const patterns: readonly Pattern[] = [
      {
        size: 4,
        crashed: [],
        groups: [
          [1, 2],
          [3, 4],
        ],
        leader: 4,
      },
      { size: 5, crashed: [5], groups: [[1, 2, 3], [4]], leader: 4 },
    ];
    const outcomes = patterns.map((pattern, index) => {
      const seed = `${SEED}-${index}`;
      const plan = patternPlan({ pattern, seed, workload: register, world: 'simulation' });
      const settings = { now: () => 0, commit: null };
      return runSimulated(plan, register, settings).result;
    });
    for (const { verdict, reasons, checks } of outcomes) {
      expect(reasons).toEqual([]);
      expect(verdict).toBe('pass');
      expect(checks).toContainEqual(expect.objectContaining({ checker: 'who-served', looked: 3 }));
    }
  });

  const alone: Pattern = { size: 3, crashed: [1, 2], groups: [[3]] };

  test('an injector that does nothing proves nothing', () => {
    const { verdict, sentence } = judge(simulate([alone], true).observations);
    expect([verdict, sentence]).toEqual([
      'harness-error',
      expect.stringContaining('server 1 dead'),
    ]);
  });

  test('a run that breaks another property is a violation, and leaves 2n−1 ≡ 2n open', () => {
    const { result } = engine.simulate({
      plan: planOf(toleranceScenario([alone], 0, draw), draw),
    });
    const lost = { checker: 'durability', verdict: 'violation', summary: 'lost', anomalies: [] };
    const checks = [...result.checks, lost];
    const failed = { ...result, verdict: 'violation', sentence: 'A write is lost', checks };
    const tolerance = judge(observationsOf([alone], failed));
    expect([tolerance.verdict, tolerance.sentence]).toEqual([
      'violation',
      expect.stringMatching(/^A write is lost/),
    ]);
    expect(judgeClaims({ results: [], worlds: ['simulation'], tolerance })[2]).toMatchObject({
      verdict: 'unknown',
      sentence: expect.stringContaining('A write is lost'),
    });
  });

  test('a refusal needs answers for long enough, and writes before and after it', () => {
    const { evidence } = simulate([alone]);
    const [{ verified, healRequested }] = evidence.faults;
    const outcomeWith = (edit) => {
      const history = evidence.history.map((entry) => ({ ...entry, ...edit(entry) }));
      const [{ details, verdict }] = observingChecker.check({ ...evidence, history });
      return `${details[0].groups[0].outcome} ${verdict}`;
    };
    const silent = (isMeant) => (entry) =>
      entry.f === 'modes' && isMeant(entry.time) && { value: { 3: 'unreachable' } };
    const unanswered = (isMeant) => (entry) =>
      entry.type === 'ok' && entry.node === 3 && isMeant(entry.time) && { type: 'fail' };
    expect(outcomeWith(() => ({}))).toBe('refused pass');
    for (const edit of [
      silent(() => true),
      silent((time) => time < healRequested - 2e9),
      silent((time) => time > healRequested - 1e9),
      unanswered((time) => time < verified),
      unanswered((time) => time > healRequested),
    ])
      expect(outcomeWith(edit)).toBe('unclear unknown');
  });
});
