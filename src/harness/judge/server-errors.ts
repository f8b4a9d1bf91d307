/** Reports the responses with status 5xx that run/server-errors.ts has noted, with the error that the node logged for the first one. */

import { required } from '../../base/assert.ts';
import { counted } from '../../base/counted.ts';
import { shortened } from '../../base/plain-text.ts';
import type { Checker } from '../../checker/checker.ts';
import { formatTime } from '../../checker/report.ts';
import type { Anomaly, CheckResult } from '../../checker/verdict.ts';
import { inClauses } from '../../checker/wording.ts';
import { factsOf } from '../facts/facts.ts';
import { lastWordOf } from '../output/last-words.ts';
import type { Recording } from '../recording/recording.ts';

/** A node may log an error after it has responded, and its output takes a moment to arrive. */
export const LOGGED_WITHIN_NS = 200e6;
const STORY_LINES = 30;
const ERROR_CHARACTERS = 300;

export const serverErrors: Checker<{ readonly recording: Recording }> = {
  name: 'server-errors',
  promise: 'no request gets a 5xx response unless a fault explains it',
  property: 'Server error',
  check({ recording }): readonly CheckResult[] {
    const facts = factsOf(recording);
    const firstFaultNs = recording.faults[0]?.requested ?? Infinity;
    // The finding of a stuck node explains its errors, and names the fault.
    const isStuck = facts.notes('stuck').length > 0;
    const notes = facts.notes('server-error').filter(({ time }) => !isStuck || time < firstFaultNs);
    const [first] = notes;
    if (first === undefined) return [];
    const { node, request, status, body, entry } = first.value;
    const invoke = required(recording.history[entry], 'the operation of a server error');
    const logged = (recording.output ?? [])
      .filter((line) => line.node === node && line.source === undefined)
      .filter(({ time }) => time >= invoke.time && time <= first.time + LOGGED_WITHIN_NS)
      .map(({ text }) => text);
    const anomaly: Anomaly = {
      kind: 'server-error',
      ...inClauses(
        `node ${node} responded to ${request} with status ${status} at ${formatTime(first.time)}`,
        firstFaultNs < first.time
          ? ', long after the last fault had ended'
          : ', although no fault had begun',
        logged.length === 0
          ? '. The node logged nothing at that time'
          : `. The node logged: ${shortened(lastWordOf(logged), ERROR_CHARACTERS)}`,
        body === undefined ? '' : `. The response was: ${body.replace(/\.$/, '')}`,
        notes.length === 1 ? '' : `. The run had ${counted(notes.length, 'such response')}`,
        `. If status ${status} is a correct response, return 'fail' or 'info' for it from the request's \`outcome\``,
      ),
      entries: [entry],
      time: first.time,
      nodes: [node],
      isOvercome: true,
      ...(logged.length > 0 && { story: logged.slice(-STORY_LINES) }),
    };
    return [
      {
        checker: 'server-errors',
        verdict: 'violation',
        looked: notes.length,
        items: 'responses with status 5xx',
        summary: anomaly.message,
        anomalies: [anomaly],
      },
    ];
  },
};
