/**
 * The identity that may remove everything a test has made. Workloads also make nodes that their own clients may not read
 * or change. Each ACL without the right to administer has this entry, so that nothing of a test stays in a running cluster.
 */
import { type Acl, Permission } from '../../../wire/client/acl.ts';

export const KEEPER_CREDENTIALS = 'umpire-test:remove';

export const KEEPER_ENTRY: Acl = {
  perms: Permission.admin,
  /** The credentials as servers store them. */
  id: { scheme: 'digest', id: 'umpire-test:cHU0i+rqJCiTY7bOBDw/QjGEDeQ=' },
};
