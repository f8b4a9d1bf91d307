/** Lays out the requests of a case side by side, as plain text. */
import type { CaseRow, CaseStory } from '../interfaces/cases.ts';

const WIDTH = 112;
const MIN_COLUMN_WIDTH = 28;
const GAP = 2;
/** A longer statement is cut. The report has more of it. */
const LINES_MAX = 3;

function wrapped(text: string, width: number): string[] {
  const pieces =
    text.match(new RegExp(`\\S.{0,${width - 3}}(?= |$)|\\S{${width - 2}}`, 'gu')) ?? [];
  const lines = pieces.slice(0, LINES_MAX).map((line, index) => (index === 0 ? line : `  ${line}`));
  return pieces.length > LINES_MAX ? lines.with(-1, `${lines.at(-1)}…`) : lines;
}

function cellOf({ text, reply, mark }: CaseRow, width: number): string[] {
  const whole = reply === undefined ? text : `${text}  ⇒ ${reply}`;
  const lines =
    whole.length <= width - 2
      ? [whole]
      : [
          ...wrapped(text, width),
          ...wrapped(`⇒ ${reply ?? ''}`, width - 2)
            .filter(() => reply !== undefined)
            .map((line) => `  ${line}`),
        ];
  return [...lines.filter(Boolean), ...(mark === undefined ? [] : wrapped(`*** ${mark}`, width))];
}

export function caseLines({ columns, rows }: CaseStory): string[] {
  const width = Math.max(MIN_COLUMN_WIDTH, Math.floor(WIDTH / Math.max(1, columns.length)));
  const heading = columns
    .map((name) => `[${name}]`.padEnd(width))
    .join('')
    .trimEnd();
  const first = rows.findIndex(({ column }) => column !== undefined);
  return rows.flatMap((row, index) => {
    const { column, text } = row;
    if (column === undefined) return text;
    const lines = cellOf(row, width - GAP).map((line) => ' '.repeat(column * width) + line);
    return index === first ? [heading, ...lines] : lines;
  });
}
