/** The arguments and options of `umpire test`. */

import type { Command } from 'commander';
import { type Act, type OutputOptions, output, triage } from '../../shared/declaration.ts';
import { DEFAULT_SYSTEM_FILE } from '../../shared/defaults.ts';
import { addOnUse } from '../../shared/lazy-options.ts';
import type { SharedOptions } from '../run/run-or-test.ts';

export function declareTest(program: Command, act: Act): void {
  const command = triage(output(program.command('test')));
  addOnUse(command, async () => (await import('../run/run-or-test.ts')).addSharedOptions(command));
  command
    .description(
      'test your system under faults, as described by a test file, or test a running cluster',
    )
    .argument(
      '[file]',
      `the test file, in TypeScript or JavaScript; default: ${DEFAULT_SYSTEM_FILE}`,
    )
    .action((file: string | undefined, options: SharedOptions & OutputOptions) =>
      act(
        async (shell) =>
          (await import('../run/run-or-test.ts')).runOrTest('test', file, options, shell),
        options,
      ),
    );
}
