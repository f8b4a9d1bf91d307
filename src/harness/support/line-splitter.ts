/** Splits text that arrives in pieces into lines, synchronously. A stream would deliver them later than their step of a simulation. */

export class LineSplitter {
  readonly #maxLength: number;
  #open = '';

  /** The rest of a line that is longer than `maxLength` is left out. */
  constructor(maxLength = Infinity) {
    this.#maxLength = maxLength;
  }

  /** Returns the lines that this text completes. Unlike `split2`, it does not scan a long unfinished line again for each piece. */
  push(text: string): string[] {
    const lines = text.split('\n');
    lines[0] = this.#open + lines[0];
    const kept = lines.map((line) => line.slice(0, this.#maxLength));
    this.#open = kept.pop() as string;
    return kept;
  }

  /** Returns the last line if it has no line break. */
  end(): string[] {
    return this.#open === '' ? [] : this.push('\n');
  }
}
