/** Puts the parts of the main job together, and finds what the job owed and did not do. */

import { usualFaults } from '../../harness/generate/phase-table.ts';
import type { Claim, RunResult } from '../../harness/interfaces/result.ts';
import { coverageOf } from '../../harness/judge/coverage.ts';
import type { JobDetails, PartTime } from '../../harness/judge/job-result.ts';
import { judgeNamedFaults } from '../../harness/nemesis/named-faults.ts';
import type { WorldObservations } from '../../harness/tolerance/compare.ts';
import { judgeTolerance } from '../../harness/tolerance/judge-tolerance.ts';
import type { FinishedRun } from '../../jobs/engine/run-context.ts';
import type { ManyRuns } from '../../jobs/runs/many-runs.ts';
import { judgeClaims, placeOf } from '../../systems/zookeeper/claims.ts';
import {
  compareWithModel,
  type JobRequest,
} from '../../systems/zookeeper/scenarios/job-scenario.ts';
import { wordOf } from '../../systems/zookeeper/scenarios/quorum-patterns.ts';
import { familiesOf, missingModelFaults } from '../list/job-list.ts';
import { judgeSearches, missingSearches } from '../list/searched.ts';
import { type CheckedModels, describeModels, judgeLockstep } from './models.ts';
import type { RealPart } from './real-part.ts';
import type { SimulatedPart } from './simulated-part.ts';

export interface JobParts {
  readonly models: CheckedModels;
  readonly simulated: SimulatedPart | undefined;
  readonly real: RealPart | undefined;
  readonly times: readonly PartTime[];
  readonly leftOut: readonly string[];
  readonly isInterrupted: boolean;
}

export interface JudgedJob extends ManyRuns {
  readonly job: JobDetails;
  readonly seen: readonly WorldObservations[];
  readonly setAside: readonly FinishedRun[];
}

type Reason = ManyRuns['otherReasons'][number];

const REAL_WORKLOADS = ['lock', 'counter', 'registration'];
const REAL_FAMILIES = ['partition', 'crash', 'clock'];
const GAPS_NAMED_MAX = 6;
const FULL_ADDS =
  'This was the short job. --full adds more random plans and programs, all searches, scenarios and behaviours, quorum patterns of 5 and 6 ' +
  'servers, each workload under each family of faults, a test file, and real servers as in production. It requires every goal.';

export function judgeJob(request: JobRequest, parts: JobParts): JudgedJob {
  const { simulated, real, models, isInterrupted, leftOut } = parts;
  const { tally, checked = [] } = simulated ?? {};
  const realRuns = [...(real?.runs ?? []), ...(real?.fileRuns ?? [])];
  const results = [...(tally?.results ?? []), ...realRuns.map(({ result }) => result)];
  const seen: WorldObservations[] = [
    ...(simulated === undefined ? [] : [{ ...simulated, world: 'simulation' as const }]),
    ...(real === undefined ? [] : [real]),
  ];
  const worlds = seen.map(({ world }) => world);
  const tolerance = judgeTolerance(seen, wordOf(), real?.errors ?? [], isInterrupted);
  const isTrusted = checked.every(({ passed, isAboutTraces }) => passed || isAboutTraces);
  const { isShort = false } = request;
  const judged = judgeClaims({ results, worlds, tolerance, isShort });
  const isWhole = request.isFromModel !== true && leftOut.length === 0 && !isInterrupted;
  const reasons: Reason[] = [];
  if (leftOut.length > 0 && !isInterrupted) {
    const text = `The budget is too small for the job. Skipped runs, by part: ${leftOut.join('; ')}.`;
    reasons.push(['not-exercised', `${text} Give it more time, or no --budget.`]);
  }
  for (const { title, verdict, sentence } of judged) {
    if (verdict !== 'pass' && (!isInterrupted || verdict === 'violation')) {
      reasons.push([verdict, `${title}: ${sentence}`]);
    }
  }
  for (const [name, { isSound, sentence }] of Object.entries(models)) {
    if (!isSound) reasons.push(['harness-error', `The ${name} model is broken. ${sentence}`]);
  }
  if (isWhole) reasons.push(...worlds.flatMap((world) => coverageGaps(request, world, results)));
  if (leftOut.length === 0 && !isInterrupted) {
    const named = judgeNamedFaults(request, results);
    for (const reason of named.reasons) reasons.push(['not-exercised', reason]);
    for (const note of named.notes) reasons.push(['pass', note]);
  }
  const missing = simulated ? missingSearches() : [];
  const gaps = [...(real?.gaps ?? []), ...(isShort ? [] : missing)];
  for (const gap of gaps) reasons.push(['not-exercised', gap]);
  const isOwed = isWhole && !isShort && usualFaults.every((kind) => request.nemesis.includes(kind));
  const modelRuns = [
    ...(real?.modelRuns ?? []),
    ...(simulated?.shown ?? []).flatMap(([scenario, run]) => compareWithModel(scenario, run)),
  ];
  return {
    results,
    kept: [...(tally?.kept ?? []), ...realRuns],
    selfCheck: checked,
    goals: (tally?.goals ?? []).map(({ name, count }) => ({ name, count, isOwed })),
    ...(isShort && simulated && { byChance: simulated.byChance }),
    nondeterministic: tally?.nondeterministic ?? [],
    otherReasons: reasons,
    isInterrupted,
    portfolio: tally?.portfolio ?? [],
    seen,
    setAside: real?.setAside ?? [],
    claims: isTrusted ? judged : judged.map(distrusted),
    job: {
      tolerance: tolerance.tables,
      lockstep: judgeLockstep(results),
      searches: simulated && judgeSearches(results),
      models: describeModels(models, results, modelRuns, seen),
      modelRuns,
      times: parts.times,
      notes: [...(real?.notes ?? []), ...missingModelFaults(request), ...(isShort ? missing : [])],
      whyNoContainers: real?.whyNoContainers,
      ...(isShort && { fullAdds: FULL_ADDS }),
    },
  };
}

function distrusted(claim: Claim): Claim {
  if (claim.verdict !== 'pass') return claim;
  const sentence = `The harness failed its self-check, so this proves nothing: ${claim.sentence}`;
  return { ...claim, verdict: 'harness-error', sentence };
}

function coverageGaps(request: JobRequest, world: string, results: readonly RunResult[]): Reason[] {
  const isReal = world !== 'simulation';
  // In the short job, chance decides which workloads meet which faults in simulation.
  if (!isReal && request.isShort === true) return [];
  const met = coverageOf(results).filter((cell) => cell.world === world && cell.verified > 0);
  const families = familiesOf(request.nemesis).filter(
    (family) => !isReal || REAL_FAMILIES.includes(family),
  );
  const gaps = (isReal ? REAL_WORKLOADS : request.workloads).flatMap((workload) =>
    families
      .filter((family) => !met.some((cell) => cell.workload === workload && cell.family === family))
      .map((family) => `${workload} under ${family}`),
  );
  if (gaps.length === 0) return [];
  const more = gaps.length > GAPS_NAMED_MAX ? `, and ${gaps.length - GAPS_NAMED_MAX} more` : '';
  const named = gaps.slice(0, GAPS_NAMED_MAX).join(', ');
  return [['not-exercised', `Never verified ${placeOf(world)}: ${named}${more}.`]];
}
