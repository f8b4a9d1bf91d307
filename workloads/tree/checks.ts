/** Checks of the tree workload that need its history. The contract judges all its requests and watches. */

import type { Checker } from '../../src/checker/checker.ts';
import { clientOf, Findings, field } from '../../src/checker/report.ts';
import { inClauses } from '../../src/checker/wording.ts';
import { checkReturnedErrors } from '../../src/systems/zookeeper/contract/rules/returned-reads.ts';
import type { Evidence } from '../../src/systems/zookeeper/facts/evidence.ts';
import { checkSessionExpiry } from '../shared/checks/session-expiry.ts';

const returnedErrors: Checker<Evidence> = {
  name: 'returned-errors',
  promise: 'a client throws the error that the server returned, including for a multi',
  layer: 'contract',
  check: ({ history, sessions = [] }) =>
    [checkReturnedErrors(history, sessions)].filter(({ looked }) => looked > 0),
};

/** The clients of such runs listed wrong answers, requests that were not refused, and missed events in these fields. */
const storedFindings = ['wrong', 'answered', 'missed'];

const alone: Checker<Evidence> = {
  name: 'alone',
  promise: 'in a stored run with a version 1 journal, no client recorded a wrong response',
  check({ history }) {
    const findings = new Findings();
    for (const entry of history) {
      const { type, f, value, index, time } = entry;
      const noted = storedFindings.map((name) => field(value, name)).find(Boolean);
      if (type !== 'ok' || noted === undefined) continue;
      findings.looked++;
      if (Array.isArray(noted) && noted.length === 0) continue;
      const wording = inClauses(
        `${clientOf(entry)} recorded a wrong response in ${f}`,
        `: ${JSON.stringify(value)}`,
      );
      findings.add({ kind: 'wrong-answer', ...wording, entries: [index], time });
    }
    return findings.looked === 0
      ? []
      : [findings.result('alone', 'self-checking operations', 'Every response was correct')];
  },
};

const sessionExpiry: Checker<Evidence> = {
  name: 'session-expiry',
  promise: 'the session of a dead client expires if a leader is stable for long enough',
  layer: 'contract',
  check: (evidence) => [checkSessionExpiry(evidence)],
};

export const treeCheckers = [returnedErrors, alone, sessionExpiry];
