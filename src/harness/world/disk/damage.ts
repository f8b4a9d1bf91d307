/** Chooses the damage to the files of a stopped node. Each world carries it out on its own disk. */
import { Prng } from '../../../base/prng.ts';
import type { DurableFile } from '../../interfaces/machines.ts';
import type { DamageKind } from '../../interfaces/world.ts';

type ReadableFile = Pick<DurableFile, 'sizeBytes' | 'read'>;

export type Damage =
  /** The byte at `offset` is combined with `mask` by exclusive or. */
  | { readonly kind: 'flip'; readonly path: string; readonly offset: number; readonly mask: number }
  | { readonly kind: 'truncate'; readonly path: string; readonly sizeBytes: number }
  /** All files are as they were at an earlier moment of the run. */
  | { readonly kind: 'older' }
  /** All files are as they were before the first start. */
  | { readonly kind: 'wipe' };

const SCAN_BYTES = 64 * 1024;

/** `files`: those that the node wrote, by path. Returns undefined if none with `pathPart` in its path holds data. */
export function chooseDamage(
  kind: DamageKind,
  files: ReadonlyMap<string, ReadableFile>,
  seed: number,
  pathPart = '',
): Damage | undefined {
  const prng = new Prng(seed);
  for (const path of prng.shuffle([...files.keys()].sort())) {
    if (!path.includes(pathPart)) continue;
    const used = usedBytes(files.get(path) as ReadableFile);
    if (used === 0) continue;
    if (kind === 'older' || kind === 'wipe') return { kind };
    const offset = prng.int(0, used - 1);
    return kind === 'flip'
      ? { kind, path, offset, mask: 1 << prng.int(0, 7) }
      : { kind, path, sizeBytes: offset };
  }
  return undefined;
}

/** The size without the zeros at the end. Logs are often allocated ahead, and damage there would test little. */
function usedBytes(file: ReadableFile): number {
  for (let end = file.sizeBytes; end > 0; end -= SCAN_BYTES) {
    const start = Math.max(0, end - SCAN_BYTES);
    const bytes = file.read(start, end - start);
    for (let at = bytes.length; at > 0; at--) if (bytes[at - 1] !== 0) return start + at;
  }
  return 0;
}

export function describeDamage(damage: Damage): string {
  switch (damage.kind) {
    case 'flip':
      return `a bit of byte ${damage.offset} of ${damage.path} was flipped`;
    case 'truncate':
      return `${damage.path} was cut to ${damage.sizeBytes} bytes`;
    case 'older':
      return 'the files were replaced by an older copy';
    case 'wipe':
      return 'the disk was wiped';
  }
}
