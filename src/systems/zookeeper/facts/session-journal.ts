/**
 * Writes the journal of all sessions of a run: it translates the clients' observations into the checkers'
 * terms.
 */
import { textOfBytes } from '../../../base/latin1.ts';
import { ZkError, type ZkReply } from '../../../client/core/program.ts';
import { createOperation } from '../../../client/core/request-codec.ts';
import type {
  ObservedRequest,
  SessionObservation,
} from '../../../client/core/session-observation.ts';
import type { SessionJournal } from '../../../harness/interfaces/observer.ts';
import type { ClientObserver } from '../../../harness/interfaces/world.ts';
import {
  type Acl,
  type MultiOperation,
  type MultiResult,
  OpCode,
  type Stat,
  WatchEventType,
} from '../../../wire/client.ts';
import { errorName } from '../../../wire/error-code.ts';
import { formatHex } from '../../../wire/zxid.ts';
import {
  ALL,
  aclFields,
  DIGEST_BITS,
  digestId,
  type PlainAcl,
  type WithAcl,
} from '../contract/acl.ts';
import {
  JOURNAL_VERSION,
  type JournalRecord,
  type JournalReply,
  type JournalRequest,
  type MultiPart,
  type NodeStat,
  type PlainWrite,
  type WatchEventName,
} from '../contract/journal/journal.ts';

export class ZooKeeperJournal implements SessionJournal {
  readonly #nowNs: () => number;
  readonly records: JournalRecord[] = [];

  constructor(nowNs: () => number) {
    this.#nowNs = nowNs;
  }

