/** Calls the procedures of the storage in the order in which the roles of a server do, and shows each result to the oracle. */

import { type Choices, demand } from '../../../harness/interfaces/search.ts';
import type { ServerConfig } from '../../../server/core/context/config.ts';
import type { CommittedTxn } from '../../../server/core/storage/committed-log.ts';
import { type Salvaged, salvageDirectory } from '../../../server/core/storage/damaged-directory.ts';
import { directoriesOf } from '../../../server/core/storage/directory.ts';
import { Disk } from '../../../server/core/storage/disk.ts';
import type { EpochName } from '../../../server/core/storage/epoch-files.ts';
import { EPOCH_GAP } from '../../../server/core/storage/restored-epoch.ts';
import type { RecoveryResult, StorageResult } from '../../../server/core/storage/storage.ts';
import { epochOf, formatHex, nextZxid, ZXID_ZERO, type Zxid, zxidOf } from '../../../wire/zxid.ts';
import { COMPLAINTS_OF_DAMAGE } from '../checkers/undamaged-files.ts';
import { demandKept, demandWholeLogs, namesOf } from './kept-files.ts';
import { Machine } from './machine.ts';
import { type Entry, endOf, Oracle } from './oracle.ts';
import { entryOf, StorageProcess } from './storage-process.ts';

export class SearchedServer {
  readonly oracle = new Oracle();
  readonly machine: Machine;
  /** A change takes effect at the next start. */
  config: ServerConfig;
  readonly choices: Choices;
  judgesKeptFiles = true;
  #process: StorageProcess | undefined;
  /** Every zxid that was ever used. A learner may be at any of them. */
  readonly #zxids: Zxid[] = [];

  constructor(config: ServerConfig, choices: Choices) {
    this.config = config;
    this.choices = choices;
    this.machine = new Machine(choices);
  }

  /** Replaces the disk by one for a first start. */
  initialize(): void {
    const names = this.config.createsDatabase === false ? ['data/initialize'] : [];
    this.machine.replaceFiles(new Map(names.map((name) => [name, new Uint8Array(0)])));
    this.oracle.forgetPromises();
  }

  get isMember(): boolean {
    return this.config.servers.length > 0;
  }

