/** The main job's plans in which several learners need a snapshot at once. */
import { expect, test } from 'vitest';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import { aimedRuns } from '../../src/main-job/list/job-list.ts';
import { engine } from '../../src/main-job/testbeds/engine.ts';

const draw = { seed: '1', workloads: engine.workloads, world: 'simulation' };
const plansOf = (...nemesis) =>
  aimedRuns({ seed: '1', nemesis, maxRuns: 0 }, draw)
    .map(({ plan }) => plan)
    .filter(({ seed }) => seed.startsWith('1-008'));

test.each([0, 1])('plan %i commits during snapshots, and stalls one of them', (index) => {
  const plan = plansOf('kill', 'partition-one')[index];
  const settings = { now: () => 0, commit: null };
  const { result, recording } = runSimulated(plan, engine.workloads.get('tree'), settings);
  expect(result.verdict, result.sentence).toBe('pass');
  const joined = result.checks.find(({ checker }) => checker === 'joined-learners');
  expect(joined.summary).toMatch(/^No server lost its leader unless a fault was active/);
  const events = [...recording.events.values()].flat();
  const timesOf = (name, own = recording.events.get(1)) =>
    own.filter(({ act }) => act === name).map(({ time }) => time);
  const transfers = [...recording.events.values()].flatMap((own) =>
    timesOf('SnapshotInstalled', own).map((end) => ({
      begin: timesOf('SyncReceived', own).findLast((time) => time < end),
      end,
    })),
  );
  const meanwhile = timesOf('ProposalCommitted', events).filter((time) =>
    transfers.some(({ begin, end }) => begin < time && time < end),
  );
  expect(meanwhile.length).toBeGreaterThan(10);
  const { applied } = result.faults.find(({ kind }) => kind === 'partition-one');
  const begin = timesOf('SyncReceived').findLast((time) => time <= applied);
  const end = timesOf('SnapshotInstalled').find((time) => time > begin);
  expect(end - applied).toBeGreaterThan(0.5e9);
});

test('the plans have only the faults of the request', () => {
  expect(plansOf('partition-one')).toEqual([]);
  const kinds = plansOf('kill').flatMap(({ faults }) => faults.map(({ kind }) => kind));
  expect([...new Set(kinds)]).toEqual(['kill']);
});
