/** Breaks the connections of nodes on a simulated network. */
import { type Attach, BreaksByNode, type Side } from '../../interfaces/breaks.ts';
import type { Steps } from '../../interfaces/primitives.ts';
import type { Machine } from './network.ts';
import type { Stage } from './stage.ts';

export function breakSteps({ queue, streams }: Stage, attach: Attach): Steps<'break'> {
  const open = new BreaksByNode((label) => streams.stream(label), attach);
  return {
    apply(order, done) {
      open.set(order.node, order);
      queue.after(0, done);
    },
    undo({ node }, done) {
      open.set(node, undefined);
      queue.after(0, done);
    },
    probe: ({ node }, done) => queue.after(0, () => done(open.probe(node))),
  };
}

/** For the nodes of the system. `sideOf` returns undefined for a machine that is neither a node nor a client. */
export function bySide(
  { network }: Stage,
  machineOf: (node: number) => Machine,
  sideOf: (other: Machine) => Side | undefined,
): Attach {
  return (node, side, breaks) =>
    network.breakConnections(machineOf(node), (other) => sideOf(other) === side, breaks);
}
