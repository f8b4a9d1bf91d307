/** Planted bugs that harm no data: a server that gives a false reason, or passes a limit that the plan has lowered. */
import { expect, test } from 'vitest';
import { planOf } from '../../src/systems/zookeeper/scenarios/job-scenario.ts';
import { briefScenario } from '../support/harness/job-plans.ts';
import { simulatorWith, workloads } from '../support/planted/patched-engine.ts';

const cut = { fault: 'partition-one', target: 'follower', atMs: 100, forMs: 1500 };
const limits = { peerCreditBytes: 200, snapshotFlushBytes: 100, snapCount: 10 };
const plan = planOf(briefScenario([cut], limits), { seed: '1', workloads, world: 'simulation' });
const inCore = (name, find, replacement) => ({
  file: `src/server/core/${name}.ts`,
  find,
  replacement,
});
const SILENCE = 'if (connection.isPaused || now <= connection.deadlineMs) continue;';
const complaintsOf = (patches, checker) =>
  simulatorWith(patches)(plan, true)
    .result.checks.filter((check) => check.checker === checker)
    .flatMap(({ anomalies }) => anomalies.map(({ message }) => message));

test('the plan passes without a bug', () => {
  expect(simulatorWith([])(plan, true).result.verdict).toBe('pass');
});

test.each([
  [
    'true-reasons',
    /because the client was silent for \d+ ms, but that reason was false/,
    inCore('clients/client-port', SILENCE, 'if (now % 3 !== 0) continue;'),
  ],
  [
    'true-reasons',
    /without a reason, while it served/,
    inCore(
      'clients/client-port',
      SILENCE,
      'if (now % 3 === 0) this.#table.close(connection); continue;',
    ),
  ],
  [
    'kept-limits',
    /although peerCreditBytes is 200/,
    inCore('zab/packet-connection', '< this.#thresholds.peerCreditBytes', '< 1e6'),
  ],
  [
    'kept-limits',
    /although snapshotFlushBytes is 100/,
    inCore('storage/snapshots', '< directories.thresholds.snapshotFlushBytes', '< 1e6'),
  ],
])('%s says %s', (checker, sentence, patch) => {
  expect(complaintsOf([patch], checker)).toContainEqual(expect.stringMatching(sentence));
});
