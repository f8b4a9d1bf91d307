/** Plants one mutant, and runs those plans of the main job that reach its site. */
import { fork } from 'node:child_process';
import { describeMutation, type MutationText, mutantId } from '../../src/build/mutation.ts';
import type { RunResult } from '../../src/harness/interfaces/result.ts';
import type { Plan } from '../../src/harness/plan/plan.ts';
import { bundleOnce } from '../../src/harness/support/bundles.ts';
import { HarnessError } from '../../src/harness/support/harness-error.ts';
import type { RunContext } from '../../src/jobs/engine/run-context.ts';
import type { BugSearch } from '../../src/jobs/runs/bug-search.ts';
import { searchForReal } from '../../src/main-job/list/real-search.ts';
import type { ProbedRun } from './reach.ts';
import type { Site } from './sites.ts';

/**
 * - `found`: a run ended as a violation or a harness error, threw, did not end, or needed gigabytes.
 * - `unnoticed`: the events or effects of a run changed, and no checker objected.
 * - `same-traces`: runs reached the site, and all their events and effects stayed the same.
 * - `not-reached`: no run executed the statement or the condition, or compared equal values at the bound.
 * - `passed-for-real`: real servers passed. Their runs have no trace to compare.
 * - `undecided`: a run of real servers neither passed nor failed.
 */
export type Fate =
  'found' | 'unnoticed' | 'same-traces' | 'not-reached' | 'passed-for-real' | 'undecided';

export interface Hunted {
  readonly fate: Fate;
  readonly runs: number;
  /** The sentence and the seed of the run that found it. */
  readonly sentence?: string;
  readonly seed?: string;
}

export interface MutantRow extends Hunted, MutationText {
  readonly id: string;
  /** True if a run without faults finds it too. */
  readonly isObvious: boolean;
}

export interface HuntTask {
  /** The engine with the mutant. */
  readonly engineFile: string;
  /** With the trace and the duration that they have on the unchanged code. */
  readonly runs: readonly (Pick<ProbedRun, 'plan'> & Pick<RunResult, 'traceHash' | 'durationMs'>)[];
}

const HUNT = 'tools/mutants/hunt-main.ts';

export const isNoticedBy = ({ outcome }: BugSearch): boolean =>
  outcome !== 'missed' && outcome !== 'undecided';

export function withoutFaults(plan: Plan): Plan {
  const { missing: _, crashes: __, ...final } = plan.final;
  return { ...plan, faults: [], final };
}

/** `runs` and `calm` are those runs of the unchanged code that reach the site: the job's, and one without faults. */
export async function huntSimulated(
  site: Site,
  runs: readonly ProbedRun[],
  calm: readonly ProbedRun[],
  context: RunContext,
): Promise<MutantRow> {
  const id = mutantId(site);
  const hunted = await repeatWith(id, runs, context);
  const isObvious =
    hunted.fate === 'found' && (await repeatWith(id, calm, context)).fate === 'found';
  return { id, ...describeMutation(site), ...hunted, isObvious };
}

async function repeatWith(
  id: string,
  base: readonly ProbedRun[],
  { testbed, signal }: RunContext,
): Promise<Hunted> {
  if (base.length === 0) return { fate: 'not-reached', runs: 0 };
  const task: HuntTask = {
    engineFile: await testbed.engineFile([id]),
    runs: base.map(({ plan, result: { traceHash, durationMs } }) => ({
      plan,
      traceHash,
      durationMs,
    })),
  };
  const program = await bundleOnce({ name: 'hunt', entryPoint: HUNT });
  const child = fork(program, { execArgv: [], signal, killSignal: 'SIGKILL' });
  try {
    return await new Promise<Hunted>((resolve, reject) => {
      child.once('message', resolve).on('error', reject);
      child.once('exit', (code, killedBy) => {
        const what = `The process that tried ${id} ended with ${killedBy ?? code}.`;
        reject(new HarnessError('mutant-unmeasured', what, 'Start again with the same seed.'));
      });
      child.send(task);
    });
  } finally {
    child.kill('SIGKILL');
  }
}

export async function huntForReal(
  site: Site,
  plans: readonly Plan[],
  context: RunContext,
): Promise<MutantRow> {
  const id = mutantId(site);
  const row = { id, ...describeMutation(site), isObvious: false };
  try {
    const { outcome, runs, sentence, seed } = await searchForReal([id], plans, context);
    if (outcome === 'missed') return { ...row, fate: 'passed-for-real', runs };
    if (outcome === 'undecided') return { ...row, fate: 'undecided', runs, sentence };
    const calmPlans = plans.filter(({ workload }) => workload === 'mixed').map(withoutFaults);
    const calm = await searchForReal([id], calmPlans, context);
    return { ...row, fate: 'found', runs, sentence, seed, isObvious: isNoticedBy(calm) };
  } catch (error) {
    // Some files of the runtime serve only the embedded server.
    if (!(error instanceof HarnessError && error.why?.endsWith('is not in the bundle')))
      throw error;
    return { ...row, fate: 'not-reached', runs: 0 };
  }
}
