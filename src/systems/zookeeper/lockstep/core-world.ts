/** The simulated world of a behaviour: server cores to which nothing happens unless the harness orders it. */
import { startOf } from '../../../../spec/schedule/grain.ts';
import { specOf } from '../../../../spec/schedule/scopes.ts';
import { RandomStreams } from '../../../base/prng.ts';
import { sleep, type Task } from '../../../base/task.ts';
import type { HeldMachines } from '../../../harness/interfaces/machines.ts';
import type { NodeAddress } from '../../../harness/interfaces/node-address.ts';
import type { Done, Primitives } from '../../../harness/interfaces/primitives.ts';
import type { DrivenWorld, Remains } from '../../../harness/interfaces/world.ts';
import type { Behaviour } from '../../../harness/plan/behaviour.ts';
import type { Plan } from '../../../harness/plan/plan.ts';
import { BaseWorld } from '../../../harness/world/shared/base-world.ts';
import type { Scheduled } from '../../../harness/world/simulation/event-queue.ts';
import { Stage } from '../../../harness/world/simulation/stage.ts';
import { simulatedConfig } from '../nodes/cluster.ts';
import { zookeeperNodes } from '../nodes/nodes.ts';
import { HeldCore, type MakeCore } from './held-core.ts';
import { LOG_DIRECTORY } from './held-disk.ts';
import { startFiles } from './start-files.ts';

function withoutClients(): never {
  throw new Error('a behaviour of a model has no clients');
}

export class CoreWorld extends BaseWorld implements DrivenWorld {
  readonly name = 'simulation';
  readonly machines: HeldMachines = {
    kind: 'held',
    held: {
      takeDials: (node) => this.coreOf(node).dials.splice(0),
      connect: (node, port) => this.coreOf(node).connect(port),
    },
    drive: (isDone) => this.#stage.drive(isDone),
    fingerprint: () => ({ traceHash: this.#stage.hash.hex() }),
  };
  readonly connect = withoutClients;
  protected readonly probeMode = withoutClients;
  readonly #cores: readonly HeldCore[];
  readonly #stage: Stage;

  constructor(plan: Plan, makeCore: MakeCore) {
    super();
    this.#stage = new Stage(new RandomStreams(plan.seed));
    const behaviour = plan.behaviour as Behaviour;
    const disks = Object.values(startOf(specOf(behaviour)).servers);
    const all = disks.map((_, index): NodeAddress => {
      const host = `10.0.0.${index + 1}`;
      return { node: index + 1, host, clientHost: host, ports: zookeeperNodes.ports, dial: {} };
    });
    this.#cores = disks.map((disk, index) => {
      const config = simulatedConfig(all[index] as NodeAddress, all, plan.cluster);
      return new HeldCore({
        config: { ...config, dataLogDir: LOG_DIRECTORY },
        files: startFiles(disk),
        holdsDisk: behaviour.holdsDisks === true,
        makeCore,
        hash: this.#stage.hash,
        onEvent: (event) => this.emit('protocol', event),
        onExit: (code, reason, isCrash) =>
          this.emit('exit', { node: config.sid, time: this.nowNs(), code, reason, isCrash }),
      });
    });
  }

  coreOf(node: number): HeldCore {
    return this.#cores[node - 1] as HeldCore;
  }

  protected listPrimitives(): Primitives {
    const acting =
      (act: 'losePower' | 'start') =>
      ({ node }: { readonly node: number }, done: Done): void => {
        this.coreOf(node)[act]();
        this.schedule(0, done);
      };
    return {
      kill: {
        apply: acting('losePower'),
        undo: acting('start'),
        probe: ({ probe, node }, done) =>
          this.schedule(0, () =>
            done({ probe, state: this.coreOf(node).isUp ? 'running' : 'dead' }),
          ),
      },
    };
  }

  nowNs(): number {
    return this.#stage.nowNs();
  }

  schedule(delayMs: number, action: () => void): Scheduled {
    return this.#stage.schedule(delayMs, action);
  }

  *start(): Task {
    yield* sleep(this, 0);
    for (const core of this.#cores) core.start();
  }

  *stop(): Task<Remains> {
    this.#stage.queue.clear();
    yield* sleep(this, 0);
    const files = new Map(this.#cores.map(({ disk }, index) => [index + 1, disk.files]));
    return { files, logs: new Map(), traceHash: this.#stage.hash.hex() };
  }
}
