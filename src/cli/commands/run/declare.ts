/** The arguments and options of `umpire run`. */

import type { Command } from 'commander';
import { type Act, type OutputOptions, output, triage } from '../../shared/declaration.ts';
import { addOnUse } from '../../shared/lazy-options.ts';
import type { SharedOptions } from './run-or-test.ts';

export function declareRun(program: Command, act: Act): void {
  const command = triage(output(program.command('run', { isDefault: true })));
  addOnUse(command, async () => (await import('./run-or-test.ts')).addSharedOptions(command));
  command
    .description(
      'test the built-in ZooKeeper-compatible server; without options, runs the short main job',
    )
    .action((options: SharedOptions & OutputOptions) =>
      act(
        async (shell) =>
          (await import('./run-or-test.ts')).runOrTest('run', undefined, options, shell),
        options,
      ),
    );
}
