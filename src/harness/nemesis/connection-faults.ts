/** The faults that break connections while both ends live. */
import type { Prng } from '../../base/prng.ts';
import type { BreakOrder, Side } from '../interfaces/breaks.ts';
import type { FaultKind } from '../interfaces/fault-kind.ts';

export const PERCENT = { least: 1, most: 100 } as const;
export const drawPercent = (prng: Prng): number => prng.pick([100, 50, 30]);

function breaking(how: BreakOrder['how'], title: string): FaultKind {
  return {
    name: how,
    title,
    family: 'connection',
    lane: 'connection',
    needs: ['break'],
    settings: { breaksConnections: 1 },
    optional: { with: 'all' },
    allowed: { percent: PERCENT, with: ['clients', 'peers', 'all'] },
    minNodes: 1,
    isSpecial: true,
    maxHoldMs: 1500,
    draw: (prng) => ({
      target: { pick: prng.pick(['leader', 'any'] as const) },
      params: { percent: drawPercent(prng) },
    }),
    effect({ victims, params }) {
      const { with: side = 'all', percent = 100 } = params;
      const sides = (side === 'all' ? ['clients', 'peers'] : [side]) as readonly Side[];
      return {
        nodes: victims,
        injections: victims.map((node) => ({
          action: 'break',
          node,
          how,
          percent: Number(percent),
          sides,
        })),
        expectations: victims.map((node) => ({ probe: 'connections', node, state: 'reset' })),
      };
    },
  };
}

/** A test file gets them by default. It may have a fault of its own with such a name, which then replaces this one. */
export const connectionFaults: readonly FaultKind[] = [
  breaking('reset', 'the connections of one server with its clients and peers are reset'),
  breaking(
    'lose-reply',
    'requests to and from one server arrive, and a reset takes the place of their replies',
  ),
];
