/**
 * Shows the progress of a command: a bar that is redrawn in place on a terminal, and elsewhere a plain line once a minute.
 * Progress goes to standard error, so that standard output stays what a script reads.
 */

import type { createLogUpdate } from 'log-update';
import { counted } from '../../../base/counted.ts';
import { plainLines } from '../../../base/plain-text.ts';
import type { JobStatus, Progress } from '../../../jobs/engine/meter.ts';
import { Screen } from './screen.ts';
import { terminal } from './terminal-libraries.ts';

const REDRAW_MS = 1_000;
const PLAIN_EVERY_MS = 60_000;
const BAR_MAX = 30;
/** The room for the text beside the bar. */
const STATUS_COLUMNS = 46;
/** The time left is estimated when this share of the work has been timed, or after a minute. */
const TIMED_SHARE = 0.05;
const TIMED_MS = 60_000;

export interface ProgressOptions {
  readonly quiet: boolean;
  readonly verbose?: boolean;
}

export class ProgressDisplay implements Progress {
  readonly #options: ProgressOptions;
  readonly #stream: NodeJS.WriteStream;
  readonly #screen: Screen;
  /** Undefined if the output cannot be redrawn. */
  readonly #redraw: ReturnType<typeof createLogUpdate> | undefined;
  readonly #startedMs = performance.now();
  #timer: NodeJS.Timeout | undefined;
  #hasWritten = false;
  #texts: readonly string[] = [];
  #status: JobStatus = {};
  /** The speed is measured from this moment, because a campaign may go on with work that was done earlier. */
  #origin = { ms: 0, share: 0 };

  constructor(
    options: ProgressOptions,
    stream: NodeJS.WriteStream = process.stderr,
    environment: NodeJS.ProcessEnv = process.env,
  ) {
    this.#options = options;
    this.#stream = stream;
    this.#screen = new Screen(stream, environment);
    const isLive =
      this.#screen.columns < Infinity &&
      environment.CI === undefined &&
      environment.TERM !== 'dumb';
    this.#redraw = isLive ? terminal.createLogUpdate?.(stream) : undefined;
  }

  update(text: string, status: JobStatus = {}): void {
    if (this.#options.quiet) return;
    const { share = 0 } = status;
    if (share === 0 || this.#status.share === undefined)
      this.#origin = { ms: performance.now(), share };
    this.#texts = plainLines(text).split('\n');
    this.#status = status;
    const everyMs = this.#redraw === undefined ? PLAIN_EVERY_MS : REDRAW_MS;
    this.#timer ??= setInterval(() => this.#show(), everyMs).unref();
    // A log gets the first update at once, unless a line has said already what the command does.
    if (this.#redraw !== undefined || !this.#hasWritten) this.#show();
  }

  line(text: string): void {
    if (this.#options.quiet) return;
    const isDrawn = this.#redraw !== undefined && this.#timer !== undefined;
    if (isDrawn) this.#redraw?.clear();
    this.#write(this.#screen.format(text));
    if (isDrawn) this.#show();
  }

  detail(text: string): void {
    if (this.#options.verbose === true) this.line(text);
  }

  /** Removes the bar, and leaves the terminal as it was found. */
  done(): void {
    if (this.#timer === undefined) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
    this.#status = {};
    this.#redraw?.clear();
    this.#redraw?.done();
  }

  #write(line: string): void {
    this.#hasWritten = true;
    this.#stream.write(`${line}\n`);
  }

  #show(): void {
    const screen = this.#screen;
    const { share } = this.#status;
    const [first, ...others] = this.#texts;
    const clock = `${Math.round((performance.now() - this.#startedMs) / 1000)} s`;
    if (this.#redraw === undefined) {
      this.#write([clock, ...this.#facts(), first].join(' · '));
      return;
    }
    const rows =
      share === undefined
        ? [[clock, ...this.#facts(), first].join(' · '), ...others]
        : [`${this.#bar(share)} ${this.#facts().join(' · ')}`, ...this.#texts];
    this.#redraw(rows.map((row) => screen.firstRow(row)).join('\n'));
  }

  #bar(share: number): string {
    const width = Math.max(4, Math.min(BAR_MAX, this.#screen.columns - STATUS_COLUMNS));
    const full = Math.floor(share * width);
    const colour = (this.#status.failures ?? 0) > 0 ? 'red' : 'green';
    return this.#screen.paint(colour, '█'.repeat(full)) + '░'.repeat(width - full);
  }

  #facts(): string[] {
    const { share, failures } = this.#status;
    const facts = share === undefined ? [] : [`${Math.floor(100 * share)} %`];
    if (failures !== undefined) {
      const text = counted(failures, 'failure');
      facts.push(failures === 0 ? text : this.#screen.paint('red', text));
    }
    const spentMs = performance.now() - this.#origin.ms;
    const made = (share ?? 0) - this.#origin.share;
    if (share !== undefined && made > 0 && (made >= TIMED_SHARE || spentMs >= TIMED_MS))
      facts.push(describeLeft((spentMs * (1 - share)) / made));
    return facts;
  }
}

/** The time is rounded, because it is an estimate. */
function describeLeft(leftMs: number): string {
  const seconds = Math.ceil(leftMs / 5_000) * 5;
  if (seconds === 0) return 'nearly done';
  if (seconds < 60) return `${seconds} s left`;
  const rest = seconds < 600 ? seconds % 60 : 0;
  return `${Math.floor(seconds / 60)} min${rest === 0 ? '' : ` ${rest} s`} left`;
}
