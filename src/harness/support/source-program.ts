/** Finds a helper program of Umpire, in the package or in a clone. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { isBuilt, projectRoot } from '../../build/installation.ts';

/** The arguments with which `node` runs it. `path` begins below `src`, and has no ending. */
export function sourceProgram(path: string): readonly string[] {
  if (isBuilt) return [join(projectRoot, `dist/${path}.js`)];
  const main = join(projectRoot, `src/${path}.ts`);
  return ['--import', createRequire(main).resolve('tsx'), main];
}
