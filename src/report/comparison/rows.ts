/** The table of a comparison: what each system did under the same fault. The terminal and the page show the same rows. */

import { formatCount } from '../../base/counted.ts';
import type {
  DeadProvider,
  DiscoveryNumbers,
  SideNumbers,
} from '../../checker/discovery/measure.ts';
import { serversOf } from '../../checker/report.ts';
import type { RunResult } from '../../harness/interfaces/result.ts';
import { injects } from '../../harness/nemesis/faults.ts';
import { formatDuration } from '../format.ts';

export interface ComparedSystem {
  readonly title: string;
  /** What it promises about its lists. */
  readonly lists: 'current' | 'available';
  /** Its timings in this run. */
  readonly timings: string;
  readonly result: RunResult;
  /** Undefined if the run did not reach its end. */
  readonly numbers: DiscoveryNumbers | undefined;
  /** Relative link to the report of its run. */
  readonly link: string;
}

export interface ComparisonRow {
  readonly name: string;
  /** One for each system; a heading has none. */
  readonly cells: readonly string[];
}

export function columnTitle({ title, lists }: Pick<ComparedSystem, 'title' | 'lists'>): string {
  return `${title} (${lists === 'current' ? 'CP' : 'AP'})`;
}

export function comparisonRows(systems: readonly ComparedSystem[]): readonly ComparisonRow[] {
  const row = (name: string, textOf: (numbers: DiscoveryNumbers) => string): ComparisonRow => ({
    name,
    cells: systems.map(({ numbers }) => (numbers === undefined ? 'no result' : textOf(numbers))),
  });
  const sides = (['others', 'victims'] as const).flatMap((side): readonly ComparisonRow[] => {
    const known = systems.find(({ numbers }) => (numbers?.[side]?.nodes.length ?? 0) > 0)?.numbers;
    const nodes = known?.[side]?.nodes;
    if (known?.cut === undefined || nodes === undefined) return [];
    const sideRow = (name: string, textOf: (numbers: SideNumbers) => string): ComparisonRow =>
      row(`  ${name}`, (numbers) => {
        const own = numbers[side];
        return own === undefined ? 'no fault' : textOf(own);
      });
    const where = side === 'victims' ? `${describeFault(known.cut.kind)}: ` : 'not hit: ';
    return [
      { name: `${where}${serversOf(nodes)}`, cells: [] },
      sideRow('look-ups', lookUps),
      sideRow('new providers', ({ registrations: { asked, accepted } }) =>
        asked === 0 ? 'none' : `${accepted} of ${asked} registered`,
      ),
      sideRow('consumers knew a provider', ({ callable, lookUps: { asked } }) =>
        callable === asked ? 'always' : `${formatCount(callable)} of ${formatCount(asked)} times`,
      ),
    ];
  });
  return [
    ...sides,
    { name: 'longest', cells: [] },
    row('  a registered provider was missing', ({ longestMissingMs }) =>
      longestMissingMs === 0 ? 'never' : lasting(longestMissingMs),
    ),
    row('  a provider that died was listed', ({ dead }) => listed(dead, 'died')),
    row('  a provider that left was listed', ({ dead }) => listed(dead, 'left')),
    row('all servers agreed after the heal', ({ agreedAfterMs, cut, durationMs }) => {
      if (cut === undefined || agreedAfterMs === undefined) return 'no fault';
      if (agreedAfterMs !== null) return `after ${lasting(agreedAfterMs)}`;
      return `not within ${lasting(durationMs - cut.untilMs)}`;
    }),
  ];
}

export function describeFault(kind: string): string {
  return injects(kind, 'cut') ? 'cut off' : `hit by ${kind}`;
}

const lasting = (ms: number): string => (ms === 0 ? '0 s' : formatDuration(ms * 1e6));

function lookUps({ lookUps: { asked, answered }, refusedAfterMs }: SideNumbers): string {
  if (answered === asked) return `all ${asked} answered`;
  if (refusedAfterMs === undefined) return `${answered} of ${asked} answered`;
  return `refused from ${lasting(refusedAfterMs)} on`;
}

function listed(dead: readonly DeadProvider[], end: DeadProvider['end']): string {
  const own = dead.filter((provider) => provider.end === end);
  const [longest] = [...own].sort((a, b) => b.listedForMs - a.listedForMs);
  if (longest === undefined) return 'none did';
  const { listedForMs, isListedAtEnd } = longest;
  return isListedAtEnd ? `${lasting(listedForMs)}, to the end` : lasting(listedForMs);
}
