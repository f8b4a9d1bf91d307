/** The list of the main job in its two sizes. No plan of it runs here. */
import { expect, test } from 'vitest';
import { defaultRequest } from '../../../../src/cli/shared/stored/kill-matrix.ts';
import { SimulatedList } from '../../../../src/main-job/list/default-plans.ts';
import { jobEnsembles, realList } from '../../../../src/main-job/list/job-list.ts';
import { engine } from '../../../../src/main-job/testbeds/engine.ts';

const { workloads } = engine;
const namesOf = (runs) => runs.map(({ part }) => part.name);
const drawn = (runs, name) =>
  runs.filter(({ part }) => part.name === name).map(({ draw }) => draw().plan);
const shortOf = (seed, more = {}) =>
  new SimulatedList({ ...defaultRequest(seed), ...more }, workloads).short;

test('the parts take turns, and the random plans begin', () => {
  const turn = [
    ...Array(4).fill('random plans'),
    ...['programs and runtime', 'searches', 'model plans', 'behaviours in lockstep'],
    ...['tolerance', 'scenarios'],
  ];
  expect(namesOf(shortOf('1')).slice(0, 20)).toEqual([...turn, ...turn]);
});

test('every short job has both models, and 3 against 4 servers', () => {
  for (const seed of ['1', '2', '3']) {
    const short = shortOf(seed);
    const [walk, duel] = drawn(short, 'behaviours in lockstep');
    expect([walk.behaviour.title, duel.behaviour.model]).toEqual(['a random walk of ZAB', 'paxos']);
    for (const name of ['model plans', 'tolerance'])
      expect(new Set(drawn(short, name).map(({ cluster }) => cluster.nodes))).toEqual(
        new Set([3, 4]),
      );
    const request = { ...defaultRequest(seed), isShort: true };
    const { listed, driven } = realList(request, workloads);
    expect(listed.map(({ plan }) => [plan.workload, plan.cluster.nodes])).toEqual([
      ['mixed', 3],
      ['register', 4],
    ]);
    expect(driven.map(({ plan }) => plan.behaviour.model)).toEqual(['zab', 'paxos']);
    const crashes = jobEnsembles(request, 'container').flatMap(({ patterns }) =>
      patterns.map(({ size, crashed }) => `${crashed.length} of ${size}`),
    );
    expect(crashes).toEqual(['1 of 3', '2 of 3', '1 of 4', '2 of 4']);
  }
});

test('successive short jobs cover the searches', () => {
  const seen = new Set();
  for (let seed = 1; seed <= 12; seed++)
    for (const { search } of drawn(shortOf(`${seed}`), 'searches')) seen.add(search.name);
  expect(seen.size).toBeGreaterThan(20);
});

test('every short job has generated programs, and each search of the runtime', () => {
  const names = drawn(shortOf('1'), 'programs and runtime').map(({ search }) => search.name);
  expect(new Set(names)).toEqual(
    new Set([
      ...['programs', 'runtime/programs', 'runtime/files', 'runtime/sockets', 'runtime/timers'],
      ...['client/sockets', 'client/timers', 'client/recipes', 'election'],
    ]),
  );
});

test('the full job has every other search once', () => {
  const list = new SimulatedList(defaultRequest('1'), workloads);
  const rest = list.rest();
  const searches = drawn([...list.short, ...rest], 'searches').map(({ search }) => search.name);
  const others = [...workloads.get('search').searches].filter(([, { isOnSite }]) => !isOnSite);
  expect(searches.sort()).toEqual(others.map(([name]) => name).sort());
  const added = new Set(namesOf(rest).filter((name) => !namesOf(list.short).includes(name)));
  expect(added).toEqual(new Set(['mixed workloads']));
});

test('the full job ends with the pairs of workload and family that no other run has verified', () => {
  const list = new SimulatedList(defaultRequest('1'), workloads);
  const planned = (results) => list.completing(results).map(({ draw }) => draw().plan);
  const all = planned([]);
  const ofLock = all.filter(({ workload }) => workload === 'lock');
  const verified = ofLock.map((plan) => engine.simulate({ plan, keep: 'never' }).result);
  expect(ofLock).not.toEqual([]);
  expect(planned(verified)).toEqual(all.filter((plan) => !ofLock.includes(plan)));
});

test('the full job ends with more plans for a goal that its runs have missed', () => {
  const goal = 'transfer of a snapshot broke off';
  const aiming = (count) => {
    const result = { workload: 'lock', faults: [], goals: [{ name: goal, count }] };
    const list = new SimulatedList(defaultRequest('1'), workloads);
    return drawn(list.completing([result]), 'more plans').map(({ goals }) => goals);
  };
  expect(aiming(1)).toEqual([]);
  expect(aiming(0).length).toBeGreaterThanOrEqual(5);
  expect(new Set(aiming(0).flat())).toEqual(new Set([goal]));
});

test('a short job has each fault that the user names', () => {
  const nemesis = ['kill', 'pause', 'partition-one', 'partition-halves', 'clock-bump'];
  const grid = drawn(shortOf('1', { nemesis, isNemesisChosen: true }), 'workloads × faults');
  const kinds = grid.flatMap(({ faults }) => faults.map(({ kind }) => kind));
  expect(new Set(kinds)).toEqual(new Set(nemesis));
});
