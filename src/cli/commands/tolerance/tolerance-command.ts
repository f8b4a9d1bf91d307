/**
 * `umpire tolerance`: how many servers may be lost? Crashes servers in every pattern, observes which clients are
 * served and which are refused, and compares the result with the quorum model. By default three and four servers
 * in simulation, which takes seconds and shows that the fourth buys nothing. `--all` takes all sizes in all
 * worlds. It also shows that of two data centres with three servers each neither goes on alone.
 */

import { commandLine } from '../../../build/installation.ts';
import type { WorldName } from '../../../harness/interfaces/world.ts';
import { requireWorld } from '../../../harness/world/shared/platform.ts';
import { LARGEST_SIZE, type ToleranceRequest } from '../../../main-job/tolerance/ensembles.ts';
import { runTolerance, runTolerancePlans } from '../../../main-job/tolerance/save-tolerance.ts';
import { parseCount, parseNames } from '../../shared/arguments.ts';
import {
  LARGEST_PLANNED,
  parseSizes,
  toleranceArguments,
} from '../../shared/jobs/tolerance-options.ts';
import { printSummary } from '../../shared/output/outcome.ts';
import { parseSeed, randomSeed } from '../../shared/seed-argument.ts';
import type { Shell } from '../../shared/shell.ts';
import { withOwnServers } from '../../shared/systems.ts';
import { toleranceText } from './tolerance-text.ts';

export interface ToleranceOptions {
  readonly all?: boolean;
  readonly world?: string;
  readonly sizes?: string;
  readonly seed?: string;
  readonly zoo?: string;
  readonly plans?: boolean;
  readonly share?: string;
}

const DEFAULT_SHARE = '6';
const DEFAULT_SIZES = '3..4';

type Asked = ToleranceRequest & { readonly sizes: readonly number[] };

export async function toleranceCommand(options: ToleranceOptions, shell: Shell): Promise<number> {
  const request = await parseToleranceOptions(options, shell);
  if (options.plans === true) {
    const { share = DEFAULT_SHARE } = options;
    const plans = {
      ...request,
      sizes: request.sizes.filter((size) => size <= LARGEST_PLANNED),
      share: parseCount(share, '--share', 1, 1_000),
    };
    const command = `${commandOf(request)} --plans --share ${share}`;
    const commands = { command, argumentsFor: toleranceArguments(plans, true) };
    return printSummary(
      shell,
      await runTolerancePlans(plans, commands, await withOwnServers(shell)),
    );
  }
  const isAll = options.all === true;
  // Undefined: as many sizes as each world can take in some minutes.
  const sizes = isAll && options.sizes === undefined ? undefined : request.sizes;
  const commands = {
    command: commandOf(request),
    argumentsFor: toleranceArguments(request, false),
  };
  const { summary, tables } = await runTolerance(
    { ...request, sizes },
    commands,
    await withOwnServers(shell),
  );
  shell.print(toleranceText(tables));
  shell.print(`\n${scopeOf(request, isAll)}`);
  const { zoo } = request;
  return printSummary(shell, { ...summary, ...(zoo.length > 0 && { plantedBugs: zoo }) });
}

const observedWorlds = ['simulation', 'process', 'container'] as const satisfies WorldName[];

async function parseToleranceOptions(options: ToleranceOptions, shell: Shell): Promise<Asked> {
  const { all = false, world, seed, zoo = '' } = options;
  const { sizes = all ? `1..${LARGEST_SIZE}` : DEFAULT_SIZES } = options;
  const worlds =
    world !== undefined
      ? (parseNames(world, '--world', observedWorlds) as WorldName[])
      : all
        ? await possibleWorlds(shell)
        : (['simulation'] satisfies WorldName[]);
  for (const name of worlds) requireWorld(name);
  return {
    worlds,
    sizes: parseSizes(sizes),
    seed: seed === undefined ? randomSeed() : parseSeed(seed),
    zoo: zoo.split(',').filter((id) => id !== ''),
  };
}

/** All that this host has. */
async function possibleWorlds(shell: Shell): Promise<WorldName[]> {
  const why = await (await withOwnServers(shell)).testbed.whyNoContainers((text) =>
    shell.progress.line(text),
  );
  if (why === undefined) return [...observedWorlds];
  shell.print(`Not in containers: ${why}`);
  return observedWorlds.filter((world) => world !== 'container');
}

function scopeOf({ worlds, sizes }: Asked, isAll: boolean): string {
  const tested = `Tested: Umpire's server, ensembles of ${sizes.join(', ')}, in ${worlds.join(', ')}.`;
  if (isAll) return tested;
  return `${tested}\nAll sizes and worlds take some minutes: ${commandLine('tolerance', '--all')}`;
}

function commandOf({ worlds, sizes, seed, zoo }: Asked): string {
  const broken = zoo.length === 0 ? '' : ` --zoo ${zoo.join(',')}`;
  const options = `--world ${worlds.join(',')} --sizes ${sizes.join(',')} --seed ${seed}${broken}`;
  return commandLine('tolerance', options);
}
