/**
 * NameNodes of which one is active, after Hadoop. Each client is a machine with a NameNode and its failover controller. The
 * controllers elect the active NameNode in ZooKeeper (`core/recipes/failover.ts`). It writes its edits to a log that
 * three journals share (edit-log.ts).
 *
 *   f          invoke value       ok value                                    fail
 *   stand      {fencing, silent}  {token, name, since, epoch, txid, earlier}  OtherActive, AlreadyHeld, FencingFailed, NoMajority
 *   edit       {rolls, silent}    {name, since, epoch, txid, promised}        Standby, RollFailed, Deposed
 *   read       —                  {name, since, epoch, txid, excuse}          Standby
 *   quit       {needsFencing}     {token}                                     NotHeld
 *   final-log  —                  {epoch, segments}
 *   final-read (key = path)       {value, mzxid, version}
 *
 * `token` is the czxid of the controller's lock, and `since` is that of the lock with which the NameNode `name` became
 * active. `epoch` is that of its writer, and `txid` its next transaction id; for an `edit` that of the edit. If a
 * majority of the journals took the edit although it had promised a newer epoch, `promised` has that epoch and its writer. The edit is the id of the operation. It ends as `info` if a later recovery of the log may find the edit or not. A journal in `silent`
 * does not hear or does not answer this client during the operation.
 *
 * As in Hadoop, the NameNode is a process of its own. It stays active when its controller has lost the session, until
 * another one fences it, its own controller sees the lock of another one, or the journals refuse an edit. So there may
 * be two that believe that they are active. `quit` with `needsFencing` is a controller that gives up its session because
 * its NameNode does not answer for a while. `fencing` says how the next controller fences it:
 *
 *   reaches  the request to stand by arrives
 *   true     it does not arrive, and the method `shell(/bin/true)` says that all is well: only the journals protect the log
 *   fails    it does not arrive, and no other method helps: the controller gives up its session and stands again later
 */

import type { ActiveNodeInfo } from '../../src/client/core/recipes/active-node-info.ts';
import {
  readActiveNodeInfo,
  writeActiveNodeInfo,
} from '../../src/client/core/recipes/active-node-info.ts';
import {
  type ActiveLock,
  activeLockPath,
  leaveBreadcrumb,
  removeBreadcrumb,
  SLEEP_AFTER_FAILURE_MS,
  takeActiveLock,
} from '../../src/client/core/recipes/failover.ts';
import { awaitChange } from '../../src/client/core/recipes/lock.ts';
import { ensureNode } from '../../src/client/core/recipes/parents.ts';
import { zk } from '../../src/client/core/zk.ts';
import {
  type OperationContext,
  type OperationResult,
  onEveryNode,
  type Workload,
} from '../../src/harness/interfaces/workload.ts';
import { inSomeRun, mustSucceed } from '../../src/harness/interfaces/workload-goals.ts';
import type { Service } from '../../src/harness/interfaces/world.ts';
import type { PlanOperation } from '../../src/harness/plan/plan.ts';
import type { Program } from '../../src/program/program.ts';
import { zookeeper } from '../../src/systems/zookeeper/system.ts';
import { formatHex } from '../../src/wire/zxid.ts';
import {
  type Draft,
  finalReads,
  meanings,
  operationsOf,
  planClients,
} from '../shared/operations.ts';
import { hotStandbyCheckers, hotStandbyGoals } from './checks.ts';
import {
  drawSilence,
  journalServices,
  openLog,
  readLog,
  recoverLog,
  rollLog,
  type Silence,
  type Writer,
  writeEdit,
} from './edit-log.ts';

const CLUSTER = 'mycluster';
const DIR = `/hadoop-ha/${CLUSTER}`;
const KEY = 'active';
const NAME_NODES = 'name-nodes';
const MEMORY = 'active-lock';
const GAP_MS = 60;
const STANDBY_TIMEOUT_MS = 3000;

type Fencing = 'reaches' | 'true' | 'fails';

interface Drawn {
  readonly fencing?: Fencing;
  readonly needsFencing?: boolean;
  readonly rolls?: boolean;
  readonly silent?: Silence;
}

const drawnOf = ({ value }: PlanOperation): Drawn => (value ?? {}) as Drawn;
const silenceOf = (op: PlanOperation): Silence => drawnOf(op).silent ?? {};

