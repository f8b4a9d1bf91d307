/** A leader's snapshot while it arrives, followed by its signature. Upstream: Learner.syncWithLeader, case SNAP. */

import { JuteReader, MalformedError } from '../../../wire/jute.ts';
import { SNAPSHOT_SIGNATURE } from '../../../wire/quorum.ts';
import { SnapshotDecoder } from '../../../wire/storage.ts';
import type { Zxid } from '../../../wire/zxid.ts';
import { maxRecordSizeBytes, type SizeLimit } from '../context/config.ts';
import type { SnapshotLoader } from '../context/snapshot-port.ts';
import type { Database } from '../tree/database.ts';
import type { PacketConnection } from './packet-connection.ts';

export class ReceivedSnapshot {
  readonly zxid: Zxid;
  readonly #loader: SnapshotLoader;
  readonly #decoder: SnapshotDecoder;

  constructor(database: Database, zxid: Zxid, config: SizeLimit) {
    this.zxid = zxid;
    this.#loader = database.beginLoad();
    this.#decoder = new SnapshotDecoder('stream', this.#loader, maxRecordSizeBytes(config));
  }

  /** Takes received bytes. Returns true when the database has the snapshot, and false while bytes are missing. */
  read(connection: PacketConnection): boolean {
    connection.consume((bytes) => this.#decoder.push(bytes));
    if (!this.#decoder.isDone) return false;
    const { input } = connection;
    const reader = new JuteReader(input.bytes, input.offset);
    const signatureSizeBytes = 4 + SNAPSHOT_SIGNATURE.length;
    if (reader.remaining < signatureSizeBytes) return false;
    if (reader.ustring() !== SNAPSHOT_SIGNATURE) {
      throw new MalformedError('the signature is missing', { record: 'Snapshot', offset: 0 });
    }
    input.consume(signatureSizeBytes);
    this.#loader.finish(this.zxid);
    return true;
  }
}
