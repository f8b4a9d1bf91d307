/** A service of a Compose project as a group of one server. The packet filters of the nodes act on its links. */
import { now, settled, type Task } from '../../../../base/task.ts';
import { messageOf } from '../../../../base/thrown.ts';
import type { Group, Users } from '../../../interfaces/group.ts';
import type { HostAndPort } from '../../../interfaces/node-address.ts';
import type { Done, Primitives } from '../../../interfaces/primitives.ts';
import type { ServerRoles } from '../../../interfaces/running-service.ts';
import { acting, observing } from '../../real/async-steps.ts';
import type { FilterOrder } from '../../real/filter-rules.ts';
import type { NodeFilter } from '../../real/node-filter.ts';
import { type RealNode, RealNodes } from '../../real/real-nodes.ts';
import { OtherService, type WatchOptions } from './other-service.ts';

const GROUP_ADDRESS = /^(22[4-9]|23\d)\.|\.255$/;
const SILENCE_MS = 500;

export interface ComposeGroupOptions extends WatchOptions {
  /** Node 1 has the first. */
  readonly filters: readonly NodeFilter[];
}

/** A port of the service that a node has dialled. */
interface Use extends HostAndPort {
  readonly node: number;
}

export class ComposeGroup extends OtherService implements Group {
  readonly primitives: Primitives;
  readonly servers: ServerRoles;
  protected wasKilled = false;
  readonly #filters: readonly NodeFilter[];
  #uses: readonly Use[] = [];
  /** The nodes that have had any packet with the service, or have sent one to a whole group. */
  #partners: readonly number[] = [];
  /** The uses whose ports accepted connections before the last stop. */
  #served: readonly Use[] = [];
  /** The order of each node whose filter has one for this service. */
  readonly #orders = new Map<number, FilterOrder>();

