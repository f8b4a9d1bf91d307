import { expect, test } from 'vitest';
import { atLeastHalf } from '../../../../spec/models/quorum.ts';
import { judgeTolerance } from '../../../../src/harness/tolerance/judge-tolerance.ts';
import { crashPatterns } from '../../../../src/harness/tolerance/pattern.ts';
import { judgeMany } from '../../../../src/jobs/runs/many-runs.ts';
import { judgeJob } from '../../../../src/main-job/lanes/judge-job.ts';
import { renderPortfolioJunit } from '../../../../src/report/junit.ts';
import { renderPortfolioMarkdown } from '../../../../src/report/markdown.ts';
import { judgeClaims } from '../../../../src/systems/zookeeper/claims.ts';
import { wordOf } from '../../../../src/systems/zookeeper/scenarios/quorum-patterns.ts';
import { samplePortfolio, sampleRun } from '../../report/sample-run.ts';
import {
  measures,
  observations,
  observed,
  request,
  sampleParts,
  sampleResult,
} from './sample-job.ts';

function judged(changes) {
  const many = judgeJob(request, sampleParts(changes));
  return {
    ...judgeMany(many),
    claims: many.claims,
    three: many.claims.map(({ verdict }) => verdict),
  };
}

const NOT = 'not-exercised';
const found = (checker, verdict = 'violation') => ({
  realResult: { verdict, checks: [{ checker, verdict, summary: 'wrong', anomalies: [] }] },
});
const broken = (checker, anomaly) => {
  const anomalies = [{ message: 'wrong', entries: [], ...anomaly }];
  const [verdict, summary] = ['violation', 'wrong'];
  return { realResult: { verdict, checks: [{ checker, verdict, summary, anomalies }] } };
};
const without = (measure) => ({ realResult: { measures: { ...measures, [measure]: 0 } } });
const seen = (list) => ({ real: { observations: list } });

test('a whole job passes, and each sentence has its sums and its worlds', () => {
  const { verdict, claims } = judged();
  expect(verdict).toBe('pass');
  expect(claims.map(({ id }) => id)).toEqual(['cp', 'no-split-brain', 'quorum-tolerance']);
  expect(claims[0].sentence).toMatch(
    /^1,200 checked operations.* 0 of 14 writes.* 6 of 100 were stale .*real processes: 600/,
  );
  expect(claims[1].sentence).toContain('The runs had 4 changes of leader and 2 even splits');
  expect(claims[2].sentence).toBe(
    'The model predicts that 3 and 4 servers both tolerate 1 crash, and 5 and 6 servers both tolerate 2 crashes. ' +
      'The runs in simulation show the same, and the runs on real processes show the same for 3 and 4 servers.',
  );
});

test('a job whose real servers could not lose power is not exercised', () => {
  expect(judged({ real: { gaps: ['Real servers lost no power.'] } }).verdict).toBe(NOT);
});

test('one change of leader and one split are in the singular', () => {
  const results = [sampleResult('process', { measures: { ...measures, leaderChanges: 1 } })];
  const [, { sentence }] = judgeClaims({ results, worlds: ['process'] });
  expect(sentence).toContain('had 1 change of leader and 1 even split (');
});

test.each([
  ['no write to a minority', without('minorityWrites'), [NOT, 'pass', 'pass'], NOT],
  ['no write of a majority', without('majorityAcks'), [NOT, 'pass', 'pass'], NOT],
  ['nothing linearizable', without('linearizable'), [NOT, 'pass', 'pass'], NOT],
  ['one leader', without('leaderChanges'), ['pass', NOT, 'pass'], NOT],
  ['no even split', without('evenSplits'), ['pass', NOT, 'pass'], NOT],
  ['only three servers', seen(observations([3])), ['pass', 'pass', NOT], NOT],
  ['no fatal crash of four', seen(observations([3, 4]).slice(0, -2)), ['pass', 'pass', NOT], NOT],
  ['a wrong counter', found('counter.linearizability'), ['violation', NOT, 'pass'], 'violation'],
  ['an undecided search', found('linearizability', 'unknown'), ['unknown', NOT, 'pass'], 'unknown'],
  [
    'two leaders',
    broken('one-leader-per-epoch', { kind: 'two-leaders' }),
    ['violation', 'violation', 'pass'],
    'violation',
  ],
  [
    'one leader without a quorum',
    broken('one-leader-per-epoch', { kind: 'leader-without-quorum' }),
    ['violation', NOT, 'pass'],
    'violation',
  ],
  [
    'a server that uses a zxid again',
    broken('one-transaction-per-zxid', { kind: 'zxid-acknowledged-twice' }),
    ['violation', NOT, 'pass'],
    'violation',
  ],
  ['a crashed server', found('servers-lived'), [NOT, NOT, 'pass'], 'violation'],
  [
    'two of three that refuse',
    seen(observations([3, 4], (alive) => alive > 2)),
    ['pass', 'pass', 'violation'],
    'violation',
  ],
  [
    'two of four that serve',
    seen(observations([3, 4], (alive) => alive > 1)),
    ['violation', 'pass', 'violation'],
    'violation',
  ],
])('the simulation does not make up for real servers with %s', (_, changes, three, verdict) => {
  expect(judged(changes)).toMatchObject({ three, verdict });
});

