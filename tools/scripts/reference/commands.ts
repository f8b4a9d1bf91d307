/** The reference of the command line, from the declarations of its commands. */
import type { Command } from 'commander';
import { operationsHelp } from '../../../src/cli/commands/client/client-operations.ts';
import { buildProgram } from '../../../src/cli/program.ts';
import { loadAllOptions } from '../../../src/cli/shared/lazy-options.ts';
import { ExitCode } from '../../../src/harness/interfaces/result.ts';
import { code, page, table } from './markdown.ts';

const meanings: Readonly<Record<keyof typeof ExitCode, string>> = {
  pass: 'Every check passed.',
  violation: 'A check found a violation.',
  unknown: 'A check could not reach a verdict.',
  'not-exercised': 'The run did not exercise what it was meant to test.',
  nondeterministic: 'Two simulated runs with the same seed behaved differently.',
  'harness-error': 'Umpire or the test setup failed, so the run says nothing about the system.',
  usage: 'The command line or an input file is invalid.',
  interrupted: 'The command was interrupted, for example by Ctrl-C.',
};

export async function commandsPage(): Promise<string> {
  const program = buildProgram(async () => {});
  await loadAllOptions(program);
  const commands = commandsBelow(program);
  return page('Commands', [
    'This page lists every command and option. Run a command with `npx umpire COMMAND`, or with `npm run umpire -- COMMAND` in a clone of the repository. Add `--help` to see the same text in the terminal.',
    table(
      ['Task', 'Commands'],
      [...new Set(commands.map((one) => one.helpGroup()))].map((group) => [
        group.replace(/:$/, ''),
        commands
          .filter((one) => one.helpGroup() === group)
          .map((one) => `[${one.name()}](#umpire-${one.name()})`)
          .join(', '),
      ]),
    ),
    '## Exit codes',
    table(
      ['Code', 'Meaning'],
      Object.entries(ExitCode).map(([name, value]) => [
        `${value}`,
        meanings[name as keyof typeof ExitCode],
      ]),
    ),
    ...commands.flatMap((command) => sections(command, 'umpire')),
  ]);
}

function commandsBelow(command: Command): Command[] {
  return command
    .createHelp()
    .visibleCommands(command)
    .filter((one) => one.name() !== 'help');
}

function sections(command: Command, parent: string): string[] {
  const path = `${parent} ${command.name()}`;
  const help = command.createHelp();
  const options = help.visibleOptions(command).filter(({ long }) => long !== '--help');
  return [
    `## ${path}`,
    `${code(help.commandUsage(command))}: ${command.description()}`,
    table(
      ['Argument or option', 'Description'],
      [
        ...help
          .visibleArguments(command)
          .map((one) => [code(one.name()), help.argumentDescription(one)]),
        ...options.map((one) => [code(one.flags), help.optionDescription(one)]),
      ],
    ),
    path === 'umpire client' ? ['```text', operationsHelp().trimEnd(), '```'].join('\n') : '',
    ...commandsBelow(command).flatMap((below) => sections(below, path)),
  ];
}
