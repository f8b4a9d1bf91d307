/** The window of time that every panel shows, and the mapping between nanoseconds and pixels. */
const SPAN_MIN_NS = 2_000;

export interface TimeWindow {
  readonly from: number;
  readonly to: number;
}

/** Its methods only compute windows. The page's state decides which window is shown. */
export class View {
  readonly end: number;
  from = 0;
  to: number;
  left = 0;
  width = 1;

  constructor(end: number) {
    // Some space, so that the last operation does not touch the edge.
    this.end = end * 1.005;
    this.to = this.end;
  }

  get whole(): TimeWindow {
    return { from: 0, to: this.end };
  }

  get span(): number {
    return this.to - this.from;
  }

  get isFitted(): boolean {
    return this.from <= 0 && this.to >= this.end;
  }

  x(time: number): number {
    return this.left + ((time - this.from) / this.span) * this.width;
  }

  time(x: number): number {
    return this.from + ((x - this.left) / this.width) * this.span;
  }

  /** Returns the time at a pixel with no more digits than the pixel can mean, because the address shows it. */
  moment(x: number): number {
    const step = 10 ** Math.max(0, Math.floor(Math.log10(this.span / this.width)));
    return Math.max(0, Math.round(this.time(x) / step) * step);
  }

  /** Returns the nearest window that lies within the run. */
  within(from: number, to: number): TimeWindow {
    const span = Math.min(this.end, Math.max(SPAN_MIN_NS, to - from));
    const start = Math.max(0, Math.min(this.end - span, (from + to - span) / 2));
    return { from: start, to: start + span };
  }

  /** `factor` below 1 zooms in; `around` stays where it is. */
  zoomed(factor: number, around = (this.from + this.to) / 2): TimeWindow {
    const span = Math.min(this.end, Math.max(SPAN_MIN_NS, this.span * factor));
    const from = around - (span * (around - this.from)) / this.span;
    return this.within(from, from + span);
  }

  panned(share: number): TimeWindow {
    return this.within(this.from + this.span * share, this.to + this.span * share);
  }

  /** Returns a window in which a time is visible and wide enough to see: `shown`, if that is such a window. */
  revealing(shown: TimeWindow, from: number, to: number): TimeWindow {
    const wanted = Math.max(to - from, 1);
    const before = shown.to - shown.from;
    const isVisible = from >= shown.from && to <= shown.to;
    if (isVisible && wanted > before / 400) return { from: shown.from, to: shown.to };
    const span = Math.min(before, Math.max(wanted * 12, SPAN_MIN_NS * 10));
    return this.within((from + to - span) / 2, (from + to + span) / 2);
  }
}

/** Tick distance: 1, 2 or 5 times a power of ten, at least `pixels` apart. */
export function tickStep(span: number, width: number, pixels: number): number {
  const least = (span / Math.max(1, width)) * pixels;
  let power = 1;
  while (power * 10 <= least) power *= 10;
  for (const factor of [1, 2, 5, 10]) {
    if (power * factor >= least) return power * factor;
  }
  return power * 10;
}

export function tickText(time: number, step: number): string {
  if (step >= 1e9) return `${Math.round(time / 1e9)} s`;
  if (step >= 1e6) return `${(time / 1e9).toFixed(step >= 1e8 ? 1 : step >= 1e7 ? 2 : 3)} s`;
  if (step >= 1e3) return `${(time / 1e6).toFixed(step >= 1e5 ? 1 : step >= 1e4 ? 2 : 3)} ms`;
  return `${(time / 1e3).toFixed(1)} µs`;
}