  constructor(options: ComposeGroupOptions) {
    super(options);
    const { key, services, filters } = options;
    const id = services.addServer(key, key);
    const nodes = new RealNodes({ onExit() {}, onDisk() {}, onProblem: (why) => this.fail(why) });
    nodes.add(id, { server: this.#controls() });
    const { kill, pause } = nodes.steps();
    this.#filters = filters;
    this.primitives = { kill, pause, ...this.#linkSteps() };
    this.servers = {
      all: () => [id],
      peers: () => [id],
      find: (role) => now(role === 'leader' ? id : undefined),
      recover: () => now(undefined),
    };
  }

  *users(): Task<Users> {
    yield* settled(this.#findUses());
    return { connected: this.#uses.map(({ node }) => node), others: this.#partners };
  }

  *serves(): Task<boolean> {
    const { State } = yield* settled(this.container.inspect());
    if (!State.Running) return false;
    return (yield* settled(this.#accepting(this.#served))).length === this.#served.length;
  }

  #controls(): RealNode['server'] {
    const { container } = this;
    const act = (step: () => Promise<unknown>) => (done: Done) => acting(step)(undefined, done);
    let isStopping = false;
    const stop = async (end: () => Promise<unknown>): Promise<void> => {
      this.wasKilled = true;
      this.#served = await this.#accepting(this.#uses);
      await this.watch(false);
      await end();
    };
    return {
      start: act(async () => {
        await container.start();
        await this.watch(true);
      }),
      // After SIGTERM, the engine itself kills the container when its time is over.
      kill: act(async () => {
        if (!isStopping) await stop(() => container.kill({ signal: 'SIGKILL' }));
      }),
      terminate: (done, graceMs) => {
        isStopping = true;
        // The engine sends the image's own signal for a stop, and no policy starts the container again.
        void stop(() => container.stop({ t: Math.ceil(graceMs / 1000) }))
          .catch((error: unknown) => this.fail(`it could not be stopped: ${messageOf(error)}`))
          .finally(() => {
            isStopping = false;
            done();
          });
      },
      pause: act(() => container.pause()),
      resume: act(() => container.unpause()),
      probeProcess(done): void {
        container.inspect().then(
          ({ State }) => done(State.Running ? (State.Paused ? 'paused' : 'running') : 'dead'),
          () => done('unknown'),
        );
      },
    };
  }

  /** A filter acts on both directions of a link, so only the injections from a node to the service change it. */
  #linkSteps(): Primitives {
    const onCallers = (
      order: FilterOrder | undefined,
      callers: readonly unknown[],
    ): Promise<unknown> => Promise.all(callers.map((node) => this.#set(node as number, order)));
    return {
      cut: {
        apply: acting(({ from }) => this.#set(from, { how: 'cut' })),
        undo: acting(({ from }) => this.#set(from, undefined)),
        probe: observing(async ({ probe, from, to }) => {
          const tripMs = await this.#roundTripMs(Math.min(from, to));
          return { probe, state: tripMs === Infinity ? 'blocked' : 'open' };
        }),
      },
      delay: {
        apply: acting(({ from, delayMs }) =>
          this.#set(from, delayMs > 0 ? { how: 'delay', delayMs } : undefined),
        ),
        probe: observing(async ({ probe, from, to }) => ({
          probe,
          delayMs: Math.ceil(await this.#roundTripMs(Math.min(from, to))),
        })),
      },
      break: {
        apply: acting(({ how, percent, message, sides }) =>
          onCallers({ how, percent, message }, sides),
        ),
        undo: acting(() => onCallers(undefined, [...this.#orders.keys()])),
        probe: observing(async ({ probe }) => {
          const nodes = [...this.#orders.keys()];
          const results = await Promise.all(nodes.map((node) => this.#filterOf(node).hasBroken()));
          const broken = nodes
            .filter((_, index) => results[index])
            .map((node) => ({ node, request: '' }));
          return { probe, state: broken.length > 0 ? 'reset' : 'undisturbed', broken };
        }),
      },
    };
  }

  async #set(node: number, order: FilterOrder | undefined): Promise<void> {
    const service = [...new Set(this.#uses.map(({ host }) => host))];
    const filter = this.#filters[node - 1];
    if (filter === undefined || service.length === 0) return;
    if (order === undefined) this.#orders.delete(node);
    else this.#orders.set(node, order);
    await filter.set(order && { ...order, service });
  }

  /** It is 0 for a node that has never connected to the service. */
  async #roundTripMs(node: number): Promise<number> {
    const use = this.#uses.find((one) => one.node === node);
    if (use === undefined) return 0;
    const delayMs = this.#orders.get(node)?.delayMs;
    const silenceMs = delayMs === undefined ? SILENCE_MS : 2 * (delayMs + SILENCE_MS);
    const ms = await this.#filterOf(node).site.intercept({ kind: 'round-trip', ...use, silenceMs });
    return ms < 0 ? Infinity : ms;
  }

  async #findUses(): Promise<void> {
    const { Networks } = (await this.container.inspect()).NetworkSettings;
    const hosts = Object.values(Networks).flatMap(({ IPAddress }) => IPAddress || []);
    // A container that is down has no addresses.
    if (hosts.length === 0) return;
    const seen = await Promise.all(this.#filters.map((filter) => filter.destinations()));
    this.#partners = seen.flatMap((own, index) =>
      own.some(({ host }) => hosts.includes(host) || GROUP_ADDRESS.test(host)) ? index + 1 : [],
    );
    this.#uses = seen.flatMap((own, index) =>
      own.flatMap(({ host, port }) =>
        port !== undefined && hosts.includes(host) ? { node: index + 1, host, port } : [],
      ),
    );
  }

  async #accepting(uses: readonly Use[]): Promise<readonly Use[]> {
    const answers = await Promise.all(
      uses.map((use) => this.#filterOf(use.node).site.intercept({ kind: 'dial', ...use })),
    );
    return uses.filter((_, index) => answers[index] === 1);
  }

  #filterOf(node: number): NodeFilter {
    return this.#filters[node - 1] as NodeFilter;
  }
}
