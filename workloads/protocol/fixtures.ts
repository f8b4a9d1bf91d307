/** The nodes that the setup makes. Visits only read them, or send writes that must be refused. */

import type { Program } from '../../src/program/program.ts';
import { Permission } from '../../src/wire/client/acl.ts';
import { formatQuota, limitsPath, statsPath } from '../../src/wire/quota.ts';
import { ensureNode } from '../shared/operations.ts';
import { aclOf } from './requests.ts';

export const APART = '/apart';
export const ROOT = `${APART}/v`;
export const MISSING = `${ROOT}/missing`;
/** Its quota allows no further node and no further byte. */
export const FULL = `${APART}/full`;
/** The node on which clients have every permission but this one. Its data is the name of the permission. */
export const without = (permission: keyof typeof Permission): string => `${ROOT}/no-${permission}`;
export const PARENT = without('delete');
export const CHILD = `${PARENT}/child`;

export function* makeFixtures(): Program<void> {
  for (const path of [APART, ROOT, `/zookeeper/quota${APART}`, `/zookeeper/quota${FULL}`])
    yield* ensureNode(path);
  for (const name of ['read', 'write', 'create', 'delete', 'admin'] as const) {
    yield* ensureNode(without(name), name, {
      acl: aclOf('world', 'anyone', Permission.all - Permission[name]),
    });
  }
  yield* ensureNode(CHILD);
  yield* ensureNode(FULL, 'full');
  yield* ensureNode(limitsPath(FULL), formatQuota({ countHardLimit: 1, byteHardLimit: 4 }));
  yield* ensureNode(statsPath(FULL), formatQuota({}));
}
