/** Reads the tracebacks of Python. Unlike a stack of JavaScript, a traceback ends with its innermost frame and then its exception. */

/** Python draws a margin at the left of the tracebacks in an exception group. */
const MARGIN = /^ +\| /;
export const PYTHON_FRAME = /^[\s|]+File "(.+)", line (\d+)/;

export interface Traceback {
  /** The first line of the exception, such as `KeyError: 'id'`. */
  readonly exception: string;
  /** The lines with a file and a line number, in the printed order. */
  readonly frames: readonly string[];
}

/** Follows the output of one program line by line, because the source line of a frame looks like any other indented line. */
export class TracebackReader {
  /** The traceback that ended with the latest line. */
  ended: Traceback | undefined;
  #frames: string[] = [];

  /** Returns whether the line belongs to a frame. */
  read(line: string): boolean {
    this.ended = undefined;
    if (PYTHON_FRAME.test(line)) this.#frames.push(line);
    if (this.#frames.length === 0) return false;
    const text = line.replace(MARGIN, '');
    if (/^(\s|$)/.test(text)) return true;
    // `traceback.print_stack` prints frames without an exception.
    if (/^[\w.<>]+(:|$)/.test(text)) this.ended = { exception: text, frames: this.#frames };
    this.#frames = [];
    return false;
  }
}

export function tracebacksIn(lines: readonly string[]): Traceback[] {
  const reader = new TracebackReader();
  return lines.flatMap((line) => {
    reader.read(line);
    return reader.ended ?? [];
  });
}
