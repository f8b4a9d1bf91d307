/** `echo`: the reply has the value of the request. */

import { isSameValue, shownValue } from '../../../checker/history/values.ts';
import { Findings, formatTime } from '../../../checker/report.ts';
import { judging } from '../checks/operations.ts';
import { nodeName } from '../params.ts';
import type { Definition } from './definition.ts';

const sameValue = judging('echo', 'a node sends back what it was sent', (operations, { plan }) => {
  const findings = new Findings();
  for (const { invoke, completion } of operations) {
    if (completion?.type !== 'ok') continue;
    findings.looked++;
    if (isSameValue(invoke.value, completion.value)) continue;
    const { value, node = 0, time } = completion;
    findings.add({
      kind: 'other-value',
      message:
        `${nodeName(node, plan.workloadParams)} replied to echo ${shownValue(invoke.value)} with ${shownValue(value)} ` +
        `at ${formatTime(time)}`,
      entries: [invoke.index, completion.index],
      time,
    });
  }
  return findings.result('echo', 'replies', 'Every value came back');
});

export const echo: Definition = {
  name: 'echo',
  title: 'A node sends back what it was sent',
  draw: (prng) => () => ({ f: 'echo', value: `Please echo ${prng.int(0, 127)}` }),
  operations: {
    echo: { request: ({ value }) => ({ type: 'echo', echo: value }), value: ({ echo }) => echo },
  },
  owed: ['echo'],
  checkers: () => [sameValue],
};
