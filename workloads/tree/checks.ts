/** Checks of the tree workload that the contract does not have. */
import type { Checker } from '../../src/checker/checker.ts';
import { Findings } from '../../src/checker/report.ts';
import { knownInApache } from '../../src/systems/zookeeper/checkers/known-bugs.ts';
import type { Evidence } from '../../src/systems/zookeeper/facts/evidence.ts';
import { checkSessionExpiry } from '../shared/checks/session-expiry.ts';
import type { OwnWatchesValue } from './own-watches.ts';
import { passingNodes } from './passing-nodes-checks.ts';

const permissions: Checker<Evidence> = {
  name: 'permissions',
  promise: 'a request without permission is refused',
  layer: 'contract',
  check(evidence) {
    const findings = new Findings();
    for (const { type, f, value, client, node, index, time } of evidence.history) {
      if (type !== 'ok' || f !== 'forbidden') continue;
      findings.looked++;
      const { answered } = value as { readonly answered: readonly string[] };
      if (answered.length === 0) continue;
      const isKnown = answered.every((request) => request === 'exists');
      findings.add({
        kind: 'permission-ignored',
        message:
          `server ${node} did not refuse ${answered.join(', ')} of client ${client}, who has no permission` +
          (isKnown ? knownInApache('exists without permission', evidence) : ''),
        entries: [index],
        time,
      });
    }
    // A short run may have no answer to any of them.
    return findings.looked === 0
      ? []
      : [findings.result('permissions', 'forbidden operations', 'All were refused')];
  },
};

const watchDelivery: Checker<Evidence> = {
  name: 'watch-delivery',
  promise: 'a client gets the event of a change before it can read the change',
  layer: 'contract',
  check({ history }) {
    const findings = new Findings();
    for (const { type, f, value, client, node, index, time } of history) {
      if (type !== 'ok' || f !== 'watch-all') continue;
      findings.looked++;
      const { missed } = value as { readonly missed: readonly string[] };
      if (missed.length === 0) continue;
      findings.add({
        kind: 'watch-not-fired',
        message: `client ${client} read the change of ${missed.join(', ')} from server ${node}, and its watches had not fired`,
        entries: [index],
        time,
      });
    }
    return findings.looked === 0
      ? []
      : [findings.result('watch-delivery', 'operations of watchers', 'Every event came in time')];
  },
};

const ownWatches: Checker<Evidence> = {
  name: 'own-watches',
  promise:
    'watches of every kind report the changes of their own client, also on later connections',
  layer: 'contract',
  check(evidence) {
    const findings = new Findings();
    for (const { type, f, value, client, node, index, time } of evidence.history) {
      if (type !== 'ok' || f !== 'own-watches') continue;
      findings.looked++;
      const { wrong } = value as OwnWatchesValue;
      if (wrong === undefined) continue;
      const { watch, change, due, events, hadOtherKinds = false } = wrong;
      findings.add({
        kind: 'wrong-events',
        message:
          `client ${client} watched ${watch} and caused ${change.type} ${change.path} on server ${node}: ` +
          `the watch reported ${listOf(events)}, and should report ${listOf(due)}` +
          (hadOtherKinds ? knownInApache('several kinds of watches on a node', evidence) : ''),
        entries: [index],
        time,
      });
    }
    return findings.looked === 0
      ? []
      : [
          findings.result(
            'own-watches',
            'operations that watch',
            'Every watch reported its events',
          ),
        ];
  },
};

const listOf = (events: readonly string[]): string => events.join(', ') || 'nothing';

const alone: Checker<Evidence> = {
  name: 'alone',
  promise:
    'a client that is alone in a part of the tree gets the answers that follow from its own requests',
  check({ history }) {
    const findings = new Findings();
    for (const { type, f, value, client, node, index, time } of history) {
      if (type !== 'ok' || (f !== 'alone' && f !== 'quota')) continue;
      const { wrong } = value as { readonly wrong?: readonly string[] };
      // The client could not reach any quota.
      if (wrong === undefined) continue;
      findings.looked++;
      if (wrong.length === 0) continue;
      findings.add({
        kind: 'wrong-answer',
        message: `server ${node} gave client ${client} a wrong answer to ${wrong.join('; ')}`,
        entries: [index],
        time,
      });
    }
    return findings.looked === 0
      ? []
      : [findings.result('alone', 'operations in own parts', 'Every answer was right')];
  },
};

const sessionExpiry: Checker<Evidence> = {
  name: 'session-expiry',
  promise: 'a session ends with its client, where a leader has the quiet for it',
  layer: 'contract',
  check: (evidence) => [checkSessionExpiry(evidence)],
};

export const treeCheckers = [
  permissions,
  alone,
  passingNodes,
  watchDelivery,
  ownWatches,
  sessionExpiry,
];
