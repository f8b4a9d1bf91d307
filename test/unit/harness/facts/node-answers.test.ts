import { expect, test } from 'vitest';
import { defineSystem, defineWorkload } from '../../../../src/api/harness.ts';
import { NodeAnswers } from '../../../../src/harness/facts/node-answers.ts';

const workload = defineWorkload(defineSystem({ command: 'server' }), {
  name: 'shop',
  requests: { pay: { method: 'POST', path: '/pay' } },
  check() {},
});

/** Node 1 serves one call and refuses the next nine, and node 2 serves the last one. */
function refusingNodes(extra) {
  const history = ['ok', ...Array(9).fill('fail'), 'ok'].flatMap((type, time) => {
    const call = { process: 0, f: 'pay', time, ...extra };
    return [
      { ...call, type: 'invoke' },
      { ...call, type, node: time === 10 ? 2 : 1, isAnswered: true },
    ];
  });
  const answers = new NodeAnswers(workload, { cluster: { nodes: 2 }, workloadParams: {} });
  return answers.follow(history).refusing.map(({ node }) => node);
}

test('a node is not blamed for refusals that the state of an entity may explain', () => {
  expect(refusingNodes({})).toEqual([1]);
  expect(refusingNodes({ entities: { order: 7 } })).toEqual([]);
});
