/** Draws the plan of a run again, from its seed and the options of the command that drew it. It needs no stored file. */

import { register } from '../../../../workloads/register/workload.ts';
import { commandLine } from '../../../build/installation.ts';
import type { WorldName } from '../../../harness/interfaces/world.ts';
import { faultKindsOf } from '../../../harness/nemesis/faults.ts';
import type { Plan } from '../../../harness/plan/plan.ts';
import {
  type ArgumentsFor,
  fitsSeed,
  nameOfPlan,
  type ParsedSeed,
  printedSeed,
} from '../../../harness/plan/printed-seed.ts';
import { enterWorldOf } from '../../../jobs/engine/testbed.ts';
import { isSingleRun, planRun } from '../../../jobs/plans/plan-run.ts';
import { portfolioPlanWithId } from '../../../jobs/plans/series.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import type { Job } from '../../../jobs/tasks/job.ts';
import { withTestbed } from '../../../jobs/tasks/job-context.ts';
import type { StoredPlan } from '../../../jobs/tasks/replay.ts';
import { listedPlan } from '../../../main-job/list/job-list.ts';
import { ensemblesFor, tolerancePlan } from '../../../main-job/tolerance/ensembles.ts';
import { patternPlansOf } from '../../../main-job/tolerance/pattern-runs.ts';
import { isListedId } from '../../../systems/zookeeper/scenarios/job-scenario.ts';
import { tolerancePatterns } from '../../../systems/zookeeper/scenarios/quorum-patterns.ts';
import { zookeeper } from '../../../systems/zookeeper/system.ts';
import { builtInJob } from '../jobs/built-in-job.ts';
import { maelstromJob } from '../jobs/maelstrom-job.ts';
import { maelstromOptions } from '../jobs/maelstrom-options.ts';
import { jobRequest, mainJobArguments } from '../jobs/main-job.ts';
import { testJob, testOptions } from '../jobs/test-job.ts';
import {
  parsePlannedSizes,
  parseSizes,
  patternOptions,
  toleranceArguments,
} from '../jobs/tolerance-options.ts';
import { optionWords, parseRunOptions, runFlags, runOptions } from '../run-options.ts';
import type { Shell } from '../shell.ts';
import { sourceOf, withOwnServers } from '../systems.ts';
import { refuseOthers, type SeedOptions } from './seed-options.ts';

/** The plans that have the seed, each with its world. Without a hash the first one is meant. */
interface Candidates {
  readonly plans: readonly { readonly plan: Plan | undefined; readonly world: WorldName }[];
  readonly argumentsFor: ArgumentsFor;
}

/** `words`: the test file, or the arguments of a Maelstrom node. Rejects with a UsageError if no run has this seed. */
export async function seededPlan(
  seed: ParsedSeed,
  words: readonly string[],
  options: SeedOptions,
  shell: Shell,
): Promise<StoredPlan> {
  const { plans, argumentsFor } = await candidatesOf(seed, words, options, shell);
  const found = plans.flatMap(({ plan, world }) =>
    plan?.seed === seed.seed ? { plan, world } : [],
  );
  const fitting = found.find(({ plan }) => fitsSeed(plan, seed));
  const chosen = fitting ?? found[0];
  if (chosen === undefined) throw unknownSeed(seed, options);
  const { plan, world } = chosen;
  const mismatch = fitting
    ? undefined
    : `This code generates the plan ${printedSeed(nameOfPlan(plan, world))}, and not ${seed.seed}@${seed.hash}. ` +
      'Check out the commit of that run and give all its options, or replay its stored plan.json.';
  if (mismatch !== undefined) shell.progress.line(mismatch);
  const drawn = { world, mismatch };
  const source = await sourceOf(plan);
  return {
    path: seed.seed,
    plan,
    source,
    earlier: undefined,
    otherVersion: undefined,
    argumentsFor,
    drawn,
  };
}

