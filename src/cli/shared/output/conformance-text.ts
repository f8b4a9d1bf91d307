/** The conformance line of `run`: how much was explained, and at what cost. */
import { counted, formatCount } from '../../../base/counted.ts';
import type { RunResult } from '../../../harness/interfaces/result.ts';
import { partlyFollowed } from '../../../systems/zookeeper/checkers/modelled-events.ts';

/** What the servers reported, and the messages between them. */
const checkers: ReadonlySet<string> = new Set(['conformance', 'wire-conformance']);

/** Summarizes many runs in one line. Empty if no run was checked for conformance. */
export function conformanceSummary(results: readonly RunResult[]): readonly string[] {
  const followed = results.flatMap((result) => {
    const checks = result.checks.filter(({ checker }) => checkers.has(checker));
    return checks.length === 0 ? [] : [{ checks, result }];
  });
  if (followed.length === 0) return [];
  const sum = (numbers: readonly number[]): number => numbers.reduce((all, one) => all + one, 0);
  const events = sum(followed.flatMap(({ checks }) => checks.map(({ looked }) => looked)));
  const spentMs = sum(
    followed.flatMap(({ result }) => [...checkers].map((name) => result.checkMs?.[name] ?? 0)),
  );
  const totalMs = sum(followed.map(({ result }) => result.durationMs));
  const share = totalMs === 0 ? '' : `, ${((100 * spentMs) / totalMs).toFixed(1)} % of their time`;
  const explained = followed.filter(({ checks }) =>
    checks.every(({ verdict }) => verdict === 'pass'),
  ).length;
  // Of many runs, the later ones are stored without their checks if all of them passed.
  const others = results.filter(({ checks, verdict }) => checks.length === 0 && verdict === 'pass');
  const more =
    others.length === 0 ? '' : `; ${counted(others.length, 'more run')} passed all checks`;
  const mark = explained === followed.length ? '✓' : '✕';
  return [
    `${mark} conformance: ${formatCount(explained)} of ${formatCount(followed.length)} runs are behaviours of the model of ZAB, ` +
      `${formatCount(events)} events and messages${share}${partlyFollowed(results)}${more}`,
  ];
}
