/** The job's plans of searches, and what they reached. */
import { counted } from '../../base/counted.ts';
import { mergeVerdicts } from '../../checker/verdict.ts';
import { usualFaults } from '../../harness/generate/phase-table.ts';
import type { RunResult } from '../../harness/interfaces/result.ts';
import type { Searches } from '../../harness/interfaces/runnable.ts';
import type { Search } from '../../harness/interfaces/search.ts';
import { isFailure } from '../../harness/judge/failure-groups.ts';
import type { JobDetails } from '../../harness/judge/job-result.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import { whyNoCaseSite } from '../../harness/world/programs/case-site.ts';
import {
  type Draw,
  idOf,
  type JobRequest,
  planOf,
} from '../../systems/zookeeper/scenarios/job-scenario.ts';

/** The job takes the first `count` plans, and more while its budget lasts. */
export interface Slice {
  readonly count: number;
  /** Returns undefined if the job has no searches. */
  planAt(index: number): Plan | undefined;
}

type Named = readonly [name: string, search: Search];

const NONE: Slice = { count: 0, planAt: () => undefined };

/** The searches choose their own faults, so they run only if the request leaves out none. */
function searchesOf({ nemesis, isFromModel }: JobRequest, { world, workloads }: Draw): Named[] {
  const hasAny =
    world === 'simulation' && !isFromModel && usualFaults.every((kind) => nemesis.includes(kind));
  return hasAny ? [...(workloads.get('search') as Searches).searches] : [];
}

/** After `listed`, the searches of `more` take turns. */
function sliceOf(
  group: 'search' | 'generated',
  listed: readonly Named[],
  more: readonly Named[],
  draw: Draw,
): Slice {
  if (listed.length === 0) return NONE;
  const planAt = (index: number): Plan => {
    const [name, { sample }] = listed[index] ?? (more[index % more.length] as Named);
    return planOf(
      {
        id: idOf(group, index),
        name,
        why: 'Random faults seldom come between two file operations or two frames.',
        workloads: ['search'],
        nodes: [1],
        timeLimitMs: 1,
        isSteady: true,
        skipsTuning: true,
        script: [],
        search: { name, ...(sample !== undefined && { cases: sample }) },
      },
      draw,
    );
  };
  return { count: listed.length, planAt };
}

/** Each search of the storage and the recipes runs once. After that, those that were only sampled take turns. */
export function searchSlice(request: JobRequest, draw: Draw): Slice {
  const all = searchesOf(request, draw).filter(([, { isOnSite }]) => isOnSite !== true);
  return sliceOf(
    'search',
    all,
    all.filter(([, { sample }]) => sample !== undefined),
    draw,
  );
}

/** The searches that need a `CaseSite` take turns, until each has had its runs. `firstTurn` counts the searches. */
export function generatedSlice(
  request: JobRequest,
  draw: Draw,
): Slice & { readonly firstTurn: number } {
  const all = searchesOf(request, draw).filter(
    ([, { runs = 0 }]) => runs > 0 && whyNoCaseSite() === undefined,
  );
  const listed = all
    .flatMap((named) =>
      Array.from({ length: named[1].runs ?? 0 }, (_, run) => ({
        named,
        due: run / (named[1].runs ?? 1),
      })),
    )
    .sort((one, other) => one.due - other.due)
    .map(({ named }) => named);
  return { ...sliceOf('generated', listed, listed, draw), firstTurn: all.length };
}

/** Returns a note if this version of Node.js cannot run some of the searches. */
export function missingSearches(): string[] {
  const why = whyNoCaseSite();
  return why === undefined
    ? []
    : [
        `The searches of generated programs, the runtime, elections and recipes with promises did not run. ${why}`,
      ];
}

/** Returns undefined if the job has no searches. */
export function judgeSearches(results: readonly RunResult[]): JobDetails['searches'] {
  const searched = results.filter(({ workload }) => workload === 'search');
  if (searched.length === 0) return undefined;
  const cases = searched.reduce((sum, { measures }) => sum + (measures?.cases ?? 0), 0);
  const names = new Set(searched.map(({ nemesis }) => nemesis.join()));
  return {
    id: 'searches',
    title: 'Searches',
    verdict: mergeVerdicts([...searched.filter(isFailure).map(({ verdict }) => verdict), 'pass']),
    sentence: `${counted(cases, 'case')} in ${counted(names.size, 'search', 'searches')} of programs, the runtime, elections, the storage and the client.`,
  };
}
