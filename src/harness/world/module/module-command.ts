/** The command that runs a module as a real node. */
import { join } from 'node:path';
import { bundleFolder } from '../../../build/installation.ts';
import { sourceProgram } from '../../support/source-program.ts';

/** `node`: the program with its options. */
export function moduleCommand(file: string, node: readonly string[]): readonly string[] {
  const main =
    bundleFolder === undefined
      ? sourceProgram('harness/world/module/module-main')
      : [join(bundleFolder, 'module-main.js')];
  return [...node, ...main, file];
}
