/**
 * Without a fault that damages files, a server can read all that it has flushed. A later snapshot hides a broken log, and an older
 * one replaces a broken snapshot, so clients may see nothing of either.
 */

import { LogMessage } from '../../../base/log-message.ts';
import { inClauses } from '../../../checker/wording.ts';
import { isDamage } from '../nodes/tuning.ts';
import { defineChecker, OWN_SERVERS } from './define.ts';

export const COMPLAINTS_OF_DAMAGE: readonly string[] = [
  LogMessage.snapshotSkipped,
  LogMessage.digestDiffers,
];

/** Apache's servers leave a torn end in place. */
export const undamagedFiles = defineChecker(
  {
    name: 'undamaged-files',
    promise: 'without a fault that damages files, a server can read all that it has flushed',
    layer: 'disk',
    needs: [OWN_SERVERS],
    items: 'log files',
    good: 'All log files were readable, except for a torn write at the end of the newest file',
  },
  ({ plan, disks, reports = [] }, findings) => {
    if (plan.faults.some(isDamage)) return;
    const add = (node: number, what: string): void => {
      const wording = inClauses('no fault damaged a file', `, but server ${node} ${what}`);
      findings.add({ kind: 'damaged-file', ...wording, entries: [], nodes: [node] });
    };
    for (const [node, { log, tornLogs = [] }] of disks) {
      findings.looked += new Set(log.map(({ file }) => file)).size;
      for (const torn of tornLogs) add(node, `began a new log file after a broken one: ${torn}`);
    }
    for (const { node, message, fields } of reports) {
      const { level: _, time: __, sid: ___, ...details } = fields;
      if (COMPLAINTS_OF_DAMAGE.includes(message))
        add(node, `logged "${message}": ${JSON.stringify(details)}`);
    }
  },
);
