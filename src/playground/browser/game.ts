/** The match that the page shows, the moment that it shows, and the checker's verdict on it. */
import type { Act, Deed, MatchOptions } from '../acts.ts';
import type { Ruling } from '../judge.ts';
import { MATCH_MAX_US, type SharedMatch } from '../link.ts';
import type * as Engine from '../match.ts';
import { changed, ENGINE_NAME, type EngineChanges, parts } from '../page-parts.ts';
import { OPENING_US } from '../scenes.ts';
import type { JudgeReply, JudgeRequest } from './judge-worker.ts';

/** An act has taken effect after this time. A simulated kill takes up to 4 ms. */
export const SETTLE_US = 5000;

const build = document.documentElement.dataset.build ?? '';
const rightEngine = textOf(parts.engine);
const changes = JSON.parse(textOf(parts.engines)) as EngineChanges;
export const bugs = Object.keys(changes);

function textOf(id: string): string {
  return document.getElementById(id)?.textContent ?? '';
}

const engines = new Map<string | undefined, typeof Engine>();

/** Runs the program with this bug, or the right one. */
function engineOf(bug: string | undefined): typeof Engine {
  const known = engines.get(bug);
  if (known !== undefined) return known;
  const change = bug === undefined ? undefined : changes[bug];
  const script = document.createElement('script');
  script.textContent = change === undefined ? rightEngine : changed(rightEngine, change);
  document.head.append(script);
  script.remove();
  const engine = (globalThis as unknown as Record<string, typeof Engine>)[ENGINE_NAME];
  if (engine === undefined) throw new Error('the servers did not load');
  engines.set(bug, engine);
  return engine;
}

export class Game {
  match!: Engine.Match;
  bug: string | undefined;
  /** The moment that is shown. The match may have been played further. */
  cursorUs = 0;
  readonly #judge: Worker;
  /** Counts the matches, so that a late reply is not taken for another match. */
  #number = 0;
  /** The number of history entries sent to the checker. Undefined before the first message. */
  #judged: number | undefined;
  /** The verdict on all that has been simulated. Undefined until the checker first responds. */
  latestRuling: Ruling | undefined;

  constructor() {
    const program = new Blob([textOf(parts.judge)], { type: 'text/javascript' });
    this.#judge = new Worker(URL.createObjectURL(program));
    this.#judge.onmessage = ({ data }: MessageEvent<JudgeReply>) => {
      if (data.match === this.#number) this.latestRuling = data.ruling;
    };
  }

  start(
    options: MatchOptions,
    bug?: string,
    acts: readonly Act[] = [],
    untilUs = OPENING_US,
  ): void {
    this.bug = bug;
    this.match = new (engineOf(bug).Match)(options, acts);
    this.#number++;
    this.#judged = undefined;
    this.latestRuling = undefined;
    this.#reach(untilUs);
  }

  get isOver(): boolean {
    return this.cursorUs >= MATCH_MAX_US;
  }

  /** Shows that moment. Plays the match further if it has not come so far. */
  show(atUs: number): void {
    const wanted = Math.round(Math.min(MATCH_MAX_US, Math.max(0, atUs)));
    if (wanted >= this.match.nowUs) this.#reach(wanted);
    else this.cursorUs = wanted;
  }

  #reach(untilUs: number): void {
    this.match.advance(untilUs);
    this.cursorUs = untilUs;
    this.#check();
  }

  /** Sends the new history entries to the checker. */
  #check(): void {
    const { history } = this.match;
    if (history.length === this.#judged) return;
    const request: JudgeRequest = { match: this.#number, entries: history.slice(this.#judged) };
    this.#judged = history.length;
    this.#judge.postMessage(request);
  }

  /** Simulates the match again up to the moment that is shown, without its later and planned acts. */
  discardFuture(): void {
    const { options, acts } = this.match;
    const { ruling } = this;
    const earlier = acts.filter(({ atUs }) => atUs <= this.cursorUs);
    this.start(options, this.bug, earlier, this.cursorUs);
    this.latestRuling = ruling;
  }

  /** Acts at the end of the match. The act takes effect even if the page is paused. */
  act(deed: Deed): void {
    this.match.act(deed);
    this.show(this.match.nowUs + SETTLE_US);
  }

  /** The verdict as it was at the moment that is shown. */
  get ruling(): Ruling | undefined {
    const latest = this.latestRuling;
    if (latest?.outUs === undefined || latest.outUs <= this.cursorUs) return latest;
    return { verdict: 'in', calls: latest.calls };
  }

  shared(): SharedMatch {
    const { options, acts, nowUs, hash } = this.match;
    return { options, bug: this.bug, acts, untilUs: nowUs, hash, build };
  }

  /** Plays a shared match to its end. Returns false if this page does not have its bug. */
  replay({ options, bug, acts, untilUs }: SharedMatch): boolean {
    if (bug !== undefined && !bugs.includes(bug)) return false;
    this.start(options, bug, acts, untilUs);
    return true;
  }
}

export { build };
