import { expect, test } from 'vitest';
import { purge } from '../../../../../src/systems/zookeeper/checkers/purge.ts';

const tick = { act: 'ClockTicked', incarnation: 1, time: 10e9 };
const taken = (time) => ({ ...tick, act: 'SnapshotTaken', time });
const synced = (mode) => ({ ...tick, act: 'SyncReceived', args: { mode } });
const five = [1n, 2n, 3n, 4n, 5n];

function check(kept, events = [], retainedSnapshots = 1) {
  const files = { snapshots: [1n, 2n, 3n], removedSnapshots: 1, reachedZxid: 9n, ...kept };
  return purge.check({
    isSimulated: true,
    plan: { cluster: { purgeIntervalMs: 1000, retainedSnapshots } },
    disks: new Map([[1, { kept: files }]]),
    events: new Map([[1, [...events, tick]]]),
  });
}

test.each([
  [{}, [], 1, undefined],
  [{ snapshots: [1n], removedSnapshots: 0 }, [], 1, undefined],
  [{ snapshots: [2n, 3n] }, [], 1, 'left 2 of the 3 snapshots that it has to keep'],
  [{}, [], 5, 'left 3 of the 5 snapshots that it has to keep'],
  [
    { reachedZxid: 1n },
    [synced('DIFF')],
    1,
    'kept the snapshot 0x1, but not the log that continues it after 0x1',
  ],
  [{ snapshots: five }, [taken(7e9)], 1, 'left 5 snapshots instead of 3'],
  [{ snapshots: five }, [taken(9e9)], 1, undefined],
])('the files after a purge are judged: case %#', (kept, events, retained, problem) => {
  const [{ anomalies }] = check(kept, events, retained);
  expect(anomalies[0]?.message).toBe(problem && `the purge of server 1 ${problem}`);
});

test.each([synced('SNAP'), synced('TRUNC'), { ...tick, incarnation: 2 }])(
  'a server that removed files for another reason is not judged: case %#',
  (event) => {
    expect(check({ reachedZxid: 1n }, [event])).toEqual([]);
  },
);
