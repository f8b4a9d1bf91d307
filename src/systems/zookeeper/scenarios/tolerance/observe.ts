/**
 * Creates a pattern of failures in a world and observes which clients are served. The results are:
 *
 *   served    a client of the group wrote during the fault, was acknowledged, and read what it had written
 *   refused   every server of the group answered repeatedly, for a whole settling time, that it is not serving; no
 *             write of the group's client was acknowledged; and the same client was served before the fault and
 *             again after its heal
 *   unclear   anything else; it proves nothing
 *
 * Each client connects only to the servers of its group. Missing answers never count as a refusal.
 */
import { prngStream } from '../../../../base/prng.ts';
import { LAG_MARGIN_MS } from '../../../../harness/judge/judge.ts';
import type { Expectation } from '../../../../harness/nemesis/fault-kind.ts';
import { verify } from '../../../../harness/nemesis/verify.ts';
import type { ClusterSpec } from '../../../../harness/plan/plan.ts';
import { type Observation, STOOD_STILL } from '../../../../harness/tolerance/observation.ts';
import { assignParts, type Pattern, sidsOf } from '../../../../harness/tolerance/pattern.ts';
import { awaitServing, describeModes, probeModes } from '../../../../harness/world/ensemble.ts';
import type { Injection, World } from '../../../../harness/world/world.ts';
import { ensembleOf } from '../../nodes/cluster.ts';
import { GroupWatch, type ObserveOptions } from './group-watch.ts';

const POLL_MS = 100;
const VERIFY_MS = 4000;
const VERIFY_HEAL_MS = 20_000;
/** A group that neither serves nor refuses for this long is unclear. */
const DECIDE_MS = 120_000;
const SERVE_MS = 60_000;

/** Longer than a working quorum needs to notice a failure, elect a leader and synchronize. */
export function settlingMs(cluster: ClusterSpec): number {
  const { tickTimeMs, initLimit, syncLimit } = ensembleOf(cluster);
  return (initLimit + syncLimit) * tickTimeMs;
}

/** The world must have been started. All faults are healed when the callback runs. */
export function observe(
  world: World,
  wanted: Pattern,
  options: ObserveOptions,
  done: (observation: Observation) => void,
): void {
  new Observer(world, wanted, options, done).start();
}

class Observer {
  readonly #world: World;
  readonly #options: ObserveOptions;
  readonly #done: (observation: Observation) => void;
  readonly #problems: string[] = [];
  readonly #nodes: readonly number[];
  #leader: number | null = null;
  #pattern: Pattern;
  #groups: GroupWatch[] = [];

  constructor(
    world: World,
    wanted: Pattern,
    options: ObserveOptions,
    done: (observation: Observation) => void,
  ) {
    this.#world = world;
    this.#options = options;
    this.#done = done;
    this.#nodes = sidsOf(wanted.size);
    this.#pattern = wanted;
  }

  start(): void {
    awaitServing(this.#world, this.#nodes, SERVE_MS, (isServing, modes) => {
      if (!isServing) {
        this.#problems.push(`before the fault the ensemble did not serve: ${describeModes(modes)}`);
        this.#finish();
        return;
      }
      this.#leader = this.#nodes.find((sid) => modes.get(sid) !== 'follower') ?? null;
      const prng = prngStream(this.#options.seed, `pattern/${this.#options.label}`);
      this.#pattern = assignParts(this.#pattern, this.#leader ?? 1, prng);
      this.#prove();
    });
  }

