/**
 * Requests of programs ⇄ bytes. `create` always travels as create2, because only the Stat of its answer
 * has the exact czxid (a reply header may carry a later zxid), and `getChildren` as getChildren2.
 */

import {
  type Acl,
  AddWatchMode,
  AddWatchRequest,
  AuthPacket,
  Create2Response,
  CreateMode,
  CreateRequest,
  CreateTtlRequest,
  DeleteRequest,
  encodeRequest,
  GetAclRequest,
  GetAclResponse,
  GetAllChildrenNumberResponse,
  GetChildren2Response,
  GetChildrenResponse,
  GetDataResponse,
  MultiRequest,
  MultiResponse,
  OPEN_ACL,
  OpCode,
  PathRequest,
  PathWatchRequest,
  ReconfigRequest,
  type ReplyHeader,
  SetAclRequest,
  SetDataRequest,
  StatResponse,
  WatcherType,
  WatchTypeRequest,
  WhoAmIResponse,
  Xid,
} from '../../wire/client.ts';
import { ErrorCode, errorName, errorRow, isDefinite } from '../../wire/error-code.ts';
import type { JuteReader } from '../../wire/jute.ts';
import { zxidFrom } from '../../wire/zxid.ts';
import {
  type CreateModeName,
  type SessionView,
  ZkError,
  type ZkReply,
  type ZkRequest,
} from './program.ts';

/** Servers keep the ensemble's configuration in this node. */
const CONFIG_PATH = '/zookeeper/config';

/** The options of `create`, such as the mode and the ACL of the new znode. */
export interface CreateOptions {
  readonly mode?: CreateModeName;
  readonly acl?: readonly Acl[];
  /** A persistent node without children is deleted this long after its last change. Servers must allow it. Other modes have no TTL. */
  readonly ttlMs?: number;
}

export function encodeZkRequest(xid: number, request: ZkRequest): Uint8Array {
  switch (request.op) {
    case 'create':
      return encodeCreate(xid, request);
    case 'delete':
      return encodeRequest({ xid, type: OpCode.delete }, DeleteRequest, request);
    case 'exists':
      return encodePathWatch(xid, OpCode.exists, request);
    case 'getData':
      return encodePathWatch(xid, OpCode.getData, request);
    case 'getChildren':
      return encodePathWatch(xid, OpCode.getChildren2, request);
    case 'setData':
      return encodeRequest({ xid, type: OpCode.setData }, SetDataRequest, request);
    case 'sync':
      return encodeRequest({ xid, type: OpCode.sync }, PathRequest, request);
    case 'multi':
      return encodeRequest({ xid, type: OpCode.multi }, MultiRequest, request.operations);
    case 'getAcl':
      return encodeRequest({ xid, type: OpCode.getACL }, GetAclRequest, request);
    case 'setAcl':
      return encodeRequest({ xid, type: OpCode.setACL }, SetAclRequest, request);
    case 'addWatch': {
      const body = { path: request.path, mode: AddWatchMode[request.mode] };
      return encodeRequest({ xid, type: OpCode.addWatch }, AddWatchRequest, body);
    }
    case 'removeWatches': {
      const body = { path: request.path, type: WatcherType[request.type] };
      return encodeRequest({ xid, type: OpCode.removeWatches }, WatchTypeRequest, body);
    }
    case 'getEphemerals':
      return encodeRequest({ xid, type: OpCode.getEphemerals }, PathRequest, request);
    case 'getAllChildrenNumber':
      return encodeRequest({ xid, type: OpCode.getAllChildrenNumber }, PathRequest, request);
    case 'whoAmI':
      return encodeRequest({ xid, type: OpCode.whoAmI });
    case 'getConfig':
      return encodePathWatch(xid, OpCode.getData, { path: CONFIG_PATH });
    case 'reconfig': {
      const { joining = null, leaving = null, members = null, version = -1n } = request;
      return encodeRequest({ xid, type: OpCode.reconfig }, ReconfigRequest, {
        joiningServers: joining,
        leavingServers: leaving,
        newMembers: members,
        curConfigId: version,
      });
    }
    case 'addAuth': {
      const { scheme, auth } = request;
      return encodeRequest({ xid: Xid.auth, type: OpCode.auth }, AuthPacket, {
        type: 0,
        scheme,
        auth,
      });
    }
    case 'close':
      return encodeRequest({ xid, type: OpCode.closeSession });
  }
}

