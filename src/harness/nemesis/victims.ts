/** Turns the target of a fault into nodes or clients, at the moment at which it is injected. */

import { nodeWordOf } from '../../base/node-word.ts';
import type { Prng } from '../../base/prng.ts';
import type { TracedEvent } from '../../base/server-core.ts';
import { race, type Signal, sleep, type Task } from '../../base/task.ts';
import { type Aim, type FaultKind, hasCondition, minNodesOf } from '../interfaces/fault-kind.ts';
import { sparedNodes } from '../interfaces/node-kinds.ts';
import { observerOf } from '../interfaces/observer.ts';
import { primitives } from '../interfaces/primitives.ts';
import { allNodesOf, idsUpTo, processOf } from '../interfaces/processes.ts';
import type { System } from '../interfaces/system.ts';
import type { Workload } from '../interfaces/workload.ts';
import type { PlanFault } from '../plan/plan.ts';
import { groupsLedIn, probeModes } from '../world/shared/ensemble.ts';
import { primitivesOf } from './faults.ts';
import type { NemesisContext } from './nemesis-context.ts';

/** How long a fault waits for a node with the role that it targets. */
const FIND_ROLE_MS = 3000;
const FIND_RETRY_MS = 200;
/** How long a fault waits for the next run of a scheduled process. */
const NEXT_RUN_MS = 10_000;

type Chosen = Pick<Aim, 'victims' | 'led' | 'whyMissed'>;

export class Victims {
  /** The nodes that take faults, also those of background processes. */
  readonly exposed: readonly number[];
  readonly #context: NemesisContext;
  readonly #system: System;
  readonly #script: Workload['script'];
  readonly #over: Signal;
  /** By node: the other node that its events named last. */
  readonly #partners = new Map<number | undefined, number>();

  /** `over` fires when the workload is over. */
  constructor(context: NemesisContext, system: System, script: Workload['script'], over: Signal) {
    const { plan } = context;
    const spared = sparedNodes(system, plan.cluster.nodes);
    this.exposed = allNodesOf(system, plan.cluster.nodes).filter((node) => !spared.includes(node));
    this.#context = context;
    this.#system = system;
    this.#script = plan.file === undefined ? undefined : script;
    this.#over = over;
  }

