import { expect, test } from 'vitest';
import { replayCommands } from '../../../../src/pipeline/stored/save-run.ts';
import { unjudgedFinding } from '../../../../src/pipeline/stored/unjudged-finding.ts';
import { zookeeperCheckers } from '../../../../src/systems/zookeeper/checkers/checkers.ts';
import { serverCheckers } from '../../../../src/systems/zookeeper/checkers/server-checks.ts';

const resultOf = (verdict, ...names) => ({
  verdict,
  world: 'simulation',
  checks: [...serverCheckers, ...zookeeperCheckers]
    .filter(({ name }) => names.includes(name))
    .map(({ name, promise }) => ({ checker: name, promise, verdict, anomalies: [] })),
});
const real = resultOf('pass', 'durability');

test.each(['idle-servers', 'crash-points', 'durable-reports', 'lonely-leaders'])(
  'real servers neither refute a finding of %s nor are offered for it',
  (name) => {
    const earlier = resultOf('violation', name);
    expect(unjudgedFinding(earlier, [real])).toBe(
      `The violation was not tested again. It was found by ${name}, and that needs a simulation.`,
    );
    expect(replayCommands('run', { faults: [] }, earlier).join()).not.toContain('--world');
  },
);

test('one checker that also judges real servers is enough', () => {
  const earlier = resultOf('violation', 'crash-points', 'durability');
  expect(unjudgedFinding(earlier, [resultOf('pass'), real])).toBeUndefined();
  expect(replayCommands('run', { faults: [] }, earlier).join()).toContain('--world process');
});

test('a run that passed has no finding to repeat', () => {
  expect(unjudgedFinding(resultOf('pass', 'idle-servers'), [real])).toBeUndefined();
});
