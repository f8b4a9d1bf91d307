/** Tables in Markdown. Ratios are taken within each round, because the speed of a machine changes between rounds. */
import type { Figures } from './generator.ts';
import type { Subject } from './servers.ts';

export interface Sample extends Figures {
  readonly row: string;
  readonly subject: Subject['name'];
  readonly round: number;
}

type Row = readonly Sample[];

const COSTS = ['p99Ms', 'processorUs', 'memoryMb'] as const;

export function report(samples: readonly Sample[]): string {
  const loads = groups(
    samples.filter(({ p99Ms }) => p99Ms !== undefined),
    'row',
  );
  const others = groups(
    samples.filter(({ p99Ms }) => p99Ms === undefined),
    'row',
  );
  const columns = ['Apache', 'Umpire', 'ratio', 'rounds'];
  const parts = ["A ratio is Umpire's figure divided by Apache's."];
  if (loads.length > 0) {
    const mean = (figure: keyof Figures): string =>
      geometricMean(loads.map((row) => median(ratios(row, figure)))).toFixed(2);
    parts.push(
      table(
        ['per second', ...columns, 'p99 ratio', 'processor ratio', 'memory ratio'],
        [
          ...loads.map((row) => [
            ...cells(row),
            ...COSTS.map((cost) => median(ratios(row, cost)).toFixed(2)),
          ]),
          ['geometric mean', '', '', mean('value'), '', ...COSTS.map(mean)],
        ],
      ),
    );
  }
  if (others.length > 0) parts.push(table(['less is better', ...columns], others.map(cells)));
  return parts.join('\n\n');
}

function cells(row: Row): string[] {
  const byRound = ratios(row, 'value');
  const shown = (subject: Subject['name']): string =>
    Math.round(medianFigure(row, subject, 'value')).toLocaleString('en');
  const range = `${Math.min(...byRound).toFixed(2)} to ${Math.max(...byRound).toFixed(2)}`;
  return [row[0]?.row ?? '', shown('Apache'), shown('Umpire'), median(byRound).toFixed(2), range];
}

function ratios(row: Row, figure: keyof Figures): number[] {
  return groups(row, 'round').map(
    (round) => medianFigure(round, 'Umpire', figure) / medianFigure(round, 'Apache', figure),
  );
}

function medianFigure(samples: Row, subject: Subject['name'], figure: keyof Figures): number {
  return median(
    samples.filter((one) => one.subject === subject).flatMap((one) => one[figure] ?? []),
  );
}

function groups(samples: readonly Sample[], key: 'row' | 'round'): Row[] {
  const values = new Set(samples.map((sample) => sample[key]));
  return Array.from(values, (value) => samples.filter((sample) => sample[key] === value));
}

function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(middle)] as number) + (sorted[Math.ceil(middle)] as number)) / 2;
}

function geometricMean(values: readonly number[]): number {
  return Math.exp(values.reduce((sum, value) => sum + Math.log(value), 0) / values.length);
}

function table(head: readonly string[], rows: ReadonlyArray<readonly string[]>): string {
  const lines = [head, head.map((_, column) => (column === 0 ? '---' : '--:')), ...rows];
  const padded = (cell: string, column: number): string => {
    const width = Math.max(...lines.map((line) => line[column]?.length ?? 0));
    return column === 0 ? cell.padEnd(width) : cell.padStart(width);
  };
  return lines.map((line) => `| ${line.map(padded).join(' | ')} |`).join('\n');
}
