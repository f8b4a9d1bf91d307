/**
 * Read repair, as Cassandra does it; Eureka has none. A look-up of one application compares the copies of all servers
 * that answer, and brings each up to date. So it repairs only what is looked up.
 */
import * as z from 'zod';
import type { HttpResponse } from './http.ts';
import type { HttpCalls } from './http-calls.ts';
import { parseJson, readInstance } from './instance.ts';
import type { Copy } from './leases.ts';
import type { Peer } from './peer.ts';
import type { Registry } from './registry.ts';
import type { Turn } from './turn.ts';

/** A look-up waits for the peers so long at most. */
const PEERS_MS = 300;

const copiesSchema = z.array(z.looseObject({ isRemoved: z.boolean(), instance: z.unknown() }));

export class ReadRepair {
  readonly #registry: Registry;
  readonly #calls: HttpCalls;
  readonly #turn: Turn;

  constructor(registry: Registry, calls: HttpCalls, turn: Turn) {
    this.#registry = registry;
    this.#calls = calls;
    this.#turn = turn;
  }

  /** Calls back when this server is up to date, as far as the others answered. */
  repair(app: string, done: () => void): void {
    const { peers } = this.#registry;
    const found = new Map<Peer, readonly Copy[]>();
    let open = peers.length;
    const target = `/copies/${encodeURIComponent(app)}`;
    for (const peer of peers) {
      const call = {
        to: peer.address,
        method: 'GET',
        target,
        timeoutMs: PEERS_MS,
        done: (response?: HttpResponse) => {
          if (response?.status === 200) found.set(peer, this.#copiesIn(response.body));
          if (--open > 0) return;
          this.#level(app, found);
          done();
        },
      };
      this.#calls.send(call, this.#turn.now, this.#turn.effects);
    }
    if (open === 0) done();
  }

  #copiesIn(body: string): readonly Copy[] {
    const copies = copiesSchema.safeParse(parseJson(body)).data ?? [];
    return copies.flatMap(({ isRemoved, instance: value }) => {
      const instance = readInstance(value, this.#turn.wallMs);
      return instance === undefined ? [] : [{ isRemoved, instance }];
    });
  }

  #level(app: string, found: ReadonlyMap<Peer, readonly Copy[]>): void {
    const own = this.#registry.leases.copies(app, this.#turn.now);
    const newest = new Map<string, Copy>();
    for (const copy of [own, ...found.values()].flat()) {
      const { instanceId } = copy.instance;
      if (isNewer(copy, newest.get(instanceId))) newest.set(instanceId, copy);
    }
    for (const [id, copy] of newest) {
      const lacks = (copies: readonly Copy[]): boolean =>
        isNewer(
          copy,
          copies.find(({ instance }) => instance.instanceId === id),
        );
      if (lacks(own)) {
        if (copy.isRemoved) this.#registry.cancel(app, id, true);
        else this.#registry.register(copy.instance, true);
      }
      for (const [peer, copies] of found) {
        if (lacks(copies)) peer.add(copy.isRemoved ? 'Cancel' : 'Register', copy.instance);
      }
    }
  }
}

/** A removed instance that registers again has a later time stamp than before. */
function isNewer(copy: Copy, known: Copy | undefined): boolean {
  if (known === undefined) return !copy.isRemoved;
  const difference = copy.instance.lastDirtyTimestamp - known.instance.lastDirtyTimestamp;
  return difference > 0 || (difference === 0 && copy.isRemoved && !known.isRemoved);
}
