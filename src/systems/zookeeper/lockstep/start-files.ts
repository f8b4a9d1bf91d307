/** The files of a server that begins a behaviour with a history. */
import { concatBytes } from '@noble/hashes/utils.js';
import type { Txn } from '../../../../spec/models/zab/history.ts';
import type { Disk } from '../../../../spec/models/zab/system-state.ts';
import type { ServerFiles } from '../../../harness/interfaces/world.ts';
import { Database } from '../../../server/core/tree/database.ts';
import { OpCode } from '../../../wire/client.ts';
import {
  encodeEpoch,
  encodeLogEntry,
  encodeLogHeader,
  encodeSnapshotFile,
} from '../../../wire/storage.ts';
import { encodeTxn, type Txn as StoredTxn } from '../../../wire/txn.ts';
import { zxidOf } from '../../../wire/zxid.ts';
import { FIRST_TIMEOUT_MS } from './packet-queue.ts';

function stored({ zxid: [epoch, counter], value }: Txn): StoredTxn {
  const type = OpCode.createSession;
  const zxid = zxidOf(epoch, counter);
  return {
    header: { clientId: BigInt(value + 1), cxid: 0, zxid, time: 1_600_000_000_000n, type },
    txn: { type, body: { timeoutMs: FIRST_TIMEOUT_MS + value } },
  };
}

/** The log has a directory of its own. */
export function startFiles({ acceptedEpoch, currentEpoch, log, snapshots }: Disk): ServerFiles {
  const files = new Map<string, Uint8Array>();
  if (acceptedEpoch === 0) return files;
  files.set('version-2/acceptedEpoch', encodeEpoch(acceptedEpoch));
  files.set('version-2/currentEpoch', encodeEpoch(currentEpoch));
  const txns = log.map(stored);
  const suffixAt = (index: number): string => (txns[index]?.header.zxid ?? 0n).toString(16);
  for (const position of snapshots) {
    const database = new Database();
    for (const txn of txns.slice(0, position)) database.apply(txn);
    const bytes = concatBytes(...encodeSnapshotFile(database.openSnapshot()));
    files.set(`version-2/snapshot.${suffixAt(position - 1)}`, bytes);
  }
  // A leader's snapshot replaces what was logged before it.
  const [first = 0] = snapshots;
  const entries = txns.slice(first).map((txn) => encodeLogEntry(encodeTxn(txn)));
  if (entries.length > 0)
    files.set(`log/version-2/log.${suffixAt(first)}`, concatBytes(encodeLogHeader(), ...entries));
  return files;
}
