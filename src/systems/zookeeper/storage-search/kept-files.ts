/** Judges the form of the logs, the bytes that a procedure sets aside, and the history that a salvage must keep. */

import { textOfBytes } from '../../../base/latin1.ts';
import { demand } from '../../../harness/interfaces/search.ts';
import type { ServerFiles } from '../../../harness/interfaces/world.ts';
import { usedBytesOf } from '../../../harness/search/disk-outcomes.ts';
import { LOG_HEADER_SIZE_BYTES, LOG_SEAL_SIZE_BYTES } from '../../../wire/storage.ts';
import type { Oracle } from './oracle.ts';
import { loggedBytesOf } from './storage-process.ts';

const WITH_DATA = /\.[1-9a-f][0-9a-f]*(\.gz)?$/;
/** A record has a checksum of eight bytes and a length before its payload, and a marker behind it. */
const HEAD_BYTES = 12;
const MARKER = 0x42;

export const baseOf = (name: string): string => name.slice(name.lastIndexOf('/') + 1);
const zxidIn = (name: string): bigint => BigInt(`0x${baseOf(name).split('.')[1] ?? 0}`);

/** The files that the server reads, the newest first. */
export function namesOf(files: ServerFiles, prefix = ''): string[] {
  return [...files.keys()]
    .filter((name) => name.includes(`/version-2/${prefix}`) && !name.endsWith('.tmp'))
    .sort((one, other) => Number(zxidIn(other) - zxidIn(one)));
}

/** Finds the records of a log without the reader of the server. */
export function* recordsOf(log: Uint8Array): Generator<{ from: number; to: number }, void> {
  const view = new DataView(log.buffer, log.byteOffset, log.length);
  for (let from = LOG_HEADER_SIZE_BYTES; from + HEAD_BYTES <= log.length;) {
    const sizeBytes = view.getUint32(from + 8);
    if (sizeBytes === 0) return;
    const to = from + HEAD_BYTES + sizeBytes + 1;
    yield { from, to };
    from = to;
  }
}

/** Each undamaged log must have records, and only complete ones. */
export function demandWholeLogs(files: ServerFiles, { damagedAt }: Oracle): void {
  for (const [name, log] of files) {
    if (!name.includes('/version-2/log.') || name in damagedAt) continue;
    const records = [...recordsOf(log)];
    const isWhole = records.length > 0 && records.every(({ to }) => log[to - 1] === MARKER);
    demand(isWhole, `The recovery left ${name} empty or with an incomplete record.`);
  }
}

/** Each log and snapshot with data must still exist in some directory, whole or in parts. A header and a seal may be gone. */
export function demandKept(before: ServerFiles, after: ServerFiles, prefix: string): void {
  for (const [name, bytes] of before) {
    if (!name.includes(`/version-2/${prefix}`) || !WITH_DATA.test(name)) continue;
    const parts = [...after].filter(([other]) => other.includes(baseOf(name)));
    const endBytes = usedBytesOf(bytes) - LOG_SEAL_SIZE_BYTES;
    for (let at = LOG_HEADER_SIZE_BYTES; at < endBytes;) {
      const from = at;
      for (const [other, part] of parts) {
        const offset = Number(other.split('.from-')[1] ?? 0);
        while (at < endBytes && part[at - offset] === bytes[at]) at++;
      }
      demand(at > from, `The server dropped byte ${at} of ${name} without a durable copy.`);
    }
  }
}

/** Counts the transactions of the newest undamaged snapshot, and those that follow in the logs before the first damage. */
export function countWhole(files: ServerFiles, { history, damagedAt }: Oracle): number {
  const snapshot = namesOf(files, 'snapshot.').find((name) => !(name in damagedAt)) ?? '';
  let logged = '';
  for (const name of namesOf(files, 'log.').reverse()) {
    logged += textOfBytes((files.get(name) as Uint8Array).subarray(0, damagedAt[name]));
    if (name in damagedAt) break;
  }
  const firstLost = history.findIndex(
    (entry) => entry.zxid > zxidIn(snapshot) && !logged.includes(textOfBytes(loggedBytesOf(entry))),
  );
  return firstLost < 0 ? history.length : firstLost;
}
