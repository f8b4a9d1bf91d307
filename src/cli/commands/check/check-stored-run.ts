/** `umpire check` on the directory of a run. */

import { realpathSync } from 'node:fs';
import { umpireVersion } from '../../../build/umpire-version.ts';
import { namingPlantedBugs } from '../../../harness/judge/planted-bugs.ts';
import { createDatedDirectory } from '../../../harness/store/store.ts';
import { judgeAgain } from '../../../pipeline/check/judge-again.ts';
import { exitCodeOf } from '../../../pipeline/exit-code.ts';
import { shownPath } from '../../../pipeline/host.ts';
import { countsOf, replayCommands } from '../../../pipeline/stored/save-run.ts';
import { loadRun, reportInput } from '../../../pipeline/stored/stored-run.ts';
import { systemOf } from '../../../pipeline/systems/plan-system.ts';
import { writeRunReports } from '../../../report/index.ts';
import { withNodeNames } from '../../../systems/maelstrom/names.ts';
import { maelstrom } from '../../../systems/maelstrom/system.ts';
import { printSummary } from '../../shared/output/outcome.ts';
import type { Shell } from '../../shared/shell.ts';
import { noteOneOfMany, refuseHiddenViolation } from '../../shared/stored/one-of-many.ts';
import { noteOtherVersion } from '../../shared/stored/other-version.ts';
import { type ConsentOptions, requireConsent } from '../../shared/stored/plan-consent.ts';

/** Judges a recorded run again, with the checkers as they are now. The new result goes to `checks/<time>` in its directory. */
export async function checkStoredRun(
  path: string,
  options: ConsentOptions,
  budgetMs: number,
  shell: Shell,
): Promise<number> {
  const run = loadRun(path);
  const { directory, plan, result, recording } = run;
  noteOtherVersion(shell, result.umpireVersion, 'The checkers may have changed.');
  refuseHiddenViolation(path);
  noteOneOfMany(path, shell);
  await requireConsent(plan, path, 'judge', options, shell);
  const isMaelstrom = plan.system === maelstrom.name;
  // Bugs of the zoo belong to the run; its checkers are the sound ones.
  const { workload } = await systemOf(plan, path, 'process', shell);
  const { evidence: _, ...judged } = judgeAgain(run, workload, budgetMs);
  const { notJudged: __, ...stored } = result;
  const renewed = {
    ...stored,
    ...judged,
    sentence: namingPlantedBugs(judged, plan.zoo),
    checkedBy: umpireVersion(),
  };
  const again = isMaelstrom ? withNodeNames(renewed, plan.workloadParams) : renewed;
  const { verdict, sentence, reasons, checks } = again;
  const isSame = verdict === result.verdict;
  shell.progress.line(
    isSame ? `checked again: still ${verdict}` : `checked again: ${result.verdict} → ${verdict}`,
  );
  for (const check of checks) {
    shell.print(
      `${check.verdict.padEnd(14)} ${check.checker.padEnd(24)} ${check.looked} ${check.items}`,
    );
    for (const { message, story } of check.anomalies) {
      if (story === undefined) continue;
      shell.print(`    ${message}`);
      for (const line of story) shell.print(`    ${line}`);
    }
  }
  const checked = createDatedDirectory(realpathSync(directory.path), 'checks', Date.now());
  const resultFile = checked.writeResult(again);
  const report = writeRunReports(checked.path, reportInput(plan, again, recording));
  return printSummary(shell, {
    verdict,
    sentence,
    reasons,
    seed: result.seed,
    planHash: result.planHash,
    traceHash: result.traceHash,
    counts: countsOf([again]),
    exitCode: exitCodeOf(verdict),
    paths: {
      directory: shownPath(directory.path),
      report: shownPath(report),
      result: shownPath(resultFile),
    },
    next: replayCommands(directory.path, plan, again),
  });
}
