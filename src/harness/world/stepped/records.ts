/** The records that the harness and a scheduler exchange. native/shared.h has the other end. */
import { MAX_UNFLUSHED_BYTES } from '../disk/file-data.ts';

const KINDS = [
  // From the harness.
  'step',
  'until',
  'start',
  'signal',
  'signal-all',
  'power-off',
  'prepare',
  'open',
  'connected',
  'credit',
  'set-clock',
  'count-changes',
  'provided',
  'log-calls',
  // In both directions.
  'data',
  'shut',
  'close',
  'clock',
  // To the harness.
  'taken',
  'room',
  'keep-idle',
  'keep-interval',
  'keep-count',
  'user-timeout',
  'connect',
  'listen',
  'unlisten',
  'need',
  'disk',
  'halted',
  'log',
  'ended',
  'unknown-call',
  'unknown-name',
  'failed',
  'ahead',
  'idle',
] as const;

/** The id of a record of the kind `disk` is one of these. */
export const DISK_EVENTS = ['names-full', 'mapped', 'flush-begun', 'flush-ended'] as const;
/** The kinds of entries in the undo log of a file. */
export const UNDO_KINDS = ['written', 'resized', 'flushed'] as const;

/** The options of the compiler that give the C code the same definitions. */
export const MACROS = Object.entries({
  KINDS,
  DISK_EVENTS,
  UNDO_KINDS,
  MOST_UNFLUSHED_BYTES: MAX_UNFLUSHED_BYTES,
}).map(([name, value]) => `-D${name}=${`${value}`.toUpperCase().replaceAll('-', '_')}`);

export interface StepRecord {
  readonly kind: (typeof KINDS)[number];
  readonly id: number;
  readonly value: number;
  readonly bytes: Buffer;
}

export interface Order extends Partial<Pick<StepRecord, 'id' | 'value'>> {
  readonly kind: StepRecord['kind'];
  readonly bytes?: Uint8Array;
}

export const HEAD_BYTES = 16;
const NO_BYTES = new Uint8Array();

export function encoded({ kind, id = 0, value = 0, bytes = NO_BYTES }: Order): Buffer {
  const record = Buffer.allocUnsafe(HEAD_BYTES + bytes.length);
  record.writeUInt16LE(KINDS.indexOf(kind), 0);
  record.writeUInt16LE(id, 2);
  record.writeUInt32LE(bytes.length, 4);
  record.writeDoubleLE(value, 8);
  record.set(bytes, HEAD_BYTES);
  return record;
}

/** The size of the record whose head is at this offset. */
export const sizeAt = (buffer: Buffer, at: number): number =>
  HEAD_BYTES + buffer.readUInt32LE(at + 4);

export function decodedAt(buffer: Buffer, at: number): StepRecord {
  return {
    kind: KINDS[buffer.readUInt16LE(at)] as StepRecord['kind'],
    id: buffer.readUInt16LE(at + 2),
    value: buffer.readDoubleLE(at + 8),
    bytes: Buffer.from(buffer.subarray(at + HEAD_BYTES, at + sizeAt(buffer, at))),
  };
}

/** The 16 bytes of an IPv6 address, or of the mapped form of an IPv4 address. The only IPv6 address of a machine is `::1`. */
export function addressBytes(address: string): Buffer {
  const bytes = Buffer.alloc(16);
  if (address === '::1') bytes.set([1], 15);
  else bytes.set([0xff, 0xff, ...address.split('.').map(Number)], 10);
  return bytes;
}

/** Reads a `struct endpoint`. */
export function endpointIn(bytes: Buffer): { readonly address: string; readonly port: number } {
  const port = bytes.readUInt16LE(16);
  const digits = bytes.toString('hex', 0, 16);
  if (/^0{20}f{4}/.test(digits)) return { address: bytes.subarray(12, 16).join('.'), port };
  const { hostname } = new URL(`http://[${digits.replace(/.{4}(?!$)/g, '$&:')}]`);
  return { address: hostname.slice(1, -1), port };
}
