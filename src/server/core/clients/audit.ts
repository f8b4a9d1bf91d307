/**
 * Lines of the audit log: each change that a client of this server asked for, with its outcome, and each ephemeral
 * node that ended with its session. Upstream: AuditHelper, ZKAuditProvider.
 */

import { type Acl, CreateMode, type Id, OpCode, permissionText } from '../../../wire/client.ts';
import { formatHex } from '../../../wire/zxid.ts';
import { authScheme } from '../access/auth.ts';
import type { CoreContext } from '../context/context.ts';
import { type Operation, readMulti, readOperation } from '../pipeline/operation.ts';
import type { Request } from '../pipeline/request.ts';
import type { Applied } from '../tree/database.ts';
import type { ClientConnection } from './client-connection.ts';

/** The message of these lines. The runtime writes them into a file of their own. */
export const AUDIT = 'audit';

/** In the order of the line. `user` is missing if the server itself made the change. */
interface AuditFields {
  readonly session?: string;
  readonly user?: string;
  readonly ip?: string;
  readonly operation: string;
  readonly znode?: string;
  readonly znode_type?: string;
  readonly acl?: string;
  readonly result: 'success' | 'failure';
}

const operationNames = new Map<number, string>([
  [OpCode.create, 'create'],
  [OpCode.create2, 'create'],
  [OpCode.createContainer, 'create'],
  [OpCode.createTTL, 'create'],
  [OpCode.delete, 'delete'],
  [OpCode.deleteContainer, 'delete'],
  [OpCode.setData, 'setData'],
  [OpCode.setACL, 'setAcl'],
]);

const modeNames = new Map<number, string>([
  [CreateMode.persistent, 'persistent'],
  [CreateMode.ephemeral, 'ephemeral'],
  [CreateMode.persistentSequential, 'persistent_sequential'],
  [CreateMode.ephemeralSequential, 'ephemeral_sequential'],
  [CreateMode.container, 'container'],
  [CreateMode.persistentTtl, 'persistent_with_ttl'],
  [CreateMode.persistentSequentialTtl, 'persistent_sequential_with_ttl'],
]);

export function auditRequest(
  context: CoreContext,
  { host }: ClientConnection,
  { type, body, sessionId, authinfo }: Request,
  applied: Applied,
): void {
  const user = usersOf(authinfo);
  const log = (fields: AuditFields): void =>
    context.log('info', AUDIT, {
      session: formatHex(sessionId),
      ...(user === '' ? {} : { user }),
      ip: host,
      ...fields,
    });
  const result = applied.err === 0 ? 'success' : 'failure';
  if (type === OpCode.reconfig) log({ operation: 'reconfig', result });
  const operation = readOperation(type, body);
  if (operation !== undefined) {
    const fields = fieldsOf(operation, applied.path);
    if (fields !== undefined) log({ ...fields, result });
  }
  if (type !== OpCode.multi) return;
  const results = applied.results ?? [];
  if (result === 'failure' || results.some((part) => part.type === OpCode.error)) {
    log({ operation: 'multiOperation', result: 'failure' });
    return;
  }
  readMulti(body)?.forEach((part, index) => {
    const made = results[index];
    const fields = fieldsOf(part, made !== undefined && 'path' in made ? made.path : undefined);
    // As upstream, a change of an ACL within a multi has no line.
    if (fields !== undefined && fields.acl === undefined) log({ ...fields, result });
  });
}

export function auditSessionEnd(context: CoreContext, { closedSession, events }: Applied): void {
  const session = formatHex(closedSession ?? 0n);
  const operation = 'ephemeralZNodeDeletionOnSessionCloseOrExpire';
  for (const { change, path } of events) {
    if (change !== 'deleted') continue;
    const fields: AuditFields = { session, operation, znode: path, result: 'success' };
    context.log('info', AUDIT, { ...fields });
  }
}

/** `made` is the path of a new node, which may have a number at its end. */
function fieldsOf(part: Operation, made?: string | null): Omit<AuditFields, 'result'> | undefined {
  const operation = operationNames.get(part.type);
  if (operation === undefined) return undefined;
  const mode = 'flags' in part ? modeNames.get(part.flags) : undefined;
  return {
    operation,
    znode: made ?? part.path,
    ...(mode === undefined ? {} : { znode_type: mode }),
    ...(part.type === OpCode.setACL && 'acl' in part ? { acl: aclText(part.acl ?? []) } : {}),
  };
}

function usersOf(authinfo: readonly Id[]): string {
  return authinfo
    .map(({ scheme, id }) => authScheme(scheme ?? '')?.userOf(id ?? '') ?? '')
    .filter((user) => user.trim() !== '')
    .join(',');
}

/** Without the hashes of passwords, which upstream prints. */
function aclText(acl: readonly Acl[]): string {
  return acl
    .map(({ perms, id: { scheme, id } }) => {
      const shown = scheme === 'digest' ? `${id?.split(':')[0]}:x` : id;
      return `${scheme}:${shown}:${permissionText(perms)}`;
    })
    .join('');
}
