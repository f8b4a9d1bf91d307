/**
 * Writes the journal of all sessions of a run: it translates the clients' observations into the checkers'
 * terms.
 */
import { textOfBytes } from '../../../base/latin1.ts';
import { formatHex } from '../../../base/zxid.ts';
import { ZkError, type ZkReply } from '../../../client/core/program.ts';
import type {
  ObservedRequest,
  SessionObservation,
} from '../../../client/core/session-observation.ts';
import type { SessionJournal } from '../../../harness/system.ts';
import type { ClientObserver } from '../../../harness/world/world.ts';
import {
  type Acl,
  CreateMode,
  type MultiOperation,
  type MultiResult,
  OpCode,
  type Stat,
  WatchEventType,
} from '../../../wire/client.ts';
import { errorName } from '../../../wire/error-code.ts';
import type {
  JournalRecord,
  JournalReply,
  JournalRequest,
  MultiPart,
  NodeStat,
  PlainWrite,
  WatchEventName,
} from '../contract/journal/journal.ts';

/**
 * The journal leaves out all requests for this node and those below it. Other checkers judge them, because their answers depend
 * on more than the journal shows: on identities, quotas, and on nodes that servers delete by themselves.
 */
export const APART = '/apart';

const isLeftOut = (path: string): boolean =>
  path.startsWith(APART) || path.startsWith(`/zookeeper/quota${APART}`);

export class ZooKeeperJournal implements SessionJournal {
  readonly #nowNs: () => number;
  readonly records: JournalRecord[] = [];

  constructor(nowNs: () => number) {
    this.#nowNs = nowNs;
  }

  /** Returns an observer that writes one client's observations into the journal under this name. */
  observer(client: string): ClientObserver {
    const leftOut = new Set<number>();
    return (observation) => {
      const time = this.#nowNs();
      const record = recordOf(observation as SessionObservation);
      if (record === undefined) return;
      if (record.type === 'request' && isLeftOut(pathOf(record.request))) leftOut.add(record.xid);
      else if (record.type !== 'reply' || !leftOut.delete(record.xid)) {
        this.records.push({ client, time, ...record });
      }
    };
  }
}

function pathOf(request: JournalRequest): string {
  if (request.op === 'multi') return request.operations[0]?.path ?? '';
  return 'path' in request ? request.path : '';
}

type Facts<T> = T extends JournalRecord ? Omit<T, 'client' | 'time'> : never;

function recordOf(observation: SessionObservation): Facts<JournalRecord> | undefined {
  switch (observation.type) {
    case 'connecting': {
      const { type, sessionId, lastZxidSeen, timeoutMs: askedMs, server } = observation;
      const session = sessionId === 0n ? '' : formatHex(sessionId);
      const node = server === undefined ? {} : { node: server };
      return { type, session, lastZxidSeen: Number(lastZxidSeen), askedMs, ...node };
    }
    case 'connected': {
      const { type, sessionId, timeoutMs, isReadOnly } = observation;
      const base = { type, session: formatHex(sessionId), timeoutMs };
      return isReadOnly === true ? { ...base, isReadOnly } : base;
    }
    case 'refused':
      return { type: observation.type, session: formatHex(observation.sessionId) };
    case 'disconnected':
      return observation;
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

const eventNames = new Map<number, WatchEventName>([
  [WatchEventType.nodeCreated, 'nodeCreated'],
  [WatchEventType.nodeDeleted, 'nodeDeleted'],
  [WatchEventType.nodeDataChanged, 'nodeDataChanged'],
  [WatchEventType.nodeChildrenChanged, 'nodeChildrenChanged'],
]);

const textOf = (data: Uint8Array | null): string | null =>
  data === null ? null : textOfBytes(data);

export function requestOf(request: ObservedRequest): JournalRequest {
  switch (request.op) {
    case 'create': {
      const { op, path, data, mode, acl } = request;
      return { op, path, data: textOf(data), flags: CreateMode[mode], ...permsOf(acl) };
    }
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

/** The checkers model only the permissions of `world`. With any other ACL they cannot judge permissions. */
function permsOf(acl: readonly Acl[] | null | undefined): { perms?: number } {
  const [only] = acl ?? [];
  if (only === undefined || only.id.scheme !== 'world' || only.perms === 31) return {};
  return { perms: only.perms };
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
      const { data, flags, acl } = operation.request;
      return { op: 'create', path, data: textOf(data), flags, ...permsOf(acl) };
    }
  }
}

export function replyOf(answer: ZkReply | ZkError | undefined): JournalReply {
  if (answer === undefined) return {};
  if (answer instanceof ZkError) return { error: answer.code };
  const { path, data, stat, children, results } = answer;
  return {
    ...(stat === null ? { error: 'NoNode' } : {}),
    ...(path === undefined ? {} : { path }),
    ...(data === undefined ? {} : { data: textOf(data) }),
    ...(stat === undefined || stat === null ? {} : { stat: statOf(stat) }),
    ...(children === undefined ? {} : { children }),
    ...(results === undefined ? {} : { results: results.map(resultOf) }),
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
