/** The simulated world of a behaviour: server cores to which nothing happens unless the harness orders it. */
import { startOf } from '../../../../spec/schedule/grain.ts';
import { specOf } from '../../../../spec/schedule/scopes.ts';
import type { TracedEvent } from '../../../base/server-core.ts';
import type { HeldNetwork } from '../../../harness/interfaces/held-network.ts';
import type { NodeAddress } from '../../../harness/interfaces/node-address.ts';
import type { Done, Primitives } from '../../../harness/interfaces/primitives.ts';
import type { DrivenWorld, ServerExit, ServerFiles } from '../../../harness/interfaces/world.ts';
import type { Behaviour } from '../../../harness/plan/behaviour.ts';
import type { Plan } from '../../../harness/plan/plan.ts';
import { ListingWorld } from '../../../harness/world/shared/listing-world.ts';
import { EventQueue, type Scheduled } from '../../../harness/world/simulation/event-queue.ts';
import { TraceHash } from '../../../harness/world/simulation/trace-hash.ts';
import { simulatedConfig } from '../nodes/cluster.ts';
import { zookeeperNodes } from '../nodes/nodes.ts';
import { HeldCore, type MakeCore } from './held-core.ts';
import { LOG_DIRECTORY } from './held-disk.ts';
import { startFiles } from './start-files.ts';

function withoutClients(): never {
  throw new Error('a behaviour of a model has no clients');
}

export class CoreWorld extends ListingWorld implements DrivenWorld {
  readonly name = 'simulation';
  readonly isResumable = true;
  readonly held: HeldNetwork = {
    takeDials: (node) => this.coreOf(node).dials.splice(0),
    connect: (node, port) => this.coreOf(node).connect(port),
  };
  readonly openClient = withoutClients;
  readonly serve = withoutClients;
  protected readonly probeMode = withoutClients;
  readonly #cores: readonly HeldCore[];
  readonly #queue = new EventQueue();
  readonly #hash = new TraceHash();
  readonly #listeners: ((event: TracedEvent) => void)[] = [];
  readonly #exits: ServerExit[] = [];

  constructor(plan: Plan, makeCore: MakeCore) {
    super();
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
        hash: this.#hash,
        onEvent: (event) => {
          for (const listener of this.#listeners) listener(event);
        },
        onExit: (code, reason, isCrash) =>
          this.#exits.push({ node: config.sid, time: this.nowNs(), code, reason, isCrash }),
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
    return 1000 * this.#queue.nowUs;
  }

  schedule(delayMs: number, action: () => void): Scheduled {
    return this.#queue.after(1000 * delayMs, action);
  }

  drive(isDone: () => boolean): string | undefined {
    while (!isDone()) {
      const action = this.#queue.take();
      if (action === undefined) return 'nothing more can happen';
      action();
    }
    return undefined;
  }

  start(done: Done): void {
    this.schedule(0, () => {
      for (const core of this.#cores) core.start();
      done();
    });
  }

  stop(done: (files: ReadonlyMap<number, ServerFiles>) => void): void {
    this.#queue.clear();
    this.schedule(0, () =>
      done(new Map(this.#cores.map(({ disk }, index) => [index + 1, disk.files]))),
    );
  }

  onEvent(listener: (event: TracedEvent) => void): void {
    this.#listeners.push(listener);
  }

  exits(): readonly ServerExit[] {
    return this.#exits;
  }

  traceHash(): string {
    return this.#hash.hex();
  }

  takeLagMs(): number {
    return 0;
  }

  logs(): readonly string[] {
    return [];
  }
}
