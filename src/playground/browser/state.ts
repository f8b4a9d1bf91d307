/**
 * The state of the page, and every way to change it. The controls are set from this state after each change, so they
 * cannot disagree with what is running.
 */
import { Playback, prefersReducedMotion } from '../../report/browser/playback.ts';
import type { Deed, Work } from '../acts.ts';
import { formatView, parseView, type SharedView } from '../link.ts';
import type { ModelPlay } from '../model-play.ts';
import { type ModelScene, modelScenes } from '../model-scenes.ts';
import {
  actsOf,
  type Facts,
  type Language,
  openScene,
  type Question,
  type Scene,
  scenes,
} from '../scenes.ts';
import { build, Game } from './game.ts';

const STEP_US = 100_000;
const MODEL_STEP_MS = 450;
/** The default speed, as a fraction of real time. */
const SLOW = 0.3;

/** The settings that a visitor can choose for a simulation. */
export interface Setup {
  readonly nodes: number;
  readonly work: Work;
  readonly bug: string | undefined;
}

const defaultSetup: Setup = { nodes: 5, work: 'register', bug: undefined };

/** A scene that is being played. */
export interface Played {
  readonly scene: Question;
  /** Returns the facts for the answer if the event that it explains has happened. */
  readonly outcome: () => Facts | undefined;
  /** Index of the visitor's guess. */
  guess?: number | undefined;
  /** The result of `outcome`. */
  facts?: Facts | undefined;
}

/** The steps of a Paxos model, which the page shows instead of the simulation. */
export interface Lecture {
  readonly play: ModelPlay;
  /** The number of steps played, including a fraction of the current step. */
  position: number;
  /** The largest position so far. */
  reached: number;
}

export type Notice = 'ended' | 'openedLink' | 'foreignLink' | 'brokenLink';

export class PageState {
  readonly #game = new Game();
  readonly #playback: Playback;
  readonly #onChange: () => void;
  #language: Language;
  #pace = SLOW;
  #played: Played | undefined;
  #lecture: Lecture | undefined;
  #notice: Notice | undefined;

  /** `onChange` is called after every change, except when only the time has changed. Call `open` first. */
  constructor(language: Language, onChange: () => void) {
    this.#language = language;
    this.#onChange = onChange;
    this.#playback = new Playback((passedMs) => this.#advance(passedMs * this.#pace), onChange);
  }

  get game(): Readonly<Pick<Game, 'match' | 'cursorUs' | 'ruling' | 'latestRuling'>> {
    return this.#game;
  }

