/**
 * The order of writes of each node, from values and versions alone: which write made which version, and which
 * reads returned it. This works only for nodes that were created once and, as far as clients know, never
 * deleted.
 */

import type { Call, Calls, WriteReply } from './journal/call.ts';
import { countedIn, type PlainWrite } from './plain-tree.ts';
import { NO_STAT } from './tables/stat-table.ts';
import { isDone, isWrite, zxidOf } from './transactions.ts';

/** Used instead of a row or the index of a call. */
export const NONE = -1;

/** If the version numbers of a node skip more than this, the node is not used. */
const MAX_VERSION_GAP = 1_000_000;

/** The versions of one node, from values and versions alone. */
export interface Register {
  readonly path: string;
  /** Row of each version, by its number; NONE if no reply showed that version. */
  readonly versions: number[];
  /** Two writes whose replies name the same version. */
  readonly doubles: (readonly [version: number, one: Call, other: Call])[];
  /** Reads that returned another value than the first reply for the same version. */
  readonly others: (readonly [version: number, row: number, reader: Call])[];
  isCreated: boolean;
  isUsable: boolean;
  /** Number of reads and writes whose version is known. */
  looked: number;
}

/** Versions of all nodes, as rows of columns; calls by their index. */
export class Registers {
  readonly #calls: Calls;
  /** By number of the path. */
  readonly #registers: (Register | undefined)[] = [];
  /**
   * For each version: its value, the first call that showed it, the call that wrote it, and the zxid of that
   * write.
   */
  readonly #values: (string | null)[] = [];
  readonly #by: number[] = [];
  readonly #writers: number[] = [];
  readonly #zxids: number[] = [];
  /** Row of the version that a call read. */
  readonly #read: Int32Array;
  /** True for calls that are known to have written a version. */
  readonly #isWriter: Uint8Array;

  constructor(calls: Calls) {
    this.#calls = calls;
    this.#read = new Int32Array(calls.length).fill(NONE);
    this.#isWriter = new Uint8Array(calls.length);
    for (let index = 0; index < calls.length; index++) this.#learn(calls.at(index));
  }

  /** The registers that can be used. */
  *[Symbol.iterator](): Generator<Register, void> {
    for (const register of this.#registers) if (register?.isUsable === true) yield register;
  }

  /** Number of versions. */
  get length(): number {
    return this.#values.length;
  }

  value(row: number): string | null {
    return this.#values[row] as string | null;
  }

  shownBy(row: number): Call {
    return this.#calls.at(this.#by[row] as number);
  }

  /** The call that wrote the version; NONE if it is not known. */
  writer(row: number): number {
    return this.#writers[row] as number;
  }

  /** Zxid of the version's write; -1 if it is not known. */
  zxid(row: number): number {
    return this.#zxids[row] as number;
  }

  /** Row of the version that a call read; NONE if it read none. */
  readBy(call: number): number {
    return this.#read[call] as number;
  }

  isWriter(call: number): boolean {
    return this.#isWriter[call] === 1;
  }

  #learn(call: Call): void {
    if (call.op === 'getData') {
      const { stat } = call;
      if (stat !== NO_STAT) this.#learnRead(call, stat);
    } else if (isWrite(call)) {
      const isGood = isDone(call);
      const { parts, results } = call;
      let index = 0;
      for (const part of parts) this.#learnPart(call, part, results?.[index++] ?? call, isGood);
    }
  }

  #learnPart(call: Call, part: PlainWrite, reply: WriteReply, isGood: boolean): void {
    if (part.op === 'check' || part.op === 'setAcl') return;
    const path = reply.path ?? part.path;
    const number = this.#calls.requests.paths.find(path);
    // Skip sequential nodes: the server chose their names.
    if (number === undefined) return;
    const register = this.#at(number);
    if (part.op === 'delete') register.isUsable = false;
    else if (part.op === 'create') {
      const isFleeting = part.flags !== 0;
      const isAgain = register.isCreated && call.error === undefined;
      if (isFleeting || isAgain) register.isUsable = false;
      if (isGood) register.isCreated = true;
      if (isGood && !isFleeting) this.#learnWrite(register, 0, part.data, call);
    } else if (isGood && reply.stat !== NO_STAT) {
      this.#learnWrite(register, this.#calls.stats.version(reply.stat), part.data, call);
    }
  }

  #at(number: number): Register {
    let register = this.#registers[number];
    if (register === undefined) {
      const path = this.#calls.requests.paths.at(number);
      register = {
        path,
        versions: [],
        doubles: [],
        others: [],
        isCreated: false,
        isUsable: countedIn(path) === undefined,
        looked: 0,
      };
      this.#registers[number] = register;
    }
    return register;
  }

  #rowOf(register: Register, version: number, value: string | null, by: Call): number {
    const rows = register.versions;
    if (version < 0 || version > rows.length + MAX_VERSION_GAP) {
      register.isUsable = false;
      return NONE;
    }
    while (rows.length <= version) rows.push(NONE);
    const known = rows[version] as number;
    if (known !== NONE) return known;
    this.#values.push(value);
    this.#by.push(by.index);
    this.#zxids.push(-1);
    const row = this.#writers.push(NONE) - 1;
    rows[version] = row;
    return row;
  }

  #learnWrite(register: Register, version: number, value: string | null, call: Call): void {
    const row = this.#rowOf(register, version, value, call);
    if (row === NONE) return;
    const writer = this.writer(row);
    if (writer !== NONE) {
      register.doubles.push([version, this.#calls.at(writer), call]);
      return;
    }
    this.#writers[row] = call.index;
    this.#zxids[row] = zxidOf(call, this.#calls.stats);
    this.#isWriter[call.index] = 1;
    register.looked++;
  }

  #learnRead(call: Call, stat: number): void {
    const register = this.#at(call.pathNumber);
    const version = this.#calls.stats.version(stat);
    const value = call.data ?? null;
    const row = this.#rowOf(register, version, value, call);
    if (row === NONE) return;
    this.#read[call.index] = row;
    register.looked++;
    if (this.value(row) !== value) register.others.push([version, row, call]);
  }
}
