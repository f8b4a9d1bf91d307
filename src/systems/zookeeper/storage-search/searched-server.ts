/** Calls the procedures of the storage in the order in which the roles of a server do, and shows each result to the oracle. */
import { epochOf, formatHex, nextZxid, type Zxid, zxidOf } from '../../../base/zxid.ts';
import type { Choices } from '../../../harness/search/search.ts';
import type { ServerConfig } from '../../../server/core/context/config.ts';
import type { CommittedTxn } from '../../../server/core/storage/committed-log.ts';
import { type Salvaged, salvageDirectory } from '../../../server/core/storage/damaged-directory.ts';
import { directoriesOf } from '../../../server/core/storage/directory.ts';
import { Disk } from '../../../server/core/storage/disk.ts';
import type { EpochName } from '../../../server/core/storage/epoch-files.ts';
import { EPOCH_GAP } from '../../../server/core/storage/restored-epoch.ts';
import type { RecoveryResult, StorageResult } from '../../../server/core/storage/storage.ts';
import { COMPLAINTS_OF_DAMAGE } from '../checkers/undamaged-files.ts';
import { Machine } from './machine.ts';
import { demand, type Entry, endOf, Oracle } from './oracle.ts';
import { entryOf, StorageProcess } from './storage-process.ts';

export class SearchedServer {
  readonly oracle = new Oracle();
  readonly machine: Machine;
  readonly config: ServerConfig;
  readonly choices: Choices;
  #process: StorageProcess | undefined;
  /** Every zxid that was ever used. A learner may be at any of them. */
  readonly #zxids: Zxid[] = [];

  constructor(config: ServerConfig, choices: Choices) {
    this.config = config;
    this.choices = choices;
    this.machine = new Machine(choices);
  }

  get isMember(): boolean {
    return this.config.servers.length > 0;
  }

  get process(): StorageProcess {
    demand(this.#process !== undefined, 'The server was never started.');
    return this.#process;
  }

  /** After a loss of power, this determines all that follows. */
  get state(): string {
    return this.machine.hash([{ ...this.oracle }, this.#zxids]);
  }

  /** Starts a new process. A member that refuses its files heals, and a single server is salvaged. */
  start(): void {
    const { oracle, machine } = this;
    this.choices.note('The server starts.');
    this.#process = new StorageProcess(this.config, (request) => machine.perform(request));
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
      if (this.isMember) process.complete((done) => process.storage.beginHealing(done));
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
  }

  #read(): RecoveryResult {
    const { storage, database } = this.process;
    return this.process.complete<RecoveryResult>((done) => storage.recover(database, done));
  }

  #heal(): void {
    const { oracle, process } = this;
    this.choices.note('It heals.');
    demand(oracle.mayRefuse, 'The server heals without new damage.');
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
    this.oracle.acknowledged = 0;
    const sequence = salvageDirectory(directoriesOf(this.config), database, context);
    const kept = this.process.complete<Salvaged | undefined>((done) =>
      new Disk(context).run(sequence, done),
    );
    if (kept !== undefined) {
      this.oracle.salvaged(kept.lastZxid);
      return;
    }
    this.choices.note('No transaction is left, so it gets an empty disk.');
    this.machine.replaceFiles(new Map());
    this.oracle.sessionIdsFromMs = -1;
  }

  stop(): void {
    this.choices.note('The server stops.');
    this.process.complete((done) => this.process.storage.close(done));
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
    const { ok } = this.process.complete<StorageResult>((done) => {
      storage.takeSnapshot(database, done);
      meanwhile?.();
    });
    demand(ok, 'The snapshot failed.');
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
    this.#save('acceptedEpoch', used + gap);
    work(used + gap);
    this.#save('currentEpoch', used + gap);
  }

  #save(name: EpochName, epoch: number): void {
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
    const { ok } = this.process.complete<StorageResult>((done) =>
      this.process.storage.truncate(endOf(shared), done),
    );
    if (ok) this.oracle.settle(shared);
    this.recover();
    if (!ok) this.#install(shared);
  }

  /** The leader's snapshot lacks `dropped` transactions, and has `added` others. These are of an old epoch where that is possible. */
  receive(dropped: number, added: number): void {
    this.#synchronize(1, (epoch) => {
      let history = this.#release(dropped);
      const isTaken = history.length === 0 || this.#zxids.includes(nextZxid(endOf(history)));
      for (let count = 0; count < added; count++)
        history = this.#extended(history, isTaken ? epoch : 0);
      this.#install(history);
    });
  }

  restore(): void {
    this.oracle.replaced = this.oracle.history;
    this.#synchronize(EPOCH_GAP, (epoch) => this.#install(this.#extended([], epoch)));
  }

  #install(history: readonly Entry[]): void {
    const { storage, database } = this.process;
    this.choices.note(`It installs a snapshot at ${formatHex(endOf(history))}.`);
    this.oracle.incoming = history;
    this.process.load(history);
    const { ok } = this.process.complete<StorageResult>((done) =>
      storage.installSnapshot(database, done),
    );
    demand(ok, 'The installation failed.');
    this.oracle.settle(history);
  }

  serveLearners(): void {
    for (const zxid of this.isMember ? this.#zxids : []) {
      const txns = this.process.complete<readonly CommittedTxn[]>((done) =>
        this.process.storage.readHistory(zxid, done),
      );
      if (txns.length > 0) this.choices.note(`It serves a learner at ${formatHex(zxid)}.`);
      this.oracle.served(txns.map(entryOf));
    }
  }
}