  /** Returns an observer that writes one client's observations into the journal under this name. */
  observer(client: string): ClientObserver {
    return (observation) => {
      const record = recordOf(observation as SessionObservation);
      if (record !== undefined) this.records.push({ client, time: this.#nowNs(), ...record });
    };
  }
}

type Facts<T> = T extends JournalRecord ? Omit<T, 'client' | 'time'> : never;

function recordOf(observation: SessionObservation): Facts<JournalRecord> | undefined {
  switch (observation.type) {
    case 'connecting': {
      const { type, sessionId, lastZxidSeen, timeoutMs: askedMs, server, dialMs } = observation;
      const session = sessionId === 0n ? '' : formatHex(sessionId);
      const node = server === undefined ? {} : { node: server };
      return {
        type,
        v: JOURNAL_VERSION,
        session,
        lastZxidSeen: Number(lastZxidSeen),
        askedMs,
        ...node,
        ...(dialMs !== undefined && { dialMs: Math.ceil(dialMs) }),
      };
    }
    case 'connected': {
      const { type, sessionId, timeoutMs, isReadOnly } = observation;
      const base = { type, session: formatHex(sessionId), timeoutMs };
      return isReadOnly === true ? { ...base, isReadOnly } : base;
    }
    case 'refused':
      return { type: observation.type, session: formatHex(observation.sessionId) };
    case 'identity':
      return withoutSecret(observation);
    case 'disconnected':
    case 'watching':
      return observation;
    case 'awaited': {
      const { type, watch, fired } = observation;
      return { type, watch, ...(fired && { event: fired.type, path: fired.path }) };
    }
    case 'requested': {
      const { xid, request } = observation;
      return { type: 'request', xid, request: requestOf(request) };
    }
    case 'answered': {
      const { xid, zxid, answer } = observation;
      return { type: 'reply', xid, zxid: Number(zxid), reply: replyOf(answer) };
    }
    case 'notified': {
      const { zxid, event } = observation;
      const name = eventNames.get(event.type);
      if (name === undefined) return undefined;
      return { type: 'event', event: name, path: event.path, zxid: Number(zxid) };
    }
  }
}

/** A journal is stored and shared, so it gets the digests of a password, and nothing of other credentials. */
function withoutSecret({
  type,
  scheme,
  auth,
}: Extract<SessionObservation, { type: 'identity' }>): Facts<JournalRecord> {
  if (scheme !== 'digest') return { type, scheme, auth: scheme === 'sasl' ? auth : '' };
  const digestIds = DIGEST_BITS.map((bits) => digestId(auth, bits));
  return { type, scheme, auth: digestId(auth), digestIds };
}

const eventNames = new Map<number, WatchEventName>([
  [WatchEventType.nodeCreated, 'nodeCreated'],
  [WatchEventType.nodeDeleted, 'nodeDeleted'],
  [WatchEventType.nodeDataChanged, 'nodeDataChanged'],
  [WatchEventType.nodeChildrenChanged, 'nodeChildrenChanged'],
]);

export const textOf = (data: Uint8Array | null): string | null =>
  data === null ? null : textOfBytes(data);

export function requestOf(request: ObservedRequest): JournalRequest {
  switch (request.op) {
    case 'create':
      return partOf(createOperation(request.path, request.data, request));
    case 'setAcl': {
      const { op, path, version, acl } = request;
      return { op, path, version, ...askedAcl(acl) };
    }
    case 'reconfig':
      return { op: request.op };
    case 'setData': {
      const { op, path, data, version } = request;
      return { op, path, data: textOf(data), version };
    }
    case 'exists':
    case 'getData':
    case 'getChildren':
      return { op: request.op, path: request.path, watch: request.watch === true };
    case 'multi':
      return { op: 'multi', operations: request.operations.map(partOf) };
    case 'setWatches': {
      const { op, relativeZxid, dataWatches, existWatches, childWatches } = request;
      const lists = { data: dataWatches, exist: existWatches, child: childWatches };
      const { persistentWatches: persistent, persistentRecursiveWatches: recursive } = request;
      return {
        op,
        relativeZxid: Number(relativeZxid),
        ...lists,
        ...(persistent.length === 0 ? {} : { persistent }),
        ...(recursive.length === 0 ? {} : { recursive }),
      };
    }
    case 'addWatch': {
      const { op, path, mode } = request;
      return { op, path, mode: mode === 'persistent' ? mode : 'recursive' };
    }
    default:
      return request;
  }
}

export function plainAcl(acl: readonly Acl[] | null): PlainAcl {
  return (acl ?? []).map(({ perms, id }) => ({ perms, id: `${id.scheme ?? ''}:${id.id ?? ''}` }));
}

/** The shortest form. */
function askedAcl(asked: readonly Acl[] | null): WithAcl {
  const { perms, acl } = aclFields(plainAcl(asked));
  if (acl !== undefined) return { acl };
  return perms === ALL ? {} : { perms };
}

function partOf(operation: MultiOperation): PlainWrite {
  const path = operation.request.path ?? '';
  switch (operation.type) {
    case OpCode.delete:
      return { op: 'delete', path, version: operation.request.version };
    case OpCode.setData: {
      const { data, version } = operation.request;
      return { op: 'setData', path, data: textOf(data), version };
    }
    case OpCode.check:
      return { op: 'check', path, version: operation.request.version };
    default: {
      const { request } = operation;
      const ttl = 'ttlMs' in request ? { ttlMs: Number(request.ttlMs) } : {};
      const { data, flags, acl } = request;
      return { op: 'create', path, data: textOf(data), flags, ...askedAcl(acl), ...ttl };
    }
  }
}

function replyOf(answer: ZkReply | ZkError | undefined): JournalReply {
  if (answer === undefined) return {};
  if (answer instanceof ZkError) return { error: answer.code };
  const { path, data, stat, children, results, acl, totalNumber, clientInfo } = answer;
  return {
    ...(stat === null ? { error: 'NoNode' } : {}),
    ...(path === undefined ? {} : { path }),
    ...(data === undefined ? {} : { data: textOf(data) }),
    ...(stat === undefined || stat === null ? {} : { stat: statOf(stat) }),
    ...(children === undefined ? {} : { children }),
    ...(results === undefined ? {} : { results: results.map(resultOf) }),
    ...(acl && { acl: plainAcl(acl) }),
    ...(totalNumber === undefined ? {} : { count: totalNumber }),
    ...(clientInfo && { users: clientInfo.map(({ authScheme, user }) => `${authScheme}:${user}`) }),
  };
}

function resultOf(result: MultiResult): MultiPart {
  switch (result.type) {
    case OpCode.error:
      return { error: errorName(result.err) };
    case OpCode.create:
      return { path: result.path };
    case OpCode.create2:
      return { path: result.path, stat: statOf(result.stat) };
    case OpCode.setData:
      return { stat: statOf(result.stat) };
    default:
      return {};
  }
}

function statOf(stat: Stat): NodeStat {
  return {
    czxid: Number(stat.czxid),
    mzxid: Number(stat.mzxid),
    ctime: Number(stat.ctime),
    mtime: Number(stat.mtime),
    version: stat.version,
    cversion: stat.cversion,
    aversion: stat.aversion,
    ephemeralOwner: stat.ephemeralOwner === 0n ? '' : formatHex(stat.ephemeralOwner),
    dataLength: stat.dataLength,
    numChildren: stat.numChildren,
    pzxid: Number(stat.pzxid),
  };
}
