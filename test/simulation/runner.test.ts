/** The parallel runner as a library: with a module of the user's, and without the command line. */

import { beforeAll, describe, expect, test } from 'vitest';
import { bundleServer } from '../../src/build/bundle.ts';
import type { Engine } from '../../src/jobs/engine/engine.ts';
import { contextFor, openPool } from '../../src/jobs/engine/run-context.ts';
import { simulationTestbed, type Testbed } from '../../src/jobs/engine/testbed.ts';
import { WorkerPool } from '../../src/jobs/engine/worker-pool.ts';
import { planRun } from '../../src/jobs/plans/plan-run.ts';
import { plansOf } from '../../src/jobs/plans/portfolio.ts';
import { portfolioSeries, seriesOf, workloadsOf } from '../../src/jobs/plans/series.ts';
import { carryOut } from '../../src/jobs/runs/carry-out.ts';
import { judgeMany, type ManyRuns } from '../../src/jobs/runs/many-runs.ts';
import { runAll } from '../../src/jobs/runs/run-all.ts';
import { judgePortfolio, runMany, runSeries } from '../../src/jobs/runs/run-series.ts';
import type { KeptRun } from '../../src/jobs/runs/tally.ts';
import type { OwnFunctions } from '../support/harness/own-engine.ts';
import { timeless } from '../support/harness/timeless.ts';

const request = {
  seed: '5eed',
  workloads: ['own-counter'],
  nemesis: ['kill', 'partition-one'],
  namedFaults: ['kill', 'partition-one'],
  concurrency: 3,
  timeLimitMs: 2_000,
};
let file = '';
let testbed: Testbed;

beforeAll(async () => {
  file = await bundleServer({ entryPoint: 'test/support/harness/own-engine.ts' });
  testbed = simulationTestbed(file);
});

describe('many runs', () => {
  test('on all cores, each fault alone and then swarms, each of them twice', async () => {
    const context = contextFor(testbed, { commit: 'abc' });
    const pool = await openPool(context, [], 2);
    const budget = { budgetMs: Number.POSITIVE_INFINITY, maxRuns: 5, twicePerMille: 1000 };
    const asked = { ...request, ...budget };
    const series = portfolioSeries(plansOf(asked, await workloadsOf(asked, context)));
    const tally = await runSeries(series, asked, { world: 'simulation', pool }, context);
    await pool.close();
    expect(tally).toMatchObject({ runs: 5, ranTwice: 5, missingRuns: 0 });
    expect(tally.nondeterministic).toEqual([]);
    for (const { workload, commit, verdict } of tally.results) {
      expect({ workload, commit }).toEqual({ workload: 'own-counter', commit: 'abc' });
      expect(verdict).not.toMatch(/violation|harness-error/);
    }
    const alone = tally.results.filter(({ nemesis }) => nemesis.length === 1);
    expect(new Set(alone.map(({ nemesis }) => nemesis[0]))).toEqual(new Set(request.nemesis));
  });

  test('split over machines, are the same runs with the same result', async () => {
    const context = contextFor(testbed);
    const whole = { ...request, nemesis: ['kill'], timeLimitMs: 300, maxRuns: 3, twicePerMille: 0 };
    const alone = await runMany(whole, 'simulation', context);
    const shards: ManyRuns[] = [];
    for (const index of [1, 0]) {
      const shard = { index, count: 2 };
      shards.push(await runMany({ ...whole, shard }, 'simulation', context));
    }
    expect(shards.map(({ results }) => results.length)).toEqual([1, 2]);
    const runs = shards.flatMap(({ portfolio = [] }) => portfolio);
    const kept = shards.flatMap(({ kept: own }) => own as KeptRun[]);
    const merged = await judgePortfolio(whole, runs, kept, context);
    expect(timeless(merged)).toEqual(timeless(alone));
    // A run that two machines did counts once, and a missing one is missed.
    const others = await judgePortfolio(whole, [...runs.slice(1), ...runs.slice(1)], [], context);
    expect(others.results).toHaveLength(2);
    expect(judgeMany(others)).toMatchObject({
      verdict: 'unknown',
      reasons: ['1 of the 3 runs are missing.'],
    });
  });

  test('are judged together', async () => {
    const many = await runMany(request, 'simulation', contextFor(testbed));
    expect(many.results).toHaveLength(2);
    expect(judgeMany(many)).toMatchObject({ isNondeterministic: false });
    const [first] = many.results;
    if (first === undefined) throw new Error('no run');
    const broken = { ...first, verdict: 'violation', sentence: 'A write was lost.' } as const;
    const { verdict, reasons } = judgeMany({ ...many, results: [...many.results, broken] });
    expect(verdict).toBe('violation');
    expect(reasons[0]).toMatch(
      /^A write was lost\. \(own-counter, simulation, seed 5eed-00@\w{6}\)$/,
    );
  });
});