function drawClient({ prng, more, push }: Draft): void {
  let silent: Silence = {};
  let silentFor = 0;
  const pushLogged = (f: string, value: Drawn, after: number): void => {
    if (silentFor-- <= 0) {
      silentFor = prng.int(1, 6);
      silent = prng.chance(300) ? drawSilence(prng) : {};
    }
    const isSilent = Object.keys(silent).length > 0;
    push({ f, key: KEY, value: isSilent ? { ...value, silent } : value, after });
  };
  const pushUse = (after: number, readsPerMille: number): void => {
    if (prng.chance(readsPerMille)) push({ f: 'read', key: KEY, after });
    else pushLogged('edit', prng.chance(150) ? { rolls: true } : {}, after);
  };
  while (more()) {
    const fencing = prng.chance(125) ? 'fails' : prng.chance(300) ? 'reaches' : 'true';
    pushLogged('stand', { fencing }, prng.int(0, GAP_MS));
    // In a long reign a fault may cut off the controller.
    const uses = prng.chance(100) ? prng.int(10, 20) : prng.int(1, 4);
    for (let use = 0; use < uses; use++) pushUse(prng.int(0, GAP_MS), 300);
    const needsFencing = prng.chance(800);
    push({ f: 'quit', key: KEY, value: { needsFencing } });
    if (!needsFencing) continue;
    // The NameNode was not asked to stand by. It goes on while another one takes over, until its next edit.
    for (let uses = prng.int(8, 14); uses > 0; uses--) pushUse(prng.int(GAP_MS, 4 * GAP_MS), 500);
  }
}

const infoOf = (name: string): ActiveNodeInfo => ({
  nameserviceId: CLUSTER,
  namenodeId: name,
  hostname: `${name}.example.com`,
  port: 8020,
  zkfcPort: 8019,
});
const dataOf = (client: number): Uint8Array => writeActiveNodeInfo(infoOf(`nn${client}`));

/** The name of a NameNode, if its data has the address at which it can be fenced. */
function nameIn(data: Uint8Array | null): string | undefined {
  const info = readActiveNodeInfo(data);
  const name = info?.namenodeId ?? '';
  return JSON.stringify(info) === JSON.stringify(infoOf(name)) ? name : undefined;
}

function* stand(op: PlanOperation, context: OperationContext): Program<OperationResult> {
  const { client, memory } = context;
  if (memory.has(MEMORY)) return { type: 'fail', error: 'AlreadyHeld' };
  const lock = yield* awaitLock(client);
  if (lock === undefined) return { type: 'fail', error: 'OtherActive' };
  const token = formatHex(lock.fence);
  const earlier = nameIn(lock.earlier ?? null);
  if (earlier !== undefined) {
    const { fencing } = drawnOf(op);
    if (fencing === 'fails') return yield* giveUp('FencingFailed');
    yield* askNameNodes({ ask: 'stand-by', name: earlier, by: token, isLost: fencing === 'true' });
  }
  yield* leaveBreadcrumb(zk, lock);
  // A NameNode that has been active all the time stays so, with its old epoch.
  const known = yield* askNameNodes({ ask: 'state' });
  const writer = known?.writer ?? (yield* openLog(`nn${client}`, silenceOf(op)));
  if (writer === undefined) return yield* giveUp('NoMajority');
  const self = known ?? { name: `nn${client}`, since: token, writer };
  if (known === undefined) yield* askNameNodes({ ask: 'become-active', since: token, writer });
  memory.set(MEMORY, lock);
  const value = { token, ...viewOf(self), ...(earlier === undefined ? {} : { earlier }) };
  return { type: 'ok', value, zxid: token };
}

function* awaitLock(client: number): Program<ActiveLock | undefined> {
  const deadlineMs = (yield* zk.now()) + STANDBY_TIMEOUT_MS;
  for (;;) {
    const lock = yield* takeActiveLock(zk, DIR, dataOf(client));
    if (lock !== undefined) return lock;
    yield* askNameNodes({ ask: 'stand-by', name: `nn${client}` });
    const leftMs = deadlineMs - (yield* zk.now());
    if (leftMs <= 0) return undefined;
    yield* awaitChange(zk, activeLockPath(DIR), leftMs);
  }
}

/** Another controller gets a chance. */
function* giveUp(error: string): Program<OperationResult> {
  yield* zk.close();
  yield* zk.sleep(SLEEP_AFTER_FAILURE_MS);
  return { type: 'fail', error };
}

function* edit(op: PlanOperation): Program<OperationResult> {
  const self = yield* askNameNodes({ ask: 'state' });
  if (self === undefined) return { type: 'fail', error: 'Standby' };
  const silence = silenceOf(op);
  const writer = drawnOf(op).rolls === true ? yield* rollLog(self.writer, silence) : self.writer;
  const written = writer === undefined ? undefined : yield* writeEdit(writer, op.id, silence);
  const value = viewOf({ ...self, writer: writer ?? self.writer });
  if (writer !== undefined && written?.outcome === 'committed') {
    yield* askNameNodes({ ask: 'wrote', writer: { ...writer, txid: writer.txid + 1 } });
    const { promised } = written;
    const isOld = promised !== undefined && promised.epoch > value.epoch;
    return { type: 'ok', value: isOld ? { ...value, promised } : value };
  }
  // The NameNode ends itself. Its controller keeps the lock until it notices that and quits.
  yield* askNameNodes({ ask: 'end' });
  if (written?.outcome === 'unknown') return { type: 'info', value, error: 'NoMajority' };
  return { type: 'fail', value, error: written === undefined ? 'RollFailed' : 'Deposed' };
}

