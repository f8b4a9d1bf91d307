/** The entry points of the package, from the `exports` of package.json. */
import { resolve } from 'node:path';
import { projectRoot } from '../../src/build/installation.ts';
import { exportedModules } from '../../src/build/modules.ts';

export interface EntryPoint {
  /** As users import it, such as `umpire/client`. */
  readonly entry: string;
  /** The absolute path of its source. */
  readonly file: string;
}

export const entryPoints: readonly EntryPoint[] = exportedModules().map(
  ({ specifier, source }) => ({ entry: specifier, file: resolve(projectRoot, source) }),
);
