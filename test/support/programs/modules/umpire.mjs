// A test file whose nodes are counter.ts.
import assert from 'node:assert';
import { checkSetFull } from 'umpire/checker';
import { defineSystem, defineWorkload, Refused } from 'umpire/harness';

const systemOf = (MODE = '') => defineSystem({ module: './counter.ts', environment: { MODE } });
const adding = (name, mode, more) =>
  defineWorkload(systemOf(mode), {
    name,
    pauseMs: 100,
    draw: (_, id) => ({ f: 'add', value: id }),
    check() {},
    ...more,
  });
const queue = { final: [{ f: 'read' }], check: checkSetFull };
const thrownBy = (node, f) => node.invoke({ f }).then(assert.fail, (error) => error);

async function calls(node) {
  const error = await thrownBy(node, 'overdraw');
  assert(error instanceof RangeError && error.cause instanceof TypeError);
  assert.deepEqual([error.constructor.name, error.message, error.code], ['Overdrawn', 'too much', 'E_OVERDRAWN']);
  assert.match(error.stack, /counter\.ts:40/);
  assert((await thrownBy(node, 'refuse')) instanceof Refused);
  assert.deepStrictEqual(await node.invoke({ f: 'who', key: 'a\u2028b' }), { 'a\u2028b': [node.id, 1, 2n ** 70n] });
}

export const workloads = [
  adding('plain', '', { setup: calls }),
  adding('slow', 'lag'),
  adding('assert', 'assert'),
  adding('crash', 'crash'),
  adding('negative', '', { draw: () => ({ f: 'add', value: -1 }) }),
  adding('required', '', { mustReach: ['the list has grown', 'the list is huge', 'misspelt'] }),
  adding('throws', '', { draw: (_, id) => ({ f: ['add', 'overdraw', 'refuse'][id % 3], value: id }) }),
  adding('misspelt', '', { draw: () => ({ f: 'ad' }) }),
  adding('nan', '', { draw: () => ({ f: 'nan' }) }),
  adding('hangs', '', { draw: (_, id, { client }) => ({ f: 'hang', value: client === 0 && id <= 5 ? 1 : 0 }) }),
  adding('lag', 'lag', queue),
  adding('impatient', 'lag', { ...queue, catchUpMs: 10_000 }),
  adding('settles', 'lag', { ...queue, settleMs: 60_000 }),
  adding('loses', 'lose', { ...queue, settleMs: 10_000 }),
];