function* read(): Program<OperationResult> {
  const self = yield* askNameNodes({ ask: 'state' });
  if (self === undefined) return { type: 'fail', error: 'Standby' };
  const { excuse } = self;
  return { type: 'ok', value: { ...viewOf(self), ...(excuse === undefined ? {} : { excuse }) } };
}

function* quit(op: PlanOperation, { client, memory }: OperationContext): Program<OperationResult> {
  const lock = memory.get(MEMORY) as ActiveLock | undefined;
  if (lock === undefined) return { type: 'fail', error: 'NotHeld' };
  if (drawnOf(op).needsFencing !== true) {
    yield* askNameNodes({ ask: 'stand-by', name: `nn${client}` });
    yield* removeBreadcrumb(zk, DIR, lock.data);
  }
  yield* zk.close();
  return { type: 'ok', value: { token: formatHex(lock.fence) } };
}

function* finalLog(): Program<OperationResult> {
  const recovered = yield* recoverLog('the final reader', {});
  if (recovered === undefined) return { type: 'fail', error: 'NoMajority' };
  return { type: 'ok', value: { epoch: recovered.epoch, segments: yield* readLog() } };
}

/** NameNodes fail over as in Hadoop. Journals must refuse the edits of a deposed one. */
export const hotStandby: Workload = {
  name: 'hot-standby',
  title:
    'Hadoop-style NameNodes: one is active, and three journals reject edits from a deposed NameNode',
  system: zookeeper,
  plan: (params) => ({
    clients: planClients(params, { paceMs: GAP_MS, gapMs: GAP_MS }, drawClient),
    workloadParams: { clients: params.concurrency },
  }),
  setup: () => ensureNode(zk, DIR),
  operation: operationsOf('hot-standby', { stand, edit, read, quit, 'final-log': finalLog }),
  clients: {
    services: () => new Map([...journalServices(), [NAME_NODES, nameNodes()]]),
    *prepare({ f }) {
      // An active NameNode does not need ZooKeeper.
      if (f !== 'edit' && f !== 'read') yield { call: 'connected' };
    },
    meaningOf: meanings({ AlreadyHeld: 'idle', Standby: 'idle', NotHeld: 'idle' }),
  },
  final: onEveryNode(() => [{ id: 'final-log', f: 'final-log', key: KEY }, ...finalReads([DIR])]),
  goals: [
    mustSucceed('stand', 'edit', 'read', 'quit'),
    ...Object.entries(hotStandbyGoals).map(([name, countIn]) => inSomeRun(name, countIn)),
  ],
  checkers: hotStandbyCheckers,
};

/** An active NameNode. */
interface NameNode {
  readonly name: string;
  readonly since: string;
  readonly writer: Writer;
  /** Why it may still be active although another one is. */
  readonly excuse?: string;
}

const viewOf = ({ name, since, writer: { epoch, txid } }: NameNode) => ({
  name,
  since,
  epoch,
  txid,
});

type NameNodeRequest =
  | { readonly ask: 'state' }
  | { readonly ask: 'become-active'; readonly since: string; readonly writer: Writer }
  | { readonly ask: 'wrote'; readonly writer: Writer }
  | { readonly ask: 'end' }
  /** From its own controller, or from the one with the lock `by`. */
  | {
      readonly ask: 'stand-by';
      readonly name: string;
      readonly by?: string;
      readonly isLost?: boolean;
    };

/** Asks the client's own NameNode, except for `stand-by`. Returns its state; undefined if it is not active. */
function* askNameNodes(request: NameNodeRequest): Program<NameNode | undefined> {
  return (yield* zk.external(NAME_NODES, request)) as NameNode | undefined;
}

/** The processes of the NameNodes. They live longer than the sessions of their controllers. */
function nameNodes(): Service {
  const active = new Map<string, NameNode>();
  /** The newest lock whose holder has asked a NameNode to stand by. */
  const fencedBy = new Map<string, bigint>();
  return (value, client) => {
    const request = value as NameNodeRequest;
    const name = `nn${client}`;
    const self = active.get(name);
    switch (request.ask) {
      case 'state':
        break;
      case 'become-active': {
        const { since, writer } = request;
        // Hadoop has this race too: a slow controller activates its NameNode after another one has fenced it.
        const isLate = (fencedBy.get(name) ?? 0n) > BigInt(since);
        const excuse = 'it became active after it had been fenced';
        active.set(name, { name, since, writer, ...(isLate ? { excuse } : {}) });
        break;
      }
      case 'wrote':
        if (self?.writer.epoch === request.writer.epoch) {
          active.set(name, { ...self, writer: request.writer });
        }
        break;
      case 'end':
        active.delete(name);
        break;
      case 'stand-by': {
        const { by, isLost } = request;
        const target = active.get(request.name);
        if (by !== undefined) fencedBy.set(request.name, BigInt(by));
        if (isLost !== true) {
          active.delete(request.name);
        } else if (target !== undefined) {
          const excuse = 'the request to stand by did not reach it';
          active.set(request.name, { ...target, excuse });
        }
      }
    }
    return active.get(name);
  };
}