  get #canHeal(): boolean {
    return this.isMember && this.config.healsLostData !== false;
  }

  get process(): StorageProcess {
    demand(this.#process !== undefined, 'The server was never started.');
    return this.#process;
  }

  /** After a loss of power, this determines all that follows. */
  get state(): string {
    const damagedAt = Object.keys(this.oracle.damagedAt);
    return this.machine.hash([
      { ...this.oracle, damagedAt },
      this.#zxids,
      this.isMember,
      this.#canHeal,
      this.config.dataLogDir,
    ]);
  }

  /** Starts a new process. A server that refuses its files heals if it can, and is salvaged otherwise. */
  start(): void {
    const { oracle, machine } = this;
    this.choices.note('The server starts.');
    this.#process = new StorageProcess(this.config, machine);
    const { storage } = this.#process;
    storage.onFlushed((zxid) => {
      oracle.acknowledged = oracle.history.filter((entry) => entry.zxid <= zxid).length;
    });
    this.recover();
    const { sessionIdsFromMs } = storage;
    demand(sessionIdsFromMs > oracle.sessionIdsFromMs, 'The server repeats its session ids.');
    oracle.sessionIdsFromMs = sessionIdsFromMs;
  }

  recover(): void {
    const { oracle, process } = this;
    const before = oracle.mayRefuse && this.machine.hash();
    let result = this.#read();
    if (!result.ok) {
      demand(oracle.mayRefuse, `The server had to start, but refused: ${result.reason}.`);
      demand(result.isLoss === true, `The server did not recognize damage: ${result.reason}.`);
      demand(before === this.machine.hash(), 'The server changed the files that it refused.');
      this.choices.note(`It refuses its files: ${result.reason}.`);
      if (this.#canHeal) this.#keepingFiles((done) => process.storage.beginHealing(done));
      else this.#salvage();
      result = this.#read();
      if (!result.ok) throw new Error(`The server refused its repaired files: ${result.reason}.`);
    }
    if (process.storage.health === 'healing') {
      this.#heal();
      return;
    }
    const found = process.entries();
    // A single server has no use for the epoch files.
    const logged = epochOf(endOf(found));
    if (!this.isMember) Object.assign(oracle.saved, { acceptedEpoch: 0, currentEpoch: 0 });
    oracle.recovered(
      found,
      this.isMember ? result : { acceptedEpoch: logged, currentEpoch: logged },
    );
    oracle.served(result.replayed.map(entryOf));
    demand(result.lastZxid === endOf(found), 'The log and the tree end at different zxids.');
    const complaint = process.messages.find((message) => COMPLAINTS_OF_DAMAGE.includes(message));
    demand(oracle.wasDamaged || !complaint, `Without damage, the server logged "${complaint}".`);
    const afterSnapshot = found.filter(({ zxid }) => zxid > result.snapshotZxid);
    demand(result.replayed.length === afterSnapshot.length, 'The window for DIFF is incomplete.');
    const { files } = this.machine;
    demandWholeLogs(files, oracle);
    const left = [...files.keys()].find((name) => /version-2\/.*\.tmp$/.test(name));
    demand(left === undefined, `The recovery left ${left} behind.`);
  }

  #read(): RecoveryResult {
    const { storage, database } = this.process;
    const { tree } = database;
    const result = this.#keepingFiles<RecoveryResult>((done) => storage.recover(database, done));
    demand(!tree.isViewOpen, 'An abandoned snapshot keeps its view of the tree.');
    if (!this.machine.hasFailedRead) return result;
    demand(!result.ok, 'The server ignored a read error.');
    demand(!result.isLoss, `The server took a read error for damage: ${result.reason}.`);
    return this.machine.exit(result.reason);
  }

  /** Completes a procedure that must set aside the files with this prefix that it removes or cuts, even if it is interrupted. */
  #keepingFiles<T = void>(begin: (done: (result: T) => void) => void, prefix = ''): T {
    if (!this.judgesKeptFiles) return this.process.complete(begin);
    const { files, durableFiles } = this.machine;
    const before = new Map([...durableFiles].filter(([name]) => files.has(name)));
    try {
      return this.process.complete(begin);
    } finally {
      demandKept(before, this.machine.durableFiles, prefix);
    }
  }

  #heal(): void {
    const { oracle, process } = this;
    this.choices.note('It heals.');
    demand(oracle.mayRefuse, 'The server heals without new damage.');
    demand(this.#canHeal, 'The server heals, although its configuration forbids that.');
    const isKept = process.storage.acceptedEpoch >= oracle.saved.acceptedEpoch;
    demand(isKept, 'The healing server has forgotten its accepted epoch.');
    this.receive(0, 1);
    this.write();
    process.complete((done) => process.storage.endHealing(done));
    oracle.mayRefuse = false;
  }

  #salvage(): void {
    const { context, database } = this.process;
    this.choices.note('It is salvaged.');
    this.oracle.acknowledged = this.oracle.salvageable;
    // The current epoch must go back to that of the last transaction.
    this.oracle.saved.currentEpoch = 0;
    this.oracle.requested.currentEpoch = 0;
    const sequence = salvageDirectory(directoriesOf(this.config), database, context);
    const kept = this.#keepingFiles<Salvaged | undefined>((done) =>
      new Disk(context).run(sequence, done),
    );
    this.oracle.salvaged(kept?.lastZxid ?? ZXID_ZERO);
    // A salvage is a command of its own, so its result must be durable without a start.
    if (kept !== undefined) this.machine.demandFlushed();
    this.machine.losePower();
    if (kept !== undefined) return;
    this.choices.note('No transaction is left, so it gets an empty disk.');
    this.initialize();
  }

  stop(): void {
    this.choices.note('The server stops.');
    this.process.complete((done) =>
      this.process.storage.close(this.#afterFlush(endOf(this.oracle.history), done)),
    );
  }

  /** Returns a `done` that requires the log to be acknowledged up to `zxid`. */
  #afterFlush<T = void>(zxid: Zxid, done: (result: T) => void): (result: T) => void {
    return (result) => {
      demand(this.process.storage.lastFlushed >= zxid, 'The procedure did not wait for the log.');
      done(result);
    };
  }

  #extended(history: readonly Entry[], epoch: number, sizeBytes = 8): readonly Entry[] {
    const last = endOf(history);
    const zxid = epoch > epochOf(last) ? zxidOf(epoch, 1) : nextZxid(last);
    return [...history, { zxid, text: `${this.#zxids.push(zxid)}`.padEnd(sizeBytes, 'abcdefg') }];
  }

  /** Logs transactions with values of these sizes, and does not wait for the disk. */
  append(...sizes: readonly number[]): void {
    const { oracle, process } = this;
    const epoch = this.isMember ? process.storage.currentEpoch : 0;
    for (const sizeBytes of sizes) {
      oracle.history = this.#extended(oracle.history, epoch, sizeBytes);
      this.choices.note(`It logs ${formatHex(endOf(oracle.history))}.`);
      process.append(oracle.history.at(-1) as Entry);
    }
  }

  write(sizes: readonly number[] = [8]): void {
    this.append(...sizes);
    this.process.run();
    const { acknowledged, history } = this.oracle;
    demand(acknowledged === history.length, 'A logged transaction is never flushed.');
  }

  snapshot(meanwhile?: () => void): void {
    const { storage, database } = this.process;
    this.choices.note('It takes a snapshot.');
    const zxid = database.lastProcessedZxid;
    const result = this.process.complete<StorageResult>((done) => {
      storage.takeSnapshot(database, this.#afterFlush(zxid, done));
      meanwhile?.();
    });
    demand(result.ok, `The snapshot failed: ${!result.ok && result.reason}.`);
    demand(this.machine.isDurable(storage.snapshotPath(zxid)), 'The snapshot is not durable.');
  }

  purge(): void {
    this.choices.note('It purges.');
    this.process.complete((done) => this.process.storage.purge(3, done));
  }

  tick(): void {
    this.choices.note('A tick passes.');
    this.process.tick();
    this.process.run();
  }

  /** A single server stays in its epoch. */
  join(): void {
    if (this.isMember) this.#synchronize(1, () => undefined);
  }

  #synchronize(gap: number, work: (epoch: number) => void): void {
    const used = Math.max(this.process.storage.acceptedEpoch, ...this.#zxids.map(epochOf));
    this.save('acceptedEpoch', used + gap);
    work(used + gap);
    this.save('currentEpoch', used + gap);
  }

  save(name: EpochName, epoch: number, meanwhile?: () => void): void {
    const { storage } = this.process;
    this.choices.note(`It saves the ${name} ${epoch}.`);
    this.oracle.requested[name] = epoch;
    this.process.complete((done) => {
      const saved = (): void => {
        this.oracle.saved[name] = epoch;
        done();
      };
      if (name === 'acceptedEpoch') storage.saveAcceptedEpoch(epoch, saved);
      else storage.saveCurrentEpoch(epoch, saved);
      meanwhile?.();
    });
  }

  /** The leader does not have the last `count` transactions, so the server may drop them. Returns the others. */
  #release(count: number): readonly Entry[] {
    const { oracle } = this;
    const shared = oracle.history.slice(0, Math.max(0, oracle.history.length - count));
    oracle.acknowledged = Math.min(oracle.acknowledged, shared.length);
    return shared;
  }

  /** A server that cannot go back so far gets a snapshot. */
  truncate(count: number): void {
    const shared = this.#release(count);
    this.choices.note(`It truncates to ${formatHex(endOf(shared))}.`);
    const { ok } = this.#keepingFiles<StorageResult>(
      (done) => this.process.storage.truncate(endOf(shared), done),
      'log.',
    );
    if (ok) this.oracle.settle(shared);
    else if (this.machine.hasFailedRead) this.machine.exit('the truncation failed');
    this.recover();
    if (!ok) this.install(shared);
  }

  /** The leader's history has a transaction that this server never got. */
  truncateToUnknown(): void {
    const { history } = this.oracle;
    const zxid = nextZxid(endOf(history.filter((entry) => epochOf(entry.zxid) <= 1)));
    const { ok } = this.process.complete<StorageResult>((done) =>
      this.process.storage.truncate(zxid, done),
    );
    demand(!ok, `The server truncated to ${formatHex(zxid)}, which it does not have.`);
    this.recover();
  }

  /** The leader's snapshot lacks `dropped` transactions, and has `added` others. These are of an old epoch where that is possible. */
  receive(dropped: number, added: number): void {
    this.#synchronize(1, (epoch) => {
      let history = this.#release(dropped);
      const isTaken = history.length === 0 || this.#zxids.includes(nextZxid(endOf(history)));
      for (let count = 0; count < added; count++)
        history = this.#extended(history, isTaken ? epoch : 0);
      this.install(history);
    });
  }

  restore(): void {
    this.oracle.replaced = this.oracle.history;
    this.#synchronize(EPOCH_GAP, (epoch) => this.install(this.#extended([], epoch)));
  }

  install(history: readonly Entry[]): void {
    const { storage, database } = this.process;
    this.choices.note(`It installs a snapshot at ${formatHex(endOf(history))}.`);
    this.oracle.incoming = history;
    this.process.load(history);
    const { ok } = this.#keepingFiles<StorageResult>((done) =>
      storage.installSnapshot(database, done),
    );
    if (!ok) this.machine.exit('the installation failed');
    const left = namesOf(this.machine.files).filter((name) => name.includes('.'));
    demand(left.length === 1, `The installation left ${left.join(', ')}.`);
    this.oracle.settle(history);
  }

  serveLearners(): void {
    for (const zxid of this.#zxids) {
      const txns = this.process.complete<readonly CommittedTxn[]>((done) =>
        this.process.storage.readHistory(zxid, done),
      );
      if (txns.length > 0) this.choices.note(`It serves a learner at ${formatHex(zxid)}.`);
      this.oracle.served(txns.map(entryOf));
      // Damage may take the beginning. The leader sees that, and sends a snapshot.
      const continues = (txns[0]?.zxid ?? zxid) <= zxid || this.oracle.wasDamaged;
      demand(continues, 'The transactions for a learner begin after its history.');
    }
  }
}
