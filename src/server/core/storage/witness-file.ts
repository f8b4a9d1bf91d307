/**
 * The file `witness`. It states what the other files must hold at least, so that recovery sees a log that was shortened or
 * removed, and an epoch file with a wrong digit. It is one line of text with a checksum:
 *
 *   version=1 health=intact acceptedEpoch=3 currentEpoch=3 durable=0x300000012 checksum=…
 *
 * An epoch is written here before it is written to its own file. `durable` follows the log: once a tick, at a start and at
 * a stop. It goes back before the log is cut. Upstream has no such file and ignores it, so the other files may be ahead.
 */

import { crc32 } from '../../../wire/checksum.ts';
import { formatHex, ZXID_ZERO, type Zxid, zxidFrom } from '../../../wire/zxid.ts';
import { type Disk, readAt, replaceFile, type Sequence, sizeOf } from './disk.ts';

export const WITNESS_NAME = 'witness';
const VERSION = 1;

/** It ends the reason of a refusal that rests on the witness alone. */
export const BY_WITNESS =
  '. The file version-2/witness shows this. Remove it only if you have changed the files on purpose and on all members, as for an older backup';

/** `damaged`: the files lack something. `healing`: they were set aside, and the present ones may not be complete yet. */
export type Health = 'intact' | 'damaged' | 'healing';

export interface Witness {
  readonly health: Health;
  readonly acceptedEpoch: number;
  readonly currentEpoch: number;
  /** The history on this disk reaches at least this transaction. */
  readonly durable: Zxid;
}

export const EMPTY_WITNESS: Witness = {
  health: 'intact',
  acceptedEpoch: 0,
  currentEpoch: 0,
  durable: ZXID_ZERO,
};

type WitnessReading =
  | { readonly ok: true; readonly witness: Witness | undefined }
  | { readonly ok: false; readonly reason: string; readonly isLoss: boolean };

const encoder = new TextEncoder();
const checksumOf = (text: string): string => (crc32(encoder.encode(text)) >>> 0).toString(16);
const FIELDS =
  /^version=1 health=(intact|damaged|healing) acceptedEpoch=(\d+) currentEpoch=(\d+) durable=(0x[0-9a-f]+)\b/;

function textOf({ health, acceptedEpoch, currentEpoch, durable }: Witness): string {
  const epochs = `acceptedEpoch=${acceptedEpoch} currentEpoch=${currentEpoch}`;
  return `version=${VERSION} health=${health} ${epochs} durable=${formatHex(durable)}`;
}

export function* readWitness(directory: string): Sequence<WitnessReading> {
  const path = `${directory}/${WITNESS_NAME}`;
  if ((yield* sizeOf(path)) === undefined) return { ok: true, witness: undefined };
  const line = new TextDecoder().decode(yield* readAt(path, 0, 1024)).trim();
  const [text = '', checksum] = line.split(' checksum=');
  if (checksum !== checksumOf(text)) {
    return { ok: false, reason: `${path} is damaged: its checksum is wrong`, isLoss: true };
  }
  const [, health, accepted, current, durable] = FIELDS.exec(text) ?? [];
  if (durable === undefined) {
    const version = /^version=(\d+)/.exec(text)?.[1];
    const reason = `${path}: version ${version} is unknown, and this server reads version ${VERSION}`;
    return { ok: false, reason, isLoss: false };
  }
  const witness = {
    health: health as Health,
    acceptedEpoch: Number(accepted),
    currentEpoch: Number(current),
    durable: zxidFrom(BigInt(durable)),
  };
  return { ok: true, witness };
}

/** Writes nothing if the file holds the same already, according to `before`. */
export function* writeWitness(
  directory: string,
  witness: Witness,
  before?: Witness,
): Sequence<void> {
  const text = textOf(witness);
  if (before !== undefined && text === textOf(before)) return;
  const line = `${text} checksum=${checksumOf(text)}\n`;
  yield* replaceFile(directory, WITNESS_NAME, encoder.encode(line));
}

/** Writes the file for a running server. Saves that overlap are done one after the other. */
export class WitnessFile {
  readonly #disk: Disk;
  readonly #directory: string;
  /** The content of the last write that has begun. */
  #written = EMPTY_WITNESS;
  #queue: Array<{ readonly change: Partial<Witness>; readonly done: () => void }> = [];

  constructor(disk: Disk, directory: string) {
    this.#disk = disk;
    this.#directory = directory;
  }

  get isSaving(): boolean {
    return this.#queue.length > 0;
  }
  get durable(): Zxid {
    return this.#written.durable;
  }

  /** Sets the content that recovery has made durable. */
  restart(witness: Witness): void {
    this.#written = witness;
  }

  abandon(): void {
    this.#queue = [];
  }

  save(change: Partial<Witness>, done: () => void): void {
    if (this.#queue.push({ change, done }) === 1) this.#saveNext();
  }

  #saveNext(): void {
    const [next] = this.#queue;
    if (next === undefined) return;
    this.#disk.run(this.write(next.change), () => {
      this.#queue.shift();
      this.#saveNext();
      next.done();
    });
  }

  /** A step of a sequence that has the disk to itself. */
  *write(change: Partial<Witness>): Sequence<void> {
    this.#written = { ...this.#written, ...change };
    yield* writeWitness(this.#directory, this.#written);
  }
}