  observe(event: TracedEvent): void {
    const partner = observerOf(this.#system, 'events')?.partnerIn(event);
    if (partner !== undefined) this.#partners.set(event.node, partner);
  }

  /** `reporter` is the node whose event has triggered the fault. Throws if there is no victim. */
  *aim(fault: PlanFault, kind: FaultKind, reporter: number | undefined): Task<Aim> {
    const { plan, world } = this.#context;
    const word = nodeWordOf(plan);
    const chosen = yield* this.#choose(fault, kind, reporter);
    if (chosen.victims.length === 0 && kind.family !== 'none') {
      const isOfClients = kind.family === 'client';
      throw new Error(
        isOfClients ? 'the plan has no clients' : `no ${word} was left for the fault`,
      );
    }
    const all = idsUpTo(plan.cluster.nodes);
    const exposed = this.#nodesOf(undefined);
    const nodes = hasCondition(kind, 'exposed-nodes') && 'pick' in fault.target ? exposed : all;
    if (nodes.length < Math.min(minNodesOf(kind), all.length))
      throw new Error(`it needs ${minNodesOf(kind)} ${word}s that take faults`);
    const aim = { ...chosen, nodes, exposed };
    return kind.aim === undefined ? aim : yield* kind.aim(aim, world, fault.params);
  }

  /** The exposed nodes of a background process, or else the serving ones. */
  #nodesOf(process: string | undefined): readonly number[] {
    const { nodes } = this.#context.plan.cluster;
    return this.exposed.filter((node) => processOf(this.#system, nodes, node)?.name === process);
  }

  *#choose({ id, target }: PlanFault, kind: FaultKind, reporter: number | undefined): Task<Chosen> {
    const { plan, streams, ledger } = this.#context;
    const prng = streams.stream(`target/${id}`);
    if (kind.process !== undefined)
      return { victims: yield* this.#chooseIn(this.#nodesOf(kind.process), target, prng) };
    if ('nodes' in target) return { victims: target.nodes };
    const { pick } = target;
    if (pick === 'client' || pick === 'clients') {
      const ids = plan.clients.map((client) => client.id);
      return { victims: ids.length === 0 || pick === 'clients' ? ids : [prng.pick(ids)] };
    }
    // Any process may call a service, and so may be the one whose write has triggered a fault.
    const isOfAny = kind.service !== undefined || (pick === 'reporter' && reporter !== undefined);
    const exposed = isOfAny ? this.exposed : this.#nodesOf(undefined);
    if (exposed.length === 0) return { victims: [] };
    const running = exposed.filter((node) => !ledger.isStopped({ node }));
    if (pick === 'all') {
      const isOfMachines = primitivesOf(kind).some((name) => primitives[name].isOfMachine);
      return { victims: isOfMachines || kind.service !== undefined ? exposed : running };
    }
    const candidates = running.length === 0 ? exposed : running;
    if (pick === 'leader' || pick === 'follower' || pick === 'primary')
      return yield* this.#findRole(pick, candidates, prng, this.#namedTarget(id) === pick);
    const wanted = { any: undefined, reporter, partner: this.#partners.get(reporter) }[pick];
    const isThere = wanted !== undefined && candidates.includes(wanted);
    return { victims: [isThere ? wanted : prng.pick(candidates)] };
  }

  /** The ids of a target count within the process. A scheduled process is hit at some moment of its next run. */
  *#chooseIn(
    group: readonly number[],
    target: PlanFault['target'],
    prng: Prng,
  ): Task<readonly number[]> {
    const { world, ledger, supervisor } = this.#context;
    const running = group.filter((node) => !ledger.isStopped({ node }));
    let victims: readonly number[];
    if ('nodes' in target) victims = target.nodes.flatMap((place) => group[place - 1] ?? []);
    else if (target.pick === 'all') victims = group;
    else victims = [prng.pick(running.length === 0 ? group : running)];
    const nextRun = supervisor.nextRun(victims[0] as number, prng);
    if (nextRun !== undefined) yield* race(nextRun, sleep(world, NEXT_RUN_MS), this.#over.wait());
    return victims;
  }

  /** A step without a target gets a generated one, which is only a preference. The id `s2.1` is the first step during the second. */
  #namedTarget(id: string): unknown {
    let steps = this.#script;
    let target: unknown;
    for (const number of id.slice(1).split('.')) {
      const step = steps?.[Number(number) - 1];
      steps = step?.during;
      target = step?.target;
    }
    return target;
  }

  /** Chooses any node if none has the role in time. */
  *#findRole(
    pick: 'leader' | 'follower' | 'primary',
    candidates: readonly number[],
    prng: Prng,
    isNamed: boolean,
  ): Task<Chosen> {
    const { plan, world } = this.#context;
    const word = nodeWordOf(plan);
    const serving = candidates.filter((node) => node <= plan.cluster.nodes);
    const role = pick === 'primary' ? 'leader' : pick;
    const deadlineNs = world.nowNs() + FIND_ROLE_MS * 1e6;
    for (;;) {
      const responses = yield* probeModes(world, serving);
      const found = responses.filter(({ mode }) => mode === role);
      if (found.length > 0) {
        const victim = prng.pick(found);
        if (role === 'follower') return { victims: [victim.node] };
        const groups = groupsLedIn(victim);
        const rivals = found.filter((one) => groupsLedIn(one).some((led) => groups.includes(led)));
        return { victims: [victim.node], led: { groups, leaders: rivals.map(({ node }) => node) } };
      }
      // Where all nodes are equal, none of them will ever lead.
      const isLeaderless = responses.some(({ mode }) => mode === 'equal');
      if (isLeaderless && pick === 'primary') return { victims: candidates.slice(0, 1) };
      if (isLeaderless || world.nowNs() >= deadlineNs || this.#over.hasFired) {
        const whyMissed = `no ${word} was a ${role}, so it took another ${word}`;
        return { victims: [prng.pick(candidates)], ...(isNamed && { whyMissed }) };
      }
      yield* sleep(world, FIND_RETRY_MS);
    }
  }
}
