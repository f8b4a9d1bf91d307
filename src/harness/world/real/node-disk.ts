/**
 * One real node on a mounted disk. It carries out the faults of the disk, decides whether an end of the node is their
 * consequence, and then starts the node again as an operator would.
 */
import type { Prng } from '../../../base/prng.ts';
import { messageOf } from '../../../base/thrown.ts';
import type { DiskEvent } from '../../interfaces/machines.ts';
import type { DiskInjection } from '../../interfaces/primitives.ts';
import type { Injection } from '../../interfaces/world.ts';
import type { Harm } from '../disk/drive.ts';
import { isVisible } from '../fuse/disk-probes.ts';
import type { MountedDisk } from '../fuse/mounted-disk.ts';
import { DiskContact } from './disk-contact.ts';
import type { Done } from './real-server.ts';

export type LifeInjection = Extract<Injection, { action: 'kill' | 'start' }>;
export type MachineInjection =
  LifeInjection | DiskInjection | Extract<Injection, { action: 'power-loss' | 'slow-disk' }>;

export interface DiskUser {
  readonly node: number;
  /** Kills or starts the node's processes. */
  inject(injection: LifeInjection, done: Done): void;
  /** Adds a line to the node's log. */
  note(text: string): void;
}

export class NodeDisk {
  readonly mounted: MountedDisk;
  /** The last damage was seen through the mount. */
  showsDamage = false;
  hadNothingToDamage = false;
  readonly contact: DiskContact;
  /** Why the run proves nothing. */
  failure: string | undefined;
  readonly #user: DiskUser;
  readonly #prng: Prng;
  readonly #report: (event: DiskEvent) => void;
  #work: Promise<unknown> = Promise.resolve();
  #isFaultOpen = false;
  #wasDamaged = false;
  /** Another fault, or the end of the run, keeps the node down. */
  #isHeldDown = false;
  #stoppedBy: 'error' | 'damage' | undefined;

  constructor(
    mounted: MountedDisk,
    user: DiskUser,
    prng: Prng,
    report: (event: DiskEvent) => void,
  ) {
    this.contact = new DiskContact(user.node);
    this.#report = report;
    this.mounted = mounted;
    this.#user = user;
    this.#prng = prng;
  }

  inject(injection: MachineInjection): Promise<void> {
    return this.#inTurn(() => this.#carryOut(injection));
  }

  beginWorkload(): void {
    void this.#inBackground(async () => {
      await this.#count();
      this.contact.beginWorkload();
    });
  }

  async hasWorked(): Promise<boolean> {
    await this.#inBackground(() => this.#count());
    return this.contact.hasWorked;
  }

  /** The node has ended by itself. Calls `accuse` unless its disk gave it a reason. */
  ended(reason: string, accuse: () => void): void {
    void this.#inBackground(async () => {
      await this.#count();
      const { wasRefused } = this.contact;
      const cause = wasRefused || !this.#wasDamaged ? 'error' : 'damage';
      // While its disk is full, a node may also stop because it sees that no space is left.
      if (!wasRefused && !this.#wasDamaged && !this.#isFaultOpen) return accuse();
      this.#stoppedBy = cause;
      if (cause === 'error') this.contact.unmet.delete('fail-disk');
      this.#report({ node: this.#user.node, event: `stopped-by-${cause}` });
      this.#user.note(`the node stopped after the injected disk ${cause}: ${reason}`);
      if (!this.#isFaultOpen) await this.#revive();
    });
  }

  async #count(): Promise<void> {
    this.contact.update(await this.mounted.ask('use'));
  }

  #inBackground(step: () => Promise<void>): Promise<void> {
    return this.#inTurn(step).catch((error: unknown) => {
      this.failure ??= messageOf(error);
    });
  }

  /** Afterwards the node is not started from here. */
  retire(): Promise<void> {
    return this.#inTurn(async () => {
      this.#isHeldDown = true;
    });
  }

  #inTurn(step: () => Promise<void>): Promise<void> {
    const done = this.#work.then(step);
    this.#work = done.catch(() => {});
    return done;
  }

  async #carryOut(injection: MachineInjection): Promise<void> {
    const { mounted } = this;
    const { node } = injection;
    switch (injection.action) {
      case 'kill':
        this.#isHeldDown = true;
        return this.#change(injection);
      case 'start':
        this.#isHeldDown = false;
        return this.#change(injection);
      case 'power-loss':
        this.#isHeldDown = true;
        if (injection.afterChanges !== undefined)
          await this.#change({ ...injection, action: 'kill' });
        await Promise.all([this.#change({ action: 'kill', node }), mounted.ask('dropFlushes')]);
        await this.#count();
        this.contact.struckFiles('power-loss');
        return this.#confirm(await mounted.ask('losePower', this.#prng.int(0, 2 ** 31 - 1)));
      case 'slow-disk':
        if (injection.delayMs > 0) this.contact.awaitCall('slow-disk', 'flush');
        await mounted.ask('slow', injection.delayMs);
        return this.#count();
      case 'fail-disk':
        this.#isFaultOpen = true;
        this.contact.awaitCall('fail-disk', injection.failure);
        return mounted.ask('fail', injection.failure);
      case 'damage':
        return this.#damage(injection);
      case 'mend-disk':
        this.#isFaultOpen = false;
        await mounted.ask('fail', undefined);
        await this.#count();
        return this.#revive();
    }
  }

  async #damage({
    node,
    damage,
    seed,
    file = '',
  }: Extract<Injection, { action: 'damage' }>): Promise<void> {
    this.showsDamage = false;
    await this.#change({ action: 'kill', node });
    try {
      const harm = await this.mounted.ask('damage', damage, seed, file);
      this.hadNothingToDamage = harm === undefined;
      if (harm === undefined) return this.contact.foundNothingToDamage(file);
      await this.#count();
      this.contact.struckFiles('damage');
      this.#isFaultOpen = true;
      this.#wasDamaged = true;
      await this.#confirm(harm);
      this.showsDamage = harm.differences.length > 0;
    } finally {
      if (!this.#isHeldDown) await this.#change({ action: 'start', node });
    }
  }

  async #confirm({ text, differences }: Harm): Promise<void> {
    this.#user.note(text);
    for (const difference of differences) {
      if (await isVisible(this.mounted.directory, difference)) continue;
      throw new Error(`server ${this.#user.node} can still read the old ${difference.path}`);
    }
  }

  async #revive(): Promise<void> {
    const { node } = this.#user;
    if (this.#stoppedBy === undefined || this.#isHeldDown) return;
    // Other processes of the node may still be ending.
    await this.#change({ action: 'kill', node });
    if (this.#stoppedBy === 'damage') {
      if (!(await this.mounted.ask('repair'))) {
        throw new Error(
          `server ${node} stopped again after its damage was undone; its log may show whether the damage is the cause`,
        );
      }
      this.#user.note('the damage was undone');
      this.#report({ node, event: 'repaired' });
    }
    await this.#change({ action: 'start', node });
  }

  async #change(injection: LifeInjection): Promise<void> {
    if (injection.action === 'start') {
      this.#stoppedBy = undefined;
      // An error that an earlier life saw does not excuse this one.
      await this.#count();
      this.contact.beginLife();
    }
    const error = await new Promise<string | undefined>((done) =>
      this.#user.inject(injection, done),
    );
    if (error !== undefined) throw new Error(error);
  }
}
