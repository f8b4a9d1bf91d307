/** The disk of one node over a whole run: its files, and the copies of them that damage needs and that undo it. */
import { Prng } from '../../../base/prng.ts';
import type { DamageKind } from '../../interfaces/world.ts';
import { copyInto, type Difference, dataByPath, differences } from './copies.ts';
import { type CrashRules, USUAL_CHANCES } from './crash-model.ts';
import { chooseDamage, type Damage, describeDamage } from './damage.ts';
import { FileSystem } from './file-system.ts';

/** What a fault did to the files. */
export interface Harm {
  readonly text: string;
  readonly differences: readonly Difference[];
}

export class Drive {
  /** Damage and its repair may replace the object. */
  files: FileSystem;
  readonly #rules: CrashRules;
  readonly #nowMs: () => number;
  readonly #initial: FileSystem;
  #older: FileSystem;
  readonly #damages: { readonly damage: Damage; readonly before: FileSystem }[] = [];

  /** `layOut` makes the files that are there, and durable, before the first start. */
  constructor(rules: CrashRules, nowMs: () => number, layOut: (files: FileSystem) => void) {
    this.#rules = rules;
    this.#nowMs = nowMs;
    this.#initial = new FileSystem(rules, nowMs);
    layOut(this.#initial);
    this.#older = this.#initial;
    this.files = this.#copy(this.#initial);
  }

  /** The cluster serves for the first time. Installers seldom flush, and a real disk has long written their files. */
  installed(): void {
    if (this.#rules === 'ordered') this.files.flushAll();
    this.#older = this.#copy(this.files);
  }

  losePower(seed: number): Harm {
    const before = this.#copy(this.files);
    this.files.losePower(new Prng(seed), USUAL_CHANCES);
    const lost = differences(before, this.files);
    const paths = lost.map(({ path }) => path).join(', ');
    const text =
      lost.length === 0
        ? 'the power loss changed no file'
        : `the power loss took unflushed changes of ${paths}`;
    return { text, differences: lost };
  }

  /** Undefined if the node has written no data to a file with `pathPart` in its path. */
  damage(kind: DamageKind, seed: number, pathPart = ''): Harm | undefined {
    const before = this.#copy(this.files);
    const written = new Set(differences(before, this.#initial).map(({ path }) => path));
    const files = [...dataByPath(before)].filter(([path]) => written.has(path));
    const damage = chooseDamage(kind, new Map(files), seed, pathPart);
    if (damage === undefined) return undefined;
    this.#damages.push({ damage, before });
    if (damage.kind === 'flip' || damage.kind === 'truncate') {
      this.#edit(damage);
    } else {
      const hasOlder = kind === 'older' && differences(before, this.#older).length > 0;
      this.#use(hasOlder ? this.#older : this.#initial);
    }
    return { text: describeDamage(damage), differences: differences(before, this.files) };
  }

  /** Undoes the newest damage, or returns false if none is left. Only a flipped bit is undone without the later writes. */
  repair(): boolean {
    const last = this.#damages.pop();
    if (last === undefined) return false;
    const { damage, before } = last;
    if (damage.kind === 'flip') {
      const [old = 0, now] = [before, this.files].map(
        (files) => dataByPath(files).get(damage.path)?.read(damage.offset, 1)[0],
      );
      if (now === (old ^ damage.mask)) {
        this.#edit(damage);
        return true;
      }
    }
    this.#use(before);
    return true;
  }

  #edit(damage: Extract<Damage, { path: string }>): void {
    const data = dataByPath(this.files).get(damage.path);
    if (damage.kind === 'truncate') data?.cut(damage.sizeBytes);
    else data?.flip(damage.offset, damage.mask);
  }

  #use(source: FileSystem): void {
    const { failure, root } = this.files;
    this.files = this.#copy(source);
    this.files.failure = failure;
    // The directory stays with the user that the node runs as.
    Object.assign(this.files.root, { mode: root.mode, uid: root.uid, gid: root.gid });
  }

  #copy(source: FileSystem): FileSystem {
    return copyInto(new FileSystem(this.#rules, this.#nowMs), source);
  }
}
