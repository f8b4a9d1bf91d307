/** A container of a Compose project as the target of faults. The packet filters of the nodes act on its links. */
import { messageOf } from '../../../../base/thrown.ts';
import type { Done } from '../../../interfaces/primitives.ts';
import type {
  HostAndPort,
  ServiceChange,
  ServiceLink,
  ServiceTarget,
} from '../../../interfaces/service-program.ts';
import type { FilterOrder } from '../../real/filter-rules.ts';
import type { NodeFilter } from '../../real/node-filter.ts';
import { OtherService } from './other-service.ts';

const POLL_MS = 100;
const GROUP_ADDRESS = /^(22[4-9]|23\d)\.|\.255$/;

/** A port of the service that a node has dialled. */
interface Use extends HostAndPort {
  readonly node: number;
}

export class ComposeTarget extends OtherService implements ServiceTarget {
  readonly #filters: readonly NodeFilter[];
  #uses: readonly Use[] = [];
  /** The nodes that have had any packet with the service, or have sent one to a whole group. */
  #partners: readonly number[] = [];
  /** The uses whose ports accepted connections before the last stop. */
  #served: readonly Use[] = [];

  /** Node 1 has the first filter. */
  constructor(
    filters: readonly NodeFilter[],
    ...watched: ConstructorParameters<typeof OtherService>
  ) {
    super(...watched);
    this.#filters = filters;
  }

  users(done: (nodes: readonly number[], others: readonly number[]) => void): void {
    this.#answer(this.#findUses(), () =>
      done(
        this.#uses.map(({ node }) => node),
        this.#partners,
      ),
    );
  }

  change(change: ServiceChange, done: Done): void {
    this.#change(change).then(
      () => done(),
      (error: unknown) => done(messageOf(error)),
    );
  }

  isServing(done: (isServing: boolean) => void): void {
    const ask = async (): Promise<boolean> =>
      (await this.container.inspect()).State.Running &&
      (await this.#accepting(this.#served)).length === this.#served.length;
    this.#answer(ask(), done);
  }

  isPaused(done: (isPaused: boolean) => void): void {
    this.#answer(this.container.inspect(), ({ State }) => done(State.Paused));
  }

  linkOf(node: number): ServiceLink {
    const filter = this.#filterOf(node);
    const set = (order: FilterOrder | undefined): void => {
      const service = [...new Set(this.#uses.map(({ host }) => host))];
      if (service.length > 0) this.#answer(filter.set(order && { ...order, service }), () => {});
    };
    return {
      setCut: (isCut) => set(isCut ? { how: 'cut' } : undefined),
      setDelay: (delayMs) => set(delayMs > 0 ? { how: 'delay', delayMs } : undefined),
      breakConnections: (breaks) => {
        let isOver = false;
        const look = (): void => {
          if (isOver) return;
          this.#answer(filter.hasBroken(), (hasBroken) =>
            hasBroken ? breaks.broken.push('') : setTimeout(look, POLL_MS).unref(),
          );
        };
        set(breaks.order);
        look();
        return () => {
          isOver = true;
          set(undefined);
        };
      },
      roundTrip: (silenceMs, done) => {
        const use = this.#uses.find((one) => one.node === node);
        if (use === undefined) return done(0);
        const asked = filter.site.intercept({ kind: 'round-trip', ...use, silenceMs });
        this.#answer(asked, (ms) => done(ms < 0 ? Infinity : ms));
      },
    };
  }

  /** An engine or an agent that fails ends the run. */
  #answer<T>(asked: Promise<T>, done: (answer: T) => unknown): void {
    asked.then(done, (error: unknown) => this.fail(`a fault failed: ${messageOf(error)}`));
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

  async #change(change: ServiceChange): Promise<void> {
    const { container } = this;
    if (change.action === 'kill') {
      this.#served = await this.#accepting(this.#uses);
      await this.watch(false);
      // The engine sends the image's own signal for a stop, and no policy starts the container again.
      if (change.graceMs === undefined) await container.kill({ signal: 'SIGKILL' });
      else await container.stop({ t: Math.ceil(change.graceMs / 1000) });
    } else if (change.action === 'start') {
      await container.start();
      await this.watch(true);
    } else await (change.action === 'pause' ? container.pause() : container.unpause());
  }

  #filterOf(node: number): NodeFilter {
    return this.#filters[node - 1] as NodeFilter;
  }
}
