/** The disks of all nodes of a real world. They are mounted only for runs that have faults of disks. */
import { prngStream } from '../../../base/prng.ts';
import { settled, type Task } from '../../../base/task.ts';
import { messageOf } from '../../../base/thrown.ts';
import type { DiskEvent, DiskWitness } from '../../interfaces/machines.ts';
import type { Support } from '../../interfaces/primitives.ts';
import type { Injection, ProbeResult } from '../../interfaces/world.ts';
import type { CrashRules } from '../disk/crash-model.ts';
import { tryAppend } from '../fuse/disk-probes.ts';
import { MountedDisk } from '../fuse/mounted-disk.ts';
import { type DiskUser, type MachineInjection, NodeDisk } from './node-disk.ts';

/** The primitives that need a mounted disk. `gap`: why this host cannot mount one. */
export function diskSupport(gap: string | undefined): Support {
  return { 'power-loss': { gap }, 'slow-disk': { gap }, 'fail-disk': { gap }, damage: { gap } };
}

export type DiskProbe = 'disk' | 'disk-failure' | 'damage';

export interface DiskSettings {
  readonly seed: string;
  readonly rules: CrashRules;
  readonly program: readonly string[] | undefined;
  /** See `MountedDisk.open`. */
  readonly alsoIn?: readonly string[] | undefined;
}

export class RealDisks implements DiskWitness {
  readonly #report: (event: DiskEvent) => void;
  readonly #disks = new Map<number, NodeDisk>();
  #isInstalled = false;

  constructor(report: (event: DiskEvent) => void) {
    this.#report = report;
  }

  /** After a failure too, `close` unmounts. */
  async open(
    users: readonly (DiskUser & { readonly dataDir: string })[],
    { seed, rules, program, alsoIn }: DiskSettings,
  ): Promise<void> {
    for (const user of users) {
      const mounted = await MountedDisk.open(user.dataDir, rules, program, alsoIn);
      const prng = prngStream(seed, `real-disk/${user.node}`);
      this.#disks.set(user.node, new NodeDisk(mounted, user, prng, this.#report));
    }
    // An answer shows that the disk is served.
    await this.#each(({ mounted }) => mounted.ask('use'));
  }

  get failure(): string | undefined {
    return [...this.#disks.values()]
      .map(({ failure, mounted }) => mounted.failure ?? failure)
      .find((failure) => failure !== undefined);
  }

  of(node: number): NodeDisk | undefined {
    return this.#disks.get(node);
  }

  /** The cluster serves. Only the first call counts. */
  async installed(): Promise<void> {
    if (this.#isInstalled) return;
    this.#isInstalled = true;
    await this.#each(({ mounted }) => mounted.ask('installed'));
  }

  async inject(injection: MachineInjection): Promise<void> {
    const disk = this.of(injection.node);
    if (disk === undefined)
      throw new Error(`${injection.action} was not among the actions with which the world started`);
    await disk.inject(injection);
  }

  beginWorkload(): void {
    for (const disk of this.#disks.values()) disk.beginWorkload();
  }

  *haveAllWritten(): Task<boolean> {
    const answers = yield* settled(this.#each((disk) => disk.hasWorked()));
    return answers.every(Boolean);
  }

  whyUnmet(injection: Injection): string | undefined {
    const node = 'node' in injection ? injection.node : undefined;
    return node === undefined ? undefined : this.of(node)?.contact.unmet.get(injection.action);
  }

  hadNothingToDamage(node: number): boolean {
    return this.of(node)?.hadNothingToDamage === true;
  }

  survivorsOfErrors(): readonly number[] {
    return [...this.#disks].filter(([, { contact }]) => contact.wasRefused).map(([node]) => node);
  }

  async probe(probe: DiskProbe, node: number): Promise<ProbeResult> {
    const disk = this.of(node);
    if (probe === 'damage') return { probe, state: disk?.showsDamage ? 'damaged' : 'intact' };
    const trial = disk && (await tryAppend(disk.mounted.directory));
    return probe === 'disk'
      ? { probe, delayMs: trial?.delayMs ?? Infinity }
      : { probe, state: trial?.state ?? 'unknown' };
  }

  /** Call it before the nodes are killed at the end of a run. */
  async retire(): Promise<void> {
    await this.#each((disk) => disk.retire());
  }

  /** Leaves plain directories with the nodes' files. Resolves with the errors. */
  async close(): Promise<(string | undefined)[]> {
    const closing = this.#each(({ mounted }) => mounted.close().then(() => undefined, messageOf));
    this.#disks.clear();
    return await closing;
  }

  #each<T>(step: (disk: NodeDisk) => Promise<T>): Promise<T[]> {
    return Promise.all([...this.#disks.values()].map(step));
  }
}
