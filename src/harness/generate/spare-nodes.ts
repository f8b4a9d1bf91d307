/** Fits the kinds of drawn faults to a cluster in which some nodes take no faults. */

import { conditionOf, type FaultKind, minNodesOf } from '../interfaces/fault-kind.ts';
import { nodesTaking, sparedNodes } from '../interfaces/node-kinds.ts';
import type { System } from '../interfaces/system.ts';
import { HarnessError } from '../support/harness-error.ts';

/** Leaves out the kinds for which too few nodes remain. Throws HarnessError if no kind is left. */
export function sparingNodes(
  kinds: readonly FaultKind[],
  system: System,
  nodes: number,
): readonly FaultKind[] {
  const [first] = kinds;
  if (first === undefined || sparedNodes(system, nodes).length === 0) return kinds;
  const exposed = nodesTaking('faults', system, nodes);
  const possible = kinds.filter(
    (kind) => (conditionOf(kind, 'exposed-nodes')?.least ?? 0) <= exposed.length,
  );
  if (possible.length === 0) {
    throw new HarnessError(
      'fault-not-injectable',
      `The fault ${first.name} needs ${minNodesOf(first)} nodes that faults may target, and ${system.name} has ${exposed.length}.`,
      'Raise --nodes, or choose other faults with --nemesis.',
    );
  }
  return possible.map((kind) => (kind.needs.includes('damage') ? drawnAmong(exposed, kind) : kind));
}

/** For a kind that draws the ids of its victims into the plan. */
function drawnAmong(exposed: readonly number[], kind: FaultKind): FaultKind {
  return {
    ...kind,
    draw(prng, context) {
      const { target, params } = kind.draw(prng, { ...context, nodes: exposed.length });
      if ('pick' in target) return { target, params };
      return {
        target: { nodes: target.nodes.map((place) => exposed[place - 1] as number) },
        params,
      };
    },
  };
}
