/**
 * A cluster that already runs. The harness starts no servers and sees neither their files nor their events: it has the
 * answers to its clients. Faults are commands of the cluster's owner.
 */
import { join } from 'node:path';
import type { NodeAddress } from '../../interfaces/node-address.ts';
import { primitiveNames, type Support } from '../../interfaces/primitives.ts';
import { rolesOf } from '../../interfaces/roles.ts';
import type { System } from '../../interfaces/system.ts';
import type { RunningCluster } from '../../plan/plan.ts';
import { HarnessError } from '../../support/harness-error.ts';
import { ASK_MS, inTime } from '../real/async-steps.ts';
import { askText, probeMode } from '../real/probes.ts';
import { clientSupport, RealWorld, type RealWorldOptions } from '../real/real-world.ts';
import { requireWorld } from '../shared/platform.ts';
import { RunningNode } from './running-node.ts';

export interface RunningWorldOptions extends RealWorldOptions {
  readonly running: RunningCluster;
  /** Makes room for the data of the test. Resolves with a function that removes all of it. */
  readonly claim?: () => Promise<() => Promise<void>>;
}

const UNSEEN =
  'the harness sees a running cluster only from outside; without --connect it starts nodes that it controls';

export function runningSupport(
  { kill, pause }: RunningCluster['commands'],
  system: System,
): Support {
  return {
    ...Object.fromEntries(primitiveNames.map((name) => [name, UNSEEN])),
    kill: { gap: kill === undefined ? 'there is no --kill command' : undefined },
    pause: { gap: pause === undefined ? 'there is no --pause command' : undefined },
    ...clientSupport(system),
  };
}

const ANSWER_TRIES = 3;

export class RunningWorld extends RealWorld {
  readonly name = 'running';
  readonly #options: RunningWorldOptions;
  #clear: (() => Promise<void>) | undefined;
  #servers: readonly RunningNode[] = [];
  readonly #abandonAll = (): void => {
    for (const server of this.#servers) server.abandon();
  };

  constructor(options: RunningWorldOptions) {
    const checked = withPlainHosts(options);
    requireWorld('running', options.running);
    super(checked);
    this.#options = options;
  }

  protected listSupport(): Support {
    return runningSupport(this.#options.running.commands, this.#options.system);
  }

  protected async prepare(): Promise<{ servers: readonly RunningNode[] }> {
    const { running, claim } = this.#options;
    this.nodes = running.nodes.map((address, index) => this.#addressOf(address, index + 1));
    await Promise.all(this.nodes.map((node) => this.#mustAnswer(node)));
    this.#clear = await claim?.();
    this.#servers = this.nodes.map((node) => this.#nodeAt(node));
    process.on('exit', this.#abandonAll);
    return { servers: this.#servers };
  }

  protected async release(): Promise<void> {
    process.off('exit', this.#abandonAll);
    await this.#clear?.();
  }

  #addressOf(address: string, node: number): NodeAddress {
    const { ports } = this.#options.system;
    const colon = address.lastIndexOf(':');
    const host = address.slice(0, colon).replace(/^\[(.*)\]$/, '$1');
    const [clientPort = ''] = Object.keys(ports);
    const own = { ...ports, [clientPort]: Number(address.slice(colon + 1)) };
    const dial = Object.entries(own).map(([name, port]) => [name, `${host}:${port}`] as const);
    return { node, host, clientHost: host, ports: own, dial: Object.fromEntries(dial) };
  }

  #nodeAt(address: NodeAddress): RunningNode {
    const { running, system } = this.#options;
    const { node, host } = address;
    const roles = rolesOf(system);
    const port = portOf(address);
    return new RunningNode({
      node,
      host,
      port,
      commands: running.commands,
      directory: join(this.directory, `node-${node}`),
      answers: () => this.#answers(address),
      askMode: (done) => {
        // The world itself calls a function.
        if (roles.kind !== 'text') done('unreachable');
        else probeMode(host, port, roles, done);
      },
    });
  }

  async #answers(address: NodeAddress): Promise<boolean> {
    const roles = rolesOf(this.#options.system);
    if (roles.kind === 'text') {
      return (await askText(address.host, portOf(address), roles.alive)) !== '';
    }
    return inTime(roles.ask(address, this.nodes), ASK_MS).then(
      () => true,
      () => false,
    );
  }

  async #mustAnswer(address: NodeAddress): Promise<void> {
    for (let tries = 0; tries < ANSWER_TRIES; tries++) if (await this.#answers(address)) return;
    throw new Error(`no server responds at ${address.host}:${portOf(address)}`);
  }
}

function portOf({ ports }: NodeAddress): number {
  return Object.values(ports)[0] as number;
}

/** Quotes would not protect a host: a command may have `{node}` inside its own quotes, or pass it to another shell. */
function withPlainHosts(options: RunningWorldOptions): RunningWorldOptions {
  const odd = options.running.nodes.find(
    (address) => !/^(?!-)([\p{L}\p{N}_.:%-]+|\[(?!-)[\w.:%-]+\]):\d+$/u.test(address),
  );
  if (odd === undefined) return options;
  throw new HarnessError(
    'bad-address',
    `${JSON.stringify(odd)} is not the address of a node.`,
    'Write host:port, with a host name or an IP address.',
    'The host replaces {node} in shell commands, so it may have only letters, digits and _ . : % -.',
  );
}
