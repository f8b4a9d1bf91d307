/** Reads the undo log that native/library/disk.c keeps for each file. */
import { type DataChange, SECTOR_BYTES } from '../disk/crash-model.ts';
import { FileData } from '../disk/file-data.ts';
import { UNDO_KINDS } from './records.ts';

const ENTRY_BYTES = 48;

interface Entry {
  readonly kind: (typeof UNDO_KINDS)[number] | undefined;
  readonly ticket: number;
  readonly from: number;
  readonly end: number;
  /** The size of the file before the change. */
  readonly fileSize: number;
  readonly replaced: Uint8Array;
}

/** Yields the changes that no flush has covered, from the newest to the oldest. */
function* unflushedIn(log: Buffer): Generator<Entry> {
  let flushedTicket = 0;
  for (let at = log.length - ENTRY_BYTES; at >= 0; at -= ENTRY_BYTES) {
    const field = (index: number): number => log.readDoubleLE(at + 8 * index);
    const entry: Entry = {
      kind: UNDO_KINDS[field(0)],
      ticket: field(1),
      from: field(2),
      end: field(3),
      fileSize: field(4),
      replaced: log.subarray(at - field(5), at),
    };
    at -= entry.replaced.length;
    if (entry.kind === 'flushed') flushedTicket = Math.max(flushedTicket, entry.ticket);
    else if (entry.ticket <= flushedTicket) return;
    else yield entry;
  }
}

/** Gives the file the content of the image, and yields the writes through a mapping that this has undone. */
function* undoMapped(data: FileData, image: Uint8Array): Generator<DataChange> {
  const sizeBytes = Math.min(data.sizeBytes, image.length);
  for (let offset = 0; offset < sizeBytes; offset += SECTOR_BYTES) {
    const flushed = image.subarray(offset, Math.min(offset + SECTOR_BYTES, sizeBytes));
    const bytes = data.read(offset, flushed.length);
    if (Buffer.compare(bytes, flushed) === 0) continue;
    data.write(offset, flushed);
    yield { kind: 'write', offset, bytes };
  }
}

/**
 * Undoes the changes, and then makes them again on a file that knows which bytes are flushed. A file that was mapped has an `image` of
 * its flushed bytes.
 */
export function withUnflushedChanges(
  content: Uint8Array,
  log: Buffer,
  image?: Uint8Array,
): FileData {
  const data = new FileData();
  data.write(0, content);
  const changes: DataChange[] = [];
  for (const { kind, from, end, fileSize, replaced } of unflushedIn(log)) {
    if (kind === 'resized') changes.push({ kind: 'truncate', sizeBytes: data.sizeBytes });
    else changes.push({ kind: 'write', offset: from, bytes: data.read(from, end - from) });
    data.truncate(fileSize);
    data.write(from, replaced);
  }
  if (image !== undefined) for (const change of undoMapped(data, image)) changes.push(change);
  data.flush();
  for (const change of changes.reverse()) {
    if (change.kind === 'write') data.write(change.offset, change.bytes);
    else data.truncate(change.sizeBytes);
  }
  return data;
}
