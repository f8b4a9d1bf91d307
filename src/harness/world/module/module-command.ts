/** The command that runs a module as a real node. */
import { sourceProgram } from '../../support/source-program.ts';

/** `node`: the program with its options. */
export function moduleCommand(file: string, node: readonly string[]): readonly string[] {
  return [...node, ...sourceProgram('harness/world/module/module-main'), file];
}