  /** Every client must be served before the fault; otherwise its later refusal would prove nothing. */
  #prove(): void {
    this.#groups = this.#pattern.groups.map(
      (members, index) =>
        new GroupWatch(this.#world, this.#options, members, index, this.#leader ?? 0),
    );
    this.#forAll(
      (group, next) => group.serve(SERVE_MS, next),
      (failed) => {
        for (const group of failed) {
          this.#problems.push(`before the fault ${group.name} was not served: ${group.lastError}`);
        }
        if (failed.length > 0) this.#finish();
        else this.#strike();
      },
    );
  }

  #strike(): void {
    const { injections, expectations } = effectOf(this.#pattern);
    this.#injectAll(injections, () =>
      verify(this.#world, expectations, VERIFY_MS, (failures) => {
        for (const failure of failures) this.#problems.push(`not verified: ${failure}`);
        if (failures.length > 0) this.#heal();
        else this.#watch();
      }),
    );
  }

  /** Runs until every group is decided. A group that has refused is still asked in the meantime. */
  #watch(): void {
    const deadlineNs = this.#world.nowNs() + DECIDE_MS * 1e6;
    this.#world.takeLagMs();
    for (const group of this.#groups) group.begin();
    const look = (): void =>
      probeModes(this.#world, this.#pattern.groups.flat(), (modes) => {
        for (const group of this.#groups) group.saw(modes);
        const isDecided = this.#groups.every((group) => group.outcome !== 'unclear');
        if (isDecided || this.#world.nowNs() >= deadlineNs) {
          const lagMs = this.#world.takeLagMs();
          for (const group of this.#groups) group.end();
          if (lagMs > LAG_MARGIN_MS)
            this.#problems.push(`${STOOD_STILL} for ${Math.round(lagMs)} ms`);
          this.#heal();
        } else this.#world.schedule(POLL_MS, look);
      });
    look();
  }

  #heal(): void {
    const { injections, expectations } = undoOf(this.#pattern);
    this.#injectAll(injections, () =>
      verify(this.#world, expectations, VERIFY_HEAL_MS, (failures) => {
        for (const failure of failures) this.#problems.push(`the heal is not verified: ${failure}`);
        if (this.#groups.length === 0) this.#finish();
        else this.#serveAgain();
      }),
    );
  }

  #serveAgain(): void {
    this.#forAll(
      (group, next) => group.serve(SERVE_MS, next),
      (failed) => {
        for (const group of this.#groups) group.isServedAgain = !failed.includes(group);
        this.#forAll(
          (group, next) => group.close(next),
          () => this.#finish(),
        );
      },
    );
  }

  #forAll(
    act: (group: GroupWatch, next: (isDone: boolean) => void) => void,
    done: (failed: readonly GroupWatch[]) => void,
  ): void {
    const failed: GroupWatch[] = [];
    let left = this.#groups.length;
    for (const group of this.#groups) {
      act(group, (isDone) => {
        if (!isDone) failed.push(group);
        if (--left === 0) done(failed);
      });
    }
  }

  #injectAll(injections: readonly Injection[], done: () => void): void {
    let left = injections.length;
    if (left === 0) {
      this.#world.schedule(0, done);
      return;
    }
    for (const injection of injections) {
      this.#world.inject(injection, (error) => {
        if (error !== undefined) this.#problems.push(`${injection.action}: ${error}`);
        if (--left === 0) done();
      });
    }
  }

  #finish(): void {
    this.#done({
      pattern: this.#pattern,
      leader: this.#leader,
      groups: this.#groups.map((group) => group.observation()),
      problems: this.#problems,
    });
  }
}

interface Effect {
  readonly injections: readonly Injection[];
  readonly expectations: readonly Expectation[];
}

/** Links of crashed servers need no cut. */
function effectOf(pattern: Pattern): Effect {
  const links = linksBetweenGroups(pattern);
  return {
    injections: [
      ...links.map(([from, to]) => ({ action: 'cut', from, to }) as const),
      ...pattern.crashed.map((node) => ({ action: 'kill', node }) as const),
    ],
    expectations: [
      ...links.map(([from, to]) => ({ probe: 'link', from, to, state: 'blocked' }) as const),
      ...pattern.crashed.map((node) => ({ probe: 'process', node, state: 'dead' }) as const),
    ],
  };
}

function undoOf(pattern: Pattern): Effect {
  const links = linksBetweenGroups(pattern);
  return {
    injections: [
      ...links.map(([from, to]) => ({ action: 'join', from, to }) as const),
      ...pattern.crashed.map((node) => ({ action: 'start', node }) as const),
    ],
    expectations: [
      ...links.map(([from, to]) => ({ probe: 'link', from, to, state: 'open' }) as const),
      ...pattern.crashed.map((node) => ({ probe: 'process', node, state: 'running' }) as const),
    ],
  };
}

function linksBetweenGroups({ groups }: Pattern): (readonly [number, number])[] {
  return groups.flatMap((group) =>
    groups
      .filter((other) => other !== group)
      .flatMap((other) => group.flatMap((from) => other.map((to) => [from, to] as const))),
  );
}
