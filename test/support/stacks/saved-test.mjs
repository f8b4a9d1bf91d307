// Workloads on saved.mjs.
import { registerModel } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';

const kills = (...counts) => counts.map((afterChanges) => ({ fault: 'kill', afterMs: 300, forMs: 50, params: { afterChanges } }));

const workload = (name, IN_PLACE, script) =>
  defineWorkload(defineSystem({ module: './saved.mjs', environment: { IN_PLACE } }), {
    name,
    draw: (random, id) => (random.chance(800) ? { f: 'write', value: id } : { f: 'read' }),
    check: registerModel(),
    ...(script && { script }),
  });

export const workloads = [
  workload('in-place', '1', kills(3, 1, 1)),
  workload('renamed', '', kills(1, 2, 3)),
  workload('drawn', '1'),
];
