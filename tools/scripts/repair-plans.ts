/** `npm run repair-plans`: gives a new plan to each regression and each entry of the zoo whose plan no longer shows its bug. */
import { basename } from 'node:path';
import { Command } from 'commander';
import { messageOf } from '../../src/base/thrown.ts';
import { commandLine } from '../../src/build/installation.ts';
import { parseCount, unknownName } from '../../src/cli/shared/arguments.ts';
import { parseSeed } from '../../src/cli/shared/seed-argument.ts';
import { ExitCode } from '../../src/harness/interfaces/result.ts';
import type { Plan } from '../../src/harness/plan/plan.ts';
import { formatPlan } from '../../src/harness/store/plan-file.ts';
import { createRunDirectory } from '../../src/harness/store/store.ts';
import { describeShrunk, sizeOf } from '../../src/jobs/stored/shrunk.ts';
import { describeError, UsageError } from '../../src/jobs/summary/errors.ts';
import {
  type PlantedBug,
  plantedBugs,
  REPAIR,
  readZooPlans,
  whyDecayed,
  writeZooPlans,
} from '../../test/support/planted/planted-bugs.ts';
import { type RepairOptions, repair } from '../../test/support/planted/repair.ts';

const command = new Command(`${REPAIR} --`)
  .description(
    'Find and shrink a new plan for each regression and zoo entry whose plan no longer shows its bug. Each plan is stored at once.',
  )
  .argument('[names...]', 'only these regressions and zoo entries; their plans are shrunk again')
  .option('--seed <hex>', 'random seed of the search', '1')
  .option('--runs <count>', 'plans to try for each bug', '400')
  .option('--shrink-runs <count>', 'plans to try while one is shrunk', '60')
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : ExitCode.usage))
  .parse();

const idOf = (name: string): string => basename(name, '.json');

/** The plans of the other entries of the zoo. Those of entries that patch the same file come first, then the most shared. */
function sharedPlans({ name, kind, patches }: PlantedBug, all: readonly PlantedBug[]): Plan[] {
  if (kind === 'regression') return [];
  const plans = readZooPlans();
  const weights = new Map<Plan, number>();
  for (const other of all) {
    const plan = other.kind === kind && other.name !== name && plans.get(idOf(other.name));
    const weight = other.patches[0]?.file === patches[0]?.file ? all.length : 1;
    if (plan) weights.set(plan, (weights.get(plan) ?? 0) + weight);
  }
  return [...weights].sort(([, a], [, b]) => b - a).map(([plan]) => plan);
}

/** Such a plan cannot be stored for a planted bug, but it shows another bug or a false alarm. */
function onViolation(plan: Plan, sentence: string): void {
  const directory = createRunDirectory('store', 'repair-plans', Date.now());
  const file = directory.write('plan.json', formatPlan(plan, null));
  console.log(`  ! A plan of the search fails on the present code: ${sentence}`);
  console.log(`    ${commandLine('replay', file)}`);
}

function repairAll(names: readonly string[], options: RepairOptions): number {
  const all = plantedBugs();
  const isCalled = ({ name }: PlantedBug, word: string) => word === name || word === idOf(name);
  const unknown = names.find((word) => !all.some((bug) => isCalled(bug, word)));
  if (unknown !== undefined) {
    const ids = all.map(({ name }) => idOf(name));
    throw unknownName(unknown, 'repair-plans', ids);
  }
  const chosen = all.filter((bug) => names.length === 0 || names.some((one) => isCalled(bug, one)));
  writeZooPlans(readZooPlans());
  let [stored, failed] = [0, 0];
  for (const bug of chosen) {
    try {
      const why = whyDecayed(bug);
      if (why === undefined && names.length === 0) continue;
      console.log(`${bug.name}: ${why ?? 'The plan shows the bug.'}`);
      const repaired = repair(bug, why === undefined ? [] : sharedPlans(bug, all), options);
      if (repaired === undefined) {
        throw new Error(
          `None of ${options.runs} plans shows the bug. Try another --seed and more --runs. Other code may hide the bug now: take that out with further patches, in the list "also" of the bug.`,
        );
      }
      bug.store(repaired.plan);
      stored++;
      const { found, runs, tries } = repaired;
      const size = tries === 0 ? `has ${sizeOf(found)}` : `was ${describeShrunk(found, repaired)}`;
      console.log(`  ✓ Plan ${runs} of the search shows it, and ${size}.`);
    } catch (error) {
      failed++;
      console.log(`  ✕ ${bug.name}: ${messageOf(error)}`);
    }
  }
  console.log(`Checked: ${chosen.length}. New plans: ${stored}. Not repaired: ${failed}.`);
  return failed === 0 ? 0 : 1;
}

function main(): void {
  try {
    const flags = command.opts<Record<'seed' | 'runs' | 'shrinkRuns', string>>();
    process.exitCode = repairAll(command.args, {
      seed: parseSeed(flags.seed),
      runs: parseCount(flags.runs, '--runs', 1, 1_000_000),
      shrinkRuns: parseCount(flags.shrinkRuns, '--shrink-runs', 1, 1_000_000),
      onViolation,
      onTurn: (turn) => {
        if (turn > 0 && turn % 20 === 0) console.log(`  ${turn} of ${flags.runs} plans tried`);
      },
    });
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    console.error(describeError(error));
    process.exitCode = ExitCode.usage;
  }
}

// Some searches cannot begin in a promise reaction, and a module is evaluated in one.
setImmediate(main);
