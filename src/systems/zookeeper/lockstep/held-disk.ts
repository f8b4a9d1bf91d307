/** The disk of a core in lockstep. It can hold each request until a step of the model completes it. */
import type { FileOperationId, FileRequest, FileResult } from '../../../base/file.ts';
import { Prng } from '../../../base/prng.ts';
import type { ServerFiles } from '../../../harness/interfaces/world.ts';
import { SimulatedDisk } from '../../../harness/world/simulation/disk.ts';
import { EventQueue } from '../../../harness/world/simulation/event-queue.ts';
import { encodeLogHeader, LOG_HEADER_SIZE_BYTES, LogReader } from '../../../wire/storage.ts';
import { Refusal } from './refusal.ts';

interface Held {
  readonly operation: FileOperationId;
  readonly request: FileRequest;
}

type Complete = (operation: FileOperationId, result: FileResult) => void;

const ROOT = '/data';
export const LOG_DIRECTORY = `${ROOT}/log`;

export const isOfLog = ({ path }: FileRequest): boolean => path.startsWith(`${LOG_DIRECTORY}/`);

export class HeldDisk {
  /** While it is false, every request completes at once. */
  isHolding = false;
  readonly #queue = new EventQueue();
  readonly #disk = new SimulatedDisk({
    queue: this.#queue,
    prng: new Prng(1),
    flushLatencyUs: [0, 0],
    chances: { tornPerMille: 0, lostPerMille: 0 },
  });
  readonly #complete: Complete;
  #held: Held[] = [];
  /** The transactions that the log was writing at the last loss of power. */
  #torn: Held | undefined;

  constructor(files: ServerFiles, complete: Complete) {
    this.#disk.replaceFiles(ROOT, files);
    this.#complete = complete;
  }

  get files(): ServerFiles {
    return this.#disk.filesBelow(ROOT);
  }

  /** A new log file with its header is not held: it has no transaction yet, so the model has no step for it. */
  request(held: Held): void {
    const isFree = beginsLog(held.request) && !this.#held.some(({ request }) => isOfLog(request));
    if (this.isHolding && !isFree) this.#held.push(held);
    else this.#carryOut(held, this.#complete);
  }

  /** Completes and returns the oldest request that fits, if there is one. */
  completeFirst(fits: (request: FileRequest) => boolean): FileRequest | undefined {
    const first = this.#held.find(({ request }) => fits(request));
    this.#held = this.#held.filter((held) => held !== first);
    if (first !== undefined) this.#carryOut(first, this.#complete);
    return first?.request;
  }

  /** Loses everything that was not flushed. */
  losePower(): void {
    const durable = [...this.#disk.durableFilesBelow(ROOT)];
    const files = durable.map(([name, file]) => [name, file.read(0, file.sizeBytes)] as const);
    this.#disk.replaceFiles(ROOT, new Map(files));
    this.#torn = this.#held.find(({ request }) => request.kind === 'append' && isOfLog(request));
    this.#held = [];
  }

  /** So many of the transactions that the log was writing have survived the loss of power. */
  keep(count: number): void {
    if (count === 0) return;
    if (this.#torn?.request.kind !== 'append') throw new Refusal('the log was writing nothing');
    const { operation, request } = this.#torn;
    const bytes = request.bytes.subarray(0, sizeOfFirst(count, request.bytes));
    this.#carryOut({ operation, request: { ...request, bytes } }, () => {});
  }

  #carryOut({ operation, request }: Held, complete: Complete): void {
    this.#disk.request(operation, request, complete);
    this.#queue.take()?.();
  }
}

function beginsLog(request: FileRequest): boolean {
  if (!isOfLog(request)) return false;
  if (request.kind === 'append') return request.bytes.length === LOG_HEADER_SIZE_BYTES;
  return ['create', 'flush', 'rename', 'flush-directory'].includes(request.kind);
}

function sizeOfFirst(count: number, entries: Uint8Array): number {
  const reader = new LogReader();
  reader.push(encodeLogHeader());
  reader.push(entries);
  const last = Array.from({ length: count }, () => reader.next()).at(-1);
  if (last?.kind !== 'entry') throw new Refusal(`the log was writing fewer than ${count} entries`);
  return last.end - LOG_HEADER_SIZE_BYTES;
}