function encodeCreate(xid: number, request: ZkRequest & { readonly op: 'create' }): Uint8Array {
  const operation = createOperation(request.path, request.data, request);
  const type = operation.type;
  return operation.type === OpCode.createTTL
    ? encodeRequest({ xid, type }, CreateTtlRequest, operation.request)
    : encodeRequest({ xid, type }, CreateRequest, operation.request);
}

/** Creates have three operations, by the kind of the node. All three are answered with its path and Stat. */
export function createOperation(
  path: string,
  data: Uint8Array | null,
  { mode = 'persistent', acl = OPEN_ACL, ttlMs }: CreateOptions,
) {
  const request = { path, data, acl, flags: CreateMode[mode] };
  if (mode === 'container') return { type: OpCode.createContainer, request } as const;
  if (ttlMs === undefined) return { type: OpCode.create2, request } as const;
  const flags = ttlFlags[mode];
  return { type: OpCode.createTTL, request: { ...request, flags, ttlMs: BigInt(ttlMs) } } as const;
}

function encodePathWatch(
  xid: number,
  type: number,
  request: { readonly path: string; readonly watch?: boolean },
): Uint8Array {
  const body = { path: request.path, watch: request.watch === true };
  return encodeRequest({ xid, type }, PathWatchRequest, body);
}

/** The modes of nodes with a TTL. Servers refuse a TTL for an ephemeral node. */
const ttlFlags: Readonly<Record<Exclude<CreateModeName, 'container'>, number>> = {
  persistent: CreateMode.persistentTtl,
  persistentSequential: CreateMode.persistentSequentialTtl,
  ephemeral: CreateMode.ephemeral,
  ephemeralSequential: CreateMode.ephemeralSequential,
};

export function pathOf(request: ZkRequest): string | undefined {
  return 'path' in request ? request.path : undefined;
}

/** Returns the answer, or the ZkError that it carries. Throws MalformedError if the body does not parse. */
export function decodeZkReply(
  request: ZkRequest,
  header: ReplyHeader,
  body: JuteReader,
): ZkReply | ZkError {
  const zxid = zxidFrom(header.zxid);
  // A missing node is an answer of `exists`, not an error.
  if (request.op === 'exists' && header.err === ErrorCode.NoNode) return { zxid, stat: null };
  if (header.err !== 0) return zkErrorOf(header.err, request, zxid);
  switch (request.op) {
    case 'create':
      return { zxid, ...Create2Response.read(body) };
    case 'exists':
    case 'setData':
    case 'setAcl':
      return { zxid, ...StatResponse.read(body) };
    case 'getAcl':
      return { zxid, ...GetAclResponse.read(body) };
    case 'getData':
    case 'getConfig':
    case 'reconfig':
      return { zxid, ...GetDataResponse.read(body) };
    case 'getEphemerals':
      return { zxid, ...GetChildrenResponse.read(body) };
    case 'getAllChildrenNumber':
      return { zxid, ...GetAllChildrenNumberResponse.read(body) };
    case 'whoAmI':
      return { zxid, ...WhoAmIResponse.read(body) };
    case 'getChildren':
      return { zxid, ...GetChildren2Response.read(body) };
    case 'sync':
      return { zxid, path: request.path };
    case 'multi':
      return { zxid, results: MultiResponse.read(body) };
    case 'delete':
    case 'addAuth':
    case 'addWatch':
    case 'removeWatches':
    case 'close':
      return { zxid };
  }
}

function zkErrorOf(code: number, request: ZkRequest, zxid: ZkReply['zxid']): ZkError {
  const path = pathOf(request);
  const details = { zxid, ...(path === undefined ? {} : { path }) };
  const row = errorRow(code);
  if (row !== undefined) return new ZkError(row.name, row.definite, details);
  // An unknown code from a later version is never definite.
  const message = `${errorName(code)}${path === undefined ? '' : ` for ${path}`}`;
  return new ZkError('SystemError', false, { ...details, message });
}

/** The error of a call on a session that is lost. */
export function endedError({ refusal }: SessionView, path?: string): ZkError {
  return refusal === undefined
    ? localError('SessionExpired', 'the session has ended', path)
    : localError('AuthFailed', refusal, path);
}

/** An error that this side finds. */
export function localError(
  name: 'ConnectionLoss' | 'SessionExpired' | 'AuthFailed' | 'NoWatcher',
  message: string,
  path?: string,
): ZkError {
  const definite = isDefinite(ErrorCode[name]);
  return new ZkError(name, definite, { message, ...(path === undefined ? {} : { path }) });
}
