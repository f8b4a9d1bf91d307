import { checkUniqueIds } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';

export const workloads = ['right', 'wrong'].map((name) =>
  defineWorkload(defineSystem({ module: './app.mjs', environment: { MODE: name } }), {
    name,
    draw: (_, value) => ({ f: 'generate', value }),
    check: checkUniqueIds,
  }),
);
