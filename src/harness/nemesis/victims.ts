/** Turns the target of a fault into nodes or clients, at the moment at which it is injected. */

import type { Prng, RandomStreams } from '../../base/prng.ts';
import type { TracedEvent } from '../../base/server-core.ts';
import { type Signal, sleep, type Task } from '../../base/task.ts';
import type { FaultKind } from '../interfaces/fault-kind.ts';
import { observerOf } from '../interfaces/observer.ts';
import { primitives } from '../interfaces/primitives.ts';
import type { System } from '../interfaces/system.ts';
import type { Workload } from '../interfaces/workload.ts';
import type { World } from '../interfaces/world.ts';
import type { Plan, PlanFault } from '../plan/plan.ts';
import { groupsLedIn, probeModes } from '../world/shared/ensemble.ts';
import { primitivesOf } from './faults.ts';
import type { Ledger } from './ledger.ts';

/** How long a fault waits for a node with the role that it targets. */
const FIND_ROLE_MS = 3000;
const FIND_RETRY_MS = 200;

/** The groups that a victim led, and all nodes that led one of them at that time. */
export interface Led {
  readonly groups: readonly string[];
  readonly leaders: readonly number[];
}

export interface Chosen {
  readonly victims: readonly number[];
  /** Present if the fault targets a leader, and has found one. */
  readonly led?: Led;
  /** Present if a test's script has asked for this role, and the victim does not have it. */
  readonly lackedRole?: string;
}

interface Cluster {
  readonly plan: Plan;
  readonly world: World;
  readonly system: System;
  readonly streams: RandomStreams;
  readonly ledger: Ledger;
  /** The nodes that take faults. */
  readonly exposed: readonly number[];
  /** The script of a test file. */
  readonly script?: Workload['script'];
  /** Fires when the workload is over. */
  readonly over: Signal;
}

export class Victims {
  readonly #cluster: Cluster;
  /** By node: the other node that its events named last. */
  readonly #partners = new Map<number | undefined, number>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  observe(event: TracedEvent): void {
    const partner = observerOf(this.#cluster.system, 'events')?.partnerIn(event);
    if (partner !== undefined) this.#partners.set(event.node, partner);
  }

  *choose({ id, target }: PlanFault, kind: FaultKind, reporter: number | undefined): Task<Chosen> {
    const { plan, streams, ledger, exposed } = this.#cluster;
    if ('nodes' in target) return { victims: target.nodes };
    const { pick } = target;
    const prng = streams.stream(`target/${id}`);
    if (pick === 'client' || pick === 'clients') {
      const ids = plan.clients.map((client) => client.id);
      return { victims: ids.length === 0 || pick === 'clients' ? ids : [prng.pick(ids)] };
    }
    if (exposed.length === 0) return { victims: [] };
    const running = exposed.filter((node) => !ledger.isStopped({ node }));
    if (pick === 'all') {
      const isOfMachines = primitivesOf(kind).some((name) => primitives[name].isOfMachine);
      return { victims: isOfMachines ? exposed : running };
    }
    const candidates = running.length === 0 ? exposed : running;
    if (pick === 'leader' || pick === 'follower' || pick === 'primary')
      return yield* this.#findRole(pick, candidates, prng, this.#namedTarget(id) === pick);
    const wanted = { any: undefined, reporter, partner: this.#partners.get(reporter) }[pick];
    const isThere = wanted !== undefined && candidates.includes(wanted);
    return { victims: [isThere ? wanted : prng.pick(candidates)] };
  }

  /** A step without a target gets a generated one, which is only a preference. The id `s2.1` is the first step during the second. */
  #namedTarget(id: string): unknown {
    let steps = this.#cluster.script;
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
    const { world, over } = this.#cluster;
    const role = pick === 'primary' ? 'leader' : pick;
    const deadlineNs = world.nowNs() + FIND_ROLE_MS * 1e6;
    for (;;) {
      const responses = yield* probeModes(world, candidates);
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
      if (isLeaderless || world.nowNs() >= deadlineNs || over.hasFired)
        return { victims: [prng.pick(candidates)], ...(isNamed && { lackedRole: role }) };
      yield* sleep(world, FIND_RETRY_MS);
    }
  }
}
