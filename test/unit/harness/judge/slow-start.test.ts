import { expect, test } from 'vitest';
import { answersGoal } from '../../../../src/harness/judge/answers.ts';

/** Node 2 is killed from 10 to 20, and then refuses ten connections while node 1 serves. */
function detailOf(endings) {
  const history = [[1, 'ok'], ...Array(10).fill([2, 'info']), ...endings].flatMap(
    ([node, type], process) => [
      { process, f: 'a', type: 'invoke', time: 30 + 2 * process },
      { process, f: 'a', type, node, time: 31 + 2 * process },
    ],
  );
  const times = {
    requested: 10,
    applied: 10,
    verified: 10,
    healRequested: 20,
    healed: 20,
    healVerified: 20,
  };
  const evidence = {
    plan: { cluster: { nodes: 2 }, faults: [] },
    history: history.map((entry, index) => ({ index, ...entry })),
    faults: [{ id: 'f1', kind: 'kill', nodes: [2], ...times }],
  };
  return answersGoal(
    { system: { client: { kind: 'library' }, roles: { kind: 'equal' } } },
    evidence,
  ).detail;
}

test('the errors of a node that is still starting do not count against the share of answers', () => {
  expect(detailOf([[2, 'ok']])).toBe('2 of 2');
  expect(detailOf([[1, 'ok']])).toMatch(/^2 of 12/);
});
