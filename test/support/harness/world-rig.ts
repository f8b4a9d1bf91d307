/** A world of three real servers for tests: its tasks as promises, and what servers should come to. */
import { expect } from 'vitest';
import type { Program, ProgramOutcome } from '../../../src/client/core/program.ts';
import type { AnswerTo, Question } from '../../../src/harness/interfaces/questions.ts';
import type {
  Injection,
  ServerExit,
  ServerFiles,
  World,
  WorldClient,
} from '../../../src/harness/interfaces/world.ts';
import { promised } from '../../../src/harness/support/promised.ts';
import { collectExits } from '../../../src/harness/world/shared/listeners.ts';
import type { ProtocolEvent } from '../../../src/wire/protocol-event.ts';

export const rigCluster = {
  nodes: 3,
  tickTimeMs: 200,
  initLimit: 25,
  syncLimit: 15,
  snapCount: 1000,
  commitLogCount: 500,
};
export const rigSids: readonly number[] = [1, 2, 3];

const LIMIT_MS = 60_000;

const pass = (durationMs: number): Promise<void> =>
  new Promise((passed) => {
    setTimeout(passed, durationMs);
  });

export async function until(sentence: string, condition: () => Promise<boolean>): Promise<void> {
  const startedMs = performance.now();
  while (!(await condition())) {
    if (performance.now() - startedMs > LIMIT_MS) throw new Error(`never: ${sentence}`);
    await pass(50);
  }
}

export function run(client: WorldClient, program: Program<unknown>): Promise<ProgramOutcome> {
  return new Promise((done) => {
    client.run(program, done);
  });
}

export class WorldRig<W extends World> {
  readonly world: W;
  readonly events: ProtocolEvent[] = [];
  readonly exits: readonly ServerExit[];

  constructor(world: W) {
    this.world = world;
    this.exits = collectExits(world);
    world.on('protocol', (event) => this.events.push(event as ProtocolEvent));
  }

  async start(): Promise<void> {
    await promised(this.world.start());
    await this.awaitServing(rigSids);
  }

  inject(injection: Injection): Promise<void> {
    return promised(this.world.inject(injection));
  }

  probe<Asked extends Question>(question: Asked): Promise<AnswerTo<Asked>> {
    return promised(this.world.probe(question));
  }

  link(from: number, to: number): Promise<string> {
    return this.probe({ probe: 'link', from, to }).then(({ state }) => state);
  }

  async leader(): Promise<number | undefined> {
    const modes = await this.#modes(rigSids);
    return rigSids.find((_, index) => modes[index] === 'leader');
  }

  async awaitProcess(node: number, state: string): Promise<void> {
    await until(`server ${node} is ${state}`, async () => {
      return (await this.probe({ probe: 'process', node })).state === state;
    });
  }

  async awaitServing(expected: readonly number[]): Promise<void> {
    await until(`${expected} serve`, async () => {
      const modes = await this.#modes(expected);
      return modes.every((mode) => /leader|follower/.test(mode)) && modes.includes('leader');
    });
  }

  client(id: number, servers: readonly number[]): WorldClient {
    return this.world.connect({ id, servers, sessionTimeoutMs: 4000, label: `c${id}` });
  }

  async stop(): Promise<ReadonlyMap<number, ServerFiles>> {
    const { files, error } = await promised(this.world.stop());
    expect(error).toBeUndefined();
    return files;
  }

  async #modes(nodes: readonly number[]): Promise<readonly string[]> {
    const asked = nodes.map((node) => this.probe({ probe: 'mode', node }));
    return (await Promise.all(asked)).map(({ mode }) => mode);
  }
}
