/** `umpire report`. */

import { mergeVerdicts } from '../../../checker/verdict.ts';
import { writeAllReports } from '../../../jobs/stored/stored-reports.ts';
import { shownPath } from '../../../jobs/summary/host.ts';
import { checkerProperties } from '../../../systems/zookeeper/properties.ts';
import { protocolView } from '../../../systems/zookeeper/protocol-view.ts';
import type { Shell } from '../../shared/shell.ts';

export function reportCommand(path: string, shell: Shell): number {
  const written = writeAllReports(path, { properties: checkerProperties, protocol: protocolView });
  for (const { report, gap } of written) {
    if (gap !== undefined) shell.progress.line(gap);
    shell.print(`report  ${shownPath(report)}`);
  }
  const verdict = mergeVerdicts(written.map((one) => one.verdict));
  const worst = written.find((one) => one.verdict === verdict);
  shell.printJson({ verdict, paths: { report: shownPath(worst?.report ?? '') } });
  return 0;
}
