/** The faults of disks that fail, and of files that are damaged. A node may stop under them: see `DiskInjection`. */
import type { Prng } from '../../base/prng.ts';
import type { FaultEffect, FaultKind } from '../interfaces/fault-kind.ts';
import type { DamageKind, DiskFailure } from '../interfaces/world.ts';
import type { FaultTarget } from '../plan/plan.ts';

const common = { family: 'disk', maxHoldMs: 4000 } as const;

function drawVictim(prng: Prng): FaultTarget {
  return { pick: prng.pick(['leader', 'follower', 'any']) };
}

function failing(victims: readonly number[], failure: DiskFailure): FaultEffect {
  return {
    nodes: victims,
    injections: victims.map((node) => ({ action: 'fail-disk', node, failure })),
    expectations: victims.map((node) => ({ probe: 'disk-failure', node, state: failure })),
  };
}

/** Damage outlasts its fault. So all damage of a run stays within one minority: the nodes with the highest numbers. */
function damaging(damage: DamageKind, title: string): FaultKind {
  return {
    ...common,
    name: `damage-${damage}`,
    tags: ['damage'],
    title: `one server is killed, and starts with ${title}`,
    needs: ['damage', 'start'],
    params: damage === 'flip' || damage === 'truncate' ? { file: { default: '' } } : {},
    draw: (prng, { nodes }) => {
      const first = Math.min(nodes, Math.floor(nodes / 2) + 2);
      return { target: { nodes: [prng.int(first, nodes)] }, params: {} };
    },
    effect: ({ victims, prng, params: { file } }) => ({
      nodes: victims,
      injections: victims.map((node) => ({
        action: 'damage',
        node,
        damage,
        seed: prng.int(0, 2 ** 31 - 1),
        ...(file === undefined ? {} : { file: String(file) }),
      })),
      expectations: victims.map((node) => ({ probe: 'damage', node, state: 'damaged' })),
    }),
  };
}

export const diskFaults: readonly FaultKind[] = [
  {
    ...common,
    name: 'disk-full',
    title: 'the disk of one server is full: no file can grow or be created',
    needs: ['fail-disk', 'start'],
    draw: (prng) => ({ target: drawVictim(prng), params: {} }),
    effect: ({ victims }) => failing(victims, 'full'),
  },
  {
    ...common,
    name: 'disk-error',
    title: 'every write or every flush of one server fails with an I/O error',
    params: { operation: { oneOf: ['write', 'flush'] } },
    needs: ['fail-disk', 'start'],
    draw: (prng) => ({
      target: drawVictim(prng),
      params: { operation: prng.pick(['write', 'flush']) },
    }),
    effect: ({ victims, params }) =>
      failing(victims, params.operation === 'write' ? 'write' : 'flush'),
  },
  damaging('flip', 'a flipped bit in one file'),
  damaging('truncate', 'one file cut short'),
  damaging('older', 'an older copy of its files'),
  damaging('wipe', 'an empty disk'),
];
