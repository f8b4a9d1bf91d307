/** The entities that generated operations can use. Only the newest ones are kept, so that the clients compete for them. */
import type { Prng } from '../../base/prng.ts';
import type { HistoryEntry } from '../../checker/history.ts';
import { type Entities, type EntityId, kindOfReference } from '../interfaces/entities.ts';

const KEPT = 8;
/** A client may have no access to the entities of the others. */
const OWN_PER_MILLE = 500;

interface Entity {
  readonly id: EntityId;
  readonly client: number | undefined;
  /** The entities that its creation has used, such as the order of an item. */
  readonly parents: Entities;
}

export class EntityPool {
  readonly #byKind = new Map<string, readonly Entity[]>();

  /** Call it for each operation that has succeeded. */
  add({ created, client, entities = {} }: HistoryEntry): void {
    if (created === undefined) return;
    const earlier = this.#byKind.get(created.kind) ?? [];
    const entity = { id: created.id, client, parents: entities };
    this.#byKind.set(created.kind, [...earlier, entity].slice(-KEPT));
  }

  /** Returns undefined if there are too few. An entity brings its parents, so that an item belongs to its order. */
  choose(references: readonly string[], client: number, prng: Prng): Entities | undefined {
    const chosen = new Map<string, Entity>();
    for (const reference of references) {
      const taken = [...chosen.values()];
      const free = this.#byKind
        .get(kindOfReference(reference))
        ?.filter((one) => !taken.includes(one));
      if (free === undefined || free.length === 0) return undefined;
      const own = free.filter((one) => one.client === client);
      chosen.set(reference, prng.pick(own.length > 0 && prng.chance(OWN_PER_MILLE) ? own : free));
    }
    const ids = Object.fromEntries(Array.from(chosen, ([reference, { id }]) => [reference, id]));
    for (const [reference, { parents }] of chosen) {
      for (const [parent, id] of Object.entries(parents)) {
        const isOfSameKind = kindOfReference(parent) === kindOfReference(reference);
        if (chosen.has(parent) && !isOfSameKind) ids[parent] = id;
      }
    }
    return ids;
  }
}
