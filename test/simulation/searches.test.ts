/** The searches of the main job. The job runs a slice of them, and `npm run long` runs all. */
import { expect, test } from 'vitest';
import { usualFaults } from '../../src/harness/generate/phase-table.ts';
import { checkRunnable } from '../../src/harness/run/plan-mistakes.ts';
import { formatPlan, parsePlan } from '../../src/harness/store/plan-file.ts';
import { listedPlan } from '../../src/main-job/list/job-list.ts';
import { generatedSlice, searchSlice } from '../../src/main-job/list/searched.ts';
import { engine } from '../../src/main-job/testbeds/engine.ts';
import { renderMarkdown } from '../../src/report/index.ts';
import { runSubtitle } from '../../src/report/render.ts';
import { planOf } from '../../src/systems/zookeeper/scenarios/job-scenario.ts';
import { briefScenario, plansIn } from '../support/harness/job-plans.ts';
import { outsidePromises } from '../support/setup/outside-promises.ts';
import { sized } from '../support/setup/size.ts';

const request = { nemesis: usualFaults };
const draw = { seed: '5eed', world: 'simulation', workloads: engine.workloads };
const run = (plan) =>
  engine.simulate({ plan: parsePlan(formatPlan(plan, null), 'plan'), keep: 'always' });
const searches = plansIn(searchSlice(request, draw));
const generated = plansIn(generatedSlice(request, draw));
const withSearch = (search) => ({ ...searches[0], search });

test.each(searches.map(({ search }) => search.name))(
  'the search %s passes',
  (name) => {
    const { result } = run(withSearch({ name, cases: sized(5, undefined) }));
    expect(result.sentence).toMatch(sized(/^5 cases .* passed/, /^All .* passed/));
  },
  3_600_000,
);

test('a searched server serves learners, although its oracle accepts one that does not', () => {
  const storyOf = (cases) =>
    run(withSearch({ name: 'storage/crash', cases })).recording.history[0].value.story;
  expect([1, 2, 3, 4, 5].flatMap(storyOf).join()).toContain('It serves a learner');
});

test.each([
  [{ name: 'client/lok' }, 'no search "client/lok"'],
  [{ name: 'client/lock', cases: 1, path: [] }, 'both'],
  [undefined, 'needs the property'],
])('a plan with the search %j is refused', (search, why) => {
  expect(() => checkRunnable(withSearch(search), engine.workloads.get('search'))).toThrow(
    expect.objectContaining({ why: expect.stringContaining(why) }),
  );
});

test('a path of other code is not a violation', () => {
  expect(run(withSearch({ name: 'client/lock', path: [9] })).result).toMatchObject({
    verdict: 'harness-error',
    sentence: expect.stringContaining('Choice 1 has no option 9'),
  });
});

test.each(['programs', 'election'])(
  'the search %s is no violation where it cannot begin',
  async (name) => {
    await Promise.resolve();
    expect(run(withSearch({ name, cases: 1 })).result).toMatchObject({
      verdict: 'harness-error',
      sentence: expect.stringContaining('cannot begin after an await'),
    });
  },
);

test('the reports of a search name it, and no number of servers, because each case has its own', async () => {
  const plan = generated.find(({ search }) => search.name === 'election');
  const { result } = await outsidePromises(() =>
    run({ ...plan, search: { ...plan.search, cases: 1 } }),
  );
  expect(runSubtitle({ result })).toBe('search · election · simulation');
  expect(renderMarkdown(result, 'server')).toContain('search in simulation, election, seed');
});

test('the searches are drawn again from their seeds', () => {
  for (const plan of [searches.at(-1), generated.at(-1)])
    expect(listedPlan(request, draw, plan.seed)).toEqual(plan);
});

test.each([...new Set(generated.map(({ search }) => search.name))])(
  'the search %s passes, and one seed gives one trace',
  async (name) => {
    const plan = withSearch({ name, cases: sized(10, 2000) });
    const [first, second] = await outsidePromises(() => [run(plan).result, run(plan).result]);
    expect(first.sentence).toMatch(/^[\d,]+ cases .* passed/);
    expect(second.traceHash).toBe(first.traceHash);
  },
  3_600_000,
);

test('a stored plan that names a retired search runs generated programs', async () => {
  const plan = withSearch({ name: 'client-pairs/requests', cases: 2 });
  expect((await outsidePromises(() => run(plan))).result.verdict).toBe('pass');
});

test.each([
  ['flush', 'TxnFlushed', 'ProposalReceived'],
  ['received', 'ProposalReceived', 'ClockTicked'],
])('a plan can hold back the item %s, which stops %s and not %s', (item, stopped, going) => {
  const when = { act: 'ProposalReceived', nth: 1 };
  const step = { fault: 'hold-back', target: 'reporter', atMs: 200, forMs: 550, when };
  const { result, recording } = run(planOf(briefScenario([{ ...step, params: { item } }]), draw));
  const [{ verified, healRequested, nodes }] = result.faults;
  const actsIn = (from, until) =>
    recording.events
      .get(nodes[0])
      .filter(({ time }) => from < time && time < until)
      .map(({ act }) => act);
  expect(actsIn(verified, healRequested)).toContain(going);
  expect(actsIn(verified, healRequested)).not.toContain(stopped);
  expect(actsIn(healRequested, healRequested + 5e7)).toContain(stopped);
});
