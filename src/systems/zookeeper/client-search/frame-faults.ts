/** The faults that the search can inject at one frame of the tested client. */
import type { Choices } from '../../../harness/interfaces/search.ts';

/** Frames take no time. The clients of a case act at multiples of this time. */
export const BEAT_MS = 100;
export const TICK_MS = 1000;
export const SESSION_MS = 6000;

const ONE_BEAT_MS = 1.2 * BEAT_MS;
/** The server has expired the session by then, and the client has mostly not given it up yet. */
const EXPIRY_MS = SESSION_MS + TICK_MS + BEAT_MS;
const READ_TIMEOUT_MS = (2 * SESSION_MS) / 3;

const sentences = {
  'break-within': 'The connection breaks in the middle of FRAME',
  'break-after': 'The connection breaks after FRAME',
  silence: 'The connection falls silent before FRAME',
  pause: 'The process is paused before FRAME',
  abort: 'The call is aborted before FRAME',
  'break-abort': 'The connection breaks in the middle of FRAME, and the call is aborted',
} as const;

export interface FrameFault {
  readonly kind: keyof typeof sentences;
  /** For so long the client and the server hear nothing of each other. */
  readonly outageMs: number;
}

export class FrameFaults {
  /** The sum of all outages so far. */
  outageMs = 0;
  readonly #choices: Choices;
  readonly #outagesMs: readonly number[];
  #left: number;

  constructor(choices: Choices, count: number) {
    this.#choices = choices;
    this.#left = count;
    this.#outagesMs = [
      ONE_BEAT_MS,
      EXPIRY_MS,
      ...(count === 1 ? [10 * BEAT_MS, 2 * SESSION_MS] : []),
    ];
  }

  end(): void {
    this.#left = 0;
  }

  /** A break after a request is the same as one within its reply, so only frames to the client have it. */
  at(frame: string, isToClient: boolean, mayAbort: boolean): FrameFault | undefined {
    if (this.#left === 0 || !this.#choices.chance(this.#left === 1 ? 250 : 120)) return undefined;
    this.#left--;
    const kind = this.#choices.pick<FrameFault['kind']>([
      'break-within',
      ...(isToClient ? (['break-after', 'silence', 'pause'] as const) : []),
      ...(mayAbort ? (['abort', 'break-abort'] as const) : []),
    ]);
    const outageMs = this.#choices.pick(this.#outagesOf(kind));
    const length = outageMs === 0 ? '' : `, for ${outageMs} ms`;
    this.#choices.noteFault(`${sentences[kind].replace('FRAME', frame)}${length}.`);
    this.outageMs += outageMs;
    return { kind, outageMs };
  }

  #outagesOf(kind: FrameFault['kind']): readonly number[] {
    if (kind === 'abort' || kind === 'break-abort') return [0];
    if (kind === 'silence') return [READ_TIMEOUT_MS];
    return kind === 'pause' ? this.#outagesMs : [0, ...this.#outagesMs];
  }
}
