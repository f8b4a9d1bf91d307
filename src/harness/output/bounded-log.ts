/** The text of a log file. A log that grows too long keeps its beginning and its newest lines, and says what is missing. */

import { counted } from '../../base/counted.ts';

const MAX_CHARACTERS = 16_000_000;
/** The beginning shows how the program was configured. It gets this share of the room. */
const FIRST_SHARE = 1 / 64;

export const leftOutLine = (count: number): string =>
  `… (${counted(count, 'line')} left out here, because the log was too long)`;

export class BoundedLog {
  readonly #maxCharacters: number;
  readonly #first: string[] = [];
  readonly #newest: string[] = [];
  #characters = 0;
  #omitted = 0;

  constructor(maxCharacters = MAX_CHARACTERS) {
    this.#maxCharacters = maxCharacters;
  }

  add(line: string): void {
    this.#characters += line.length + 1;
    const isFirst = this.#characters <= this.#maxCharacters * FIRST_SHARE;
    (isFirst && this.#newest.length === 0 ? this.#first : this.#newest).push(line);
    if (this.#characters > this.#maxCharacters) this.#dropOlderHalf();
  }

  lines(): readonly string[] {
    const gap = this.#omitted > 0 ? [leftOutLine(this.#omitted)] : [];
    return [...this.#first, ...gap, ...this.#newest];
  }

  text(): string {
    return this.lines()
      .map((line) => `${line}\n`)
      .join('');
  }

  #dropOlderHalf(): void {
    let count = 0;
    while (this.#characters > this.#maxCharacters / 2 && count < this.#newest.length - 1)
      this.#characters -= (this.#newest[count++] as string).length + 1;
    this.#newest.splice(0, count);
    this.#omitted += count;
  }
}
