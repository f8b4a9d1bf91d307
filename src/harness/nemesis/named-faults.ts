/** Each fault or family that the user has named must really have run. These functions judge that from results. */

import { type FaultKind, hasCondition } from '../interfaces/fault-kind.ts';
import type { RunResult } from '../interfaces/result.ts';
import { hasCounted } from '../interfaces/result.ts';
import { type FaultKinds, faultKinds, faultKindsNamed } from './faults.ts';

/** The faults of a request. */
export interface FaultRequest {
  /** The kinds from which plans draw their faults. */
  readonly nemesis: readonly string[];
  /** The faults and families that the user has named. Each has to run; of a family, at least one kind. */
  readonly namedFaults?: readonly string[] | undefined;
  /** Each workload needs at least one fault that counts, because the user has not asked for a run without faults. */
  readonly isFaultRequired?: boolean;
}

/** The kinds that each name of the user stands for. Names that only other systems have are left out. */
export function namedKinds(
  { nemesis, namedFaults = [] }: FaultRequest,
  kinds: FaultKinds,
): ReadonlyMap<string, readonly FaultKind[]> {
  const isAsked = ({ name, family }: FaultKind): boolean =>
    family !== 'none' && nemesis.includes(name);
  const named = namedFaults.map(
    (name) => [name, faultKindsNamed(name, kinds)?.filter(isAsked) ?? []] as const,
  );
  return new Map(named.filter(([, members]) => members.length > 0));
}

export function titleOf(name: string, kinds: FaultKinds): string {
  return `The ${kinds.has(name) ? 'fault' : 'family'} ${name}`;
}

/** `gaps`: a reason for each kind. Returns one text for each reason. */
export function describeGaps(gaps: ReadonlyMap<string, string>): string[] {
  return [...new Set(gaps.values())].map((why) => {
    const names = [...gaps.keys()].filter((name) => gaps.get(name) === why);
    return `${names.join(', ')} (${why})`;
  });
}

interface NamedFaultsJudgement {
  /** Names of which no fault ran. Each makes the verdict `not-exercised`. */
  readonly reasons: readonly string[];
  /** Families that ran only in part. They are shown with any verdict. */
  readonly notes: readonly string[];
}

type Result = Pick<RunResult, 'workload' | 'verdict' | 'faults' | 'notInjected'>;

/** `results`: all runs of the request. A shard is not judged, because another shard may have the fault. */
export function judgeNamedFaults(
  request: FaultRequest,
  results: readonly Result[],
  kinds: FaultKinds = faultKinds,
): NamedFaultsJudgement {
  const records = results.flatMap(({ faults }) => faults);
  const named = namedKinds(request, kinds);
  const ran = new Set(records.filter(hasCounted).map(({ kind }) => kind));
  const whyMissing = (name: string): string => {
    const own = records.filter(({ kind }) => kind === name);
    if (own.length > 0)
      return own.find(({ whyUnmet }) => whyUnmet)?.whyUnmet ?? 'no injection of it counted';
    if (hasCondition(kinds.get(name), 'call-limit') && !named.has(name)) return NO_CALL_LIMIT;
    const [why, ...others] = results.map(({ notInjected }) => notInjected[name]);
    return why === undefined || others.includes(undefined) ? NOT_DRAWN : why;
  };
  const reasons: string[] = [];
  const notes: string[] = [];
  for (const [name, members] of named) {
    const names = members.map((kind) => kind.name);
    const gaps = new Map(names.filter((one) => !ran.has(one)).map((one) => [one, whyMissing(one)]));
    const title = titleOf(name, kinds);
    const whys = [...new Set(gaps.values())];
    if (gaps.size === names.length) {
      const advice = whys.includes(NOT_DRAWN) ? ' Raise --runs or --time-limit.' : '';
      reasons.push(`${title} never ran: ${whys.join('; ')}.${advice}`);
    } else if (gaps.size > 0) {
      const others = names.filter((one) => ran.has(one));
      notes.push(
        `${title} ran without ${describeGaps(gaps).join(' and ')}. To ask only for the rest, use --nemesis ${others.join(',')}`,
      );
    }
  }
  if (request.isFaultRequired === true && reasons.length === 0)
    reasons.push(...withoutFaults(results));
  return { reasons, notes };
}

function withoutFaults(results: readonly Result[]): string[] {
  const untested = new Set(results.map(({ workload }) => workload));
  // A violation can end a run before its first fault.
  for (const { workload, verdict, faults } of results)
    if (verdict === 'violation' || faults.some(hasCounted)) untested.delete(workload);
  if (untested.size === 0) return [];
  return [
    `No fault affected the workload ${[...untested].join(', ')}. For a run without faults, use --nemesis none.`,
  ];
}

const NOT_DRAWN = 'no run had it';
const NO_CALL_LIMIT = 'it needs `callLimitMs` in the workload';

/** Adds that judgement to the result of a single run. A run with a worse verdict may have ended before its faults. */
export function withNamedFaults(
  request: FaultRequest,
  result: RunResult,
  kinds: FaultKinds = faultKinds,
): RunResult {
  if (result.verdict !== 'pass' && result.verdict !== 'not-exercised') return result;
  const { reasons, notes } = judgeNamedFaults(request, [result], kinds);
  const [first] = reasons;
  if (first === undefined || result.verdict !== 'pass')
    return { ...result, reasons: [...result.reasons, ...notes] };
  return {
    ...result,
    verdict: 'not-exercised',
    sentence: `The run did not test what it should: ${first}`,
    reasons: [...reasons, ...result.reasons, ...notes],
  };
}
