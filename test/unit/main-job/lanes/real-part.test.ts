/** The choice between containers and processes, with a testbed whose runs end as each test says. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { now } from '../../../../src/base/task.ts';
import { makeEngine } from '../../../../src/jobs/engine/engine.ts';
import { contextFor } from '../../../../src/jobs/engine/run-context.ts';
import { Lane } from '../../../../src/main-job/lanes/lane.ts';
import { runRealPart } from '../../../../src/main-job/lanes/real-part.ts';
import { register } from '../../../../workloads/register/workload.ts';
import { tolerance } from '../../../../workloads/tolerance/workload.ts';
import { observed, request } from './sample-job.ts';

function observedRun(plan, isFailed) {
  const details = plan.faults.map(({ params }) => observed(JSON.parse(params.pattern)));
  const result = isFailed
    ? { verdict: 'harness-error', sentence: 'the engine is gone', checks: [] }
    : { verdict: 'pass', checks: [{ checker: 'observed-groups', details }] };
  return { plan, result, recording: { history: [], workloadNs: [0, 1] } };
}

function fileJob({ runPlan }) {
  const engine = { ...makeEngine(new Map([[register.name, register]])), runPlan };
  const makeWorld = async (name) => ({ name, primitives: {}, stop: () => now({}) });
  return {
    request: { ...request, seed: '7', workloads: [register.name], nemesis: [] },
    world: 'process',
    testbed: { importEngine: async () => engine, makeWorld },
  };
}

async function run(
  endings,
  { why, asked, deadlineMs = Infinity, toleranceFailsIn, hasFile, model, events = [] } = {},
) {
  const worlds = [];
  function nextRun(plan, world) {
    worlds.push(world);
    const ending = endings.shift() ?? 'pass';
    if (ending === 'throws') throw new Error(ending);
    const [verdict, endNs] = ending === 'no start' ? ['violation', 0] : [ending, 1];
    const recording = { workloadNs: [0, endNs], history: [] };
    return { plan, result: { verdict, sentence: ending }, recording };
  }
  const engine = {
    workloads: new Map([[tolerance.name, tolerance]]),
    runPlan(plan, world, _workload, { onStopped = (judge) => judge() }, done) {
      const isTolerance = plan.workload === tolerance.name;
      const outcome = isTolerance
        ? observedRun(plan, world === toleranceFailsIn)
        : nextRun(plan, world);
      const note = (what) => events.push(`${what} ${isTolerance ? 'tolerance' : 'listed'}`);
      let operations = 0;
      const start = () => {
        note('start');
        operations++;
      };
      const judge = () => {
        note('judge');
        done(outcome);
      };
      const stop = () => {
        note('stop');
        onStopped(judge);
      };
      note('begin');
      setTimeout(start, 4500);
      setTimeout(stop, isTolerance ? 50_000 : 30_000);
      return () => ({ operations, faults: [], leftMs: 0 });
    },
  };
  const testbed = {
    importEngine: async () => engine,
    makeWorld: async (name) => name,
    whyNoContainers: async () => why,
  };
  const lines = [];
  const progress = { update() {}, line: (text) => lines.push(text) };
  const lane = new Lane('real servers', contextFor(testbed, { progress }), deadlineMs);
  const listed = [
    {
      scenario: { name: 'locks, counters, registration', model },
      plan: {
        cluster: { nodes: 3 },
        knobs: { timeLimitMs: 1 },
        faults: [],
        final: { timeoutMs: 1 },
      },
    },
  ];
  const alone = (act) => {
    worlds.push('alone');
    return act();
  };
  const testFile = hasFile && fileJob(engine);
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const [part] = await Promise.all([
    runRealPart({ request, listed, driven: [], testFile, lane, alone }, asked),
    vi.advanceTimersByTimeAsync(600_000),
  ]);
  const verdicts = part.runs.map(({ result }) => result.verdict);
  return {
    worlds,
    verdicts,
    ofFile: part.fileRuns.map(({ plan, result }) => `${plan.seed} ${result.verdict}`),
    setAside: part.setAside.length,
    notes: part.notes.join(' '),
    leftOut: lane.leftOut,
    lines,
    whyNoContainers: part.whyNoContainers,
  };
}

test('uses containers if they work, and processes with the reason if there are none', async () => {
  expect(await run([])).toMatchObject({ worlds: ['container'], notes: '' });
  const notes = 'Real servers run as processes instead of containers: no engine';
  expect(await run([], { why: 'no engine' })).toMatchObject({
    worlds: ['process'],
    notes,
    lines: [notes],
    whyNoContainers: 'no engine',
  });
});

test('a test file runs in its own world, and its failure is not put down to the containers', async () => {
  const { worlds, verdicts, ofFile } = await run(['pass', 'harness-error'], { hasFile: true });
  expect(worlds).toMatchObject(['container', { name: 'process' }]);
  expect({ verdicts, ofFile }).toEqual({ verdicts: ['pass'], ofFile: ['7-0000 harness-error'] });
});

test.each(['throws', 'no start', 'harness-error'])(
  'goes on with processes after: %s',
  async (ending) => {
    const notes = expect.stringContaining(`containers failed: ${ending}`);
    expect(await run([ending])).toMatchObject({
      worlds: ['container', 'process'],
      verdicts: ['pass'],
      notes,
    });
  },
);

test('an engine that fails late leads to processes, unless a violation was found', async () => {
  const late = { toleranceFailsIn: 'container' };
  expect(await run([], late)).toMatchObject({ worlds: ['container', 'process'], setAside: 3 });
  expect(await run(['violation'], late)).toMatchObject({
    worlds: ['container'],
    verdicts: ['violation', 'harness-error', 'harness-error'],
  });
});

test('a run with busy clients has the host to itself', async () => {
  const events = [];
  await run([], { events });
  expect(events.slice(0, 4)).toEqual([
    'begin listed',
    'start listed',
    'stop listed',
    'judge listed',
  ]);
});

test('runs from models overlap, start in turn, and are judged when the servers of all have stopped', async () => {
  const events = [];
  await run([], { events, model: { name: 'CAP', compare: () => [] } });
  expect(events).toEqual([
    ...['begin tolerance', 'begin tolerance', 'start tolerance', 'start tolerance', 'begin listed'],
    ...['start listed', 'stop listed', 'stop tolerance', 'stop tolerance'],
    ...['judge listed', 'judge tolerance', 'judge tolerance'],
  ]);
});

test('a server that starts nowhere is a violation, and a named world has no fallback', async () => {
  expect((await run(['no start', 'no start'])).verdicts).toEqual(['violation']);
  expect((await run(['harness-error'], { asked: 'container' })).verdicts).toEqual([
    'harness-error',
  ]);
});

test('repeats only an unknown run, once and without the simulation, and says why', async () => {
  expect(await run(['unknown'])).toMatchObject({
    worlds: ['container', 'alone', 'container'],
    verdicts: ['pass'],
    setAside: 1,
    notes: expect.stringMatching(/^Repeated .*\. unknown$/),
    lines: expect.arrayContaining([expect.stringMatching(/is repeated: .*\. unknown$/)]),
  });
  expect((await run(['unknown', 'unknown'])).verdicts).toEqual(['unknown']);
  expect((await run(['not-exercised'])).verdicts).toEqual(['not-exercised']);
});

test('names the work that the budget leaves out', async () => {
  const leftOut = ['locks, counters, registration', 'tolerance'];
  expect(await run([], { deadlineMs: 0 })).toMatchObject({ worlds: [], leftOut });
});
