/** Breaks the connections of nodes on a simulated network. */
import { BreaksByNode, type Side } from '../../interfaces/breaks.ts';
import type { Steps } from '../../interfaces/primitives.ts';
import type { Machine } from './network.ts';
import type { Stage } from './stage.ts';

/** `sideOf` returns undefined for a machine that is neither a node nor a client. */
export function breakSteps(
  { network, queue, streams }: Stage,
  machineOf: (node: number) => Machine,
  sideOf: (other: Machine) => Side | undefined,
): Steps<'break'> {
  const open = new BreaksByNode(
    (label) => streams.stream(label),
    (node, side, breaks) =>
      network.breakConnections(machineOf(node), (other) => sideOf(other) === side, breaks),
  );
  return {
    apply(order, done) {
      open.set(order.node, order);
      queue.after(0, done);
    },
    undo({ node }, done) {
      open.set(node, undefined);
      queue.after(0, done);
    },
    probe: ({ probe, node }, done) =>
      queue.after(0, () => done({ probe, state: open.hasBroken(node) ? 'reset' : 'undisturbed' })),
  };
}
