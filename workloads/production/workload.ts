/**
 * The workload of the main job for real servers that are set up as in production. It has the operations of `protocol`, and those
 * below. ZooKeeper's contract judges every reply. `scenarios/production.ts` lists the operations and their faults.
 *
 *   f          invoke value         what the client does
 *   write      {bytes}              writes a value in which each position differs
 *   pipeline   {bytes, requests}    sends so many of these writes without waiting
 *   read-all                        reads every large node twice without waiting
 *   restart    {bytes?, requests?}  waits or writes until it loses its server, and ends when that serves again
 *   snapshot                        orders a snapshot from the admin server
 */
import type { Prng } from '../../src/base/prng.ts';
import { messageOf } from '../../src/base/thrown.ts';
import { ZkError } from '../../src/client/core/program.ts';
import { zk } from '../../src/client/core/zk.ts';
import {
  hasTimedOut,
  type OperationContext,
  type OperationResult,
  onEveryNode,
  type Workload,
} from '../../src/harness/interfaces/workload.ts';
import { mustSucceed } from '../../src/harness/interfaces/workload-goals.ts';
import type { Service } from '../../src/harness/interfaces/world.ts';
import type { ClusterSpec, PlanOperation } from '../../src/harness/plan/plan.ts';
import type { RealHost } from '../../src/harness/world/real/real-server.ts';
import type { Program } from '../../src/program/program.ts';
import type { Evidence } from '../../src/systems/zookeeper/facts/evidence.ts';
import { surroundings } from '../../src/systems/zookeeper/nodes/raw-sockets.ts';
import {
  LARGE_NODES,
  SMALL_NODE,
  type Writes,
} from '../../src/systems/zookeeper/scenarios/production-writes.ts';
import { formatHex } from '../../src/wire/zxid.ts';
import { protocolAnswers } from '../protocol/checks.ts';
import { RawSession } from '../protocol/raw-session.ts';
import { Disturbed, Visit, WrongAnswer } from '../protocol/visit.ts';
import { protocol } from '../protocol/workload.ts';
import { ensureNode, finalReads, keyOf, numberParam } from '../shared/operations.ts';
import { askerOf, orderSnapshot, SUPER } from './admin.ts';
import { productionSettings } from './checks/configuration.ts';
import { fileGoals, productionFiles } from './checks/files.ts';
import { peerGoals, productionPeers } from './checks/peers.ts';
import { visitAsOperator } from './operator.ts';

type ZkRequest = Parameters<typeof zk.pipeline>[0][number];
type Operation = (op: PlanOperation, context: OperationContext) => Program<OperationResult>;

const NO_RESTART = 'NoRestart';
const POLL_MS = 15;
/** The fault of a `restart` has struck by then, or the run has ended before it. */
const RESTART_LIMIT_MS = 5000;
const FINAL_LIMIT_MS = 30_000;
const SNAPSHOT_ATTEMPTS = 20;

/** No two stretches are equal, in one value or in two. So bytes in a wrong place or from an older write change the value. */
function valueOf(prng: Prng, sizeBytes: number): Uint8Array {
  const words = new Uint32Array(Math.ceil(sizeBytes / 4));
  const first = prng.int(0, 2 ** 31 - 1);
  for (let index = 0; index < words.length; index++) words[index] = first + index * 257;
  return new Uint8Array(words.buffer, 0, sizeBytes);
}

export function* send(requests: readonly ZkRequest[]): Program<OperationResult> {
  const answers = yield* zk.pipeline(requests);
  const error = answers.find((answer) => answer instanceof ZkError);
  const last = answers.at(-1);
  // Some of the writes may have happened, whatever the error says about its own request.
  if (error !== undefined || last === undefined || last instanceof ZkError)
    return { type: 'info', error: error?.code ?? 'NoAnswer' };
  return { type: 'ok', zxid: formatHex(last.stat?.mzxid ?? last.zxid) };
}

const write: Operation = (op, { prng }) => {
  const { bytes, requests: length = 1 } = op.value as Writes;
  const path = keyOf(op);
  return send(
    Array.from({ length }, () => ({
      op: 'setData',
      path,
      data: valueOf(prng, bytes),
      version: -1,
    })),
  );
};

function* visiting(prng: Prng, run: (visit: Visit) => Program<void>): Program<OperationResult> {
  const around = yield* surroundings();
  const visit = new Visit(around, around.hosts[0] as RealHost, prng);
  try {
    yield* run(visit);
    return { type: 'ok' };
  } catch (error) {
    if (error instanceof Disturbed) return { type: 'info', error: error.message };
    if (error instanceof WrongAnswer)
      return { type: 'ok', value: { visit: 'production', wrong: error.message } };
    throw error;
  } finally {
    yield* visit.leave();
  }
}

