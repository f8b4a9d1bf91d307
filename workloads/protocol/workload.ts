/**
 * Clients that misbehave, and requests and settings that recipes never use. Between ordinary writes, a client visits its server
 * on plain sockets and compares each answer (`visits.ts`). Under faults a visit may break off. The final phase runs every kind
 * of visit, and there each must reach its end.
 */

import { zk } from '../../src/client/core/zk.ts';
import {
  type OperationContext,
  type OperationResult,
  onEveryNode,
  type Workload,
} from '../../src/harness/interfaces/workload.ts';
import { mustSucceed } from '../../src/harness/interfaces/workload-goals.ts';
import type { PlanOperation } from '../../src/harness/plan/plan.ts';
import type { Program } from '../../src/program/program.ts';
import { zookeeperWithRules } from '../../src/systems/zookeeper/nodes/client-rules.ts';
import { surroundings } from '../../src/systems/zookeeper/nodes/raw-sockets.ts';
import { MalformedError } from '../../src/wire/jute.ts';
import { formatHex } from '../../src/wire/zxid.ts';
import {
  ensureNode,
  finalReads,
  meanings,
  numberParam,
  operationsOf,
  planClients,
} from '../shared/operations.ts';
import { protocolAnswers } from './checks.ts';
import { makeFixtures, ROOT } from './fixtures.ts';
import { Disturbed, Visit, WrongAnswer } from './visit.ts';
import { isFinal, isPossible, type VisitKind, visitGoals, visits } from './visits.ts';

const KEPT = `${ROOT}/kept`;
/** More clients would use up the limits of the servers. */
const MAX_CLIENTS = 3;
const GAP_MS = 300;
const FINAL_LIMIT_MS = 60_000;
const NOT_POSSIBLE = 'NotPossible';

/** `op.value` may name the only server on which the visit runs. */
function* visitOnce(
  name: string,
  op: PlanOperation,
  { prng }: OperationContext,
): Program<OperationResult> {
  const kind = visits[name] as VisitKind;
  const around = yield* surroundings();
  const { server: node } = yield* zk.session();
  const host = around.hosts.find(({ server }) => server === node);
  if (host === undefined) return { type: 'fail', error: 'NotConnected' };
  if (!isPossible(kind, around.cluster) || (op.value ?? node) !== node) {
    return op.f === name
      ? { type: 'fail', error: NOT_POSSIBLE }
      : { type: 'ok', value: 'not here' };
  }
  const visit = new Visit(around, host, prng);
  try {
    const result = yield* kind.run(visit);
    return {
      type: 'ok',
      node,
      value: { visit: name, ...(result === undefined ? {} : { result }) },
    };
  } catch (error) {
    if (error instanceof Disturbed) return { type: 'info', node, error: error.message };
    if (!(error instanceof WrongAnswer || error instanceof MalformedError)) throw error;
    const wrong = `${error instanceof MalformedError ? 'an answer did not parse: ' : ''}${error.message}`;
    return { type: 'ok', node, value: { visit: name, wrong } };
  } finally {
    yield* visit.leave();
  }
}

const system = zookeeperWithRules();

/** Wrong passwords, malformed requests, slow readers, silence and limits. */
export const protocol: Workload = {
  name: 'protocol',
  title:
    'Misbehaving clients: wrong passwords, malformed requests, slow reads, silence and overload',
  system: { ...system, observers: [...system.observers, { kind: 'checks', goals: visitGoals }] },
  plan(params) {
    const names = Object.keys(visits).filter((name) => visits[name]?.isAlone !== true);
    const concurrency = Math.min(params.concurrency, MAX_CLIENTS);
    return {
      clients: planClients(
        { ...params, concurrency },
        { paceMs: GAP_MS / 3, gapMs: GAP_MS },
        ({ prng, more, push }) => {
          while (more()) {
            for (const f of ['setData', 'get', 'setData', 'get', 'get']) push({ f, key: KEPT });
            push({ f: prng.pick(names) });
          }
        },
      ),
      workloadParams: {
        nodes: params.nodes,
        turn: params.prng('workload/turn').int(0, params.nodes - 1),
        largeRequests: 'slow-reading',
      },
    };
  },
  *setup() {
    yield* makeFixtures();
    yield* ensureNode(KEPT);
  },
  operation: operationsOf('protocol', {
    *get() {
      yield* zk.getData(KEPT);
      return { type: 'ok' };
    },
    *setData({ id }) {
      const { stat } = yield* zk.setData(KEPT, id);
      return { type: 'ok', value: id, zxid: formatHex(stat.mzxid) };
    },
    ...Object.fromEntries(
      Object.keys(visits).flatMap((name) =>
        [name, `final-${name}`].map((f) => [
          f,
          (op: PlanOperation, context: OperationContext) => visitOnce(name, op, context),
        ]),
      ),
    ),
  }),
  clients: { meaningOf: meanings({ [NOT_POSSIBLE]: 'idle' }) },
  final: onEveryNode((params) => [
    ...finalReads([KEPT]),
    ...Object.entries(visits).flatMap(([name, kind], index): PlanOperation[] => {
      if (!isFinal(name, params)) return [];
      const op = { id: `final-${name}`, f: `final-${name}`, limitMs: FINAL_LIMIT_MS };
      const nodes = numberParam(params, 'nodes');
      const { server = ((index + numberParam(params, 'turn')) % nodes) + 1, modes } = kind;
      return [modes === undefined ? Object.assign(op, { value: Math.min(server, nodes) }) : op];
    }),
  ]),
  goals: [mustSucceed('setData')],
  checkers: [protocolAnswers],
};
