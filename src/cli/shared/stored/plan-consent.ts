/** Shows what a plan from elsewhere would run or load, and asks for consent. */
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { printable } from '../../../base/plain-text.ts';
import type { Plan } from '../../../harness/plan/plan.ts';
import { planHash } from '../../../harness/plan/plan-hash.ts';
import { isOwnPlan } from '../../../harness/store/plan-origin.ts';
import { locateRun } from '../../../jobs/stored/stored-run.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { locateSystemFile } from '../../../jobs/test-file/system-file.ts';
import type { Shell } from '../shell.ts';

export interface ConsentOptions {
  readonly trust?: boolean;
}

/** The hash of the plan that got consent, for the process that runs the same command inside of namespaces. */
const CONSENTED = 'UMPIRE_CONSENTED_PLAN';

/** Rejects with a UsageError without consent. `use`: to judge a stored run, only its test file is loaded. */
export async function requireConsent(
  plan: Plan,
  path: string,
  use: 'run' | 'judge',
  options: ConsentOptions,
  shell: Shell,
): Promise<void> {
  const effects = [
    ...(plan.file === undefined
      ? []
      : [`load the code in ${quoted(resolve(locateSystemFile(plan.file, path)))}`]),
    ...(use === 'run' ? effectsOfRun(plan) : []),
  ];
  if (effects.length === 0 || isOwnPlan(locateRun(path).plan)) return;
  const hash = planHash(plan);
  if (process.env[CONSENTED] === hash) return;
  const heading = `${quoted(path)} is a copy, or has changed since your Umpire stored it. Its plan makes Umpire`;
  await ask([heading, ...effects], 'The plan', options, shell);
  process.env[CONSENTED] = hash;
}

/** `files` name the module. No consent is needed if one of them is the user's own. */
export async function requireConsentToLoad(
  module: string,
  files: readonly string[],
  options: ConsentOptions,
  shell: Shell,
): Promise<void> {
  if (files.some((file) => isOwnPlan(file))) return;
  const heading = 'These shards were not run here. To merge them, Umpire has to';
  await ask([heading, `load the code in ${quoted(resolve(module))}`], 'The merge', options, shell);
}

async function ask(
  list: readonly string[],
  subject: string,
  { trust }: ConsentOptions,
  shell: Shell,
): Promise<void> {
  // The list is never shortened, because a cut could hide a command.
  if (trust !== true || !shell.options.quiet)
    process.stderr.write(`${printable(list.join('\n  '))}\n`);
  if (trust === true || (await agrees(shell.signal))) return;
  throw new UsageError({
    code: 'plan-untrusted',
    what: `${subject} needs your consent. Nothing was run.`,
    why: 'The commands and files above would run with your permissions.',
    next: 'Read them. If you agree, repeat the command with --trust.',
  });
}

const quoted = (text: unknown): string => JSON.stringify(text);

function effectsOfRun({ running, systemFolder, workloadParams: { bin, args } }: Plan): string[] {
  const effects: string[] = [];
  if (bin !== undefined)
    effects.push(
      `run the program ${quoted(bin)} with the arguments ${String(args).replaceAll('\n', ' ')}`,
    );
  if (systemFolder !== undefined)
    effects.push(`run the Java code in ${quoted(resolve(systemFolder))}`);
  if (running === undefined) return effects;
  const below = running.path === undefined ? '' : ` below ${quoted(running.path)}`;
  effects.push(`write and delete data${below} on ${running.nodes.map(quoted).join(', ')}`);
  for (const [name, command] of Object.entries(running.commands))
    effects.push(`run the shell command ${quoted(command)} (--${name})`);
  return effects;
}

/** False without a terminal. */
async function agrees(signal: AbortSignal): Promise<boolean> {
  if (process.stdin.isTTY !== true || process.stderr.isTTY !== true) return false;
  process.stderr.write('Go on? [y/N] ');
  const lines = createInterface({ input: process.stdin, signal });
  const { value = '' } = await lines[Symbol.asyncIterator]().next();
  lines.close();
  return /^y(es)?$/i.test(value.trim());
}
