/** Each search of the client finds a model-planted bug, so none of them passes for nothing. */
import { expect, test } from 'vitest';
import { usualFaults } from '../../src/harness/generate/phase-table.ts';
import { shrinkPlan } from '../../src/harness/shrink/shrink.ts';
import { searchSlice } from '../../src/main-job/list/searched.ts';
import { patchesOf, zooEntries } from '../../src/systems/zookeeper/zoo.ts';
import { plansIn } from '../support/harness/job-plans.ts';
import { simulatorWith, workloads } from '../support/planted/patched-engine.ts';

const plans = plansIn(
  searchSlice({ nemesis: usualFaults }, { seed: '1', world: 'simulation', workloads }),
);
const ofZoo = (id) => patchesOf(zooEntries([id]));
const inRecipe = (name, find, replacement) => [
  { file: `src/client/core/recipes/${name}.ts`, find, replacement },
];

const bugs = {
  'one-shot-watch': ofZoo('watches-not-set-again'),
  'watched-node': ofZoo('watch-left-after-read'),
  providers: ofZoo('state-confirmed-before-event-is-seen'),
  group: ofZoo('member-data-not-watched'),
  // This bug was not planted: the search found it.
  registration: inRecipe('registration', 'removeOwn(zk, path, true)', 'removeOwn(zk, path)'),
  'kept-registration': ofZoo('registration-not-renewed'),
  lock: ofZoo('interrupted-cleanup-counts-as-done'),
  'read-write-lock': ofZoo('reader-overtakes-waiting-writer'),
  semaphore: ofZoo('own-lease-not-counted'),
  election: ofZoo('leader-write-checks-wrong-node'),
  failover: ofZoo('earlier-breadcrumb-taken-for-own'),
  barrier: inRecipe(
    'barrier',
    "if (event.type === 'session') throw sessionEnded(path);",
    'return true;',
  ),
  'double-barrier': ofZoo('barrier-left-after-one-member'),
  counter: ofZoo('increment-asked-again'),
  queue: ofZoo('take-asked-again'),
  'sequential-ids': inRecipe('unique-id', "!hasCode(error, 'ConnectionLoss') && ", ''),
  segments: inRecipe('segment', 'String(last), stat.version', 'String(last)'),
  'large-watches': ofZoo('watches-in-one-request'),
  snowflake: ofZoo('worker-id-reused'),
};

test.each(plans.filter(({ search }) => search.name.startsWith('client/')))(
  'the search $search.name finds its bug',
  (plan) => {
    const { result } = simulatorWith(bugs[plan.search.name.slice('client/'.length)])(plan, true);
    expect(result.sentence).toMatch(/^Client broken: /);
  },
);

test('a failed search is shrunk to one case with the fault that it needs', () => {
  const simulate = simulatorWith(bugs.counter);
  const fails = (plan) =>
    [simulate(plan, true)].find(({ result }) => result.verdict === 'violation');
  const pairs = { ...plans[0], search: { name: 'client-pairs/counter', cases: 1000 } };
  const { plan } = shrinkPlan(pairs, fails(pairs), fails, () => true);
  expect(fails(plan).history[0].value).toMatchObject({
    cases: 1,
    faults: [expect.stringContaining('the reply to setData')],
  });
});

test('no event is lost if the connection breaks between two requests that set watches again', () => {
  const find = 'this.#requests.awaited?.xid !== Xid.setWatches';
  const unfixed = simulatorWith([
    { file: 'src/client/core/session-machine.ts', find, replacement: 'true' },
  ]);
  const name = 'client-pairs/one-shot-watch';
  const { failure, path } = unfixed({ ...plans[0], search: { name, cases: 3000 } }, true).history[0]
    .value;
  expect(failure).toContain('Its watch gave no event');
  expect(simulatorWith([])({ ...plans[0], search: { name, path } }, true).result.verdict).toBe(
    'pass',
  );
});
