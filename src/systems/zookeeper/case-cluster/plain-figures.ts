/** The figures that one server owes to `mntr`. They follow from what its core was given and has done, and from the plain tree. */
import type { ConnectionId } from '../../../base/core.ts';
import { demand } from '../../../harness/interfaces/search.ts';
import {
  Listener,
  type ServerEffect,
  type ServerEvent,
} from '../../../server/core/context/seam.ts';
import { ConnectRequest, OpCode, ReplyHeader, Xid } from '../../../wire/client.ts';
import { JuteReader } from '../../../wire/jute.ts';
import type { Txn } from '../../../wire/txn.ts';
import type { PlainTree } from '../contract/plain-tree.ts';
import { TappedFrames } from './tapped-frames.ts';

/** Each figure has its value, or its bounds. */
type Due = Readonly<Record<string, number | readonly [least: number, most: number]>>;

/** The answer of one server to `mntr`, and what was due at that moment. */
export interface Report {
  readonly server: string;
  readonly text: string;
  readonly zxid: number;
  readonly due: Due;
}

interface Connection {
  readonly requests: TappedFrames;
  readonly replies: TappedFrames;
  isResumed?: boolean;
}

const sum = (values: readonly number[]): number => values.reduce((all, one) => all + one, 0);

export class PlainFigures {
  readonly #clients = new Map<ConnectionId, Connection>();
  readonly #in = { bytes: 0, frames: 0, handshakes: 0, resumed: 0 };
  readonly #out = { bytes: 0, frames: 0, handshakes: 0, resumed: 0, answers: 0, refusedLogins: 0 };
  readonly #flushBeginsMs = new Map<number, number>();
  readonly #flushesMs: number[] = [];
  #startMs: number | undefined;
  #nowMs = 0;

  see(step: ServerEvent | ServerEffect): void {
    if ('now' in step) this.#nowMs = step.now;
    this.#startMs ??= this.#nowMs;
    const client = 'connection' in step ? this.#clients.get(step.connection) : undefined;
    if (step.type === 'connection-accepted' && step.listener === Listener.client)
      this.#clients.set(step.connection, {
        requests: new TappedFrames(),
        replies: new TappedFrames(),
      });
    else if (step.type === 'close' || step.type === 'connection-closed')
      this.#clients.delete(step.connection);
    else if (step.type === 'bytes-received' && client) this.#received(client, step.bytes);
    else if (step.type === 'send' && client) this.#sent(client, step.bytes);
    else if (step.type === 'file' && step.request.kind === 'flush')
      this.#flushBeginsMs.set(step.operation, this.#nowMs);
    else if (step.type === 'file-completed' && this.#flushBeginsMs.has(step.operation))
      this.#flushesMs.push(this.#nowMs - (this.#flushBeginsMs.get(step.operation) ?? 0));
  }

  /** A connection may end before the server has read all its frames. */
  get due(): Due {
    const [got, sent, flushesMs] = [this.#in, this.#out, this.#flushesMs];
    const uptimeMs = this.#nowMs - (this.#startMs ?? 0);
    const durations = ['max_latency', 'leader_uptime', 'sum_election_time', 'sum_unavailable_time'];
    return {
      uptime: uptimeMs,
      ...Object.fromEntries(durations.map((name) => [name, [0, uptimeMs]])),
      num_alive_connections: this.#clients.size,
      ...(this.#clients.size === 0 && { watch_count: 0 }),
      connection_request_count: [sent.handshakes, got.handshakes],
      connection_revalidate_count: [sent.resumed, got.resumed],
      auth_failed_count: sent.refusedLogins,
      bytes_received_count: got.bytes,
      response_bytes: sent.bytes,
      packets_received: [sent.answers + sent.handshakes, got.frames],
      packets_sent: sent.frames,
      'cnt_readlatency + cnt_updatelatency': [sent.answers, got.frames],
      cnt_fsynctime: flushesMs.length,
      sum_fsynctime: sum(flushesMs),
      min_fsynctime: Math.min(...flushesMs),
      max_fsynctime: Math.max(...flushesMs),
      cnt_dbinittime: 1,
    };
  }

  #received(client: Connection, bytes: Uint8Array): void {
    this.#in.bytes += bytes.length;
    for (const { frame, isHandshake } of client.requests.take(bytes)) {
      this.#in.frames++;
      if (!isHandshake) continue;
      client.isResumed = ConnectRequest.read(new JuteReader(frame)).sessionId !== 0n;
      this.#in.handshakes++;
      this.#in.resumed += Number(client.isResumed);
    }
  }

  #sent(client: Connection, bytes: Uint8Array): void {
    this.#out.bytes += bytes.length;
    for (const { frame, isHandshake } of client.replies.take(bytes)) {
      this.#out.frames++;
      if (!isHandshake) {
        const { xid, zxid, err } = ReplyHeader.read(new JuteReader(frame));
        // The steps of SASL have no zxid.
        this.#out.answers += Number(xid > 0 && zxid !== 0n);
        this.#out.refusedLogins += Number(xid === Xid.auth && err !== 0);
        continue;
      }
      this.#out.handshakes++;
      this.#out.resumed += Number(client.isResumed);
    }
  }
}