  get setup(): Setup {
    const { nodes, work = 'register' } = this.#game.match.options;
    return { nodes, work, bug: this.#game.bug };
  }

  get played(): Readonly<Played> | undefined {
    return this.#played;
  }

  get lecture(): Readonly<Lecture> | undefined {
    return this.#lecture;
  }

  get notice(): Notice | undefined {
    return this.#notice;
  }

  get language(): Language {
    return this.#language;
  }

  set language(language: Language) {
    this.#language = language;
    this.#onChange();
  }

  get pace(): number {
    return this.#pace;
  }

  set pace(pace: number) {
    this.#pace = pace;
    this.#onChange();
  }

  get isPlaying(): boolean {
    return this.#playback.isPlaying;
  }

  set isPlaying(isPlaying: boolean) {
    if (isPlaying) this.#notice = undefined;
    this.#playback.isPlaying = isPlaying;
  }

  /** The fragment of a link that opens the present state. */
  get link(): string {
    const scene = this.#played?.scene.id;
    const guess = this.#played?.guess;
    if (this.#lecture !== undefined) {
      return formatView({ scene, guess, at: Math.floor(this.#lecture.position) });
    }
    return formatView({ scene, guess, at: this.#game.cursorUs, match: this.#game.shared() });
  }

  /** Opens the fragment of an address: a copied link, the id of a scene, or nothing for a new simulation. */
  open(fragment: string): void {
    this.#clear();
    const view = parseView(fragment);
    if (view !== undefined && this.#restore(view)) {
      this.isPlaying = false;
      return;
    }
    this.#startMatch(defaultSetup);
    this.#notice = fragment.length > 1 ? 'brokenLink' : undefined;
    this.#playback.isPlaying = !prefersReducedMotion();
  }

  /** Starts a new simulation. */
  restart(setup: Setup): void {
    this.#clear();
    this.#startMatch(setup);
    this.#onChange();
  }

  guess(index: number): void {
    if (this.#played === undefined) return;
    this.#played.guess = index;
    this.isPlaying = true;
  }

  /** The simulation continues from the moment that is shown, without the scene's remaining faults. */
  leaveScene(): void {
    this.#clear();
    this.#game.discardFuture();
    this.isPlaying = true;
  }

  /** Injects a fault or makes a call. This ends a scene, because its answer might no longer be true. */
  act(deed: Deed): void {
    if (this.#lecture !== undefined) return;
    const { cursorUs, match } = this.#game;
    if (this.#played !== undefined || cursorUs < match.nowUs) this.#game.discardFuture();
    this.#clear();
    this.#game.act(deed);
    this.#onChange();
  }

  step(): void {
    this.isPlaying = false;
    if (this.#lecture === undefined) this.#show(this.#game.cursorUs + STEP_US);
    else this.#show(Math.floor(this.#lecture.position) + 1);
  }

  /** Pauses at a time that has been simulated, in microseconds, or at a step of the model. */
  seek(moment: number): void {
    this.isPlaying = false;
    if (this.#lecture === undefined) this.#show(Math.min(moment, this.#game.match.nowUs));
    else this.#show(Math.round(moment));
  }

  /** Reveals the scene's answer when its event has happened. Call it in every frame: the checker responds later. */
  conclude(): void {
    const played = this.#played;
    if (played === undefined || played.facts !== undefined) return;
    played.facts = played.outcome();
    if (played.facts !== undefined) this.#onChange();
  }

  #clear(): void {
    this.#played = undefined;
    this.#lecture = undefined;
    this.#notice = undefined;
  }

  #startMatch({ nodes, work, bug }: Setup): void {
    const seed = Math.floor(Math.random() * 0xffff_ffff).toString(16);
    this.#game.start({ seed, nodes, work }, bug);
  }

  /** Returns false if the link is damaged. */
  #restore({ scene: id, guess, at, match }: SharedView): boolean {
    const scene = scenes.find((one) => one.id === id);
    const model = modelScenes.find((one) => one.id === id);
    if (scene !== undefined) {
      if (at !== undefined && match === undefined) return false;
      this.#played = { ...this.#startScene(scene), guess };
      if (match !== undefined) this.#game.show(match.untilUs);
    } else if (model !== undefined) {
      this.#played = { ...this.#startModel(model), guess };
    } else {
      if (match === undefined || !this.#game.replay(match)) return false;
      this.#notice = 'openedLink';
    }
    if (match !== undefined && this.#game.match.hash !== match.hash) {
      // The same build always gives the same hash, so the link itself must have changed.
      if (match.build === build) {
        this.#clear();
        return false;
      }
      this.#notice = 'foreignLink';
    }
    if (at !== undefined) this.#show(at);
    return true;
  }

  #startScene(scene: Scene): Played {
    const game = this.#game;
    game.start(scene.options, scene.bug, [], 0);
    const { match } = game;
    const cast = openScene(match, scene);
    const askedUs = match.nowUs;
    match.plan(actsOf(scene.steps(cast), askedUs));
    game.show(askedUs);
    this.#pace = scene.isLong === true ? 1 : SLOW;
    // The outcome is checked at fixed times, so that a link gives the same answer as watching did.
    let atUs = askedUs;
    const outcome = (): Facts | undefined => {
      const ruling = game.latestRuling;
      if (ruling === undefined) return undefined;
      for (; ; atUs += STEP_US) {
        const facts = scene.outcome({ match, cast, askedUs, atUs, ruling });
        if (facts !== undefined || atUs + STEP_US > match.nowUs) return facts;
      }
    };
    return { scene, outcome };
  }

  #startModel(scene: ModelScene): Played {
    // The page shows this simulation when the visitor leaves the scene.
    this.#startMatch(defaultSetup);
    const play = scene.play();
    const lecture: Lecture = { play, position: play.askAfter, reached: play.askAfter };
    this.#lecture = lecture;
    this.#pace = SLOW;
    return {
      scene,
      outcome: () => (lecture.reached < play.frames.length ? undefined : play.facts),
    };
  }

  #advance(ms: number): void {
    if (this.#lecture === undefined) this.#show(this.#game.cursorUs + ms * 1000);
    else this.#show(this.#lecture.position + ms / MODEL_STEP_MS);
  }

  /** Moves to a time or a step, and pauses at the end. */
  #show(moment: number): void {
    const lecture = this.#lecture;
    if (lecture === undefined) {
      this.#game.show(moment);
      if (!this.#game.isOver) return;
      this.#notice = 'ended';
    } else {
      lecture.position = Math.min(lecture.play.frames.length, moment);
      lecture.reached = Math.max(lecture.reached, lecture.position);
      if (lecture.position < lecture.play.frames.length) return;
    }
    this.isPlaying = false;
  }
}
