/** An application with several processes, on a service that its test file defines in full. */
import { expect, test } from 'vitest';
import { planSimulator, simulatorOf, withoutIdleTime } from '../../support/programs/test-files.ts';
import { JOBS } from '../../support/stacks/run.ts';

async function runOf(workload: string, nemesis: string[] = []) {
  const run = await simulatorOf(JOBS, nemesis, workload, withoutIdleTime);
  return run('1', { nodes: 1, concurrency: 4, timeLimitMs: 3000, isNemesisChosen: true });
}

const victimsOf = ({ faults }) =>
  Object.fromEntries(faults.filter((one) => one.verified).map(({ kind, nodes }) => [kind, nodes]));

test('each process gets its own faults, and only the serving one gets clients', async () => {
  const { plan } = await runOf('correct', ['web-kill', 'worker-kill', 'worker-pause']);
  const { result, recording } = await (await planSimulator(JOBS, 'correct'))(plan);
  expect(result.verdict).toBe('pass');
  const worker = [expect.toBeOneOf([2, 3])];
  expect(victimsOf(result)).toMatchObject({
    'web-kill': [1],
    'worker-kill': expect.arrayContaining(worker),
    'worker-pause': expect.arrayContaining(worker),
  });
  const served = recording.history.filter(({ type }) => type === 'ok').map(({ node }) => node);
  expect(new Set(served)).toEqual(new Set([1]));
});

test('a kill of a worker shows a job that it has dropped too early', async () => {
  const { plan } = await runOf('drops-first', ['worker-kill']);
  const { result, recording } = await (await planSimulator(JOBS, 'drops-first'))(plan);
  expect(result.sentence).toContain('Acknowledged write lost');
  expect(recording.messageTrace.queries.at(-1)).toMatch(/ 2 \(worker\) → queue-1 {2}DROP \d+/);
});

test.each([
  ['crashes', /^Crash: \w+ 2 \(worker\) crashed .* the worker is broken/],
  ['crashing-child', /^Crash: \w+ 1 crashed .* a background command .* the worker is broken/],
  ['failing-script', / 3 \(greet\) exited during startup: exit code 3/],
])('the exit in %s is reported', async (workload, sentence) => {
  expect((await runOf(workload)).result.sentence).toMatch(sentence);
});

test('a scheduled process runs again and again, and its faults wait for a run', async () => {
  const { result } = await runOf('scheduled', ['sweep-kill']);
  expect(result.verdict).toBe('pass');
  expect(victimsOf(result)).toEqual({ 'sweep-kill': [2] });
});

test("a service's own fault and its clock faults are verified", async () => {
  const names = ['queue-refuse', 'queue-clock-bump', 'queue-clock-rate', 'queue-clock-strobe'];
  const { result } = await runOf('correct', names);
  expect(result.verdict).toBe('pass');
  expect(Object.keys(victimsOf(result)).toSorted()).toEqual(names.toSorted());
});

test("a service's own fault shows an error that the application hides", async () => {
  const { result } = await runOf('hides-errors', ['queue-refuse']);
  expect(result.sentence).toContain('Acknowledged write lost');
});

test('faults, requests and queries reach the leader of several servers', async () => {
  const { result } = await runOf('elected', ['queue-kill', 'queue-partition']);
  expect(result.verdict).toBe('pass');
  expect(result.faults.map(({ evidence }) => evidence)).toEqual(
    expect.arrayContaining([
      'queue-3 dead',
      expect.stringMatching(/^link queue-3→queue blocked, .* link queue-2→queue-3 blocked$/),
    ]),
  );
});

test.each([
  ['wrong-parser', 'harness-error', '`yield* readLine()` with the star'],
  ['wrong-rows', 'harness-error', '`query` of the service must return columns and rows'],
  ['no-trial', 'harness-error', 'has `heal`, but no `trial`'],
  ['silent-start', 'not-exercised', '`start` of the fault returned undefined'],
])('the mistake %s in a service is named', async (workload, verdict, text) => {
  const { result } = await runOf(workload, ['queue-refuse']);
  expect(result).toMatchObject({ verdict, sentence: expect.stringContaining(text) });
});
