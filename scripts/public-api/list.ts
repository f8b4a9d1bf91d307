/** The committed list of public names. It may grow and never shrink. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const LIST = 'public-api.txt';

export interface Difference {
  /** Names that were promised, and that the code does not have. */
  readonly gone: readonly string[];
  /** Names that the code has, and the list does not. */
  readonly unlisted: readonly string[];
}

export function compareWithList(root: string, names: readonly string[]): Difference {
  const [found, listed] = [new Set(names), new Set(readList(root))];
  const promised = new Set([...listed, ...everCommitted(root)]);
  return {
    gone: [...promised].filter((name) => !found.has(name)),
    unlisted: [...found].filter((name) => !listed.has(name)),
  };
}

export function addToList(root: string, names: readonly string[]): void {
  const all = new Set([...readList(root), ...names]);
  writeFileSync(join(root, LIST), `${[...all].sort().join('\n')}\n`);
}

function readList(root: string): string[] {
  return readFileSync(join(root, LIST), 'utf8').match(/^.+$/gm) ?? [];
}

/** A line that was deleted from the list still counts, as far as the history of git is at hand. */
function everCommitted(root: string): string[] {
  if (!existsSync(join(root, '.git'))) return [];
  try {
    const args = ['log', '--patch', '--format=', '--no-color', '--', LIST];
    const log = execFileSync('git', args, { cwd: root, encoding: 'utf8', stdio: 'pipe' });
    return log.match(/(?<=^\+)\w.*$/gm) ?? [];
  } catch (error) {
    console.warn(`${LIST} is compared without its history: ${String(error)}`);
    return [];
  }
}
