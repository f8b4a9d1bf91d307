/** `--availability`: so many of all requests must succeed. */

import { formatCount } from '../../../base/counted.ts';
import { Findings } from '../../../checker/report.ts';
import { inClauses } from '../../../checker/wording.ts';
import { judging } from './operations.ts';

/** `share`: from 0 to 1. */
export const successShare = (share: number) =>
  judging('success-share', 'enough of the requests succeed', (operations) => {
    const findings = new Findings();
    findings.looked = operations.length;
    const failed = operations.filter(({ completion }) => completion?.type !== 'ok');
    const [first] = failed;
    const succeeded = operations.length - failed.length;
    if (first !== undefined && succeeded < share * operations.length) {
      findings.add({
        kind: 'too-few-succeeded',
        ...inClauses(
          `${formatCount(succeeded)} of ${formatCount(operations.length)} requests succeeded, and not the share of ${share}`,
          `; the first that did not was ${first.f}, with the error ${first.completion?.error ?? 'timeout'}`,
        ),
        entries: failed.slice(0, 20).map(({ invoke }) => invoke.index),
        time: first.invoke.time,
      });
    }
    return findings.result('success-share', 'requests', 'Enough requests succeeded');
  });
