/**
 * Large values and pipelined requests. Each client has one node. ZooKeeper's contract judges every reply, and the checks of
 * the disks look for the last write of each operation.
 *
 *   f             invoke value   requests, sent without waiting
 *   large-write   {bytes}        a write of that size, a read, and a small write
 *   pipeline      {requests}     so many small writes and reads, and a small write
 */

import { ZkError } from '../../src/client/core/program.ts';
import { zk } from '../../src/client/core/zk.ts';
import {
  type OperationResult,
  onEveryNode,
  type Workload,
} from '../../src/harness/interfaces/workload.ts';
import { mustSucceed } from '../../src/harness/interfaces/workload-goals.ts';
import type { PlanOperation } from '../../src/harness/plan/plan.ts';
import type { Program } from '../../src/program/program.ts';
import { zookeeper } from '../../src/systems/zookeeper/system.ts';
import { formatHex } from '../../src/wire/zxid.ts';
import { ensureNode, keyOf, numberParam, operationsOf, planClients } from '../shared/operations.ts';

type ZkRequest = Parameters<typeof zk.pipeline>[0][number];

const DIR = '/bulk';
const GAP_MS = 700;
/** Sizes beyond a page, two pages, a socket's buffer and the chunks in which a log is filled. */
const SIZES_BYTES = [5_000, 9_000, 9_000, 20_000, 70_000, 300_000];

const read = (path: string): ZkRequest => ({ op: 'getData', path, watch: false });

function write(path: string, text: string): ZkRequest {
  return { op: 'setData', path, data: new TextEncoder().encode(text), version: -1 };
}

/** No two stretches of the text are equal, so that a part in the wrong place changes the value. */
function largeText(id: string, bytes: number): string {
  let text = '';
  while (text.length < bytes) text += `${id}@${text.length} `;
  return text.slice(0, bytes);
}

function* send(op: PlanOperation, requests: readonly ZkRequest[]): Program<OperationResult> {
  const answers = yield* zk.pipeline([...requests, write(keyOf(op), op.id)]);
  const errors = answers.filter((answer) => answer instanceof ZkError);
  const last = answers.at(-1);
  if (errors.length > 0 || last === undefined || last instanceof ZkError) {
    // Some of the writes may have happened, whatever the error says about its own request.
    return { type: 'info', error: errors[0]?.code ?? 'NoAnswer' };
  }
  return { type: 'ok', zxid: formatHex(last.stat?.mzxid ?? last.zxid) };
}

export const bulk: Workload = {
  name: 'bulk',
  title: 'Large values, and many requests under way at once',
  system: zookeeper,
  plan: (params) => ({
    clients: planClients(params, { paceMs: GAP_MS / 2, gapMs: GAP_MS }, (draft) => {
      const { client, prng, more, push } = draft;
      const key = `${DIR}/${client}`;
      while (more()) {
        for (const bytes of prng.shuffle(SIZES_BYTES)) {
          push({ f: 'large-write', key, value: { bytes: bytes + prng.int(0, 999) } });
          push({ f: 'pipeline', key, value: { requests: prng.int(4, 24) } });
        }
      }
    }),
    workloadParams: { clients: params.concurrency },
  }),
  *setup(params) {
    yield* ensureNode(DIR);
    for (let client = 0; client < numberParam(params, 'clients'); client++) {
      yield* ensureNode(`${DIR}/${client}`);
    }
  },
  operation: operationsOf('bulk', {
    'large-write'(op) {
      const { bytes } = op.value as { readonly bytes: number };
      return send(op, [write(keyOf(op), largeText(op.id, bytes)), read(keyOf(op))]);
    },
    pipeline(op, { prng }) {
      const { requests } = op.value as { readonly requests: number };
      const draw = (_: unknown, index: number): ZkRequest =>
        prng.chance(500) ? write(keyOf(op), `${op.id}-${index}`) : read(keyOf(op));
      return send(op, Array.from({ length: requests }, draw));
    },
  }),
  final: onEveryNode(() => []),
  goals: [mustSucceed('large-write', 'pipeline')],
  checkers: [],
};
