/** A workload of Maelstrom: which requests clients send, and how the replies are judged. */

import type { Prng } from '../../../base/prng.ts';
import type { Checker } from '../../../checker/checker.ts';
import { checkStats } from '../../../checker/jepsen/stats.ts';
import type { Program } from '../../../client/core/program.ts';
import type { Evidence } from '../../../harness/interfaces/evidence.ts';
import type { System } from '../../../harness/interfaces/system.ts';
import {
  type OperationContext,
  onEveryNode,
  type Workload,
} from '../../../harness/interfaces/workload.ts';
import { mustSucceed } from '../../../harness/interfaces/workload-goals.ts';
import type { PlanClient, PlanOperation } from '../../../harness/plan/plan.ts';
import { successShare } from '../checks/success-share.ts';
import { RpcError } from '../node/errors.ts';
import type { Body } from '../node/message.ts';
import type { TestParams } from '../params.ts';
import type { WorkloadName } from '../protocol/requests.ts';
import { ask } from '../system.ts';

export type Draft = Pick<PlanOperation, 'f' | 'key' | 'value'>;

/** One request and its reply. */
interface Exchange {
  readonly request: (operation: PlanOperation) => Body;
  /** The value that the history gets from the reply; the operation's own value by default. */
  readonly value?: (reply: Body) => unknown;
  /** Errors that are answers, by their codes, with the value that they stand for. */
  readonly refusals?: Readonly<Record<number, unknown>>;
}

/** Several requests, or a client that remembers something between its operations. Returns the value for the history. */
type Steps = (operation: PlanOperation, memory: OperationContext['memory']) => Program<unknown>;

export interface Definition {
  readonly name: WorkloadName;
  readonly title: string;
  /** Returns the operations of all clients, in the order in which they will run. */
  draw(prng: Prng, params: TestParams): () => Draft;
  readonly operations: Readonly<Record<string, Exchange | Steps>>;
  /** Kinds that must each have succeeded once. */
  readonly owed: readonly string[];
  /** Requests that every node gets at its start, after `init`. */
  greetings?(nodeNames: readonly string[], params: TestParams): readonly Body[];
  /** Operations for each node when all is over. */
  final?(params: TestParams): readonly Draft[];
  checkers(params: TestParams): readonly Checker<Evidence>[];
}

/** Has a result only if a kind never succeeded. `owed` cannot name rare kinds, which a short test may not send. */
const everyKind: Checker<Evidence> = {
  name: 'stats',
  promise: 'each kind of request that was sent succeeded once',
  check: ({ history }) => [checkStats(history)].filter(({ verdict }) => verdict !== 'pass'),
};

export function workloadOf(definition: Definition, params: TestParams, system: System): Workload {
  const { name, title, operations, owed, final } = definition;
  return {
    name,
    title,
    system,
    plan({ concurrency, timeLimitMs, prng }) {
      if (params.rate === 0) return { clients: [], workloadParams: params };
      const gapMs = (1000 * concurrency) / params.rate;
      const next = definition.draw(prng('operations'), params);
      const clients = Array.from({ length: concurrency }, (_, id) => {
        return { id, ops: [] as PlanOperation[], gaps: prng(`client/${id}`), atMs: 0 };
      });
      const turns = Math.ceil(timeLimitMs / gapMs) + 1;
      for (let turn = 0; turn < turns; turn++) {
        for (const client of clients) {
          client.atMs += client.gaps.int(0, Math.round(2000 * gapMs)) / 1000;
          client.ops.push({ id: `c${client.id}-${turn}`, at: client.atMs, ...next() });
        }
      }
      return {
        clients: clients.map(({ id, ops }): PlanClient => ({ id, ops })),
        workloadParams: params,
      };
    },
    *setup() {},
    *operation(operation, { memory }) {
      const kind = operations[operation.f];
      if (kind === undefined) throw new Error(`${name} has no operation ${operation.f}`);
      if (typeof kind === 'function') {
        return { type: 'ok', value: yield* kind(operation, memory) };
      }
      const { request, value = () => operation.value, refusals = {} } = kind;
      try {
        return { type: 'ok', value: value(yield* ask(name, request(operation))) };
      } catch (error) {
        if (!(error instanceof RpcError) || !(error.code in refusals)) throw error;
        return { type: 'ok', value: refusals[error.code] };
      }
    },
    final: onEveryNode(
      () => (final?.(params) ?? []).map((draft) => ({ id: 'final', ...draft })),
      final === undefined ? undefined : params.quietMs,
    ),
    goals: [mustSucceed(...owed)],
    checkers: [
      ...[...definition.checkers(params), everyKind].map((one) => ({
        ...one,
        toleratesStalls: true,
      })),
      ...(params.availability > 0 ? [successShare(params.availability)] : []),
    ],
  };
}
