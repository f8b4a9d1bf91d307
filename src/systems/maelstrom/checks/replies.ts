/** Validates every reply that a node sent to a client. */

import type { Checker } from '../../../checker/checker.ts';
import { Findings, formatTime } from '../../../checker/report.ts';
import { inClauses } from '../../../checker/wording.ts';
import type { Evidence } from '../../../harness/interfaces/evidence.ts';
import type { Body } from '../node/message.ts';
import { excerpt, isClientName } from '../protocol/parse-message.ts';
import { replyProblem, type WorkloadName } from '../protocol/requests.ts';
import type { JournalEntry } from '../protocol/router.ts';

export const replies: Checker<Evidence> = {
  name: 'replies',
  promise: 'every reply has the fields and the type that its request asks for',
  check({ plan, wires }) {
    const findings = new Findings();
    const workload = plan.workload as WorkloadName;
    /** By client and `msg_id`. */
    const requests = new Map<string, { readonly body: Body; isAnswered: boolean }>();
    for (const event of (wires?.events ?? []) as readonly JournalEntry[]) {
      if (event.link !== 'clients') continue;
      const { from, to, body, time } = event;
      if (isClientName(from)) {
        requests.set(`${from} ${body.msg_id}`, { body, isAnswered: false });
        continue;
      }
      findings.looked++;
      const sent = requests.get(`${to} ${excerpt(body.in_reply_to)}`);
      if (sent?.isAnswered === true) findings.count('requests answered again');
      if (sent !== undefined) sent.isAnswered = true;
      const problem = problemOf(sent?.body, body, workload);
      if (problem === undefined) continue;
      const asked = sent === undefined ? 'a request' : `${sent.body.type} ${sent.body.msg_id}`;
      findings.add({
        kind: 'malformed-reply',
        ...inClauses(
          `${from} answered ${asked} of ${to} at ${formatTime(time)} with a wrong reply`,
          `: ${problem}`,
          `. It sent ${excerpt(body)}`,
        ),
        entries: [],
        time,
      });
    }
    return [findings.result('replies', 'replies', 'Every reply fits its request')];
  },
};

function problemOf(
  request: Body | undefined,
  reply: Body,
  workload: WorkloadName,
): string | undefined {
  if (reply.in_reply_to === undefined) return '"in_reply_to" is missing';
  if (typeof reply.in_reply_to === 'string') return '"in_reply_to" is a text, and not an integer';
  if (request === undefined)
    return `there is no request with the msg_id ${excerpt(reply.in_reply_to)}`;
  return replyProblem(workload, request, reply);
}
