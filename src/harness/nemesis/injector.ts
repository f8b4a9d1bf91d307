/** Passes the injections of faults to the world. The ledger keeps faults that overlap from undoing each other. */
import type { NodeWord } from '../../base/node-word.ts';
import type { RandomStreams } from '../../base/prng.ts';
import type { HistoryRecorder } from '../history/history.ts';
import type { FaultSite, HeldInjection } from '../interfaces/fault-kind.ts';
import type { Injection, World } from '../interfaces/world.ts';
import type { Plan, PlanFault } from '../plan/plan.ts';
import type { ActiveFault } from './active-fault.ts';
import type { FailedStarts } from './failed-starts.ts';
import { type Ledger, slotOf } from './ledger.ts';

interface Site {
  readonly plan: Plan;
  readonly world: World;
  readonly recorder: HistoryRecorder;
  readonly streams: RandomStreams;
  readonly ledger: Ledger;
  readonly nodes: readonly number[];
  readonly word: NodeWord;
  readonly failedStarts: FailedStarts | undefined;
}

export class Injector {
  readonly #site: Site;

  constructor(site: Site) {
    this.#site = site;
  }

  /** The ledger knows the nodes that the steps stop, so other faults do not start them. */
  siteOf(active: ActiveFault): FaultSite {
    const change = (node: number, wanted: Injection, done: (error?: string) => void): void => {
      const kill = { action: 'kill', node } as const;
      const others = active.held.filter((item) => slotOf(item) !== slotOf(kill));
      const isStop = wanted.action === 'kill';
      if (active.steps === undefined) done('the fault is over');
      else if (!this.#site.nodes.includes(node)) done(`there is no ${this.#site.word} ${node}`);
      else if (!isStop && others.length === active.held.length) {
        done(`this fault has not stopped ${this.#site.word} ${node}, so it cannot start it`);
      } else if (this.exchange(active, isStop ? [...others, kill] : others).some(Boolean)) {
        if (!isStop) this.#site.failedStarts?.watch(node);
        this.#site.world.inject(wanted, done);
      } else done(isStop ? undefined : `another fault keeps ${this.#site.word} ${node} down`);
    };
    return {
      world: this.#site.world,
      cluster: this.#site.plan.cluster,
      complain: (value) =>
        this.#site.recorder.add({ process: 'nemesis', type: 'info', f: 'complaint', value }),
      stopNode: (node, done) => change(node, { action: 'kill', node }, done),
      startNode: (node, variant, done) => change(node, { action: 'start', node, variant }, done),
    };
  }

  injectAll(
    injections: readonly (Injection | undefined)[],
    done: (errors: readonly string[]) => void,
  ): void {
    const wanted = injections.filter((injection) => injection !== undefined);
    const errors: string[] = [];
    let left = wanted.length;
    if (left === 0) {
      this.#site.world.schedule(0, () => done([]));
      return;
    }
    for (const injection of wanted) {
      if (injection.action === 'start') this.#site.failedStarts?.watch(injection.node);
      this.#site.world.inject(injection, (error) => {
        // A node that has exited cannot take a signal. The nemesis then counts the fault as missed.
        const isExplained =
          injection.action !== 'start' && this.#site.failedStarts?.hasEnded(injection) === true;
        if (error !== undefined && !isExplained) errors.push(error);
        if (--left === 0) done(errors);
      });
    }
  }

  /** Heals all at once, or one by one in random order if the fault requires it. */
  undoAll(
    fault: PlanFault,
    undo: readonly (Injection | undefined)[],
    done: (errors: readonly string[]) => void,
  ): void {
    const staggerMs = Number(fault.params.staggerMs ?? 0);
    if (staggerMs <= 0 || undo.length < 2) {
      this.injectAll(undo, done);
      return;
    }
    const order = this.#site.streams.stream(`heal/${fault.id}`).shuffle(undo);
    const errors: string[] = [];
    const next = (index: number): void => {
      this.injectAll(order.slice(index, index + 1), (failed) => {
        errors.push(...failed);
        if (index + 1 >= order.length) done(errors);
        else this.#site.world.schedule(staggerMs, () => next(index + 1));
      });
    };
    next(0);
  }

  /** Returns the changes to carry out, so that `wanted` holds instead of the fault's current injections. */
  exchange(
    active: ActiveFault,
    wanted: readonly HeldInjection[],
  ): readonly (Injection | undefined)[] {
    const { id } = active.fault;
    const slots = new Set(wanted.map(slotOf));
    const before = new Set(active.held.map(slotOf));
    const ended = active.held.filter((item) => !slots.has(slotOf(item)));
    // A cut that continues is held already. A clock must be set again.
    const begun = wanted.filter((item) => item.action === 'set-clock' || !before.has(slotOf(item)));
    active.held = wanted;
    return [
      ...ended.map((item) => this.#site.ledger.release(id, item)),
      ...begun.map((item) => this.#site.ledger.acquire(id, item)),
    ];
  }
}
