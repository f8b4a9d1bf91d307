/**
 * Lays out plain text for one stream. A terminal gets colours, and lines that break between words. A pipe gets each line whole.
 * Colours are added after the text is made printable, so that no text can bring escape sequences of its own.
 */

import { styleText } from 'node:util';
import { printable, shortened } from '../../../base/plain-text.ts';
import { terminal } from './terminal-libraries.ts';

export type Output = Pick<NodeJS.WriteStream, 'isTTY' | 'columns'>;
type Style = Parameters<typeof styleText>[0];

/** A line of text ends with the command that it names. */
const COMMAND =
  /(?<![^ ])(?:npm (?:run|ci|install)|npx|curl|docker|sudo|apt-get|dnf|brew|conda|sysctl) .*/;
/** A line that has only one of Umpire's commands is never shortened. */
const ONLY_COMMAND = /^[✕a-z]* +(?:npm run|npx umpire) /;
/** The value in a line such as `report  my runs/report.html`. */
const PATH = /(?<=^[a-z]+ {2,})\S.*[/\\].*|(?<=^[a-z]+ {2,})[/\\].*/;
/** The further rows of a line begin below the text that follows its label or its mark. */
const LABEL = /^ *(?:\S.{0,36}? {2,}|[✓✕○?!·] )/;
const MARK = /^([✓✕○?!])(?= )(?:(?: [A-Z]+)+(?= {2}))?/;
const markColours: Readonly<Record<string, Style>> = { '✓': 'green', '✕': 'red', '!': 'magenta' };

export class Screen {
  readonly #output: Output;
  readonly #hasColours: boolean;

  constructor(output: Output, environment: NodeJS.ProcessEnv = process.env) {
    // `styleText` can check a stream itself, but only against the environment of this process.
    const { NO_COLOR = '', FORCE_COLOR, TERM } = environment;
    const isWanted =
      FORCE_COLOR === undefined
        ? output.isTTY === true && TERM !== 'dumb'
        : !['0', 'false'].includes(FORCE_COLOR);
    this.#output = output;
    this.#hasColours = NO_COLOR === '' && isWanted;
  }

  /** Infinite for a pipe, and for a terminal that does not report its size. */
  get columns(): number {
    const { isTTY, columns } = this.#output;
    return isTTY === true && columns > 0 ? columns : Infinity;
  }

  format(text: string): string {
    return text.replace(/[^\n]+/g, (line) => this.#formatLine(line));
  }

  paint(style: Style, text: string): string {
    return this.#hasColours ? styleText(style, text, { validateStream: false }) : text;
  }

  /** The words of a printable line that fit into one row. */
  firstRow(line: string): string {
    return terminal
      .wrapAnsi(line, Math.max(1, this.columns - 3), { hard: true })
      .replace(/\n.*/s, ' …');
  }

  #formatLine(given: string): string {
    const line = printable(ONLY_COMMAND.test(given) ? given : shortened(given));
    const copied = (PATH.exec(line) ?? COMMAND.exec(line))?.[0] ?? '';
    const words = line.slice(0, line.length - copied.length);
    // One word stands in for the text that users copy, so that no row ends inside it.
    const rows = this.#wrap(words + 'x'.repeat(copied.length));
    const painted = rows
      .slice(0, rows.length - copied.length)
      .replace(MARK, (mark, sign: string) =>
        this.paint('bold', this.paint(markColours[sign] ?? 'yellow', mark)),
      );
    return copied === '' ? painted : painted + this.paint('cyan', copied);
  }

  #wrap(line: string): string {
    if (this.columns === Infinity) return line;
    const spaces = /^ */.exec(line)?.[0] ?? '';
    const found = LABEL.exec(line)?.[0] ?? spaces;
    const label = found.length > this.columns / 2 ? spaces : found;
    const rest = line.slice(label.length);
    const wrapped = (indent: number): string[] =>
      terminal.wrapAnsi(rest, Math.max(1, this.columns - indent)).split('\n');
    if (wrapped(label.length).length === 1) return line;
    const indent = label === spaces ? label.length + 2 : label.length;
    return label + wrapped(indent).join(`\n${' '.repeat(indent)}`);
  }
}
