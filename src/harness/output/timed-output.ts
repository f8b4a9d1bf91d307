/**
 * The output of all nodes with the time of each line, for the report. It is bounded: where a node prints too much, its
 * busiest seconds lose their middle lines, so that a flood does not displace the rest of the run. For a checker it can also
 * keep every line as it was printed.
 */

import { shortened, withoutColours } from '../../base/plain-text.ts';
import { ASSERTION_MARK, type Assertion, assertionsIn, describeBroken } from './assertion-line.ts';
import { shortenedJsonLine } from './json-line.ts';

export interface OutputLine {
  readonly node: number;
  /** Nanoseconds on the world's clock. */
  readonly time: number;
  readonly text: string;
  /** The service or the client program that printed it. The text begins with this name. */
  readonly source?: string;
  /** So many lines of this node, or of this source, were left out before this one. */
  readonly omitted?: number;
}

/** The lines of all nodes, none of them shortened, in the order of their arrival. */
export interface WholeOutput {
  readonly lines: readonly OutputLine[];
  /** So many lines at the end found no room. */
  readonly omitted: number;
}

/** A line takes the room of its characters, and some more for its node and its time. */
const WHOLE_CHARACTERS = 64_000_000;
const LINE_OVERHEAD = 64;
const LINES_PER_NODE = 4000;
const LINE_LENGTH = 500;

export class TimedOutput {
  onLine: ((line: string, node: number, time: number) => void) | undefined;
  /** Gets the lines that are assertions. A broken one stays in the output, in words. */
  onAssertion: ((node: number, assertion: Assertion) => void) | undefined;
  /** By source, or else by node. */
  readonly #byWriter = new Map<string | number, OutputLine[]>();
  #whole: { lines: OutputLine[]; omitted: number } | undefined;
  #room = WHOLE_CHARACTERS;

  /** The result gets all lines from now on. */
  keepWhole(): WholeOutput {
    this.#whole ??= { lines: [], omitted: 0 };
    return this.#whole;
  }

  add(node: number, time: number, line: string, source?: string): void {
    const text = withoutColours(source === undefined ? line : `${source}: ${line}`);
    if (this.onAssertion === undefined || !text.includes(ASSERTION_MARK))
      this.#keep(node, time, text, source);
    else for (const assertion of assertionsIn(text)) this.addAssertion(node, time, assertion);
  }

  addAssertion(node: number, time: number, assertion: Assertion): void {
    this.onAssertion?.(node, assertion);
    if (assertion.state === 'broken')
      this.#keep(node, time, `umpire: ${describeBroken(assertion)}`);
  }

  #keep(node: number, time: number, text: string, source?: string): void {
    const writer = source === undefined ? node : `${node} ${source}`;
    const lines = this.#byWriter.get(writer) ?? [];
    this.onLine?.(text, node, time);
    if (this.#whole !== undefined) {
      this.#room -= text.length + LINE_OVERHEAD;
      if (this.#room < 0) this.#whole.omitted++;
      else this.#whole.lines.push({ node, time, text });
    }
    const json = text.length > LINE_LENGTH ? shortenedJsonLine(text) : undefined;
    lines.push({
      node,
      time,
      text: json ?? shortened(text, LINE_LENGTH),
      ...(source && { source }),
    });
    this.#byWriter.set(writer, lines.length > LINES_PER_NODE ? thinned(lines) : lines);
  }

  /** In the order of their times. */
  lines(): readonly OutputLine[] {
    return [...this.#byWriter.values()].flat().sort((a, b) => a.time - b.time);
  }
}

function thinned(lines: readonly OutputLine[]): OutputLine[] {
  // In a long run a period has several seconds, so that each can keep some lines.
  const periodNs = 1e9 * (1 + Math.floor((lines.at(-1)?.time ?? 0) / 500e9));
  const byPeriod = new Map<number, OutputLine[]>();
  for (const line of lines) {
    const number = Math.floor(line.time / periodNs);
    const period = byPeriod.get(number) ?? [];
    period.push(line);
    byPeriod.set(number, period);
  }
  const periods = [...byPeriod.values()];
  const keptWith = (ends: number): number =>
    periods.reduce((sum, { length }) => sum + Math.min(length, 2 * ends), 0);
  let ends = LINES_PER_NODE / 4;
  while (ends > 1 && keptWith(ends) > 0.75 * LINES_PER_NODE) ends >>= 1;
  return periods.flatMap((period) => withoutMiddle(period, ends));
}

function withoutMiddle(lines: readonly OutputLine[], ends: number): readonly OutputLine[] {
  if (lines.length <= 2 * ends) return lines;
  const [next, ...rest] = lines.slice(-ends) as [OutputLine, ...OutputLine[]];
  const omitted = lines
    .slice(ends, -ends)
    .reduce((sum, line) => sum + 1 + (line.omitted ?? 0), next.omitted ?? 0);
  return [...lines.slice(0, ends), { ...next, omitted }, ...rest];
}
