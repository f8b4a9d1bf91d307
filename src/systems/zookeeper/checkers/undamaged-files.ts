/**
 * Without a fault that damages files, a server can read all that it has flushed. A later snapshot hides a broken log, and an older
 * one replaces a broken snapshot, so clients may see nothing of either.
 */
import { LogMessage } from '../../../base/log-message.ts';
import { Findings } from '../../../checker/report.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import type { Evidence } from '../facts/evidence.ts';
import { isDamage } from '../nodes/tuning.ts';

export const COMPLAINTS_OF_DAMAGE: readonly string[] = [
  LogMessage.snapshotSkipped,
  LogMessage.digestDiffers,
];

export function checkUndamagedFiles({
  plan,
  disks,
  reports = [],
}: Evidence): readonly CheckResult[] {
  // Apache's servers leave a torn end in place.
  if ((plan.system ?? 'umpire') !== 'umpire' || plan.faults.some(isDamage)) return [];
  const findings = new Findings();
  const add = (node: number, what: string): void => {
    const message = `no fault damaged a file, but server ${node} ${what}`;
    findings.add({ kind: 'damaged-file', message, entries: [], nodes: [node] });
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
  if (findings.looked === 0) return [];
  return [findings.result('undamaged-files', 'log files', 'Only the newest may have a torn end')];
}
