import { expect, test } from 'vitest';
import { onEveryNode } from '../../../../src/harness/interfaces/workload.ts';
import { judgeAgain } from '../../../../src/jobs/check/judge-again.ts';

const recording = {
  ...{ history: [], events: new Map([[1, []]]), files: new Map(), faults: [], exits: [] },
  ...{ unavailable: [], problems: [], maxLagMs: 0, workloadNs: [1, 2], isSimulated: false },
};
const plan = { cluster: { nodes: 1 }, clients: [], faults: [], final: {}, knobs: {} };
const checker = (name, verdict, more = {}) => ({
  name,
  check: () => [{ checker: name, verdict, looked: 1, items: 'items', summary: '', anomalies: [] }],
  ...more,
});
const judged = (budgetMs, ...checkers) => judgedAfter([], budgetMs, ...checkers);
const judgedAfter = (checks, budgetMs, ...checkers) =>
  judgeAgain(
    { plan, recording, result: { verdict: 'violation', checks } },
    {
      goals: [],
      final: onEveryNode(() => []),
      checkers,
      system: {
        nodes: { kind: 'cores', clock: { kind: 'traced' } },
        client: { kind: 'core' },
        observers: [],
      },
    },
    budgetMs,
  );

test('the budget ends a checker that never returns, and keeps the findings before it', () => {
  const endless = checker('endless', 'pass', {
    check() {
      for (;;);
    },
  });
  const { checks } = judged(500, checker('first', 'violation'), endless, checker('last', 'pass'));
  expect(checks.slice(0, 3).map(({ verdict }) => verdict)).toEqual([
    ...['violation', 'unknown', 'unknown'],
  ]);
  expect(checks[1]?.summary).toBe('the budget of 500 ms ran out; raise --budget');
});

test('a checker that lacks its evidence does not run, and the result says why', () => {
  const need = (isMet) => ({ name: 'tap', description: 'a wire tap', isMetBy: () => isMet });
  const { verdict, checks, notJudged } = judged(
    60_000,
    checker('blind', 'violation', { needs: [need(false)] }),
    checker('seeing', 'pass', { needs: [need(true)] }),
  );
  expect(verdict).toBe('pass');
  expect(notJudged).toEqual({ blind: 'needs a wire tap' });
  expect(checks[0]).toMatchObject({ checker: 'seeing', needs: ['tap'] });
});

test('a stored violation does not become a pass because its checker no longer judges', () => {
  const anomalies = [{ kind: 'lost', message: 'A write is lost.', entries: [] }];
  const stored = [{ checker: 'finder', verdict: 'violation', anomalies }];
  expect(judgedAfter(stored, 60_000, checker('other', 'pass'))).toMatchObject({
    verdict: 'not-exercised',
    sentence: expect.stringMatching(/^The violation was not tested again. It was found by finder/),
  });
  expect(judgedAfter(stored, 60_000, checker('finder', 'pass')).verdict).toBe('pass');
});
