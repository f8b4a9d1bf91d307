/**
 * Judges the observations of all worlds. Returns one verdict, and the tables that terminal and report show
 * side by side.
 */
import { type CheckResult, type Verdict, verdicts } from '../../checker/verdict.ts';
import type { WorldName } from '../interfaces/world.ts';
import {
  compareWithWord,
  crashTable,
  observedTolerance,
  outcomeOf,
  type Word,
  type WorldObservations,
} from './compare.ts';
import type { Observation, Outcome } from './observation.ts';
import { describePattern } from './pattern.ts';

export interface TableCell {
  readonly size: number;
  readonly crashed: number;
  /** `mixed`: some subsets were served and others not. */
  readonly outcome: Outcome | 'mixed';
  /** Number of subsets that were tried, and of those that contained the leader. */
  readonly tried: number;
  readonly withLeader: number;
}

/** No server crashed, but the groups cannot reach each other. */
export interface TableCut {
  readonly groups: readonly { readonly servers: number; readonly outcome: Outcome }[];
  readonly hadLeader: number;
}

export interface ToleranceTable {
  readonly source: 'model' | WorldName;
  readonly cells: readonly TableCell[];
  readonly cuts: readonly TableCut[];
  /** By size: the largest number of crashed servers with which the rest always served. */
  readonly tolerates: readonly { readonly size: number; readonly crashed: number | null }[];
}

export interface ToleranceJudgement {
  readonly verdict: Verdict;
  readonly sentence: string;
  readonly reasons: readonly string[];
  readonly checks: readonly CheckResult[];
  /** The model's first. */
  readonly tables: readonly ToleranceTable[];
}

export function judgeTolerance(
  seen: readonly WorldObservations[],
  word: Word,
  errors: readonly string[],
  isInterrupted: boolean,
): ToleranceJudgement {
  const checks = seen.map((world) => compareWithWord(world, word));
  const flaws = (textsOf: (observation: Observation) => readonly string[]): string[] =>
    seen.flatMap(({ world, observations }) =>
      observations.flatMap((one) =>
        textsOf(one).map((text) => `${describePattern(one.pattern)} (${world}): ${text}`),
      ),
    );
  const interrupted = isInterrupted
    ? [`Interrupted: only ${countOf(seen)} patterns of failure were observed.`]
    : [];
  const ofRuns = seen.flatMap(({ observations }) =>
    observations.flatMap(({ violation }) => violation ?? []),
  );
  const found: Readonly<Record<Verdict, readonly string[]>> = {
    violation: [...messagesOf(checks, 'violation'), ...new Set(ofRuns)],
    'harness-error': [...errors, ...flaws(({ problems }) => problems)],
    unknown: [
      ...interrupted,
      ...messagesOf(checks, 'unknown'),
      ...flaws(({ undecided }) => (undecided === undefined ? [] : [undecided])),
    ],
    'not-exercised': [...messagesOf(checks, 'not-exercised'), ...oneSided(seen)],
    pass: [],
  };
  const verdict = verdicts.find((kind) => found[kind].length > 0) ?? 'pass';
  const tables = seen.map(({ world, observations }) => tableOf(world, observations));
  const model = modelTable(seen, word);
  return {
    verdict,
    sentence: found[verdict][0] ?? evenSizesSentence(tables) ?? comparisonSentence(seen),
    reasons: verdicts.flatMap((kind) => found[kind]),
    checks,
    tables: [model, ...tables],
  };
}

function messagesOf(checks: readonly CheckResult[], verdict: CheckResult['verdict']): string[] {
  return checks
    .filter((check) => check.verdict === verdict)
    .flatMap(({ anomalies, summary }) =>
      anomalies.length > 0 ? anomalies.map(({ message }) => message) : [summary],
    );
}

/** A table without a single refusal, or without a single group that served, compares nothing. */
function oneSided(seen: readonly WorldObservations[]): string[] {
  return seen.flatMap(({ world, observations }) => {
    const outcomes = new Set(
      observations.flatMap(({ groups }) => groups.map((one) => one.outcome)),
    );
    const hasCrashes = observations.some(({ pattern }) => pattern.crashed.length > 0);
    if (outcomes.size === 0 || !hasCrashes || outcomes.has('unclear')) return [];
    const missing = (['served', 'refused'] as const).filter((name) => !outcomes.has(name));
    return missing.map((name) => `In the ${world} world, no group was ever ${name}.`);
  });
}

