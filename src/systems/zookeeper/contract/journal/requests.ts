/**
 * Requests by their index. For the most frequent kinds only the varying fields are stored, and the request
 * object is created again when a caller needs it. All other requests are stored whole.
 */

import { NumberTable } from '../tables/number-table.ts';
import { NO_PATH, Paths } from '../tables/paths.ts';
import type { JournalRequest, WatchedRead } from './journal.ts';

/** Columns of the integers. */
const PATH = 0;
/** The version, the flags, or whether a read sets a watch. */
const ARGUMENT = 1;
/** Index among the requests that are stored whole. */
const WHOLE = 2;
const INTEGERS = 3;
const NOT_WHOLE = -1;

export class Requests {
  readonly paths = new Paths();
  readonly #rows = new NumberTable({ numbers: 0, integers: INTEGERS });
  /** The data to write. */
  readonly #data: (string | null | undefined)[] = [];
  readonly #whole: JournalRequest[] = [];

  get length(): number {
    return this.#rows.length;
  }

  add(request: JournalRequest): void {
    const row = this.#rows.add();
    const [integers, at] = [this.#rows.integersOf(row), this.#rows.integersAt(row)];
    const argument = argumentOf(request);
    integers[at + PATH] = this.#pathNumber(request);
    integers[at + ARGUMENT] = argument ?? 0;
    integers[at + WHOLE] = argument === undefined ? this.#whole.push(request) - 1 : NOT_WHOLE;
    const isWritten = request.op === 'setData' || request.op === 'create';
    this.#data.push(isWritten ? request.data : undefined);
  }

  /** Number of the requested path; NO_PATH if the request names none or several. */
  pathNumber(index: number): number {
    return this.#rows.integer(index, PATH);
  }

  /** The data to write, if the request is a create or a setData. */
  data(index: number): string | null | undefined {
    return this.#data[index];
  }

  /** False for a multi, and for a write with an ACL, a TTL or a container. */
  isCompact(index: number): boolean {
    return this.#rows.integer(index, WHOLE) === NOT_WHOLE;
  }

  /** Of a read. */
  leavesWatch(index: number): boolean {
    return this.#rows.integer(index, ARGUMENT) === 1;
  }

  at(index: number, op: JournalRequest['op']): JournalRequest {
    const [integers, at] = [this.#rows.integersOf(index), this.#rows.integersAt(index)];
    const whole = integers[at + WHOLE] as number;
    if (whole !== NOT_WHOLE) return this.#whole[whole] as JournalRequest;
    const path = this.paths.at(integers[at + PATH] as number);
    const argument = integers[at + ARGUMENT] as number;
    switch (op) {
      case 'create':
        return { op, path, data: this.#data[index] as string | null, flags: argument };
      case 'setData':
        return { op, path, data: this.#data[index] as string | null, version: argument };
      case 'delete':
        return { op, path, version: argument };
      default:
        return { op: op as WatchedRead['op'], path, watch: argument === 1 };
    }
  }

  #pathNumber(request: JournalRequest): number {
    if (request.op === 'multi') {
      for (const { path } of request.operations) this.paths.numberOf(path);
    }
    return 'path' in request ? this.paths.numberOf(request.path) : NO_PATH;
  }
}

/** The one integer that has to be stored beside path and data; undefined if one integer is not enough. */
function argumentOf(request: JournalRequest): number | undefined {
  switch (request.op) {
    case 'create':
      return isOrdinary(request) ? request.flags : undefined;
    case 'delete':
    case 'setData':
      return integerOf(request.version);
    case 'exists':
    case 'getData':
    case 'getChildren':
      return request.watch ? 1 : 0;
    default:
      return undefined;
  }
}

function isOrdinary({
  flags,
  perms,
  acl,
  ttlMs,
}: Extract<JournalRequest, { op: 'create' }>): boolean {
  return (flags & 3) === flags && (perms ?? acl ?? ttlMs) === undefined;
}

const integerOf = (value: number): number | undefined =>
  (value | 0) === value ? value : undefined;