describe('runAll', () => {
  const planFor = (workload, timeLimitMs = 300) =>
    planRun({ ...request, nemesis: [], timeLimitMs }, workload, 'simulation', contextFor(testbed));
  const all = async (plans, options) => {
    const runs = [];
    const tasks = plans.map((plan, place) => ({ plan, place }));
    for await (const run of runAll(tasks, { world: 'simulation', ...options }, contextFor(testbed)))
      runs.push(run);
    return runs;
  };

  test('returns the runs in the order of their plans, although a short one ends first', async () => {
    const plans = [await planFor('own-counter', 20_000), await planFor('own-counter')];
    const runs = await all(plans, { workers: 2 });
    expect(runs.map(({ task }) => task.place)).toEqual([0, 1]);
    expect(runs[0].operations).toBeGreaterThan(runs[1].operations);
  });

  test('stops with its caller, also in the middle of an endless run', async () => {
    const [good, endless] = [await planFor('own-counter'), await planFor('endless-checker')];
    let taken = 0;
    function* tasks() {
      for (;;) yield { plan: taken++ === 0 ? good : endless };
    }
    for await (const run of runAll(
      tasks(),
      { world: 'simulation', workers: 2 },
      contextFor(testbed),
    )) {
      expect(run.plan).toBe(good);
      break;
    }
    expect(taken).toBe(2);
  });

  test('ends a run at its time limit', async () => {
    const [late] = await all([await planFor('endless-checker')], { limitMs: 500 });
    expect(late.result.verdict).toBe('harness-error');
    expect(late.result.sentence).toContain('did not finish within 1 second.');
  });

  test('reports a run that kills its worker, and goes on with a new worker', async () => {
    const plans = [await planFor('fatal-checker'), await planFor('own-counter')];
    const [lost, next] = (await all(plans, { workers: 1 })).map(({ result }) => result);
    expect(lost).toMatchObject({ verdict: 'harness-error', workload: 'fatal-checker' });
    expect(lost.sentence).toContain('a worker exited with code 7');
    expect(next.verdict).toBe('pass');
  });
});

describe('required workloads', () => {
  const workloads = ['own-counter', 'counter-2', 'counter-3', 'counter-4'];
  const named = { ...request, workloads, nemesis: ['kill'], timeLimitMs: 300, twicePerMille: 0 };
  const required = { ...named, areWorkloadsRequired: true };

  test('all run, although fewer plans would try each fault', async () => {
    const { results } = await runMany(required, 'simulation', contextFor(testbed));
    expect(new Set(results.map(({ workload }) => workload))).toEqual(new Set(workloads));
  });

  test.each(['simulation', 'process'])('need enough runs in the world %s', async (world) => {
    const asked = { ...required, maxRuns: 1 };
    await expect(seriesOf(asked, world, contextFor(testbed))).rejects.toMatchObject({
      code: 'too-few-runs',
      advice: expect.stringMatching(/^Use --runs \d+, or choose fewer/),
    });
  });

  test('a pass names the default workloads that did not run', async () => {
    const many = await runMany({ ...named, maxRuns: 3 }, 'simulation', contextFor(testbed));
    const idle = workloads.filter((name) => many.results.every((one) => one.workload !== name));
    expect(judgeMany(many)).toMatchObject({ verdict: 'pass', reasons: [] });
    expect(judgeMany(many).others).toContain(`These workloads did not run: ${idle}.`);
  });
});

describe('one run', () => {
  test('gives one trace in a worker and here', async () => {
    const context = contextFor(testbed);
    const plan = await planRun(request, 'own-counter', 'simulation', context);
    const { result } = await carryOut(plan, 'simulation', context);
    const { engine } = (await import(file)) as { readonly engine: Engine };
    expect(result.traceHash).toMatch(/^[0-9a-f]+$/);
    expect(engine.simulate({ plan, keep: 'never' }).result.traceHash).toBe(result.traceHash);
  });

  test('ends as unknown when it is interrupted', async () => {
    const controller = new AbortController();
    const context = contextFor(testbed, { signal: controller.signal });
    const plan = await planRun(request, 'own-counter', 'simulation', context);
    const running = carryOut(plan, 'simulation', context);
    controller.abort();
    expect((await running).result).toMatchObject({ verdict: 'unknown', world: 'simulation' });
  });

  test('needs more than a module on real servers', async () => {
    const planned = planRun(request, 'own-counter', 'process', contextFor(testbed));
    await expect(planned).rejects.toMatchObject({ code: 'no-real-servers' });
  });
});

describe('workers', () => {
  test('leave cores to other work, and take them back after it', async () => {
    const pool = new WorkerPool<OwnFunctions>({ file, size: 2 });
    const order = [];
    const count = (name) => pool.call('countTo', 1).then(() => order.push(name));
    // Both workers have started, so a call that is not held back would end first.
    await Promise.all([pool.call('countTo', 1), pool.call('countTo', 1)]);
    const ending = new AbortController();
    let held: Promise<unknown> | undefined;
    await pool.sparing(1, async () => {
      await count('beside');
      pool.call('neverReturn', undefined, undefined, ending.signal).catch(() => {});
      held = count('held');
      const other = new WorkerPool<OwnFunctions>({ file, size: 1 });
      await other.call('countTo', 1);
      await other.close();
      order.push('work');
    });
    await held;
    ending.abort();
    await pool.close();
    expect(order).toEqual(['beside', 'work', 'held']);
  });

  test('return, report progress and throw', async () => {
    const pool = new WorkerPool<OwnFunctions>({ file, size: 1 });
    const reached: number[] = [];
    const counted = pool.call('countTo', 4, (progress: number) => reached.push(progress));
    const failed = pool.call('fail', 'too far');
    expect(await counted).toBe(4);
    expect(reached).toEqual([1, 2, 3]);
    await expect(failed).rejects.toThrow(new RangeError('too far'));
    expect(await pool.call('countTo', 1)).toBe(1);
    const late = pool.call('neverReturn', undefined);
    await Promise.all([pool.close(), expect(late).rejects.toThrow('the workers were stopped')]);
    await expect(pool.call('countTo', 1)).rejects.toThrow('the workers were stopped');
  });
});
