/**
 * Lets a client use one node as its root, as the suffix `/app` of a connect string asks. Programs see `/a`
 * where servers see `/app/a`, in requests, replies and watches.
 * Upstream: ZooKeeper.prependChroot, ClientCnxn.stripChroot.
 */
import {
  CreateMode,
  type MultiOperation,
  type MultiResult,
  type WatcherEvent,
} from '../../wire/client.ts';
import { ZkError, type ZkReply, type ZkRequest } from './program.ts';
import type { WatchBatch } from './watch-table.ts';

const SEQUENTIAL: readonly number[] = [
  CreateMode.persistentSequential,
  CreateMode.ephemeralSequential,
  CreateMode.persistentSequentialTtl,
];

export class Chroot {
  /** Empty for the root itself. */
  readonly #path: string;
  constructor(path = '') {
    this.#path = path === '/' ? '' : path;
  }

  request(request: ZkRequest): ZkRequest {
    if (this.#path === '') return request;
    if (request.op === 'multi') {
      return { ...request, operations: request.operations.map((one) => this.#operation(one)) };
    }
    const isSequential = request.op === 'create' && request.mode.endsWith('Sequential');
    return 'path' in request
      ? { ...request, path: this.#full(request.path, isSequential) }
      : request;
  }

  #operation(operation: MultiOperation): MultiOperation {
    const { request } = operation;
    const isSequential = 'flags' in request && SEQUENTIAL.includes(request.flags);
    const path = request.path === null ? null : this.#full(request.path, isSequential);
    return { ...operation, request: { ...request, path } } as MultiOperation;
  }

  /** `sync` is answered with the path of its request, which has no prefix. */
  reply({ op }: ZkRequest, reply: ZkReply | ZkError): ZkReply | ZkError {
    if (this.#path === '' || reply instanceof ZkError) return reply;
    if (op === 'create' && reply.path !== undefined) {
      return { ...reply, path: this.#short(reply.path) };
    }
    if (op === 'getEphemerals') return { ...reply, children: this.#inside(reply.children ?? []) };
    if (reply.results === undefined) return reply;
    return { ...reply, results: reply.results.map((one) => this.#result(one)) };
  }

  /** The server takes the chroot for the beginning of a text, and so lists `/apple` for `/app` too. */
  #inside(paths: readonly string[]): readonly string[] {
    return paths
      .filter((path) => path === this.#path || path.startsWith(`${this.#path}/`))
      .map((path) => this.#short(path));
  }

  #result(result: MultiResult): MultiResult {
    return 'path' in result ? { ...result, path: this.#short(result.path) } : result;
  }

  event(event: WatcherEvent): WatcherEvent {
    return this.#path === '' ? event : { ...event, path: this.#short(event.path) };
  }

  watches(batch: WatchBatch): WatchBatch {
    if (this.#path === '') return batch;
    const full = (path: string): string => this.#full(path);
    return {
      dataWatches: batch.dataWatches.map(full),
      existWatches: batch.existWatches.map(full),
      childWatches: batch.childWatches.map(full),
      persistentWatches: batch.persistentWatches.map(full),
      persistentRecursiveWatches: batch.persistentRecursiveWatches.map(full),
    };
  }

  /** No path may name a node beside the chroot. One without its first `/` stays as it is, so that servers refuse it. */
  #full(path: string, isSequential = false): string {
    if (path.startsWith('/') && (path !== '/' || isSequential)) return this.#path + path;
    return (path === '' || path === '/') && !isSequential ? this.#path : path;
  }

  #short(path: string): string {
    return path === this.#path ? '/' : path.slice(this.#path.length);
  }
}
