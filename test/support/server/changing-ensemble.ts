/** A simulated ensemble whose members change while it runs. Servers 1 to `members` are in it at first, the others can join. */

import { perform } from '../../../src/base/task.ts';
import type { ConfigChange, Program, ProgramOutcome } from '../../../src/client/core/program.ts';
import { toText, zk } from '../../../src/client/core/zk.ts';
import type { Injection, ServerExit, WorldClient } from '../../../src/harness/interfaces/world.ts';
import { failureOf } from '../../../src/harness/interfaces/world-error.ts';
import type { Plan } from '../../../src/harness/plan/plan.ts';
import { collectExits } from '../../../src/harness/world/shared/listeners.ts';
import { SimulationWorld } from '../../../src/harness/world/simulation/simulation-world.ts';
import type { ServerConfig } from '../../../src/server/core/context/config.ts';
import { parseProperties } from '../../../src/server/core/context/java-properties.ts';
import { parseQuorumGroups } from '../../../src/server/core/quorum/quorum-groups.ts';
import { simulatedConfig } from '../../../src/systems/zookeeper/nodes/cluster.ts';
import { zookeeperNodes } from '../../../src/systems/zookeeper/nodes/nodes.ts';
import type { ProtocolEvent } from '../../../src/wire/protocol-event.ts';

const TICK_MS = 200;
/** Of the user `super` with the password `test`. */
const SUPER_DIGEST = 'super:D/InIHSb7yEEbrWz8b9l71RjZJU=';

export interface Changeable {
  readonly seed: string;
  readonly nodes: number;
  readonly members: number;
  /** `group.N` and `weight.N` lines for the first members. A server that can join is in a group of its own at first. */
  readonly groups?: readonly string[];
}

export class ChangingEnsemble {
  readonly world: SimulationWorld;
  readonly exits: readonly ServerExit[];
  readonly events: ProtocolEvent[] = [];
  #nextClient = 1;

  constructor({ seed, nodes, members, groups: lines = [] }: Changeable) {
    const system = {
      ...zookeeperNodes,
      nodes: {
        ...zookeeperNodes.nodes,
        configure: (...[self, all, cluster]: Parameters<typeof simulatedConfig>): ServerConfig => {
          const config = simulatedConfig(self, all, cluster);
          const servers = config.servers.filter(({ sid }) => sid <= members || sid === self.node);
          const reconfig = { configFile: '/data/zoo.cfg', minVoters: 1 };
          const own = self.node > members && lines.length > 0 ? [`group.9=${self.node}`] : [];
          const groups = parseQuorumGroups(parseProperties([...lines, ...own].join('\n')), servers);
          return {
            ...config,
            servers,
            ...(groups && { groups }),
            reconfig,
            superDigest: SUPER_DIGEST,
          };
        },
      },
    };
    this.world = new SimulationWorld({ plan: planOf(seed, nodes), system });
    this.exits = collectExits(this.world);
    this.world.on('protocol', (event) => this.events.push(event as unknown as ProtocolEvent));
    perform(this.world.start(), () => {});
  }

  get nowMs(): number {
    return this.world.nowNs() / 1e6;
  }

  pass(durationMs: number): void {
    this.#drive(() => false, durationMs);
  }

  /** Runs until `isDone`. Returns false if that takes longer than `limitMs`. */
  until(isDone: () => boolean, limitMs = 30_000): boolean {
    this.#drive(isDone, limitMs);
    return isDone();
  }

  #drive(isDone: () => boolean, limitMs: number): void {
    const untilUs = this.world.nowNs() / 1000 + limitMs * 1000;
    const problem = this.world.drive(isDone, untilUs);
    if (problem !== undefined) throw new Error(problem);
  }

  client(...servers: readonly number[]): WorldClient {
    const id = this.#nextClient++;
    return this.world.connect({ id, servers, sessionTimeoutMs: 4000, label: `${id}` });
  }

  /** Runs a program on a client of its own. */
  ask<T>(servers: readonly number[], program: () => Program<T>, limitMs?: number): ProgramOutcome {
    const client = this.client(...servers);
    let outcome: ProgramOutcome | undefined;
    client.run(program() as Program<unknown>, (ended) => {
      outcome = ended;
    });
    const isDone = this.until(() => outcome !== undefined, limitMs);
    client.drop();
    if (!isDone || outcome === undefined) throw new Error('the program did not end');
    return outcome;
  }

  /** Returns the new list of members, or the name of the error. */
  change(servers: readonly number[], change: ConfigChange): string {
    const outcome = this.ask(servers, function* () {
      yield* zk.addAuth('digest', 'super:test');
      return toText((yield* zk.reconfig(change)).data);
    });
    return outcome.ok ? `${outcome.value}` : `${outcome.error}`;
  }

  inject(injection: Injection): void {
    let isDone = false;
    // A server that the test kills may have ended already. The test sees that in `exits`.
    perform(failureOf(this.world.inject(injection)), () => {
      isDone = true;
    });
    this.until(() => isDone);
  }

  /** The newest event of this kind of one server. */
  last<A extends ProtocolEvent['act']>(
    node: number,
    act: A,
  ): Extract<ProtocolEvent, { act: A }> | undefined {
    return this.events.findLast((event) => event.node === node && event.act === act) as never;
  }

  /** The sid of the leader that was established last. */
  get leader(): number {
    return this.events.findLast(({ act }) => act === 'LeaderEstablished')?.node ?? 0;
  }
}

export function lineOf(sid: number, role = 'participant'): string {
  return `server.${sid}=10.0.0.${sid}:2888:3888:${role};0.0.0.0:2181`;
}

function planOf(seed: string, nodes: number): Plan {
  return {
    v: 1,
    seed,
    workload: 'membership',
    workloadParams: {},
    cluster: {
      nodes,
      tickTimeMs: TICK_MS,
      initLimit: 10,
      syncLimit: 5,
      snapCount: 20,
      commitLogCount: 10,
    },
    knobs: {
      sessionTimeoutMs: 4000,
      operationTimeoutMs: 4000,
      timeLimitMs: 0,
      simulation: {
        networkLatencyMs: [0.1, 4],
        diskLatencyMs: [0.2, 5],
        splitPerMille: 50,
        tornPerMille: 100,
        lostPerMille: 300,
      },
    },
    clients: [],
    faults: [],
    final: { settleMs: 0, timeoutMs: 0 },
  };
}
