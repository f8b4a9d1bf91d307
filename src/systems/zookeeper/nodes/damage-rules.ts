/** Keeps simulated damage within what the server promises to find: see "What is not found" in docs/server/damaged-data.md. */
import { textOfBytes } from '../../../base/latin1.ts';
import type { DamageRules } from '../../../harness/interfaces/nodes.ts';
import { LogReader } from '../../../wire/storage.ts';
import { namesByZxid, zxidIn } from './stored-files.ts';

const WITNESS = 'version-2/witness';
const smallFiles = [WITNESS, 'version-2/acceptedEpoch', 'version-2/currentEpoch'];

export const damageRules: DamageRules = {
  firstFiles: ({ healsLostData }) =>
    new Map(healsLostData === 1 ? [['initialize', new Uint8Array(0)]] : []),

  exposed(files) {
    const snapshots = namesByZxid(files, 'snapshot.');
    // Old files are many, and a recovery reads only the newest ones.
    const whole = [...smallFiles, ...snapshots.slice(-1)];
    const exposed = new Map([...files].filter(([name]) => whole.includes(name)));
    const witness = textOfBytes(files.get(WITNESS) ?? new Uint8Array(0));
    const witnessed = BigInt(/ durable=(0x[0-9a-f]+) /.exec(witness)?.[1] ?? 0);
    const snapshot = zxidIn(snapshots.at(-1) ?? '', 'snapshot.');
    for (const name of namesByZxid(files, 'log.').slice(-3)) {
      exposed.set(name, witnessedPart(files.get(name) as Uint8Array, witnessed, snapshot));
    }
    return exposed;
  },
};

/** The beginning of a log in which damage is harmless, or takes a transaction that the witness names. */
function witnessedPart(log: Uint8Array, witnessed: bigint, snapshot: bigint): Uint8Array {
  const reader = new LogReader();
  reader.push(log);
  reader.finish();
  let entry = reader.next();
  let count = 0;
  for (; entry?.kind === 'entry' && (entry.zxid <= witnessed || entry.zxid <= snapshot); count++)
    entry = reader.next();
  // Damage takes all later entries too. The witness misses that if the snapshot alone satisfies it.
  const isHidden = entry?.kind === 'entry' && witnessed <= snapshot;
  return log.subarray(0, count === 0 || isHidden ? 0 : entry?.position);
}
