/** The commands of `tools/` measure this repository. A clone has them, and the package does not. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { commandLine, isBuilt, projectRoot } from '../../build/installation.ts';
import { ExitCode } from '../../harness/interfaces/result.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';

/** The options with which such a command is declared. */
export const asTool = { hidden: !existsSync(join(projectRoot, 'tools')) };

/** `need`: a sentence that says why the command needs the sources. Only the sources can call `work`. */
export async function runTool(need: string, work: () => Promise<number>): Promise<number> {
  if (!isBuilt) return await work();
  if (asTool.hidden) {
    throw new HarnessError(
      'sources-needed',
      need,
      `Clone the repository, or find one bug with ${commandLine('zoo', 'run half-is-enough')}.`,
    );
  }
  const argv = [join(projectRoot, 'tools/scripts/start.js'), ...process.argv.slice(2)];
  return spawnSync(process.execPath, argv, { stdio: 'inherit' }).status ?? ExitCode.interrupted;
}
