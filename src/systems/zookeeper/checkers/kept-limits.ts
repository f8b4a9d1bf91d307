/** Each limit that a plan lowers also holds. The evidence is that of `LimitWatch`, the logs on the disks, and the journal. */

import { formatTime } from '../../../checker/report.ts';
import { SIMULATION } from '../../../harness/facts/needs.ts';
import { formatHex } from '../../../wire/zxid.ts';
import { clientText } from '../contract/journal/journal.ts';
import { sessionsOf } from '../facts/sessions.ts';
import { LIMIT_EXCEEDED } from '../nodes/limit-watch.ts';
import { defineChecker } from './define.ts';

const LENGTH_BYTES = 4;

const sum = (sizes: readonly number[]): number => sizes.reduce((all, one) => all + one, 0);

export const keptLimits = defineChecker(
  {
    name: 'kept-limits',
    promise: 'servers and clients stay within the limits that the plan has lowered: in simulation',
    layer: 'protocol',
    needs: [SIMULATION],
    items: 'servers and long messages',
    good: 'No server or message exceeded a limit',
  },
  (evidence, findings) => {
    const { plan, disks, events, logRecords = [] } = evidence;
    const exceeded = (text: string, name: unknown, limit: unknown, time?: number): void =>
      findings.add({
        kind: 'limit-exceeded',
        message: `${text}, although ${name} is ${limit}`,
        entries: [],
        ...(time !== undefined && { time }),
      });
    findings.looked += events.size;
    for (const { node, time, message, fields } of logRecords)
      if (message === LIMIT_EXCEEDED)
        exceeded(
          `on server ${node}, ${fields.value} ${fields.what} at ${formatTime(time)}`,
          fields.name,
          fields.limit,
          time,
        );
    const { closeListBytes, watchBatchCharacters } = plan.cluster;
    for (const [node, { log }] of closeListBytes === undefined ? [] : disks) {
      for (const { op, paths, zxid } of log) {
        if (op !== 'closeSession') continue;
        findings.looked++;
        const sizeBytes = sum(
          paths.map((path) => LENGTH_BYTES + new TextEncoder().encode(path).length),
        );
        if (sizeBytes > (closeListBytes ?? 0))
          exceeded(
            `the end of a session at ${formatHex(zxid)} lists ${sizeBytes} bytes of paths on server ${node}`,
            'closeListBytes',
            closeListBytes,
          );
      }
    }
    for (const call of watchBatchCharacters === undefined ? [] : sessionsOf(evidence).calls) {
      const request = call.op === 'setWatches' ? call.request : undefined;
      if (request?.op !== 'setWatches') continue;
      findings.looked++;
      const { data, exist, child, persistent = [], recursive = [] } = request;
      const lengths = [data, exist, child, persistent, recursive]
        .flat()
        .map(({ length }) => length);
      // A path that is longer than the limit has a request of its own.
      if (lengths.length > 1 && sum(lengths) > (watchBatchCharacters ?? 0))
        exceeded(
          `${clientText(call.connection.client)} set watches with ${sum(lengths)} characters in one request`,
          'watchBatchCharacters',
          watchBatchCharacters,
          call.startTime,
        );
    }
  },
);