const countOf = (seen: readonly WorldObservations[]): number =>
  seen.reduce((sum, { observations }) => sum + observations.length, 0);

function comparisonSentence(seen: readonly WorldObservations[]): string {
  const worlds = seen.map(({ world }) => world).join(', ');
  return (
    `Every group of servers was served or refused as the quorum model says, ` +
    `in ${countOf(seen)} patterns of failure (${worlds}).`
  );
}

const ordinals = ['', '', 'second', '', 'fourth', '', 'sixth', '', 'eighth'];

/** Undefined where no two sizes can be compared. */
function evenSizesSentence(tables: readonly ToleranceTable[]): string | undefined {
  const pairs = pairsOf(tables);
  const [first] = pairs;
  if (first === undefined) return undefined;
  const facts = pairs.map(([odd, crashed]) => {
    const even = odd + 1;
    if (crashed === 0) return `${odd} and ${even} both survive no crash`;
    return `${odd} and ${even} both survive ${crashed === 1 ? 'one crash' : `${crashed} crashes`}`;
  });
  const subject =
    pairs.length === 1 ? `A ${ordinals[first[0] + 1]} server` : 'An even number of servers';
  return `${subject} buys nothing: ${facts.join(', ')}.`;
}

/** Sizes 2n − 1 for which every world saw the same tolerance as for 2n, each with that tolerance. */
function pairsOf(tables: readonly ToleranceTable[]): (readonly [number, number])[] {
  const sizes = [...new Set(tables.flatMap(({ tolerates }) => tolerates.map(({ size }) => size)))];
  return sizes
    .filter((size) => size % 2 === 1 && sizes.includes(size + 1))
    .flatMap((odd) => {
      const seen = tables.flatMap(({ tolerates }) =>
        tolerates.filter(({ size }) => size === odd || size === odd + 1),
      );
      const [crashed, ...others] = new Set(seen.map((one) => one.crashed));
      return others.length === 0 && typeof crashed === 'number' ? [[odd, crashed] as const] : [];
    });
}

function tableOf(source: WorldName, observations: readonly Observation[]): ToleranceTable {
  const cells = crashTable(observations);
  const sizes = [...new Set(cells.map(({ size }) => size))];
  return {
    source,
    cells: cells.map((cell) => ({
      size: cell.size,
      crashed: cell.crashed,
      outcome: outcomeOf(cell) ?? 'mixed',
      tried: cell.counts.served + cell.counts.refused + cell.counts.unclear,
      withLeader: cell.withLeader,
    })),
    cuts: observations
      .filter(({ groups }) => groups.length > 1)
      .map(({ groups }) => ({
        groups: groups.map(({ members, outcome }) => ({ servers: members.length, outcome })),
        hadLeader: groups.findIndex(({ hadLeader }) => hadLeader),
      })),
    tolerates: sizes.map((size) => ({ size, crashed: observedTolerance(cells, size) })),
  };
}

/** The model's outcomes for every pattern that was tried in any world. */
function modelTable(seen: readonly WorldObservations[], word: Word): ToleranceTable {
  const observations = seen.flatMap((world) => world.observations);
  const expected = observations.map((observation): Observation => {
    const serving = new Set(word(observation.pattern).map((group) => group.join(' ')));
    const groups = observation.groups.map((group) => {
      const outcome: Outcome = serving.has(group.members.join(' ')) ? 'served' : 'refused';
      return { ...group, outcome };
    });
    return { ...observation, groups };
  });
  const { cells, cuts, tolerates } = tableOf('simulation', expected);
  // The model does not distinguish which server led.
  const distinct = new Map(cuts.map((cut) => [JSON.stringify(cut.groups), cut] as const));
  return { source: 'model', cells, cuts: [...distinct.values()], tolerates };
}
