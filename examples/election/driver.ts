// Connects the actions of both models to three nodes. The driver is their network, so the model decides when a message arrives.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Driver, RealRun, Simulation } from 'umpire/harness';
import { record } from 'umpire/spec';
import { type election, type Message, type Node, nodes, type State } from './model.ts';

type ElectionDriver = Driver<State, ReturnType<typeof election.define>['actions']>;

export const program = join(import.meta.dirname, 'node.mjs');

export async function post(address: string, path: string, body: object = {}): Promise<unknown> {
  // A kept connection would not survive a restart.
  const init = { method: 'POST', body: JSON.stringify(body), headers: { connection: 'close' } };
  return await (await fetch(`http://${address}/${path}`, init)).json();
}

function driverOf(
  addressOf: (n: Node) => string,
  restart: (n: Node) => Promise<void>,
): ElectionDriver {
  const sent: Message[] = [];
  async function send(n: Node, path: string, body: object): Promise<void> {
    sent.push(...((await post(addressOf(n), path, body)) as Message[]));
  }
  return {
    steps: {
      campaign: ({ n, term }) => send(n, 'campaign', { term }),
      vote: ({ n, m }) => send(n, 'message', m),
      refuse: ({ n, m }) => send(n, 'message', m),
      count: ({ m }) => send(m.candidate, 'message', m),
      restart: ({ n }) => restart(n),
    },
    async observe() {
      const [n1, n2, n3] = await Promise.all(nodes.map((n) => post(addressOf(n), 'state')));
      return { nodes: { n1, n2, n3 }, sent: new Set(sent) };
    },
  };
}

/** A restart is a power loss. */
export async function simulatedNodes(
  sim: Simulation,
  flags: readonly string[],
): Promise<ElectionDriver> {
  const programs = record(nodes, (n) =>
    sim.spawn(program, ['--name', n, '--listen', `${n}:80`, ...flags]),
  );
  await sim.sleep(100);
  return driverOf(
    (n) => n,
    async (n) => {
      await programs[n].losePower();
      programs[n].start();
      await sim.sleep(100);
    },
  );
}

/** A restart is a `kill -9`. */
export async function realNodes(run: RealRun, flags: readonly string[]): Promise<ElectionDriver> {
  const folder = mkdtempSync(join(tmpdir(), 'election-'));
  run.onEnd(() => rmSync(folder, { recursive: true }));
  const running = new Map<Node, { readonly port: number; kill(): Promise<unknown> }>();
  async function restart(n: Node): Promise<void> {
    await running.get(n)?.kill();
    mkdirSync(join(folder, n, 'data'), { recursive: true });
    const args = [program, '--name', n, '--listen', '127.0.0.1:0', ...flags];
    const child = spawn(process.execPath, args, {
      cwd: join(folder, n),
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const closed = once(child, 'close');
    const kill = (): Promise<unknown> => {
      child.kill('SIGKILL');
      return closed;
    };
    run.onEnd(kill);
    const [line] = await once(createInterface(child.stdout), 'line');
    running.set(n, { port: JSON.parse(line).port, kill });
  }
  await Promise.all(nodes.map(restart));
  return driverOf((n) => `127.0.0.1:${running.get(n)?.port}`, restart);
}
