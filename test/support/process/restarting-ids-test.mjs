// A test file: of the faults of its script, only the kill is needed.
import { checkUniqueIds } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';

const system = defineSystem({ module: './restarting-ids.mjs', environment: { FIXED: process.env.FIXED ?? '' } });

export const workload = defineWorkload(system, {
  name: 'ids',
  pauseMs: 100,
  draw: () => ({ f: 'generate' }),
  check: checkUniqueIds,
  script: ['pause', 'kill', 'pause'].map((fault, index) => ({ fault, target: 1, atMs: 300 + 700 * index, forMs: 200 })),
});

export const options = { nodes: 1, concurrency: 1, timeLimit: '3s', seed: '1' };
