/** Reads the disk of a machine from outside. Paths are Latin-1 text, in which a name keeps its bytes in any encoding. */
import { lstatSync, readdirSync, type Stats } from 'node:fs';
import { OWN_FOLDER } from './launch.ts';

export const bytesOf = (path: string): Buffer => Buffer.from(path, 'latin1');

/** Everything below a folder in `root`, in an order that is the same on each host. */
export function* filesBelow(root: string, folder: string): Generator<readonly [string, Stats]> {
  for (const name of readdirSync(bytesOf(`${root}/${folder}`), 'latin1').sort()) {
    if (name === OWN_FOLDER) continue;
    const path = `${folder}/${name}`;
    const stats = lstatSync(bytesOf(`${root}/${path}`));
    yield [path, stats];
    if (stats.isDirectory()) yield* filesBelow(root, path);
  }
}
