/**
 * Summarizes observations in a table, and compares the table with the expected outcomes. The caller passes
 * these (from the model), because they cannot be computed here.
 */

import { Findings } from '../../checker/report.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import { inClauses } from '../../checker/wording.ts';
import type { WorldName } from '../interfaces/world.ts';
import type { GroupObservation, Observation, Outcome } from './observation.ts';
import { describePattern, type Pattern } from './pattern.ts';

/** The groups that must serve under a pattern; all others must refuse. */
export type Word = (pattern: Pattern) => readonly (readonly number[])[];

export interface WorldObservations {
  readonly world: WorldName;
  readonly observations: readonly Observation[];
}

/** Every number of crashed servers of one size, over all the subsets that were tried. */
export interface Cell {
  readonly size: number;
  readonly crashed: number;
  readonly counts: Readonly<Record<Outcome, number>>;
  /** Subsets that contained the leader. */
  readonly withLeader: number;
}

/** Only patterns without a partition are cells. */
export function crashTable(observations: readonly Observation[]): Cell[] {
  const cells = new Map<string, Cell & { counts: Record<Outcome, number>; withLeader: number }>();
  for (const { pattern, groups, leader } of observations) {
    const [group] = groups;
    if (groups.length !== 1 || group === undefined) continue;
    const { size } = pattern;
    const crashed = pattern.crashed.length;
    const key = `${size} ${crashed}`;
    const counts = { served: 0, refused: 0, unclear: 0 };
    const cell = cells.get(key) ?? { size, crashed, counts, withLeader: 0 };
    cells.set(key, cell);
    cell.counts[group.outcome]++;
    if (leader !== null && pattern.crashed.includes(leader)) cell.withLeader++;
  }
  return [...cells.values()].sort((a, b) => a.size - b.size || a.crashed - b.crashed);
}

/** The outcome of a whole cell, or undefined if its subsets differ. */
export function outcomeOf({ counts }: Cell): Outcome | undefined {
  const seen = (['served', 'refused', 'unclear'] as const).filter((name) => counts[name] > 0);
  return seen.length === 1 ? seen[0] : undefined;
}

/** The largest number of crashed servers with which every observed ensemble of this size still served. */
export function observedTolerance(cells: readonly Cell[], size: number): number | null {
  let tolerated: number | null = null;
  for (const cell of cells.filter((each) => each.size === size)) {
    if (outcomeOf(cell) !== 'served') break;
    tolerated = cell.crashed;
  }
  return tolerated;
}

export function compareWithWord(
  { world, observations }: WorldObservations,
  word: Word,
): CheckResult {
  const findings = new Findings();
  for (const observation of observations) compareOne(findings, ` (${world})`, observation, word);
  checkPatience(findings, observations);
  return findings.result(
    `tolerance-${world}`,
    'groups of servers',
    'Every group was served or refused as the model says',
    { cells: crashTable(observations) },
  );
}

export function compareOne(
  findings: Findings,
  place: string,
  { pattern, groups, time }: Observation,
  word: Word,
): void {
  const when = time === undefined ? {} : { time };
  const mustServe = new Set(word(pattern).map((group) => group.join(' ')));
  const where = describePattern(pattern) + place;
  for (const { members, outcome, evidence, stalledMs } of groups) {
    findings.looked++;
    const name = members.join(' ');
    if (outcome === 'unclear') {
      findings.leaveOpen(`${where}: nothing is proven of ${name}: ${evidence}`);
    } else if (outcome === 'served' && !mustServe.has(name)) {
      findings.add({
        kind: 'served-without-quorum',
        ...inClauses(`${where}: ${name} served, which the model forbids`, `: ${evidence}`),
        entries: [],
        ...when,
        nodes: members,
      });
    } else if (outcome === 'refused' && mustServe.has(name) && stalledMs !== undefined) {
      findings.leaveOpen(`${where}: ${name} did not serve, but a disk stalled for ${stalledMs} ms`);
    } else if (outcome === 'refused' && mustServe.has(name)) {
      findings.add({
        kind: 'refused-with-quorum',
        ...inClauses(
          `${where}: ${name} refused, where the model says that it serves`,
          `: ${evidence}`,
        ),
        entries: [],
        ...when,
        nodes: members,
      });
    }
  }
  const served = groups.filter(({ outcome }) => outcome === 'served');
  if (served.length > 1) {
    findings.add({
      kind: 'two-groups-served',
      message: `${where}: groups that cannot reach each other were served at the same time`,
      entries: [],
      ...when,
      nodes: served.flatMap(({ members }) => members),
    });
  }
}

/**
 * A refusal counts only if the harness waited longer for it than the slowest serving group needed. Only
 * ensembles of the same size are compared with each other: larger ones take longer, and get more time.
 */
function checkPatience(findings: Findings, observations: readonly Observation[]): void {
  for (const size of new Set(observations.map(({ pattern }) => pattern.size))) {
    const groups = observations
      .filter(({ pattern }) => pattern.size === size)
      .flatMap((observation) => observation.groups);
    const slowest = Math.max(0, ...groups.map(({ servedAfterMs }) => servedAfterMs ?? 0));
    const shortest = Math.min(...groups.filter(isRefused).map(({ watchedMs }) => watchedMs));
    if (slowest < shortest) continue;
    findings.leaveOpen(
      `of ${size} servers one group needed ${slowest} ms until it served, and another was given up ` +
        `after ${shortest} ms`,
    );
  }
}

function isRefused({ outcome }: GroupObservation): boolean {
  return outcome === 'refused';
}