test('nor for an operation that never succeeded on them', () => {
  const goal = (count) => [{ name: 'operation acquire succeeded', isOwed: true, count }];
  const tally = { results: [sampleResult('simulation', { goals: goal(5) })] };
  expect(judged({ tally, realResult: { verdict: NOT, goals: goal(0) } }).verdict).toBe(NOT);
});

test('a missing pair, a missed goal and work that was left out each stand against a pass', () => {
  const { faults } = sampleResult('process');
  for (const fault of faults)
    if (fault.kind.startsWith('clock')) fault.overlappedParts = ['lock', 'counter'];
  expect(judged({ realResult: { faults } }).reasons).toEqual([
    'Never verified on real processes: registration under clock.',
  ]);
  expect(judged({ tally: { goals: [{ name: 'TRUNC', count: 0 }] } }).reasons[0]).toContain('TRUNC');
  expect(judged({ leftOut: ['real servers: tolerance'] }).reasons[0]).toMatch(
    /Skipped runs.*tolerance/,
  );
});

test('servers that agree with a wrong model still refute 2n−1 ≡ 2n', () => {
  const list = [3, 4]
    .flatMap(crashPatterns)
    .map((pattern) => observed(pattern, (alive) => alive > 1));
  const tolerance = judgeTolerance(
    [{ world: 'process', observations: list }],
    wordOf(atLeastHalf),
    [],
    false,
  );
  expect(tolerance.verdict).toBe('pass');
  expect(judgeClaims({ results: [], worlds: ['process'], tolerance })[2].verdict).toBe('violation');
});

test('no claim is green after a failed self-check', () => {
  const { three } = judged({ simulated: { checked: [{ name: 'canary', passed: false }] } });
  expect(three).toEqual(Array(3).fill('harness-error'));
});

test('JUnit and Markdown have the claims, and JUnit fails exactly when the job does', () => {
  const { claims } = judged(without('evenSplits'));
  const input = {
    ...samplePortfolio(sampleRun({ operations: 4, verdict: 'pass' })),
    claims,
    rows: [{ result: sampleResult('process') }],
  };
  const junit = renderPortfolioJunit({ ...input, verdict: NOT });
  expect(junit.match(/classname="claims"/g)).toHaveLength(3);
  expect(junit).toMatch(/name="no-split-brain">\s*<failure/);
  expect(renderPortfolioJunit({ ...input, claims: [], verdict: 'harness-error' })).toContain(
    '<error',
  );
  expect(renderPortfolioJunit(input)).not.toContain('<failure');
  expect(renderPortfolioMarkdown(input)).toContain('| No split brain | ⭕ Not exercised |');
});

test('the short job requires only what its own plans guarantee', () => {
  const goals = [{ name: 'operation take succeeded', isOwed: true, count: 0 }];
  const thin = sampleResult('simulation', { seed: '1-190', verdict: NOT, goals, faults: [] });
  const results = [sampleResult('simulation', { faults: [] }), thin];
  const verdictOf = (isShort, byChance, more = {}) => {
    const simulated = { byChance: new Set(byChance), observations: observations([3, 4]) };
    const tally = { results, goals: [{ name: 'TRUNC', count: 0 }] };
    const parts = sampleParts({ tally, simulated, ...more });
    return judgeMany(judgeJob({ ...request, isShort }, parts)).verdict;
  };
  expect(verdictOf(true, ['1-190'])).toBe('pass');
  expect(verdictOf(false, ['1-190'])).toBe(NOT);
  expect(verdictOf(true, [])).toBe(NOT);
  expect(verdictOf(true, ['1-190'], { realResult: { faults: [] } })).toBe(NOT);
  expect(verdictOf(true, ['1-190'], without('evenSplits'))).toBe(NOT);
  thin.verdict = 'violation';
  expect(verdictOf(true, ['1-190'])).toBe('violation');
});
