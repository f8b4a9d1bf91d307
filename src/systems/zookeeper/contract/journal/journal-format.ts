/**
 * A journal as text: one record per line, zxids as hex. Fields that the checks do not need are ignored, so
 * other harnesses may write more. If a needed field is missing or has the wrong type, the error names the
 * line and the field.
 */
import { ownMember } from '../../../../base/own-member.ts';
import { parseHex } from '../../../../wire/zxid.ts';
import { JOURNAL_VERSION, type JournalRecord } from './journal.ts';
import { hex } from './sessions.ts';

/** Fields that hold a zxid, in any record. */
const zxidFields: ReadonlySet<string> = new Set([
  'zxid',
  'lastZxidSeen',
  'relativeZxid',
  'czxid',
  'mzxid',
  'pzxid',
]);

export class JournalFormatError extends SyntaxError {
  override readonly name = 'JournalFormatError';
  /** Counted from 1. */
  readonly line: number;
  constructor(line: number, why: string) {
    super(`line ${line}: ${why}`);
    this.line = line;
  }
}

export function formatRecord(record: JournalRecord): string {
  return JSON.stringify(record, (field, value: unknown) =>
    typeof value === 'number' && zxidFields.has(field) ? hex(value) : value,
  );
}

/** Fields of each type beside `client` and `time`, with their kinds. */
const shapes: Readonly<Record<JournalRecord['type'], Readonly<Record<string, string>>>> = {
  connecting: { session: 'string', lastZxidSeen: 'number' },
  connected: { session: 'string', timeoutMs: 'number' },
  refused: { session: 'string' },
  disconnected: {},
  identity: { scheme: 'string', auth: 'string' },
  watching: { watch: 'number' },
  awaited: { watch: 'number' },
  request: { xid: 'number', request: 'object' },
  reply: { xid: 'number', zxid: 'number', reply: 'object' },
  event: { event: 'string', path: 'string', zxid: 'number' },
};

/** Reads whole lines and skips empty ones. */
export function* parseJournal(lines: Iterable<string>): Generator<JournalRecord, void> {
  let number = 0;
  for (const line of lines) {
    number++;
    if (line.trim() !== '') yield parseRecord(line, number);
  }
}

function parseRecord(line: string, number: number): JournalRecord {
  let value: unknown;
  try {
    value = JSON.parse(line, (field, found: unknown) =>
      zxidFields.has(field) ? zxidOf(found, field, number) : found,
    );
  } catch (error) {
    if (error instanceof JournalFormatError) throw error;
    throw new JournalFormatError(number, 'it is not JSON');
  }
  const record = value as Readonly<Record<string, unknown>> | null;
  const shape = ownMember(shapes, String(record?.type));
  if (record === null || shape === undefined) {
    throw new JournalFormatError(number, `unknown type ${JSON.stringify(record?.type)}`);
  }
  const { v = 1 } = record;
  if (record.type === 'connecting' && v !== 1 && v !== 2 && v !== JOURNAL_VERSION) {
    const why = `the journal has version ${JSON.stringify(v)}, and this Umpire reads up to version ${JOURNAL_VERSION}`;
    throw new JournalFormatError(number, `${why}; upgrade Umpire`);
  }
  for (const [field, kind] of Object.entries({ client: 'string', time: 'number', ...shape })) {
    const found = record[field];
    if (typeof found === kind && found !== null) continue;
    throw new JournalFormatError(number, `${field} of ${String(record.type)} is no ${kind}`);
  }
  return record as unknown as JournalRecord;
}

function zxidOf(value: unknown, field: string, line: number): number {
  if (value === '-1') return -1;
  const zxid = typeof value === 'string' ? parseHex(value) : undefined;
  if (zxid === undefined) throw new JournalFormatError(line, `${field} is not a hex number`);
  const number = Number(zxid);
  if (Number.isSafeInteger(number)) return number;
  throw new JournalFormatError(line, `${field} ${String(value)} is of an epoch beyond 2097151`);
}
