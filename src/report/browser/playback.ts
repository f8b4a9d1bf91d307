/** The clock of an animation. The report and the playground share it. */

/** A frame that took longer does not make the animation jump. */
const FRAME_MAX_MS = 50;

const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)');

export const prefersReducedMotion = (): boolean => reducedMotion.matches;

export class Playback {
  readonly #advance: (passedMs: number) => void;
  readonly #showState: (isPlaying: boolean) => void;
  #frame: number | undefined;

  /** While it plays, it calls `advance` in each frame. */
  constructor(advance: (passedMs: number) => void, showState: (isPlaying: boolean) => void) {
    this.#advance = advance;
    this.#showState = showState;
  }

  get isPlaying(): boolean {
    return this.#frame !== undefined;
  }

  set isPlaying(value: boolean) {
    if (this.#frame !== undefined) cancelAnimationFrame(this.#frame);
    this.#frame = undefined;
    if (value) this.#request();
    this.#showState(value);
  }

  #request(lastMs?: number): void {
    this.#frame = requestAnimationFrame((nowMs) => {
      this.#request(nowMs);
      this.#advance(Math.min(FRAME_MAX_MS, nowMs - (lastMs ?? nowMs)));
    });
  }
}
