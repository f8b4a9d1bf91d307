/**
 * Server cores in one process, with a network and disks that only answer. In each round every core gets what
 * the round before has left for it, in one chunk for each connection. Time passes by one millisecond a round.
 */
import type { ConnectionId } from '../../../src/base/core.ts';
import type { FileRequest, FileResult } from '../../../src/base/file.ts';
import { defaultConfig, type ServerConfig } from '../../../src/server/core/context/config.ts';
import {
  Listener,
  type ServerEffect,
  type ServerInput,
} from '../../../src/server/core/context/seam.ts';
import { Server } from '../../../src/server/core/server.ts';

const WALL_MS = 1_700_000_000_000;

interface Node {
  readonly core: Server;
  readonly listeners: Map<number, string>;
  readonly timers: Map<string, number>;
  /** The other ends of its connections to peers. */
  readonly links: Map<ConnectionId, { readonly node: Node; readonly id: ConnectionId }>;
  inputs: ServerInput[];
  nextAccepted: number;
}

export class Ensemble {
  readonly #nodes: readonly Node[];
  #now = 0;
  /** Messages that were sent to clients. */
  answers = 0;

  constructor(size: number) {
    this.#nodes = Array.from({ length: size }, (_, index) => ({
      core: new Server(configOf(index + 1, size)),
      listeners: new Map(),
      timers: new Map(),
      links: new Map(),
      inputs: [{ type: 'started', incarnation: 1, seed: 'bench' }],
      nextAccepted: 1,
    }));
    const isServing = (): boolean => this.#nodes.every(({ core }) => core.status().isServing);
    while (!isServing()) {
      this.settle();
      this.#passTime();
    }
  }

  get size(): number {
    return this.#nodes.length;
  }

  /** A new connection of a client to one server. */
  accept(server: number): ConnectionId {
    const node = this.#nodes[server] as Node;
    const connection = node.nextAccepted as ConnectionId;
    node.nextAccepted += 2;
    const remote = `10.0.0.9:${connection}`;
    node.inputs.push({
      type: 'connection-accepted',
      connection,
      listener: Listener.client,
      remote,
    });
    return connection;
  }

  receive(server: number, connection: ConnectionId, bytes: Uint8Array): void {
    this.#nodes[server]?.inputs.push({ type: 'bytes-received', connection, bytes });
  }

  /** Runs until nothing is left to do without a timer. */
  settle(): void {
    for (let isBusy = true; isBusy;) {
      isBusy = false;
      this.#now++;
      for (const node of this.#nodes) {
        if (node.inputs.length === 0) continue;
        isBusy = true;
        this.#turn(node);
      }
    }
  }

  #turn(node: Node): void {
    const { inputs } = node;
    node.inputs = [];
    const effects: ServerEffect[] = [];
    const clocks = { now: this.#now, wallMs: WALL_MS + this.#now };
    for (const input of inputs) node.core.step(Object.assign(input, clocks), effects);
    const output = new Map<ConnectionId, Uint8Array[]>();
    for (const effect of effects) {
      if (effect.type === 'send') {
        const pieces = output.get(effect.connection);
        if (pieces === undefined) output.set(effect.connection, [effect.bytes]);
        else pieces.push(effect.bytes);
      } else this.#carryOut(node, effect);
    }
    for (const [connection, pieces] of output) this.#transmit(node, connection, pieces);
  }

  #transmit(node: Node, connection: ConnectionId, pieces: readonly Uint8Array[]): void {
    const other = node.links.get(connection);
    if (other === undefined) this.answers += pieces.length;
    const bytes = Buffer.concat(pieces);
    other?.node.inputs.push({ type: 'bytes-received', connection: other.id, bytes });
    node.inputs.push({ type: 'bytes-drained', connection, sizeBytes: bytes.length });
  }

  #carryOut(node: Node, effect: ServerEffect): void {
    switch (effect.type) {
      case 'file': {
        const { operation, request } = effect;
        node.inputs.push({ type: 'file-completed', operation, result: resultOf(request) });
        return;
      }
      case 'await-turn':
        node.inputs.push({ type: 'turn-ended' });
        return;
      case 'listen':
        node.listeners.set(effect.port, effect.listener);
        node.inputs.push({ type: 'listening', listener: effect.listener });
        return;
      case 'set-timer':
        node.timers.set(effect.timer, effect.atMs);
        return;
      case 'cancel-timer':
        node.timers.delete(effect.timer);
        return;
      case 'dial':
        this.#dial(node, effect);
        return;
      case 'close':
        this.#close(node, effect.connection);
        return;
      case 'halt':
        throw new Error(effect.reason);
      default:
    }
  }

  #dial(node: Node, { connection, port }: Extract<ServerEffect, { type: 'dial' }>): void {
    // Each server has ports of its own.
    const target = this.#nodes[(port % 100) - 1] as Node;
    const listener = target.listeners.get(port);
    if (listener === undefined) {
      node.inputs.push({ type: 'connection-closed', connection, reason: 'refused' });
      return;
    }
    const id = target.nextAccepted as ConnectionId;
    target.nextAccepted += 2;
    node.links.set(connection, { node: target, id });
    target.links.set(id, { node, id: connection });
    node.inputs.push({ type: 'connection-established', connection });
    const remote = '10.0.0.1:40000';
    target.inputs.push({ type: 'connection-accepted', connection: id, listener, remote });
  }

  #close(node: Node, connection: ConnectionId): void {
    const other = node.links.get(connection);
    if (other === undefined) return;
    node.links.delete(connection);
    other.node.links.delete(other.id);
    other.node.inputs.push({ type: 'connection-closed', connection: other.id, reason: 'closed' });
  }

  #passTime(): void {
    this.#now += 10;
    for (const { inputs, timers } of this.#nodes) {
      for (const [timer, atMs] of [...timers]) {
        if (atMs > this.#now) continue;
        timers.delete(timer);
        inputs.push({ type: 'timer-fired', timer });
      }
    }
  }
}

function configOf(sid: number, size: number): ServerConfig {
  const servers = Array.from({ length: size }, (_, index) => ({
    sid: index + 1,
    host: '10.0.0.1',
    quorumPort: 2801 + index,
    electionPort: 3801 + index,
    role: 'participant' as const,
  }));
  return {
    ...defaultConfig,
    sid,
    dataDir: '/data',
    dataLogDir: '/data',
    clientPort: 2181,
    minSessionTimeoutMs: 6000,
    maxSessionTimeoutMs: 60_000,
    snapCount: 1 << 30,
    servers: size === 1 ? [] : servers,
  };
}

function resultOf({ kind }: FileRequest): FileResult {
  if (kind === 'list') return { ok: true, names: [] };
  if (kind === 'open') return { ok: false, error: 'not-found', message: '' };
  return { ok: true };
}
