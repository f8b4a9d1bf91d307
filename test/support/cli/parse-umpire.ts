/** Parses a command line of `umpire` without running it. */
import { buildProgram } from '../../../src/cli/program.ts';
import { parseRunOptions, type RunOptions } from '../../../src/cli/shared/run-options.ts';

/** Returns the name of the command. Throws if there is no such command or option, or if runs cannot have these values. */
export async function parseUmpire(words: readonly string[]): Promise<string> {
  let name = '';
  await buildProgram(async () => {})
    .hook('preAction', (_, command) => {
      name = command.name();
      if (['run', 'campaign'].includes(name)) parseRunOptions(command.opts<RunOptions>());
    })
    .parseAsync([...words], { from: 'user' });
  return name;
}