/** It asks the server itself, because a client that reconnects waits for up to a second. */
function* restart(op: PlanOperation, context: OperationContext): Program<OperationResult> {
  const untilMs = (yield* zk.now()) + RESTART_LIMIT_MS;
  while ((yield* zk.session()).state === 'connected') {
    if ((yield* zk.now()) > untilMs) return { type: 'info', error: NO_RESTART };
    if (op.value !== undefined && (yield* write(op, context)).type !== 'ok') break;
    if ((op.value as Writes | undefined)?.requests === undefined) yield* zk.sleep(POLL_MS);
  }
  for (;;) {
    const asked = yield* visiting(context.prng, function* (visit) {
      yield* visit.mode();
    });
    if (asked.type === 'ok') return asked;
    yield* zk.sleep(POLL_MS);
  }
}

/** Only a timer of the server ends this session. */
function* silentSession(visit: Visit): Program<void> {
  const { link } = yield* RawSession.connect(visit, { timeoutMs: 1 });
  yield* visit.closed(link, 'the timeout of a silent session');
}

interface OperatorTask {
  readonly cluster: ClusterSpec;
  readonly data: Uint8Array;
}

/** A service that works on the first server of its client. `run` returns further fields of the operation's value. */
function onRealServer(run: (host: RealHost, task: unknown) => Promise<object>): Service {
  return (task, _, [host]: readonly RealHost[]) => {
    if (host === undefined) return { type: 'fail', error: 'NotConnected' };
    // A simulated server has no TLS and no HTTP.
    if (!('ports' in host)) return { type: 'ok', value: 'not here' };
    const node = host.server;
    return run(host, task).then(
      (fields) => ({ type: 'ok', node, value: { visit: 'operator', ...fields } }),
      (error: unknown) =>
        error instanceof WrongAnswer
          ? { type: 'ok', node, value: { visit: 'operator', wrong: error.message } }
          : { type: 'info', error: messageOf(error) },
    );
  };
}

const services: Readonly<Record<string, Service>> = {
  operator: onRealServer(async (host, task) => {
    const { cluster, data } = task as OperatorTask;
    return { shown: await visitAsOperator(host, cluster, data) };
  }),
  snapshot: onRealServer(async (host) => {
    const { zxid } = await orderSnapshot(askerOf(host), SUPER);
    return { snapshot: `0x${zxid}` };
  }),
};

/** The plan counts on each of its snapshots, and a server refuses one while it writes another. */
function* snapshot(): Program<OperationResult> {
  for (let attempt = 1; ; attempt++) {
    const result = (yield* zk.external('snapshot', {})) as OperationResult;
    if (result.type === 'ok' || attempt === SNAPSHOT_ATTEMPTS) return result;
    yield* zk.sleep(attempt * POLL_MS);
  }
}

const operations: Readonly<Record<string, Operation>> = {
  write,
  pipeline: write,
  restart,
  snapshot,
  *'read-all'() {
    const paths = [SMALL_NODE, ...LARGE_NODES, ...LARGE_NODES];
    const { zxid: _, ...result } = yield* send(
      paths.map((path) => ({ op: 'getData', path, watch: false })),
    );
    return result as OperationResult;
  },
  'final-expiry': (_, { prng }) => visiting(prng, silentSession),
  *'final-operator'(_, { prng }) {
    const { cluster } = yield* surroundings();
    const task: OperatorTask = { cluster, data: valueOf(prng, 100_000) };
    return (yield* zk.external('operator', task)) as OperationResult;
  },
};

export const production: Workload = {
  ...protocol,
  name: 'production',
  title: 'Large values, restarts and an operator, on servers that are set up as in production',
  *setup(params) {
    yield* protocol.setup?.(params) ?? [];
    for (const path of [SMALL_NODE, ...LARGE_NODES]) yield* ensureNode(path);
  },
  operation: (op, context) => (operations[op.f] ?? protocol.operation)(op, context),
  clients: {
    services: () => new Map(Object.entries(services)),
    endsAfter: ({ f }, result) => f === 'restart' || hasTimedOut(result),
    meaningOf: (error) => (error === NO_RESTART ? 'idle' : protocol.clients?.meaningOf?.(error)),
  },
  final: onEveryNode((params) => [
    ...finalReads([SMALL_NODE]),
    ...(numberParam(params, 'nodes') === 1
      ? [{ id: 'final-expiry', f: 'final-expiry' }]
      : protocol.final.operations(params)),
    { id: 'final-operator', f: 'final-operator', limitMs: FINAL_LIMIT_MS },
  ]),
  goals: [
    mustSucceed('write'),
    { kind: 'derived', goalsIn: (evidence) => fileGoals(evidence as Evidence) },
    { kind: 'derived', goalsIn: (evidence) => peerGoals(evidence as Evidence) },
  ],
  checkers: [
    productionFiles,
    productionPeers,
    productionSettings,
    {
      ...protocolAnswers,
      // The audit file of a real server has the lines that a simulated one logs.
      check(evidence) {
        const records = (evidence as Evidence).reports?.map((report) => ({
          ...report,
          time: 0,
          level: 'unknown',
        }));
        return protocolAnswers.check({ ...evidence, logRecords: records ?? evidence.logRecords });
      },
    },
  ],
};
