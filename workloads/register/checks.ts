/** Registers: linearizable over writes and quorum reads. ZooKeeper's contract covers the plain reads. */

import { checkersOf } from '../../src/checker/checker.ts';
import type { Operation } from '../../src/checker/history.ts';
import { type Call, callOf } from '../../src/checker/models/model.ts';
import { casRegisterModel } from '../../src/checker/models/register.ts';
import { field } from '../../src/checker/report.ts';
import type { CheckResult } from '../../src/checker/verdict.ts';
import { checkFinalReads } from '../../src/systems/zookeeper/contract/rules/final-reads.ts';
import { checkReturnedReads } from '../../src/systems/zookeeper/contract/rules/returned-reads.ts';
import type { Evidence } from '../../src/systems/zookeeper/facts/evidence.ts';
import type { ServerEvidence } from '../../src/systems/zookeeper/facts/server-evidence.ts';
import {
  hinted,
  linearizability,
  type WorkloadCheckOptions,
} from '../shared/checks/linearizability.ts';
import { promises } from '../shared/checks/promises.ts';
import { withOperations } from '../shared/checks/with-operations.ts';

export const registerCheckers = checkersOf<Evidence>(
  {
    linearizability: promises.linearizability,
    'returned-reads': "a client returns its server's response, not an older response",
    'final-reads': promises['final-reads'],
  },
  (evidence) => checkRegisterWorkload(evidence),
);

export function checkRegisterWorkload(
  evidence: ServerEvidence,
  options: WorkloadCheckOptions = {},
): readonly CheckResult[] {
  return withOperations(evidence, (operations) => [
    linearizability(
      operations.filter(({ f }) => f === 'write' || f === 'cas' || f === 'read'),
      casRegisterModel({ init: null, failedCas: 'no-effect' }),
      registerCall,
      options,
    ),
    ...(evidence.sessions === undefined ? [] : [checkReturnedReads(operations, evidence.sessions)]),
    checkFinalReads(operations, { nodes: evidence.disks.keys() }),
  ]);
}

/** A read's answer has more fields than the value, so take only the value. */
const registerCall = hinted((operation: Operation): Call => {
  const call = callOf(operation);
  return call.f === 'read' && call.outcome === 'ok'
    ? { ...call, output: field(call.output, 'value') }
    : call;
});
