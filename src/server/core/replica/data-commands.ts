/**
 * Commands of the operator for all data of this server: `snapshot` writes it to a file, `restore` replaces it by that of a file.
 *
 * Apache's server replaces only the tree in its memory. So its operator has to restore every server, and old and new data mix
 * if one of them restarts meanwhile. Here a restored tree becomes the whole history of its server, also on disk, in an epoch far
 * above every earlier one. The leader steps down when it meets such a server. This server then leads, and the others get its data.
 * To restore them too changes nothing. Each member sets its old files aside: see `replaceHistory`.
 * Until a quorum has the data, the others can go on with the old history. So a member answers only when it has joined a quorum.
 * Upstream: Commands.SnapshotCommand, Commands.RestoreCommand.
 */
import { EPOCH_MAX, epochOf, formatHex, type Zxid, zxidOf } from '../../../wire/zxid.ts';
import type { CoreContext } from '../context/context.ts';
import type { CommandAnswer } from '../context/seam.ts';
import { EPOCH_GAP } from '../storage/restored-epoch.ts';
import type { Replica } from './replica.ts';

const RETRY_TIMER = 'data-commands/retry';
const QUORUM_TIMER = 'data-commands/quorum';
/** The server reads its data back, is elected, and sends the data. The wait allows one `initLimit` for each of these steps. */
const QUORUM_WAIT_INIT_LIMITS = 3;
const QUORUM_WAIT_MIN_MS = 30_000;

export interface DataCommandsOptions {
  readonly context: CoreContext;
  readonly replica: Replica;
  readonly isServing: () => boolean;
  readonly canLead: () => boolean;
  /** Ends the role of the server. */
  readonly suspend: () => void;
  /** Reads the data back from disk and begins a new role. */
  readonly resume: () => void;
}

type Answer = (answer: CommandAnswer) => void;

const restored = (zxid: Zxid): CommandAnswer => ({ ok: true, values: { last_zxid: `${zxid}` } });
const unconfirmed = (why: string): CommandAnswer => ({
  ok: false,
  reason: `the restore is not confirmed: ${why}`,
  isIndefinite: true,
});

export class DataCommands {
  readonly #options: DataCommandsOptions;
  #isBusy = false;
  /** The restore that is on this disk and waits for a quorum. */
  #waiting: { readonly zxid: Zxid; readonly done: Answer } | undefined;

  constructor(options: DataCommandsOptions) {
    this.#options = options;
  }

  run(command: string, argument: string, answer: Answer): void {
    if (this.#isBusy) {
      answer({ ok: false, reason: 'another snapshot or restore is under way' });
      return;
    }
    this.#isBusy = true;
    const { context, replica } = this.#options;
    const done: Answer = (result) => {
      this.#isBusy = false;
      replica.storage.onReset = undefined;
      answer(result);
    };
    // A TRUNC or SNAP of a new leader abandons the command's work on the disk.
    replica.storage.onReset = () => {
      context.cancelTimer(RETRY_TIMER);
      done({ ok: false, reason: 'the server began to synchronize with its leader; try again' });
    };
    if (command === 'restore') this.#restore(argument, done);
    else this.#takeSnapshot(done);
  }

  /** This server leads or follows, and a quorum has its history durably. */
  quorumJoined(): void {
    if (this.#waiting === undefined) return;
    const { zxid } = this.#waiting;
    const { installedZxid, storage } = this.#options.replica;
    // A leader's snapshot does not tell whether it descends from the restored one.
    const isKept = installedZxid === zxid && storage.lastLogged >= zxid;
    this.#endWait(
      isKept
        ? restored(zxid)
        : unconfirmed(
            'another server leads, and its snapshot has replaced the restored one here. Other data may have won. ' +
              'Keep the clients stopped, make sure that no other restore runs, and restore again',
          ),
    );
  }

