/** The simulated part of the main job, on all cores: self-check, plans and patterns of the models, the grid, the portfolio. */

import type { ModelRun } from '../../../harness/judge/job-result.ts';
import { openPool } from '../../../harness/runner/context.ts';
import { portfolioPlansOf } from '../../../harness/runner/jobs.ts';
import {
  type CheckedItem,
  type SelfCheckRuns,
  selfCheck,
} from '../../../harness/runner/self-check.ts';
import type { PortfolioTally } from '../../../harness/runner/tally.ts';
import { portfolioRun, Tally } from '../../../harness/runner/tally.ts';
import { compareWithModel, type JobRequest, type ListedRun } from '../scenarios/listed-run.ts';
import type { Observation } from '../scenarios/tolerance/index.ts';
import type { SimulatedList } from './default-plans.ts';
import { PORTFOLIO_RUNS, SIMULATED_SIZES, simulatedPatterns } from './job-list.ts';
import type { Lane } from './lane.ts';

export interface SimulatedPart {
  readonly checked: readonly CheckedItem[];
  readonly tally: PortfolioTally;
  readonly modelRuns: readonly ModelRun[];
  readonly observations: readonly Observation[];
}

/** `checks` is undefined if the job has no self-check. */
export async function runSimulatedPart(
  request: JobRequest,
  { aimed, grid, random }: SimulatedList,
  checks: SelfCheckRuns | undefined,
  lane: Lane,
): Promise<SimulatedPart> {
  const { context } = lane;
  const { progress, commit } = context;
  const { isTwice } = await portfolioPlansOf(request, context);
  const pool = await openPool(context, request.zoo);
  const tally = new Tally(request.workloads);
  const modelRuns: ModelRun[][] = [];
  const observations: (readonly Observation[])[] = [];
  let checked: readonly CheckedItem[] = [];
  let begun = 0;

  /** Begins the tasks in the order of their numbers, so that the number of cores changes no result. */
  const each = (
    part: string,
    count: number,
    task: (index: number) => Promise<void>,
  ): Promise<void> =>
    lane.timed(part, async () => {
      const total = Number.isFinite(count) ? ` of ${count}` : '';
      let next = 0;
      const work = async (): Promise<void> => {
        while (next < count && !lane.isOver) {
          progress.update(
            `simulation: ${part}, ${next + 1}${total}, ${tally.violations} violations`,
          );
          await task(next++);
        }
      };
      await Promise.all(Array.from({ length: pool.size }, work));
      if (next < count && total !== '') lane.leftOut.push(`${part} (${count - next}${total})`);
    });

  const simulate = async (listed: ListedRun): Promise<void> => {
    const index = begun++;
    const { plan, model } = listed;
    const isShown = index === 0;
    const keep = isShown || model !== undefined ? 'always' : 'unless-pass';
    const run = await pool.call('simulate', { plan, commit, keep, isTwice: isTwice(index) });
    const { result, recording } = run;
    tally.add(portfolioRun(index, run));
    if (recording === undefined) return;
    modelRuns[index] = compareWithModel(listed, { plan, result, recording });
    if (isShown || result.verdict !== 'pass') tally.keep({ index, plan, result, recording });
  };

  try {
    if (checks !== undefined) {
      checked = (await lane.timed('self-check', () => selfCheck(checks, pool, context))).items;
      for (const { name, passed, text } of checked) {
        progress.line(`${passed ? '✓' : '✕'} self-check ${name}: ${text}`);
      }
    }
    const first = request.isFromModel === true ? 'model plans' : 'mixed and model plans';
    await each(first, aimed.length, (index) => simulate(aimed[index] as ListedRun));
    const patterns = SIMULATED_SIZES.flatMap((size) =>
      simulatedPatterns(request, size).map((pattern, index) => ({ pattern, label: `${index}` })),
    );
    await each('tolerance', patterns.length, async (index) => {
      const task = { patterns: patterns.slice(index, index + 1), seed: request.seed };
      observations[index] = await pool.call('observe', task);
    });
    if (request.isFromModel !== true) {
      await each('workloads × faults', grid.length, async (index) => {
        const plan = grid[index]?.();
        if (plan !== undefined) await simulate({ plan });
      });
      const simulateNext = (): Promise<void> => simulate({ plan: random.next().value });
      await each('random plans', PORTFOLIO_RUNS, simulateNext);
      if (request.budgetMs !== undefined && !lane.isOver) {
        await each('more random plans', Number.POSITIVE_INFINITY, simulateNext);
      }
    }
  } catch (error) {
    if (!context.signal.aborted) throw error;
  } finally {
    await pool.close();
  }
  return {
    checked,
    tally: tally.close({ coverage: 0, planned: begun }),
    modelRuns: modelRuns.flat(),
    observations: observations.flat(),
  };
}
