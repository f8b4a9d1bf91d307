/** Carries out the failures and the damage of one simulated disk, and starts its node again if they have stopped it. */
import type { DamageRules } from '../../interfaces/nodes.ts';
import type { DamageKind, Injection, ServerFiles } from '../../interfaces/world.ts';
import { chooseDamage, describeDamage } from '../disk/damage.ts';
import type { SimulatedDisk } from './disk.ts';
import type { EventQueue } from './event-queue.ts';

export interface TroubledNode {
  readonly disk: SimulatedDisk;
  readonly root: string;
  readonly queue: EventQueue;
  readonly rules: DamageRules | undefined;
  isRunning(): boolean;
  kill(done: () => void): void;
  start(): void;
  askIfServing(done: (isServing: boolean) => void): void;
  log(line: string): void;
}

const POLL_US = 100_000;
/** After so long the fault ends without the repair, and the checks of availability report the node. */
const REPAIR_LIMIT_US = 30_000_000;
const COPY_EVERY_US = 500_000;
const MAX_COPIES = 8;

export class DiskTrouble {
  /** The files read differently after the last damage than before it. */
  isDamaged = false;
  /** Files were damaged at some time of the run. */
  wasDamaged = false;
  readonly #node: TroubledNode;
  /** The files before the damage, until its fault has ended. */
  #undamaged: ServerFiles | undefined;
  readonly #copies: ServerFiles[] = [];
  #hasStopped = false;

  constructor(node: TroubledNode) {
    this.#node = node;
  }

  /** Copies the files regularly, for the damage `older`. */
  keepCopies(): void {
    this.#node.queue.after(COPY_EVERY_US, () => {
      const files = this.#copy();
      if (!areEqual(files, this.#copies.at(-1) ?? new Map())) this.#copies.push(files);
      if (this.#copies.length > MAX_COPIES) this.#copies.shift();
      this.keepCopies();
    });
  }

  damage({ damage, seed, file }: Extract<Injection, { action: 'damage' }>, done: () => void): void {
    const node = this.#node;
    const wasRunning = node.isRunning();
    node.kill(() => {
      this.#damage(damage, seed, file);
      if (wasRunning) node.start();
      done();
    });
  }

  /** Ends a failure and a damage. */
  heal(done: () => void): void {
    this.#node.disk.failure = undefined;
    this.#mend(this.#node.queue.nowUs + REPAIR_LIMIT_US, done);
  }

  /** The process has ended by itself. Returns true if the disk gave it a reason. `wasRefused`: one of its operations has failed. */
  excusesExit(wasRefused: boolean): boolean {
    if (!wasRefused && this.#undamaged === undefined) return false;
    this.#hasStopped = true;
    // A process may see a failure just after the disk was mended.
    if (this.#node.disk.failure === undefined && this.#undamaged === undefined) {
      this.#node.queue.after(0, () => this.#restart());
    }
    return true;
  }

  #restart(): void {
    const node = this.#node;
    if (this.#hasStopped && !node.isRunning()) {
      if (this.#undamaged !== undefined) node.disk.replaceFiles(node.root, this.#undamaged);
      this.#undamaged = undefined;
      node.start();
    }
    this.#hasStopped = false;
  }

  /** A node that repairs itself counts in no quorum until it serves. So its fault lasts until then. */
  #mend(limitUs: number, done: () => void): void {
    const node = this.#node;
    this.#restart();
    if (this.#undamaged === undefined || node.rules === undefined || node.queue.nowUs >= limitUs) {
      this.#undamaged = undefined;
      done();
      return;
    }
    node.askIfServing((isServing) => {
      if (isServing) this.#undamaged = undefined;
      node.queue.after(POLL_US, () => this.#mend(limitUs, done));
    });
  }

  #damage(kind: DamageKind, seed: number, pathPart: string | undefined): void {
    const { disk, root, rules } = this.#node;
    const before = this.#copy();
    const exposed = [...(rules?.exposed(before) ?? before)].map(([name, bytes]) => {
      const read = (offset: number, sizeBytes: number): Uint8Array =>
        bytes.subarray(offset, offset + sizeBytes);
      return [name, { sizeBytes: bytes.length, read }] as const;
    });
    const damage = chooseDamage(kind, new Map(exposed), seed, pathPart);
    this.isDamaged = false;
    if (damage === undefined) return;
    this.wasDamaged = true;
    if (damage.kind === 'wipe') disk.replaceFiles(root, new Map());
    else if (damage.kind === 'older') disk.replaceFiles(root, this.#copies[0] ?? before);
    else {
      const whole = before.get(damage.path) as Uint8Array;
      const bytes =
        damage.kind === 'flip'
          ? whole.with(damage.offset, (whole[damage.offset] as number) ^ damage.mask)
          : whole.subarray(0, damage.sizeBytes);
      disk.replaceFiles(root, new Map(before).set(damage.path, bytes));
    }
    this.#node.log(`harness: ${describeDamage(damage)}`);
    this.#undamaged ??= before;
    this.isDamaged = !areEqual(before, disk.filesBelow(root));
  }

  #copy(): ServerFiles {
    const { disk, root } = this.#node;
    return new Map([...disk.filesBelow(root)].map(([name, bytes]) => [name, bytes.slice()]));
  }
}

function areEqual(files: ServerFiles, others: ServerFiles): boolean {
  return (
    files.size === others.size &&
    [...files].every(([name, bytes]) => {
      const other = others.get(name);
      return other?.length === bytes.length && bytes.every((byte, at) => byte === other[at]);
    })
  );
}