  #awaitQuorum(zxid: Zxid, done: Answer): void {
    const { context, replica } = this.#options;
    const { initLimit, tickTimeMs } = context.config;
    const waitMs = Math.max(QUORUM_WAIT_MIN_MS, QUORUM_WAIT_INIT_LIMITS * initLimit * tickTimeMs);
    replica.installedZxid = zxid;
    this.#waiting = { zxid, done };
    context.setTimer(QUORUM_TIMER, waitMs, () =>
      this.#endWait(
        unconfirmed(
          `this server has saved the data, but no quorum has confirmed it within ${Math.ceil(waitMs / 1000)} s. ` +
            'It may still replace the old data, or be lost. Keep the clients stopped, see that the members run and reach each other, ' +
            'restart a leader that goes on with the old data, and restore again when this server serves',
        ),
      ),
    );
  }

  #endWait(answer: CommandAnswer): void {
    this.#options.context.cancelTimer(QUORUM_TIMER);
    this.#waiting?.done(answer);
    this.#waiting = undefined;
  }

  #takeSnapshot(done: Answer): void {
    const { context, replica } = this.#options;
    const { database, storage } = replica;
    if (!storage.isReady || storage.health !== 'intact') {
      done({ ok: false, reason: 'the server is synchronizing with its leader' });
      return;
    }
    // Only one snapshot can be written at a time, to the disk or to a learner.
    if (database.isSnapshotOpen || storage.isSnapshotting) {
      const afterMs = context.config.tickTimeMs / 10;
      context.setTimer(RETRY_TIMER, afterMs, () => this.#takeSnapshot(done));
      return;
    }
    const zxid = replica.lastProcessed;
    replica.takeSnapshot(() => {
      done({
        ok: true,
        values: { last_zxid: formatHex(zxid), path: storage.snapshotPath(zxid) },
      });
    });
  }

  #restore(path: string, done: Answer): void {
    const { context, replica, isServing, suspend, resume } = this.#options;
    const { database, storage } = replica;
    if (!this.#options.canLead()) {
      done({
        ok: false,
        isPermanent: true,
        reason:
          'a server without weight or an observer gets its data from the others: restore one of them',
      });
      return;
    }
    storage.takeUploaded(path, database, (uploaded) => {
      if (!uploaded.ok) {
        done({
          ok: false,
          isPermanent: true,
          reason: `the snapshot cannot be restored: ${uploaded.reason}`,
        });
        return;
      }
      if (!isServing()) {
        done({ ok: false, reason: 'the server has lost its leader; try again when it serves' });
        return;
      }
      const epochs = [storage.acceptedEpoch, epochOf(storage.lastLogged), epochOf(uploaded.zxid)];
      const epoch = Math.max(...epochs) + EPOCH_GAP;
      if (epoch > EPOCH_MAX) {
        done({
          ok: false,
          isPermanent: true,
          reason: 'no epoch is left: copy the data into a new ensemble',
        });
        return;
      }
      // From here on only this command resets the storage, until it waits for a quorum.
      storage.onReset = undefined;
      suspend();
      // Servers with the same snapshot agree on it, and others never do.
      const zxid: Zxid = zxidOf(epoch, 1 + (uploaded.checksum & 0x3fffffff));
      // The promise comes first: recovery refuses a log that is ahead of it.
      storage.saveAcceptedEpoch(epoch, () => {
        // The snapshot may be that of another ensemble, or older than the last change of the members.
        const members = database.members();
        uploaded.install(zxid);
        if (members !== undefined) replica.showMembers(members);
        storage.installSnapshot(database, (result) => {
          if (!result.ok) {
            context.halt(10, `the restored snapshot cannot be saved: ${result.reason}`);
            return;
          }
          storage.saveCurrentEpoch(epoch, () => {
            context.log('warn', 'restored', {
              from: formatHex(uploaded.zxid),
              as: formatHex(zxid),
            });
            if (context.config.servers.length === 0) done(restored(zxid));
            else this.#awaitQuorum(zxid, done);
            resume();
          });
        });
      });
    });
  }
}
