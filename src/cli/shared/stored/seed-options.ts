/** The options that `replay` and `shrink` take with a seed. They are those of the command that drew the plan. */
import { type Command, Option } from 'commander';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { connectOptions } from '../jobs/connect.ts';
import { notOfPlans } from '../jobs/job-commands.ts';
import { maelstromOptions } from '../jobs/maelstrom-options.ts';
import { patternOptions } from '../jobs/tolerance-options.ts';
import { flagOf, type RunFlags, type RunOptions, runFlags, runOptions } from '../run-options.ts';

export type SeedOptions = RunOptions &
  RunFlags & {
    readonly bin?: string;
    readonly connect?: string;
    readonly tolerance?: string;
    readonly plans?: boolean;
  };

type Table = Readonly<Record<string, { readonly flags: string }>>;

const all: Table = {
  ...patternOptions,
  ...runFlags,
  ...runOptions,
  ...connectOptions,
  ...maelstromOptions,
};
const names = Object.keys(all).filter((name) => name === 'runs' || !(name in notOfPlans));

/** The help does not list them again. */
export function addSeedOptions(command: Command): void {
  const declared = new Set(command.options.map((option) => option.attributeName()));
  for (const [name, { flags }] of Object.entries(all))
    if (names.includes(name) && !declared.has(name))
      command.addOption(new Option(flags).hideHelp());
}

export function onlySeedOptions(options: object): SeedOptions {
  return Object.fromEntries(Object.entries(options).filter(([name]) => names.includes(name)));
}

/** Throws UsageError for an option outside `taken`, and for arguments. `subject` says what is replayed. */
export function refuseOthers(
  options: SeedOptions,
  taken: Table,
  words: readonly string[],
  subject: string,
): void {
  const flags = Object.keys(options)
    .filter((name) => !(name in taken))
    .map((name) => flagOf(all[name]?.flags ?? name));
  const [unused] = [...flags, ...words];
  if (unused === undefined) return;
  throw new UsageError({
    code: 'options-apart',
    what: `${unused} does not go with ${subject}.`,
    next: 'Leave it out, or copy the whole command that the failure printed.',
  });
}
