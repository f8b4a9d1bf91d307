import { expect, test } from 'vitest';
import { replayCommands } from '../../../../src/jobs/stored/save-run.ts';
import { limitsOf, unjudgedFinding } from '../../../../src/jobs/summary/unjudged.ts';
import { zookeeperCheckers } from '../../../../src/systems/zookeeper/checkers/checkers.ts';
import { serverCheckers } from '../../../../src/systems/zookeeper/checkers/server-checks.ts';

const resultOf = (verdict, ...names) => ({
  verdict,
  world: 'simulation',
  checks: [...serverCheckers, ...zookeeperCheckers]
    .filter(({ name }) => names.includes(name))
    .map(({ name, needs }) => ({
      checker: name,
      needs: needs?.map((need) => need.name),
      verdict,
      anomalies: [],
    })),
});
const real = resultOf('pass', 'durability');

test.each(['idle-servers', 'timely-service', 'durable-reports', 'lonely-leaders'])(
  'real servers neither refute a finding of %s nor are offered for it',
  (name) => {
    const earlier = resultOf('violation', name);
    const later = { ...real, notJudged: { [name]: 'needs a simulation' } };
    expect(unjudgedFinding(earlier, [later])).toBe(
      `The violation was not tested again. It was found by ${name}, which needs a simulation.`,
    );
    expect(
      replayCommands('run', { faults: [] }, earlier, { mayRunAsProcesses: () => true }).join(),
    ).not.toContain('--world');
  },
);

test('one checker that also judges real servers is enough', () => {
  const earlier = resultOf('violation', 'timely-service', 'durability');
  expect(unjudgedFinding(earlier, [resultOf('pass'), real])).toBeUndefined();
  expect(
    replayCommands('run', { faults: [] }, earlier, { mayRunAsProcesses: () => true }).join(),
  ).toContain('--world process');
});

test('a run that passed has no finding to repeat', () => {
  expect(unjudgedFinding(resultOf('pass', 'idle-servers'), [real])).toBeUndefined();
});

test('the excuses of many runs add up, and one run that judges is enough', () => {
  const checks = [{ checker: 'a', excused: { late: 2 } }];
  const blind = { checks: [], notJudged: { a: 'needs a tap', b: 'needs a tap' } };
  expect(limitsOf([{ checks }, blind, { checks }])).toEqual({
    excused: { 'a: late': 4 },
    notJudged: { b: 'needs a tap' },
  });
});
