/**
 * Checks permissions, and fixes up the ACLs that clients send. Upstream: ZooKeeperServer.checkACL,
 * PrepRequestProcessor.fixupACL.
 */
import { type Acl, type Id, OPEN_ACL, Permission } from '../../../wire/client.ts';
import { isSameAcl } from '../tree/acl-cache.ts';
import { authScheme } from './auth.ts';

/**
 * True when one entry has one of the wanted bits and names the world or an id of the connection.
 * An empty list forbids nothing, and an id of scheme `super` may do everything.
 */
export function isPermitted(
  acl: readonly Acl[],
  permissions: number,
  authinfo: readonly Id[],
): boolean {
  if (acl === OPEN_ACL) return true;
  if (acl.length === 0 || authinfo.some((id) => id.scheme === 'super')) return true;
  return acl.some(({ perms, id }) => (perms & permissions) !== 0 && matches(id, authinfo));
}

export interface TreeAcls {
  readonly root: readonly Acl[];
  readonly all: readonly (readonly Acl[])[];
}

/** Whether an entry other than `world:anyone` gives these identities the permission `admin`. True for a super user. */
export function isNamedAdmin(acl: readonly Acl[], authinfo: readonly Id[]): boolean {
  if (authinfo.some(({ scheme }) => scheme === 'super')) return true;
  const named = acl.filter(({ id }) => id.scheme !== 'world');
  return named.length > 0 && isPermitted(named, Permission.admin, authinfo);
}

/** Adds the identity that no ACL restricts. */
export function asSuperUser(authinfo: readonly Id[]): readonly Id[] {
  return [...authinfo, { scheme: 'super', id: '' }];
}

function matches({ scheme, id }: Acl['id'], authinfo: readonly Id[]): boolean {
  if (scheme === null || id === null) return false;
  if (scheme === 'world' && id === 'anyone') return true;
  const provider = authScheme(scheme);
  if (provider === undefined) return false;
  return authinfo.some((own) => own.scheme === scheme && provider.matches(own.id, id));
}

/**
 * The list as it is stored: without duplicates, `auth` replaced by the authenticated ids of the
 * connection. Undefined if it is not well-formed. Ids of `sasl` and `x509` are accepted only if they are in
 * `schemes`: elsewhere no client could ever match them.
 */
export function fixupAcl(
  acl: readonly Acl[] | null,
  {
    authinfo,
    schemes,
  }: { readonly authinfo: readonly Id[]; readonly schemes: ReadonlySet<string> },
): readonly Acl[] | undefined {
  if (acl === null || acl.length === 0) return undefined;
  if (isSameAcl(acl, OPEN_ACL)) return OPEN_ACL;
  const fixed: Acl[] = [];
  for (const entry of withoutDuplicates(acl)) {
    const { scheme, id } = entry.id;
    if (scheme === 'world' && id === 'anyone') {
      fixed.push(entry);
    } else if (scheme === 'auth') {
      const own = authinfo.filter((known) => authScheme(known.scheme)?.isAuthenticated === true);
      if (own.length === 0) return undefined;
      for (const known of own) fixed.push({ perms: entry.perms, id: { ...known } });
    } else {
      if (scheme === null || id === null) return undefined;
      const provider = authScheme(scheme);
      if (provider?.isValid(id) !== true) return undefined;
      if (provider.isOptional === true && !schemes.has(scheme)) return undefined;
      fixed.push(entry);
    }
  }
  return fixed;
}

function withoutDuplicates(acl: readonly Acl[]): readonly Acl[] {
  if (acl.length < 2) return acl;
  const seen = new Set<string>();
  return acl.filter(({ perms, id }) => {
    const text = JSON.stringify([perms, id.scheme, id.id]);
    if (seen.has(text)) return false;
    seen.add(text);
    return true;
  });
}
