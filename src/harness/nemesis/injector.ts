/** Passes the injections of one fault to the world. The ledger keeps overlapping faults from undoing each other. */
import { all, sleep, type Task } from '../../base/task.ts';
import type { FaultSite, HeldInjection } from '../interfaces/fault-kind.ts';
import { nodeCountOf } from '../interfaces/processes.ts';
import type { Injection } from '../interfaces/world.ts';
import { failureOf } from '../interfaces/world-error.ts';
import type { PlanFault } from '../plan/plan.ts';
import { slotOf } from './ledger.ts';
import type { NemesisContext } from './nemesis-context.ts';

/** Undefined stands for a change that another fault has made needless. */
type Change = Injection | undefined;

export class Injector {
  /** The injections of this fault that are in effect. */
  held: readonly HeldInjection[] = [];
  readonly #context: NemesisContext;
  readonly #planned: PlanFault;
  #isSiteOpen = false;

  constructor(context: NemesisContext, planned: PlanFault) {
    this.#context = context;
    this.#planned = planned;
  }

  get isActive(): boolean {
    return this.held.length > 0 || this.#isSiteOpen;
  }

  /** For the steps of the fault. The ledger knows the nodes that they stop, so other faults do not start them. */
  openSite(): FaultSite {
    const { plan, world, recorder, spawn } = this.#context;
    this.#isSiteOpen = true;
    return {
      world,
      cluster: plan.cluster,
      spawn,
      complain: (value) =>
        recorder.add({ process: 'nemesis', type: 'info', f: 'complaint', value }),
      stopNode: (node) => this.#stopNode(node),
      startNode: (node, variant) => this.#startNode(node, variant),
    };
  }

  *replaceWith(wanted: readonly HeldInjection[]): Task {
    throwAny(yield* this.#carryOut(this.#exchange(wanted)));
  }

  /** Undoes all injections at once, or one by one in random order if the fault has `staggerMs`. */
  *undoAll(): Task {
    const { world, streams } = this.#context;
    // A step that has run out of time must not stop a node later.
    this.#isSiteOpen = false;
    const changes = this.#exchange([]);
    const staggerMs = Number(this.#planned.params.staggerMs ?? 0);
    if (staggerMs <= 0 || changes.length < 2) return throwAny(yield* this.#carryOut(changes));

    const errors: string[] = [];
    const shuffled = streams.stream(`heal/${this.#planned.id}`).shuffle(changes);
    for (const [index, change] of shuffled.entries()) {
      if (index > 0) yield* sleep(world, staggerMs);
      errors.push(...(yield* this.#carryOut([change])));
    }
    throwAny(errors);
  }

  *#stopNode(node: number): Task {
    const kill = { action: 'kill', node } as const;
    if (this.#exchange([...this.#heldWithout(node), kill]).some(Boolean))
      yield* this.#context.world.inject(kill);
  }

  *#startNode(node: number, variant: string | undefined): Task {
    const { world, names, supervisor } = this.#context;
    const others = this.#heldWithout(node);
    if (others.length === this.held.length)
      throw new Error(`this fault has not stopped ${names(node)}, so it cannot start it`);
    if (!this.#exchange(others).some(Boolean))
      throw new Error(`another fault keeps ${names(node)} down`);
    supervisor.watch(node);
    yield* world.inject({ action: 'start', node, variant });
  }

  /** The held injections without the kill of this node. Throws if a step may not stop or start the node. */
  #heldWithout(node: number): readonly HeldInjection[] {
    const { plan, world, names } = this.#context;
    if (!this.#isSiteOpen) throw new Error('the fault is over');
    const isOfSystem = Number.isInteger(node) && node >= 1 && node <= nodeCountOf(plan);
    if (!isOfSystem && world.services?.groupAt({ node }) === undefined)
      throw new Error(`there is no ${names(node)}`);
    return this.held.filter((one) => slotOf(one) !== slotOf({ action: 'kill', node }));
  }

  /** Updates the ledger, and returns the changes that make `wanted` hold instead of the present injections. */
  #exchange(wanted: readonly HeldInjection[]): readonly Change[] {
    const { ledger } = this.#context;
    const { id } = this.#planned;
    const slots = new Set(wanted.map(slotOf));
    const before = new Set(this.held.map(slotOf));
    const ended = this.held.filter((one) => !slots.has(slotOf(one)));
    // A cut that continues is held already. A clock must be set again.
    const begun = wanted.filter((one) => one.action === 'set-clock' || !before.has(slotOf(one)));
    this.held = wanted;
    return [
      ...ended.map((one) => ledger.release(id, one)),
      ...begun.map((one) => ledger.acquire(id, one)),
    ];
  }

  /** Makes all changes at once, and returns their errors. One that fails must not keep the others from ending. */
  *#carryOut(changes: readonly Change[]): Task<string[]> {
    const injections = changes.filter((change) => change !== undefined);
    if (injections.length === 0) yield* sleep(this.#context.world, 0);
    const errors = yield* all(injections.map((injection) => this.#inject(injection)));
    return errors.filter((error) => error !== undefined);
  }

  *#inject(injection: Injection): Task<string | undefined> {
    const { world, supervisor } = this.#context;
    if (injection.action === 'start') supervisor.watch(injection.node);
    const error = yield* failureOf(world.inject(injection));
    // A node that has exited cannot take a signal. The fault then counts as missed.
    return injection.action !== 'start' && supervisor.hasEnded(injection) ? undefined : error;
  }
}

function throwAny(errors: readonly string[]): void {
  if (errors.length > 0) throw new Error(errors.join('; '));
}
