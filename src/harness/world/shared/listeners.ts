/** Listeners that collect the events of a world. Add them before the world starts. */
import type { ServerExit, World } from '../../interfaces/world.ts';
import { TimedOutput } from '../../output/timed-output.ts';

/** Returns a list that grows whenever a node ends by itself. */
export function collectExits(world: Pick<World, 'on'>): readonly ServerExit[] {
  const exits: ServerExit[] = [];
  world.on('exit', (exit) => exits.push(exit));
  return exits;
}

/** Returns an output that gets all lines and assertions of the programs. */
export function collectOutput(world: Pick<World, 'on' | 'nowNs'>): TimedOutput {
  const output = new TimedOutput();
  world.on('output', ({ node, line, source }) => output.add(node, world.nowNs(), line, source));
  world.on('assertion', ({ node, assertion }) =>
    output.addAssertion(node, world.nowNs(), assertion),
  );
  return output;
}

/** The same as a reader wants to see it: a broken assertion is described in words, and the others are left out. */
export function readableOutput(world: Pick<World, 'on' | 'nowNs'>): TimedOutput {
  const output = collectOutput(world);
  output.onAssertion = () => {};
  return output;
}