async function candidatesOf(
  seed: ParsedSeed,
  words: readonly string[],
  given: SeedOptions,
  shell: Shell,
): Promise<Candidates> {
  const options = { ...given, seed: seed.root };
  const [file, ...more] = words;
  if (given.bin !== undefined) {
    refuseOthers(given, maelstromOptions, [], 'a node of Maelstrom');
    return await singleRun(seed, await maelstromJob(options, words, shell), shell);
  }
  if (given.tolerance !== undefined) {
    refuseOthers(given, patternOptions, words, '--tolerance');
    return await patternRun(given.tolerance, options, shell);
  }
  if (file !== undefined || given.connect !== undefined) {
    refuseOthers(given, testOptions, more, 'a test file or --connect');
    return await singleRun(seed, await testJob(file, options, shell), shell);
  }
  refuseOthers(given, { ...runFlags, ...runOptions }, [], "a run of Umpire's own servers");
  return await builtInRun(seed, options, shell);
}

/** The run has one workload and all faults, so its plan is drawn from its own seed. */
async function singleRun({ seed, hash }: ParsedSeed, job: Job, shell: Shell): Promise<Candidates> {
  const { request, world, testbed, argumentsFor } = job;
  if (request.workloads.length > 1 && hash === undefined) {
    throw new UsageError({
      code: 'workload-needed',
      what: `Several workloads have a run with the seed ${seed}.`,
      next: `Add --workload with one of these: ${request.workloads.join(', ')}.`,
    });
  }
  await enterWorldOf(testbed, world, [shell.out], request.running);
  const draw = async (workload: string): Promise<Candidates['plans'][number]> => ({
    plan: await planRun(
      { ...request, seed, maxRuns: 1 },
      workload,
      world,
      withTestbed(shell, testbed),
    ),
    world,
  });
  return { plans: await Promise.all(request.workloads.map(draw)), argumentsFor };
}

async function builtInRun(
  seed: ParsedSeed,
  options: SeedOptions,
  shell: Shell,
): Promise<Candidates> {
  const asked = parseRunOptions(options, faultKindsOf(zookeeper));
  const job = builtInJob(options, asked);
  const { id } = seed;
  if (isSingleRun(asked) || asked.system !== undefined) return await singleRun(seed, job, shell);
  if (id === undefined) throw unknownSeed(seed, options);
  if (!isListedId(id)) {
    // The random plans of the main job are those of a portfolio.
    const plan = await portfolioPlanWithId(asked, id, withTestbed(shell, job.testbed));
    const { argumentsFor } = builtInJob(options, { ...asked, world: 'simulation' });
    return { plans: [{ plan, world: 'simulation' }], argumentsFor };
  }
  const request = jobRequest(options, asked);
  const { workloads } = await (await withOwnServers(shell)).testbed.importEngine([]);
  // A plan for real servers is the same in all their worlds.
  const worlds =
    job.world === 'simulation'
      ? (['simulation', 'process'] as const)
      : (['process', 'simulation'] as const);
  const plans = worlds.map((world) => ({
    plan: listedPlan(
      request,
      { seed: seed.root, zoo: asked.zoo ?? [], workloads, world },
      seed.seed,
    ),
    world,
  }));
  return { plans, argumentsFor: mainJobArguments(options) };
}

async function patternRun(text: string, options: SeedOptions, shell: Shell): Promise<Candidates> {
  const { seed, zoo = [], world = 'simulation' } = parseRunOptions(options);
  const arePlans = options.plans === true;
  const sizes = arePlans ? parsePlannedSizes(text) : parseSizes(text);
  const { workloads } = await (await withOwnServers(shell)).testbed.importEngine([]);
  const plans = arePlans
    ? patternPlansOf(
        { worlds: [world], sizes, seed, zoo, workload: register, share: Infinity },
        world,
      )
    : sizes
        .flatMap((size) => ensemblesFor(tolerancePatterns(world, size), world))
        .map((ensemble) => tolerancePlan(ensemble, { seed, zoo, workloads, world }));
  return {
    plans: plans.map((plan) => ({ plan, world })),
    argumentsFor: toleranceArguments({ sizes, zoo }, arePlans),
  };
}

function unknownSeed({ seed, root, id }: ParsedSeed, options: SeedOptions): UsageError {
  const job = commandLine('run', optionWords({ ...options, seed: root }).join(' '));
  return new UsageError({
    code: 'unknown-seed',
    what: `No file or directory is called ${seed}, and no run has this seed.`,
    why:
      id === undefined
        ? `It may be the seed of a whole job. The seeds of its runs go on after a dash, as ${seed}-00a0 does.`
        : 'The job may have had other options, or other code.',
    next: `Copy the whole command that the failure printed, or run the job again: ${job}`,
  });
}
