/**
 * Looks at the files of a ZooKeeper server without changing them. `checkData` runs the recovery of the server itself on
 * them, so that it answers what the server would do at its next start.
 */
import { closeSync, existsSync, openSync, readdirSync, readSync, statSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import type { FileRequest, FileResult } from '../../base/file.ts';
import { LogMessage } from '../../base/log-message.ts';
import { opName } from '../../wire/client.ts';
import { SNAPSHOT_MAGIC, SnapshotDecoder, type SnapshotSink } from '../../wire/snapshot.ts';
import { LOG_MAGIC } from '../../wire/storage.ts';
import { decodeTxn, type Txn } from '../../wire/txn.ts';
import { formatHex, type Zxid, zxidFrom } from '../../wire/zxid.ts';
import type { ServerConfig } from '../core/context/config.ts';
import { defaultThresholds } from '../core/context/thresholds.ts';
import { decompress, startsLikeGzip } from '../core/storage/compression.ts';
import { directoriesOf } from '../core/storage/directory.ts';
import type { Sequence } from '../core/storage/disk.ts';
import { judgeTail } from '../core/storage/log-end.ts';
import { CUT_MESSAGE, recoverDirectory } from '../core/storage/recovery.ts';
import { walkLog } from '../core/storage/replay.ts';
import { Database } from '../core/tree/database.ts';

export interface DataCheck {
  /** Why the server would not start. */
  readonly refusal?: string;
  /** Whether data is damaged or missing. A member of an ensemble may start nevertheless, and heal. */
  readonly isLoss: boolean;
  /** Whether the server would cut off the end of its newest log. */
  readonly isCut: boolean;
  /** Whether a file is damaged although the server would start, such as a snapshot that an older one replaces. */
  readonly hasDamage: boolean;
  /** What the server would log on its way: skipped files, a torn end, a wrong digest. */
  readonly remarks: readonly string[];
  readonly lastZxid: string;
  readonly nodeCount: number;
  readonly sessionCount: number;
}

const DAMAGE = [LogMessage.snapshotSkipped, LogMessage.digestDiffers];

export function checkData(config: ServerConfig): DataCheck {
  const remarks: string[] = [];
  const database = new Database();
  const { result, witness } = execute(
    recoverDirectory(directoriesOf(config), database, {
      config,
      log: (_level, message, fields = {}) => {
        const details = Object.entries(fields).map(([name, value]) => `${name} ${String(value)}`);
        remarks.push(`${message}: ${details.join(', ')}`);
      },
    }),
  );
  return {
    ...(result.ok ? {} : { refusal: result.reason }),
    isLoss: result.ok ? witness.health !== 'intact' : result.isLoss === true,
    isCut: remarks.some((remark) => remark.startsWith(CUT_MESSAGE)),
    hasDamage: remarks.some((remark) => DAMAGE.some((message) => remark.startsWith(message))),
    remarks,
    lastZxid: formatHex(database.lastProcessedZxid),
    nodeCount: database.nodeCount,
    sessionCount: database.sessions.size,
  };
}

/** Reads are real. Changes are answered as if they had been made. */
export function execute<T>(sequence: Sequence<T>): T {
  let turn = sequence.next();
  while (turn.done !== true) turn = sequence.next(perform(turn.value));
  return turn.value;
}

function perform(request: FileRequest): FileResult {
  const { path } = request;
  try {
    switch (request.kind) {
      case 'list':
        return { ok: true, names: existsSync(path) ? readdirSync(path).sort() : [] };
      case 'open':
        return { ok: true, sizeBytes: statSync(path).size };
      case 'read':
        return { ok: true, bytes: readPart(path, request.offset, request.sizeBytes) };
      default:
        return { ok: true };
    }
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return { ok: false, error: code === 'ENOENT' ? 'not-found' : 'io-error', message };
  }
}

export function readPart(path: string, offset: number, sizeBytes: number): Uint8Array {
  const bytes = new Uint8Array(sizeBytes);
  const file = openSync(path, 'r');
  try {
    return bytes.subarray(0, readSync(file, bytes, 0, sizeBytes, offset));
  } finally {
    closeSync(file);
  }
}

/**
 * Prints a log or a snapshot, one line for each transaction, session or node. Data and ACLs are left out. The header
 * of the file decides what it is, because a backup may have any name.
 */
export function printFile(file: string, print: (line: string) => void): void {
  const path = resolve(file);
  const header = readPart(path, 0, 4);
  const magic = header.length < 4 ? 0 : new DataView(header.buffer).getInt32(0);
  if (magic === LOG_MAGIC) printLog(path, print);
  else if (magic === SNAPSHOT_MAGIC || startsLikeGzip(header)) printSnapshot(path, print);
  else throw new Error('its header is neither that of a log nor that of a snapshot');
}

function printLog(path: string, print: (line: string) => void): void {
  const file = { directory: '', name: basename(path), path, zxid: zxidFrom(0n) };
  let lastZxid: Zxid | undefined;
  const log = execute(
    walkLog(file, ({ payload, zxid }) => {
      lastZxid = zxid;
      print(lineOf(decodeTxn(payload)));
      return true;
    }),
  );
  const { end, entryCount, previous = file.zxid } = log;
  if (end.newerVersion !== undefined) {
    throw new Error(`it is a log of the unknown version ${end.newerVersion}`);
  }
  print(`${entryCount} transactions; the file ends at ${end.position}: ${end.reason}`);
  const tail = execute(judgeTail(log, lastZxid ?? previous, false, defaultThresholds));
  if (typeof tail === 'string') throw new Error(tail);
  if (tail.droppedBytes > 0 || end.reason === 'bad-header') {
    throw new Error(`its end is torn or damaged (${end.reason})`);
  }
}

function lineOf({ header, txn }: Txn): string {
  const { clientId, cxid, time, type, zxid } = header;
  const parts = txn.type === -1 || !Array.isArray(txn.body) ? [txn] : txn.body;
  const what = parts.map((part) => `${opName(part.type)}${pathOf(part.body)}`).join(', ');
  return [
    formatHex(zxid),
    new Date(Number(time)).toISOString(),
    `session ${formatHex(clientId)}`,
    `cxid ${formatHex(BigInt(cxid))}`,
    Array.isArray(txn.body) ? `${opName(type)} [${what}]` : what,
  ].join('  ');
}

function pathOf(body: unknown): string {
  const { path } = (body ?? {}) as { readonly path?: unknown };
  return typeof path === 'string' ? ` ${path}` : '';
}

/** The server that wrote the file may have any `jute.maxbuffer`. */
const MAX_FIELD_BYTES = 0x7fffffff;

function printSnapshot(path: string, print: (line: string) => void): void {
  const sink: SnapshotSink = {
    session: (id, timeoutMs) => print(`session ${formatHex(id)}  timeout ${timeoutMs} ms`),
    acl() {},
    node({ path: node, data, stat }) {
      const owner = stat.ephemeralOwner === 0n ? '' : `  owner ${formatHex(stat.ephemeralOwner)}`;
      const size = data === null ? 'no data' : `${data.length} bytes`;
      print(
        `${node || '/'}  ${size}  version ${stat.version}  mzxid ${formatHex(stat.mzxid)}${owner}`,
      );
    },
    finish() {},
  };
  const decoder = new SnapshotDecoder('file', sink, MAX_FIELD_BYTES);
  const plain = (bytes: Uint8Array) => decoder.push(bytes);
  const push = startsLikeGzip(readPart(path, 0, 2)) ? decompress(plain) : plain;
  const CHUNK_BYTES = 1 << 20;
  for (let offset = 0; ; offset += CHUNK_BYTES) {
    const bytes = readPart(path, offset, CHUNK_BYTES);
    if (bytes.length === 0) break;
    push(bytes);
  }
  decoder.end();
}
