/** Judges a stored run again, with the checkers as they are now. */

import { realpathSync } from 'node:fs';
import { umpireVersion } from '../../build/umpire-version.ts';
import type { RunResult } from '../../harness/interfaces/result.ts';
import type { Runnable } from '../../harness/interfaces/runnable.ts';
import { withPlantedBugs } from '../../harness/judge/planted-bugs.ts';
import { createDatedDirectory } from '../../harness/store/store.ts';
import { writeRunReports } from '../../report/index.ts';
import { withoutSecrets, withSecrets } from '../engine/run-secrets.ts';
import type { Traits } from '../engine/testbed.ts';
import { countsOf, replayCommands } from '../stored/save-run.ts';
import { reportInput, type StoredRun, withSystemRecords } from '../stored/stored-run.ts';
import { exitCodeOf } from '../summary/exit-code.ts';
import { shownPath } from '../summary/host.ts';
import type { Summary } from '../summary/summary.ts';
import { limitsOf } from '../summary/unjudged.ts';
import { judgeAgain } from './judge-again.ts';

/** The new result and its report go to `checks/<time>` in the directory of the run. */
export function checkRun(
  run: StoredRun,
  workload: Runnable,
  traits: Traits | undefined,
  budgetMs: number,
): { readonly result: RunResult; readonly summary: Summary } {
  const { directory, plan, recording } = run;
  const whole = { ...run, recording: withSecrets(recording, plan, workload) };
  const { evidence: _, ...found } = judgeAgain(
    withSystemRecords(whole, traits),
    workload,
    budgetMs,
  );
  const judged = withoutSecrets(found, plan);
  const { notJudged: __, ...stored } = run.result;
  const texts = withPlantedBugs(judged, plan.zoo);
  const renewed = { ...stored, ...judged, ...texts, checkedBy: umpireVersion() };
  const result = traits?.withNames?.(renewed, plan) ?? renewed;
  const checked = createDatedDirectory(realpathSync(directory.path), 'checks', Date.now());
  const { verdict, reasons, seed, planHash, traceHash } = result;
  const resultFile = checked.writeResult(result, 'check');
  const input = { ...reportInput(plan, result, recording), protocol: traits?.protocol };
  const report = writeRunReports(checked.path, input);
  const summary: Summary = {
    ...{ verdict, sentence: result.sentence, reasons, seed, planHash, traceHash },
    counts: countsOf([result]),
    ...limitsOf([result]),
    exitCode: exitCodeOf(verdict),
    paths: {
      directory: shownPath(directory.path),
      report: shownPath(report),
      result: shownPath(resultFile),
    },
    next: replayCommands(directory.path, plan, result, traits),
  };
  return { result, summary };
}
