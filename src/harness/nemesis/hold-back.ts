/** The fault that delays one message or one flush. A system whose cores are simulated can list it among its own. */

import type { FaultKind } from '../interfaces/fault-kind.ts';
import type { HeldItem } from '../interfaces/primitives.ts';

const items: readonly HeldItem[] = ['sent', 'received', 'flush'];

export const holdBack: FaultKind = {
  name: 'hold-back',
  family: 'own',
  lane: 'disk',
  title: 'one message between servers, or one flush, is delayed while everything else continues',
  needs: ['hold-back'],
  occasion: 'on-request',
  params: { item: { oneOf: items } },
  maxHoldMs: 1500,
  draw: (prng, { nodes }) => ({
    target: { pick: 'any' },
    params: { item: nodes === 1 ? 'flush' : prng.pick(items) },
  }),
  effect({ victims, params }) {
    const item = params.item as HeldItem;
    return {
      nodes: victims,
      injections: victims.map((node) => ({ action: 'hold-back', node, item })),
      expectations: victims.map((node) => ({ probe: 'held', node, state: item })),
    };
  },
};
