/** Reads the replies of a MySQL server to statements. */
import type { Want } from '../../harness/messages/wire-tap/stream-parser.ts';
import type { Agreement } from './mysql-handshake.ts';
import { Fields, FULL_BYTES, hasBit, type Packet, readPacket, UNSIGNED } from './mysql-packets.ts';

export const MARK = { ok: 0x00, file: 0xfb, end: 0xfe, error: 0xff };
export const STATUS = { inTransaction: 1, moreResults: 8, hasCursor: 64 };
/** MariaDB reports the progress of a statement as an error with this number. */
const PROGRESS = 0xff_ff;
const UNSIGNED_COLUMN = 32;

type Reading<T> = Generator<Want, T, Uint8Array>;

export interface Outcome {
  readonly text: string;
  /** Absent after an error. */
  readonly status?: number;
  readonly errorNumber?: number;
  /** It has affected or returned no row. */
  readonly isEmpty?: boolean;
  readonly fields?: object;
}

export interface ResultForm {
  readonly agreement: Agreement;
  /** Present for a prepared statement. The server may send the types of its columns only once. */
  readonly binary: { columnTypes: readonly number[] } | undefined;
  readonly rowsMax: number;
}

export function* readReply(): Reading<Packet> {
  for (;;) {
    const packet = yield* readPacket();
    const isError = packet.head[0] === MARK.error;
    if (!isError || new Fields(packet.head, 1).integer(2) !== PROGRESS) return packet;
  }
}

export function errorOf(head: Buffer): Outcome {
  const fields = new Fields(head, 1);
  const errorNumber = fields.integer(2);
  const text = fields.rest().toString();
  return { text: `ERROR ${errorNumber}: ${text.replace(/^#\w{5}/, '')}`, errorNumber };
}

export function okOf(head: Buffer): Outcome {
  const fields = new Fields(head, 1);
  const count = fields.length();
  const id = fields.length();
  return {
    text: `OK ${count}`,
    status: fields.integer(2),
    isEmpty: count === 0,
    fields: id === 0 ? {} : { id },
  };
}

const isEnd = ({ head, sizeBytes }: Packet): boolean =>
  head[0] === MARK.end && sizeBytes < FULL_BYTES;

const statusOfEnd = ({ head }: Packet, { hasNoEof }: Agreement): number =>
  hasNoEof ? (okOf(head).status as number) : new Fields(head, 3).integer(2);

/** Returns the types of so many columns. */
export function* readColumns(count: number): Reading<number[]> {
  const types: number[] = [];
  while (types.length < count) {
    const { head } = yield* readPacket();
    // A description ends with its type, its flags, its decimals and two unused bytes.
    const fields = new Fields(head, Math.max(0, head.length - 6));
    types.push(fields.integer(1) | (fields.integer(2) & UNSIGNED_COLUMN ? UNSIGNED : 0));
  }
  return types;
}

function rowOf(head: Buffer, { binary }: ResultForm): string {
  const fields = new Fields(head, binary === undefined ? 0 : 1);
  const types = binary?.columnTypes;
  const nulls = fields.bytes(types === undefined ? 0 : (types.length + 9) >> 3);
  const values: string[] = [];
  for (const [index, type] of (types ?? []).entries())
    values.push(hasBit(nulls, index + 2) ? 'NULL' : fields.binary(type));
  if (types === undefined) while (!fields.isAtEnd) values.push(fields.text());
  return `(${values.join(', ')})`;
}

/** `first` is the first row, or the end of the rows. */
export function* readRows(first: Packet, form: ResultForm): Reading<Outcome> {
  const rows: string[] = [];
  for (let packet = first, count = 0; ; packet = yield* readReply(), count++) {
    if (packet.head[0] === MARK.error) return errorOf(packet.head);
    if (isEnd(packet)) {
      const fields = rows.length === 0 ? {} : { rows: rows.join(' ') };
      return { text: `ROWS ${count}`, status: statusOfEnd(packet, form.agreement), fields };
    }
    if (count <= form.rowsMax) rows.push(count < form.rowsMax ? rowOf(packet.head, form) : '…');
  }
}

/** Reads the result of one statement, which begins with `first`. */
export function* readResult({ head }: Packet, form: ResultForm): Reading<Outcome> {
  if (head[0] === MARK.ok) return okOf(head);
  if (head[0] === MARK.error) return errorOf(head);
  const { agreement, binary } = form;
  const fields = new Fields(head);
  const count = fields.length();
  if (!agreement.mayOmitColumns || fields.integer(1) === 1) {
    const types = yield* readColumns(count);
    if (binary !== undefined) binary.columnTypes = types;
  }
  if (!agreement.hasNoEof) {
    const status = statusOfEnd(yield* readPacket(), agreement);
    if (status & STATUS.hasCursor) return { text: 'a cursor', status };
  }
  return yield* readRows(yield* readReply(), form);
}
