/** Turns the target of a fault into nodes or clients, at the moment at which it strikes. */
import type { RandomStreams } from '../../base/prng.ts';
import type { TracedEvent } from '../../base/server-core.ts';
import { field } from '../../checker/report.ts';
import { primitives } from '../interfaces/primitives.ts';
import type { World } from '../interfaces/world.ts';
import type { Plan } from '../plan/plan.ts';
import { probeModes } from '../world/shared/ensemble.ts';
import type { Due, Led } from './active-fault.ts';
import { type FaultKinds, primitivesOf } from './faults.ts';
import type { Ledger } from './ledger.ts';

/** How long a fault waits for a leader that it wants to strike. */
const FIND_LEADER_MS = 3000;
const FIND_RETRY_MS = 200;
/** The fields of events that name another node. */
const naming = ['leader', 'learner', 'from'] as const;

interface Site {
  readonly plan: Plan;
  readonly world: World;
  readonly streams: RandomStreams;
  readonly ledger: Ledger;
  readonly kinds: FaultKinds;
  /** The nodes that a rule may choose. */
  readonly exposed: readonly number[];
  isOver(): boolean;
}

export class Victims {
  readonly #site: Site;
  /** By node: the other node that its events named last. */
  readonly #partners = new Map<number, number>();

  constructor(site: Site) {
    this.#site = site;
  }

  observe(event: TracedEvent): void {
    for (const name of naming) {
      const other = field(event.args, name);
      if (typeof other === 'number' && other !== event.node) this.#partners.set(event.node, other);
    }
  }

  resolve({ fault, reporter }: Due, done: (victims: readonly number[], led?: Led) => void): void {
    const { plan, world, streams, ledger, kinds, exposed, isOver } = this.#site;
    const { target } = fault;
    if ('nodes' in target) {
      done(target.nodes);
      return;
    }
    const prng = streams.stream(`target/${fault.id}`);
    if (target.pick === 'client' || target.pick === 'clients') {
      const ids = plan.clients.map(({ id }) => id);
      done(ids.length === 0 || target.pick === 'clients' ? ids : [prng.pick(ids)]);
      return;
    }
    if (exposed.length === 0) {
      done([]);
      return;
    }
    const standing = exposed.filter((node) => !ledger.isStopped({ node }));
    if (target.pick === 'all') {
      const used = primitivesOf(kinds.get(fault.kind));
      const isOfMachines = used.some((name) => primitives[name].isOfMachine);
      done(isOfMachines ? exposed : standing);
      return;
    }
    const candidates = standing.length === 0 ? exposed : standing;
    if (target.pick === 'any' || target.pick === 'reporter' || target.pick === 'partner') {
      const partner = this.#partners.get(reporter ?? 0);
      const wanted = { any: undefined, reporter, partner }[target.pick];
      const isThere = wanted !== undefined && candidates.includes(wanted);
      done([isThere ? wanted : prng.pick(candidates)]);
      return;
    }
    const isPrimary = target.pick === 'primary';
    const pick = isPrimary ? 'leader' : target.pick;
    const deadlineNs = world.nowNs() + FIND_LEADER_MS * 1e6;
    const look = (): void =>
      probeModes(world, candidates, (modes, groupsLedBy) => {
        const found = candidates.filter((sid) => modes.get(sid) === pick);
        // Where all nodes are equal, none of them will ever lead.
        const isEqual = [...modes.values()].includes('equal');
        if (found.length > 0) {
          const victim = prng.pick(found);
          const groups = groupsLedBy(victim);
          const leaders = found.filter((node) =>
            groupsLedBy(node).some((one) => groups.includes(one)),
          );
          done([victim], pick === 'leader' ? { groups, leaders } : undefined);
        } else if (isEqual) done(isPrimary ? candidates.slice(0, 1) : [prng.pick(candidates)]);
        else if (world.nowNs() < deadlineNs && !isOver()) {
          world.schedule(FIND_RETRY_MS, look);
        } else done([prng.pick(candidates)]);
      });
    look();
  }
}
