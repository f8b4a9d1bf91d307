/**
 * Access control in the model: which ACL a node stores, and which requests that ACL permits. It shares no code with the
 * server. Sources: PrepRequestProcessor.fixupACL and ZooKeeperServer.checkACL.
 */
import { sha1 } from '@noble/hashes/legacy.js';
import { sha256, sha512 } from '@noble/hashes/sha2.js';

/** Permission bits. */
export const READ = 1;
export const WRITE = 2;
export const CREATE = 4;
export const DELETE = 8;
export const ADMIN = 16;
export const ALL = 31;

export interface AclEntry {
  readonly perms: number;
  /** The scheme and the id: `world:anyone`, `digest:user:hash`, `auth:`. */
  readonly id: string;
}
export type PlainAcl = readonly AclEntry[];

/** An ACL in a request or a node. Without `acl`, its only entry gives `perms` to the world. The default is `ALL`. */
export interface WithAcl {
  readonly perms?: number;
  readonly acl?: PlainAcl | undefined;
}

/** The sender of a request. */
export interface Caller {
  /** The ids that its connection had proven, in the form of an ACL's entries. */
  readonly ids: readonly string[];
  /** No ACL restricts the super user, or any client of a server with `skipACL`. */
  readonly isSuper: boolean;
}

const WORLD = 'world:anyone';
export const OPEN: PlainAcl = [{ perms: ALL, id: WORLD }];
export const ANONYMOUS: Caller = { ids: [], isSuper: false };

export function aclOf({ perms = ALL, acl }: WithAcl): PlainAcl {
  return acl ?? (perms === ALL ? OPEN : [{ perms, id: WORLD }]);
}

/** The inverse of `aclOf`. `perms` has the permissions of the world also if there are other entries. */
export function aclFields(acl: PlainAcl): Required<WithAcl> {
  const perms = acl.reduce((sum, entry) => (entry.id === WORLD ? sum | entry.perms : sum), 0);
  return { perms, acl: acl.length === 1 && acl[0]?.id === WORLD ? undefined : acl };
}

/** One of the wanted bits is enough. */
export function permits(acl: PlainAcl, wanted: number, { ids, isSuper }: Caller): boolean {
  if (acl === OPEN || isSuper) return true;
  return acl.some(({ perms, id }) => (perms & wanted) !== 0 && (id === WORLD || ids.includes(id)));
}

/** Drops repeated entries, and replaces `auth` by the caller's ids. Returns undefined if the ACL is invalid. */
export function storedAcl(asked: PlainAcl, { ids }: Caller): PlainAcl | undefined {
  if (asked === OPEN) return asked;
  const stored: AclEntry[] = [];
  for (const { perms, id } of new Map(asked.map((one) => [aclText([one]), one])).values()) {
    const meant = id.startsWith('auth:') ? ids : [id];
    if (meant.length === 0 || !meant.every(isValidId)) return undefined;
    for (const one of meant) stored.push({ perms, id: one });
  }
  return stored.length === 0 ? undefined : stored;
}

function isValidId(id: string): boolean {
  if (id.startsWith('world:')) return id === WORLD;
  return !id.startsWith('digest:') || /^digest:[^:]*:[^:]+:*$/.test(id);
}

/** Other schemes depend on a client's address or certificate, or on a server's providers. The journal has none of these. */
export const isDecidable = (acl: PlainAcl): boolean =>
  acl.every(({ id }) => /^(world|auth|digest):/.test(id));

/** The answer to getAcl. Only an administrator sees the hashes of passwords. */
export function shownAcl(acl: PlainAcl, caller: Caller): PlainAcl {
  if (permits(acl, ADMIN, caller)) return acl;
  return acl.map(({ perms, id }) => ({ perms, id: id.replace(/^(digest:[^:]*):.*/s, '$1:x') }));
}

/** `digest:user:hash=31, world:anyone=1`. The entries are sorted, because their order has no meaning. */
export function aclText(acl: PlainAcl): string {
  const entries = acl.map(({ perms, id }) => `${id}=${perms}`);
  return entries.sort().join(', ');
}

/** The sizes of the digests that a server may use; undefined stands for SHA-1. */
export const DIGEST_BITS: readonly (number | undefined)[] = [undefined, 256, 512];

/** The id under which servers know `user:password`. Without `bits` they use SHA-1. */
export function digestId(credentials: string, bits?: number): string {
  const hash = bits === undefined ? sha1 : bits === 256 ? sha256 : sha512;
  const digest = btoa(String.fromCharCode(...hash(new TextEncoder().encode(credentials))));
  return `${credentials.split(':')[0]}:${digest}`;
}
