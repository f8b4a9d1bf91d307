/** The kill matrix as data: which checkers found which bug, and after how many runs. */
import type { MatrixRow } from '../../src/cli/shared/stored/kill-matrix.ts';
import type { ZooEntry } from '../../src/systems/zookeeper/zoo.ts';

/** Returns one line of JSON for each id. The control has a row, but no entry. */
export function matrixTable(
  ids: readonly string[],
  rows: Readonly<Record<string, MatrixRow>>,
  zoo: ReadonlyMap<string, ZooEntry>,
): string {
  const lineOf = (bug: string): string => {
    const { outcome, runs, checkers, workload, seed, campaign, commit } = rows[bug] as MatrixRow;
    const { harmlessBecause, rareBecause } = zoo.get(bug) ?? {};
    const details =
      outcome === 'violation'
        ? { checkers, workload, seed, campaign }
        : { harmlessBecause, rareBecause };
    return `${JSON.stringify({ bug, outcome, runs, ...details, commit })}\n`;
  };
  return ids.map(lineOf).join('');
}
