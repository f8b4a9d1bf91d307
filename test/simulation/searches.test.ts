/** The searches and the branches of the main job. The job runs a slice of them, and `npm run long` runs all. */
import { describe, expect, test } from 'vitest';
import { usualFaults } from '../../src/harness/nemesis/faults.ts';
import { checkRunnable } from '../../src/harness/run/plan-mistakes.ts';
import { formatPlan, parsePlan } from '../../src/harness/store/plan-file.ts';
import { listedPlan } from '../../src/main-job/list/job-list.ts';
import {
  branchSlice,
  judgeSearches,
  plansIn,
  searchSlice,
} from '../../src/main-job/list/searched.ts';
import { engine } from '../../src/main-job/testbeds/engine.ts';
import { sized } from '../support/setup/size.ts';

const request = { nemesis: usualFaults };
const draw = { seed: '5eed', world: 'simulation', workloads: engine.workloads };
const run = (plan) =>
  engine.simulate({ plan: parsePlan(formatPlan(plan, null), 'plan'), keep: 'always' });
const searches = plansIn(searchSlice(request, draw));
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
  [undefined, 'needs the member'],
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

describe('the branches', () => {
  const slice = branchSlice(request, draw);
  const all = [];
  while (slice.planAt(all.length) !== undefined) all.push(slice.planAt(all.length));
  const at = (pair, kind, item) =>
    all.find(({ faults }) => {
      const { branch, params, target, ...fault } = faults.at(-1);
      return (
        branch === pair && fault.kind === kind && params.item === item && target.pick === 'reporter'
      );
    });

  test('begin with each pair once, also those of healing and reconfiguring servers', () => {
    const pairs = plansIn(slice).map(({ faults }) => faults.at(-1).branch);
    expect(pairs.toSorted()).toEqual(
      [...new Set(all.map(({ faults }) => faults.at(-1).branch))].sort(),
    );
    expect(pairs).toContain('SnapshotInstalled while observing and healing');
    expect(pairs).toContain('MembersActivated while leading and reconfiguring');
    expect(pairs).toContain('Truncated while following and synchronizing');
  });

  test('and the searches are drawn again from their seeds', () => {
    for (const plan of [all.at(-1), searches.at(-1)])
      expect(listedPlan(request, draw, plan.seed)).toEqual(plan);
  });

  test('repeat their trunk up to the event, and the victim takes no further step', () => {
    const plan = at('SnapshotInstalled while observing and healing', 'power-loss');
    const { result, recording } = run(plan);
    const { requested, healed, nodes } = result.faults.at(1);
    const prefixOf = ({ events }) =>
      [...events.values()].flat().filter(({ time }) => time <= requested);
    const { trunkSeed, ...trunk } = { ...plan, faults: plan.faults.slice(0, -1) };
    expect(prefixOf(recording)).toEqual(prefixOf(run({ ...trunk, seed: trunkSeed }).recording));
    const own = recording.events.get(nodes[0]).filter(({ time }) => time < healed);
    expect(own.find(({ act }) => act === 'SnapshotInstalled').time).toBe(requested);
    expect(own.at(-1).time).toBe(requested);

    const { unreached } = judgeSearches([result], slice);
    expect(unreached).toHaveLength(slice.count - 1);
    expect(unreached).not.toContain(plan.faults.at(-1).branch);
  });

  test.each([
    ['flush', 'TxnFlushed', 'ProposalReceived'],
    ['received', 'ProposalReceived', 'ClockTicked'],
  ])('can hold back the item %s, which stops %s and not %s', (item, stopped, going) => {
    const plan = at('ProposalReceived while following', 'hold-back', item);
    const when = { act: 'ProposalReceived', nth: 1 };
    const { result, recording } = run({
      ...plan,
      faults: [{ ...plan.faults.at(-1), when, heal: { after: 550 } }],
    });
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

  test('pass', () => {
    for (const plan of sized(all.slice(-8), all)) {
      const { verdict, sentence } = run(plan).result;
      expect(['pass', 'not-exercised'], `${plan.seed}: ${sentence}`).toContain(verdict);
    }
  }, 3_600_000);
});
