/** The arguments and options of `umpire init`. */
import type { Command } from 'commander';
import { type Act, type OutputOptions, output } from '../../shared/declaration.ts';
import { DEFAULT_SYSTEM_FILE } from '../../shared/defaults.ts';

export function declareInit(program: Command, act: Act): void {
  output(program.command('init'))
    .description(
      'create a test file for the application in this folder, or an example if none is found',
    )
    .argument(
      '[file]',
      'the test file to create, or the project file to create it from: a Compose file, package.json, pyproject.toml, requirements.txt or manage.py',
      DEFAULT_SYSTEM_FILE,
    )
    .action((file: string, options: OutputOptions) =>
      act(async (shell) => (await import('./init-command.ts')).initCommand(file, shell), options),
    );
}
