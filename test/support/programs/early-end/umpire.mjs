import assert from 'node:assert';
import { checkSetFull, checkUniqueIds } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';

const workload = (name, f, members) =>
  defineWorkload(defineSystem({ module: './app.mjs', environment: { MODE: name } }), {
    ...{ name, pauseMs: 200, draw: (_, value) => ({ f, value }) },
    ...members,
  });
const set = { final: [{ f: 'read' }], check: checkSetFull };

export const workloads = [
  ...['asserts', 'loses', 'loses-and-repeats', 'repeats-at-start', 'lags'].map((name) =>
    workload(name, 'add', set),
  ),
  workload('repeats', 'add', {
    ...set,
    operations: { read: (client) => client.invoke({ f: 'slowRead' }) },
  }),
  workload('ids', 'generate', { check: checkUniqueIds }),
  workload('draw-fails', 'generate', {
    pauseMs: 1,
    draw: (_, value) => (value < 2100 ? { f: 'generate', value: value + 10 } : assert.fail('too far')),
    check: checkUniqueIds,
  }),
  // This check forgets what it has seen as soon as the history is long.
  workload('forgets', 'generate', {
    check: (operations) =>
      checkUniqueIds(operations.slice(operations.at(-1).invoke.f === 'read' ? 5 : 0)),
    final: [{ f: 'read' }],
    catchUpMs: 0,
  }),
  workload('answers', 'generate', {
    check(operations) {
      for (const { invoke, completion } of operations)
        if (completion?.type === 'ok') assert.equal(completion.value, invoke.value);
    },
  }),
];
