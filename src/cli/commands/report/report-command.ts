/** `umpire report`. */

import { shownPath } from '../../../pipeline/host.ts';
import { loadRun, reportInput } from '../../../pipeline/stored/stored-run.ts';
import { writeRunReports } from '../../../report/index.ts';
import type { Shell } from '../../shared/shell.ts';
import { noteOneOfMany } from '../../shared/stored/one-of-many.ts';

/** Renders the report of a stored run again. */
export function reportCommand(path: string, shell: Shell): number {
  const { directory, plan, result, recording } = loadRun(path);
  noteOneOfMany(path, shell);
  const report = shownPath(writeRunReports(directory.path, reportInput(plan, result, recording)));
  shell.print(`report  ${report}`);
  shell.printJson({ verdict: result.verdict, paths: { report } });
  return 0;
}
