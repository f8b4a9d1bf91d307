/**
 * Session ids and their passwords.
 *
 *   id = server id (8 bits) · milliseconds (40) · 16 bits; each new session takes the next number
 *
 * A server must never assign the same id twice, even if its clock is set back at a restart. The password
 * depends on the id alone. So a client that still has the old session could take over the new one.
 * Therefore the ids start at the server's clock or above every id in the database, whichever is higher.
 * Upstream: SessionTrackerImpl.initializeNextSessionId, ZooKeeperServer.generatePasswd.
 */
import { type SessionId, sessionIdFrom } from '../../../wire/zxid.ts';
import { CONTAINER_OWNER, ownerKind, TTL_MAX_MS } from '../tree/znode.ts';

const SERVER_SHIFT = 56n;
const BELOW_SERVER = (1n << SERVER_SHIFT) - 1n;

/** Upstream's first id of a server that starts when its clock shows `elapsedMs`. */
export function initialSessionId(sid: number, elapsedMs: number): SessionId {
  const time = BigInt.asUintN(64, BigInt(Math.trunc(elapsedMs)) << 24n) >> 8n;
  const id = sessionIdFrom((BigInt(sid & 0xff) << SERVER_SHIFT) | time);
  return id === CONTAINER_OWNER ? sessionIdFrom(id + 1n) : id;
}

/** Two servers that would assign the same ids. A session id has only the lowest byte of its server's id. */
export function findSessionIdClash(sids: Iterable<number>): readonly [number, number] | undefined {
  const byByte = new Map<number, number>();
  for (const sid of sids) {
    const other = byByte.get(sid & 0xff);
    if (other !== undefined) return [other, sid];
    byByte.set(sid & 0xff, sid);
  }
  return undefined;
}

export class SessionIdSource {
  readonly #server: bigint;
  /** The lower 56 bits of the next id. */
  #next: bigint;

  constructor(sid: number, elapsedMs: number, seen: Iterable<bigint>) {
    this.#server = BigInt(sid & 0xff) << SERVER_SHIFT;
    this.#next = initialSessionId(sid, elapsedMs) & BELOW_SERVER;
    for (const sessionId of seen) this.observe(sessionId);
  }

  /** Makes all later ids larger than this one, if it is an id of this server. */
  observe(sessionId: bigint): void {
    const below = sessionId & BELOW_SERVER;
    if ((BigInt.asUintN(64, sessionId) & ~BELOW_SERVER) !== this.#server) return;
    if (below >= this.#next) this.#next = (below + 1n) & BELOW_SERVER;
  }

  next(): SessionId {
    // The lowest ids of server 255 mark TTL nodes.
    if (ownerKind(sessionIdFrom(this.#server | this.#next)) === 'ttl') this.#next = TTL_MAX_MS + 1n;
    const id = sessionIdFrom(this.#server | this.#next);
    this.#next = (this.#next + 1n) & BELOW_SERVER;
    // 0 asks for a new session on the wire, and the smallest long marks containers.
    return id === 0n || id === CONTAINER_OWNER ? this.next() : id;
  }
}

const PASSWORD_SALT = 0xb3415c00n;
const RANDOM_MULTIPLIER = 0x5deece66dn;
const RANDOM_BITS = 48;

/**
 * Sixteen bytes of Java's Random, seeded with the id: a checksum that every server can compute
 * without state, not a secret.
 */
export function sessionPassword(sessionId: bigint): Uint8Array {
  const password = new Uint8Array(16);
  const view = new DataView(password.buffer);
  let state = BigInt.asUintN(RANDOM_BITS, sessionId ^ PASSWORD_SALT ^ RANDOM_MULTIPLIER);
  for (let offset = 0; offset < password.length; offset += 4) {
    state = BigInt.asUintN(RANDOM_BITS, state * RANDOM_MULTIPLIER + 0xbn);
    view.setUint32(offset, Number(state >> 16n), true);
  }
  return password;
}

/** Session 0 has no password. */
export function isCorrectPassword(sessionId: bigint, password: Uint8Array | null): boolean {
  if (sessionId === 0n || password === null) return false;
  const expected = sessionPassword(sessionId);
  return password.length === expected.length && expected.every((byte, at) => byte === password[at]);
}
