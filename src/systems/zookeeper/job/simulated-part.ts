/** The simulated part of the main job, on all cores: self-check, plans and patterns of the models, the grid, the portfolio. */

import { formatCount } from '../../../base/counted.ts';
import type { ModelRun } from '../../../harness/judge/job-result.ts';
import type { Plan } from '../../../harness/plan/plan.ts';
import { openPool } from '../../../harness/runner/context.ts';
import { Meter } from '../../../harness/runner/meter.ts';
import { runAll } from '../../../harness/runner/run-all.ts';
import {
  type CheckedItem,
  type SelfCheckRuns,
  selfCheck,
} from '../../../harness/runner/self-check.ts';
import { type NumberedTask, portfolioPlansOf } from '../../../harness/runner/series.ts';
import type { PortfolioTally } from '../../../harness/runner/tally.ts';
import { portfolioRun, Tally } from '../../../harness/runner/tally.ts';
import type { Observation } from '../../../harness/tolerance/observation.ts';
import {
  compareWithModel,
  isOfGroup,
  type JobRequest,
  type ScenarioPlan,
} from '../scenarios/job-scenario.ts';
import { morePlans, type SimulatedList } from './default-plans.ts';
import { jobEnsembles, PORTFOLIO_RUNS } from './job-list.ts';
import type { Lane } from './lane.ts';
import type { Slice } from './searched.ts';
import { type Ensemble, observe } from './tolerance.ts';

type Listed = Pick<ScenarioPlan, 'plan'> & Partial<ScenarioPlan>;

export interface SimulatedPart {
  readonly checked: readonly CheckedItem[];
  readonly branches: Slice;
  readonly tally: PortfolioTally;
  readonly modelRuns: readonly ModelRun[];
  readonly observations: readonly Observation[];
}

/** The self-check takes as long as this many runs. */
const SELF_CHECK_WEIGHT = 30;
const BEHAVIOUR_WEIGHT = 0.2;
const SEARCH_WEIGHT = 0.4;

/** The job's report shows the steps of these runs. Of the behaviours it shows the first walk and the duel. */
function isCompared({ scenario, plan }: Listed, place: number): boolean {
  if (plan.behaviour === undefined) return scenario?.model !== undefined;
  return place === 0 || isOfGroup('duel', plan.seed);
}

/** `checks` is undefined if the job has no self-check. */
export async function runSimulatedPart(
  request: JobRequest,
  list: SimulatedList,
  checks: SelfCheckRuns | undefined,
  lane: Lane,
): Promise<SimulatedPart> {
  const { aimed, lockstep, grid, searches, branches, random } = list;
  const ensembles = jobEnsembles(request, 'simulation');
  const isWhole = request.isFromModel !== true;
  const listedRuns = aimed.length + ensembles.length + (isWhole ? grid.length + PORTFOLIO_RUNS : 0);
  const weight =
    listedRuns +
    BEHAVIOUR_WEIGHT * lockstep.length +
    SEARCH_WEIGHT * (searches.count + branches.count) +
    (checks === undefined ? 0 : SELF_CHECK_WEIGHT);
  const meter = new Meter(lane.context, weight, isWhole ? request.budgetMs : 0);
  const { context } = meter;
  const { progress } = context;
  const { isTwice } = await portfolioPlansOf(request, context);
  const pool = await openPool(context, request.zoo);
  const tally = new Tally(request.workloads);
  const modelRuns: ModelRun[] = [];
  let observations: readonly Observation[] = [];
  let checked: readonly CheckedItem[] = [];
  let begun = 0;

  /** Yields the numbers up to `count` while the lane has time, and notes those that it leaves out. */
  function* numbers(part: string, count: number, each = 1): Generator<number> {
    const total = Number.isFinite(count) ? ` of ${count}` : '';
    let next = 0;
    for (; next < count && !lane.isOver; next++) {
      meter.step(each);
      progress.update(`${part}, ${formatCount(next + 1)}${total}`);
      yield next;
    }
    if (next < count && total !== '') lane.leftOut.push(`${part} (${count - next}${total})`);
  }

  const simulate = (part: string, count: number, listedAt: (place: number) => Listed, each = 1) =>
    lane.timed(part, async (): Promise<void> => {
      function* tasks(): Generator<NumberedTask & { readonly listed: Listed }> {
        for (const place of numbers(part, count, each)) {
          const [index, listed] = [begun++, listedAt(place)];
          const keep = index === 0 || isCompared(listed, place) ? 'always' : 'unless-pass';
          yield { index, listed, plan: listed.plan, keep, isTwice: isTwice(index) };
        }
      }
      for await (const run of runAll(tasks(), { world: 'simulation', pool }, context)) {
        const { task, result, recording } = run;
        const { index, listed } = task;
        tally.add(portfolioRun(index, run));
        context.onResult?.(result);
        if (recording === undefined) continue;
        if (listed.scenario && task.keep === 'always')
          modelRuns.push(...compareWithModel(listed.scenario, { ...run, recording }));
        if (index === 0 || result.verdict !== 'pass') tally.keep({ ...run, index, recording });
      }
    });

  try {
    if (checks !== undefined) {
      meter.step(SELF_CHECK_WEIGHT);
      checked = (await lane.timed('self-check', () => selfCheck(checks, pool, context))).items;
      for (const { name, passed, text } of checked) {
        if (passed) progress.detail?.(`✓ self-check ${name}: ${text}`);
        else progress.line(`✕ self-check ${name}: ${text}`);
      }
    }
    const first = isWhole ? 'mixed and model plans' : 'model plans';
    await simulate(first, aimed.length, (index) => aimed[index] as Listed);
    const behaviourAt = (index: number): Listed => (lockstep[index] as () => Listed)();
    await simulate('behaviours in lockstep', lockstep.length, behaviourAt, BEHAVIOUR_WEIGHT);
    function* inTime(): Generator<Ensemble> {
      for (const place of numbers('tolerance', ensembles.length))
        yield ensembles[place] as Ensemble;
    }
    observations = await lane.timed('tolerance', () =>
      observe(inTime(), request, { world: 'simulation', pool }, context, (run) => {
        // Of these runs only the failures count among those of the job.
        const index = begun++;
        tally.add(portfolioRun(index, run));
        tally.keep({ ...run, index });
        context.onResult?.(run.result);
      }),
    );
    if (isWhole) {
      await simulate('workloads × faults', grid.length, (index) => ({
        plan: (grid[index] as SimulatedList['grid'][number])(),
      }));
      for (const [part, { count, planAt }] of Object.entries({ searches, branches }))
        await simulate(part, count, (index) => ({ plan: planAt(index) as Plan }), SEARCH_WEIGHT);
      await simulate('random plans', PORTFOLIO_RUNS, () => ({ plan: random.next().value }));
      const more = morePlans(list);
      if (request.budgetMs !== undefined && !lane.isOver)
        await simulate('more plans', Number.POSITIVE_INFINITY, () => ({ plan: more.next().value }));
    }
  } catch (error) {
    if (!context.signal.aborted) throw error;
  } finally {
    await pool.close();
  }
  return {
    checked,
    tally: tally.close({ coverage: 0, planned: begun }),
    branches,
    modelRuns,
    observations,
  };
}
