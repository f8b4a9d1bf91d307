/** Nodes that are modules, and the assertions in them. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { simulate } from '../../../src/harness/world/programs/simulate.ts';
import { judgeMany } from '../../../src/jobs/runs/many-runs.ts';
import { goalsReached } from '../../../src/jobs/runs/tally.ts';
import { toldOf } from '../../support/harness/told.ts';
import { planSimulator, simulatorOf } from '../../support/programs/test-files.ts';
import { written } from '../../support/programs/written.ts';

const FILE = join(import.meta.dirname, '../../support/programs/modules/umpire.mjs');

async function runOf(name, nemesis = [], options = {}) {
  const sizes = { nodes: 1, concurrency: 1, timeLimitMs: 2000, file: FILE };
  const { plan } = await (await simulatorOf(FILE, nemesis, name))('1', { ...sizes, ...options });
  return await (await planSimulator(FILE, name))(plan);
}

test('a module gets its id and its calls, errors keep their class, and it survives kills', async () => {
  const { result } = await runOf('plain', ['kill', 'sigterm', 'pause'], { timeLimitMs: 6000 });
  expect(result.sentence).toMatch(/^\d checks, 0 violations/);
  expect(result.faults.map(({ kind }) => kind)).toEqual(
    expect.arrayContaining(['kill', 'sigterm']),
  );
  expect(result.counts.add.fail).toBeGreaterThan(0);
});

test('the history names the class and the line of an error, and the log has its stack once', async () => {
  const { recording } = await runOf('throws');
  const ends = (f) => recording.history.find((one) => one.f === f && one.type !== 'invoke');
  expect(ends('overdraw')).toMatchObject({
    ...{ type: 'info', error: 'E_OVERDRAWN' },
    reason: 'Overdrawn at counter.ts:40',
  });
  expect(ends('refuse')).toMatchObject({ type: 'fail', error: 'not now' });
  expect(recording.output.filter(({ text }) => text.startsWith('overdraw threw'))).toHaveLength(1);
});

test('NaN is stored as an answer', async () => {
  const { recording } = await runOf('nan');
  expect(recording.problems).toEqual([]);
  expect(recording.history.find(({ type }) => type === 'ok')).toMatchObject({ value: 'NaN' });
});

test.each([
  ['misspelt', /^The run proves nothing: .*exports no operation ad\. It has: add, /],
  [
    'assert',
    /^Assertion broken: always\("the list is short"\) is false on node 1 at .* \(counter.ts:20\) · {"count":5}/,
  ],
  ['negative', /^Assertion broken: unreachable\("a negative value"\) is reached on node 1/],
  ['lag', /^\d checks, 0 violations/],
  ['impatient', /^Acknowledged write lost/],
  ['settles', /^\d checks, 0 violations/],
  ['loses', /^Acknowledged write lost: 1 of /],
])('the workload %s ends as it should', async (name, sentence) => {
  expect(toldOf((await runOf(name)).result)).toMatch(sentence);
});

test('a call that never ends is found, also if another node is killed later', async () => {
  const { plan } = await (await simulatorOf(FILE, ['kill'], 'hangs'))('1', {
    nodes: 2,
    file: FILE,
  });
  const faults = [{ ...plan.faults[0], target: { nodes: [2] } }];
  const { result } = await (await planSimulator(FILE, 'hangs'))({ ...plan, faults });
  expect(result.faults).toMatchObject([{ kind: 'kill', nodes: [2] }]);
  expect(result.sentence).toMatch(/^Unavailable: a call of hang to node 1/);
});

test('goals that no run has reached are listed, and only mustReach requires them', async () => {
  const [short, long] = [await runOf('slow'), await runOf('plain')];
  const NEVER = 'these goals of the program were never reached: "the list is huge"';
  expect(short.result.reasons).toContain(`${NEVER}, "the list has grown"`);
  const results = [short.result, long.result];
  const goals = goalsReached(results, ['slow', 'plain']).filter(({ name }) =>
    name.includes('the list'),
  );
  const empty = { kept: [], selfCheck: [], nondeterministic: [], otherReasons: [] };
  expect(judgeMany({ ...empty, results, goals, isInterrupted: false })).toMatchObject({
    verdict: 'pass',
    others: [NEVER],
  });
  const { result } = await runOf('required');
  expect(result.verdict).toBe('not-exercised');
  expect(result.reasons).toEqual([
    'never reached: assertion "the list is huge"',
    'never reached: assertion "misspelt" (no assertion with this message has run)',
  ]);
});

test('a broken assertion fails a script of simulate', async () => {
  const source = join(import.meta.dirname, '../../../src/assertions/assertions.ts');
  const file = written(
    `import { always } from '${source}';\nalways(false, 'it holds');`,
    'app.mjs',
  );
  const run = simulate({}, async (sim) => {
    sim.spawn(file);
    await sim.sleep(100);
  });
  await expect(run).rejects.toThrow('always("it holds") is false on n1 (app.mjs:2)');
});
