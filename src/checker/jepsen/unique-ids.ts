/** No id is given twice. Jepsen: checker/unique-ids. */

import type { Operation } from '../history.ts';
import { admit } from '../input/admit.ts';
import { Findings } from '../report.ts';
import type { CheckResult } from '../verdict.ts';
import { inClauses } from '../wording.ts';
import { endOf, factsOf, isOk, nameOf, operationText } from './elements.ts';

/** Checks that no two operations of the kind `f` return the same id. */
export function checkUniqueIds(operations: readonly Operation[], f = 'generate'): CheckResult {
  return admit('unique-ids', operations, (own) => judgeUniqueIds(own, f), { generate: f });
}

function judgeUniqueIds(operations: readonly Operation[], f = 'generate'): CheckResult {
  const findings = new Findings();
  const first = new Map<string, Operation>();
  for (const operation of operations) {
    if (operation.f !== f || !isOk(operation)) continue;
    findings.looked++;
    const id = nameOf(operation.completion?.value);
    const before = first.get(id);
    if (before === undefined) {
      first.set(id, operation);
      continue;
    }
    const [one, other] = [before, operation].sort((a, b) => endOf(a) - endOf(b)) as [
      Operation,
      Operation,
    ];
    findings.add({
      ...factsOf(other),
      entries: [...factsOf(before).entries, ...factsOf(operation).entries],
      kind: 'id-twice',
      ...inClauses(
        `the id ${id} was returned twice`,
        `: ${operationText(one)}`,
        `, and ${operationText(other)}`,
      ),
    });
  }
  return findings.result('unique-ids', 'ids', 'No id was returned twice');
}