/** The ensemble of a program has one election, and each learner begins with an empty history. */
function dueOfRole(mode: string, applied: number, logged: number): Due {
  const elections = Number(mode !== 'standalone');
  const seen = [applied, logged] as const;
  return {
    ...{ looking_count: elections, cnt_election_time: elections, cnt_unavailable_time: elections },
    ...(mode === 'leader' && {
      ...{ proposal_count: seen, commit_count: applied, 'diff_count + snap_count': [1, 2] },
      ...{ quorum_size: 2, synced_followers: 1, pending_syncs: 0 },
    }),
    ...((mode === 'follower' || mode === 'observer') && {
      learner_proposal_received_count: seen,
      learner_commit_received_count: seen,
    }),
  };
}

/** As Apache's servers, these count the root twice, and its path as empty. */
function dueOfTree({ nodes, hasQuotas }: PlainTree, applied: readonly Txn[]): Due {
  const sessions = new Set<bigint>();
  for (const { header } of applied) {
    if (header.type === OpCode.createSession) sessions.add(header.clientId);
    if (header.type === OpCode.closeSession) sessions.delete(header.clientId);
  }
  const sizes = Array.from(
    nodes,
    ([path, { data }]) => (path === '/' ? 0 : path.length) + (data?.length ?? 0),
  );
  return {
    znode_count: nodes.size + 1,
    ephemerals_count: [...nodes.values()].filter(({ owner }) => owner !== '').length,
    // The plain tree does not write the counts of a quota into their node.
    ...(!hasQuotas && { approximate_data_size: sum(sizes) }),
    global_sessions: sessions.size,
  };
}

/** `tree` is the plain tree at the zxid of the report. */
export function judgeReport(
  { server, text, zxid, due }: Report,
  tree: PlainTree,
  log: readonly Txn[],
): void {
  const shown = new Map(
    Array.from(text.matchAll(/^zk_(\w+)\t(.*)$/gm), ([, name, value]) => [name, value]),
  );
  const figure = (names: string): number =>
    sum(names.split(' + ').map((name) => Number(shown.get(name))));
  demand(
    !(figure('looking_count') > 1),
    `The ${server} reports ${figure('looking_count')} elections in mntr, although no fault calls for a second one.`,
  );
  const applied = log.filter(({ header }) => header.zxid <= zxid);
  const mode = shown.get('server_state') ?? '';
  const all = {
    ...due,
    ...dueOfRole(mode, applied.length, log.length),
    ...dueOfTree(tree, applied),
  };
  for (const [name, bounds] of Object.entries(all)) {
    if (name === 'leader_uptime' && mode !== 'leader') continue;
    const [least, most] = typeof bounds === 'number' ? [bounds, bounds] : bounds;
    demand(
      least <= figure(name) && figure(name) <= most,
      `The ${server} reports ${figure(name)} as ${name} in mntr, but the search has counted ${least}${least === most ? '' : ` to ${most}`}.`,
    );
  }
  for (const name of ['latency', 'readlatency', 'updatelatency', 'fsynctime', 'proposal_size'])
    for (const prefixes of [
      ['min', 'avg', 'max'],
      ['min', 'last', 'max'],
      ['min', 'p50', 'p95', 'p99', 'p999', 'max'],
    ]) {
      const names = prefixes.map((prefix) => `${prefix}_${name}`).filter((one) => shown.has(one));
      const values = names.map(figure);
      demand(
        values.every((value, at) => value >= (values[at - 1] ?? (applied.length > 0 ? 0 : -1))),
        `The ${server} reports ${values.join(', ')} as ${names.join(', ')} in mntr.`,
      );
    }
}
