/**
 * Keeps the output of one server over all its lives: the newest lines are in a file, and the last lines at
 * `warn` or above stay in memory. It also explains the server's exit codes.
 */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { shortened, withoutColours } from '../../../base/plain-text.ts';
import { messageOf } from '../../../base/thrown.ts';
import type { ServerExit } from '../../interfaces/world.ts';
import { endsInCrash, exitReason, processEnding } from '../../output/last-words.ts';
import { TracebackReader } from '../../output/python-traceback.ts';
import { isDiskFull, MAKE_SPACE } from '../../support/temporary-folder.ts';

const FILE_BYTES = 16_000_000;
const LEFT_OUT = '… (earlier lines are left out, because the log was too long)\n';
const KEPT_LINES = 200;
/** Node.js prints up to ten lines below the message of an uncaught error. */
const LAST_LINES = 12;
/** Node.js prints each field of an uncaught error on a line, and a database's errors have many. A field with an error is a cause. */
const FIELD = /^ {2,}(?!why:)[\w$]+: (?!\w*[Ee]rror: )/;
/** A frame of JavaScript or Java, or either line of a frame of Go. */
const STACK_FRAME = /^\s+at |^\t\S+\.(go|s):\d+|^[\w./*()-]+\((0x[\da-f]+\b|[{}?,._ ])*\)$/;
const ERROR_LINES = 4;
const ERROR_LINE =
  /\b(ERROR|FATAL|PANIC|FTL|ERR)\b|^\w*(Error|error|panic|fatal):|[["=](error|fatal|panic)\b/;
/** pino's number for `warn`. */
const WARN_LEVEL = 40;

export class ServerLog {
  /** Newest last, bounded. */
  readonly warnings: string[] = [];
  readonly path: string;
  /** Of a longer file, the older half is dropped. */
  maxBytes = FILE_BYTES;
  /** Why the file misses lines. The run proves nothing then: the server may have lacked the same disk. */
  failure: string | undefined;
  /** Called for each line, as soon as the server has written it. */
  onLine: ((line: string) => void) | undefined;
  /** Of any kind, without stack frames and empty lines: they would displace the message of the error. */
  readonly #lastLines: string[] = [];
  readonly #tracebacks = new TracebackReader();

  /** The last errors that later lines have displaced, such as the notes of a shutdown. */
  #earlierErrors: string[] = [];
  #warningsSinceExit = 0;
  #fileBytes = 0;

  constructor(path: string) {
    this.path = path;
  }

  add(line: string): void {
    this.onLine?.(line);
    try {
      this.#append(`${line}\n`);
    } catch (error) {
      this.failure ??= isDiskFull(error)
        ? `the disk is full: a server's log cannot be written to ${this.path}. ${MAKE_SPACE}`
        : `a server's log cannot be written: ${messageOf(error)}`;
    }
    const plain = withoutColours(line);
    const isFrame = this.#tracebacks.read(plain) || STACK_FRAME.test(plain);
    if (plain.trim() !== '' && !isFrame && !/: undefined,?$/.test(plain))
      this.#lastLines.push(shortened(plain));
    const displaced = this.#lastLines.splice(0, this.#lastLines.length - LAST_LINES);
    this.#earlierErrors = [
      ...this.#earlierErrors,
      ...displaced.filter((one) => ERROR_LINE.test(one)),
    ].slice(-ERROR_LINES);
    if (isFrame || this.#tracebacks.ended !== undefined || isWorthKeeping(plain))
      this.remember(shortened(plain));
  }

  #append(text: string): void {
    appendFileSync(this.path, text);
    this.#fileBytes += Buffer.byteLength(text);
    if (this.#fileBytes <= this.maxBytes) return;
    const half = readFileSync(this.path).subarray(-this.maxBytes / 2);
    // The file begins with a whole line, unless that would leave nothing.
    const start = half.subarray(0, -1).indexOf('\n') + 1;
    const kept = Buffer.concat([Buffer.from(LEFT_OUT), half.subarray(start)]);
    writeFileSync(this.path, kept);
    this.#fileBytes = kept.length;
  }

  remember(line: string): void {
    this.warnings.push(line);
    this.#warningsSinceExit++;
    if (this.warnings.length > KEPT_LINES) this.warnings.shift();
  }

  /** Describes an exit that the harness did not request. `signal` is set if a signal ended the process. */
  describeExit(node: number, code: number, signal: string | undefined): Omit<ServerExit, 'time'> {
    const ending = processEnding(code, signal);
    const why = exitReason(ending, this.#ownWarnings(), LAST_LINES);
    const isCrash = endsInCrash(code, signal);
    this.remember(`the process exited: ${ending}`);
    this.#warningsSinceExit = 0;
    const errors = this.#earlierErrors.splice(0);
    const output = [...errors, ...(errors.length > 0 ? ['…'] : []), ...this.#lastLines];
    return { node, code, ...why, isCrash, output };
  }

  /** The warnings since the last exit that the harness did not request. */
  #ownWarnings(): string[] {
    const own = this.warnings.slice(Math.max(0, this.warnings.length - this.#warningsSinceExit));
    return own.filter((line) => line.trim() !== '' && !STACK_FRAME.test(line) && !FIELD.test(line));
  }
}

/**
 * Of JSON lines those at `warn` or above. Of others, Java's by their level; a crash writes a dump or a
 * stack, every line of which is worth keeping.
 */
function isWorthKeeping(line: string): boolean {
  if (line.startsWith('{')) {
    try {
      const { level } = JSON.parse(line) as { level?: number };
      return level === undefined || level >= WARN_LEVEL;
    } catch {
      return true;
    }
  }
  return !/\b(INFO|DEBUG|TRACE)\b/.test(line);
}
