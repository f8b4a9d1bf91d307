/** The page of the playground: one loop that shows the match, and what the visitor can do. */
import { Playback, prefersReducedMotion } from '../../report/browser/playback.ts';
import { type Deed, type Work, works } from '../acts.ts';
import { formatLink, parseLink } from '../link.ts';
import type { ModelPlay } from '../model-play.ts';
import { type ModelScene, modelScenes } from '../model-scenes.ts';
import { actsOf, type Language, openScene, type Scene, scenes } from '../scenes.ts';
import { boardOf } from './board.ts';
import { bugs, build, Game } from './game.ts';
import {
  byId,
  focusHeadline,
  type Played,
  type ShownEvent,
  showEvents,
  showRuling,
  showScene,
} from './panel.ts';
import { Stage } from './stage.ts';
import {
  evidenceOf,
  fill,
  ruled,
  ruledChosen,
  sentenceOf,
  stepSentence,
  type Texts,
  texts,
} from './texts.ts';
import { drawTimeline, lengthOf } from './timeline.ts';

const STEP_US = 100_000;
const MODEL_STEP_MS = 450;
/** The pace of scenes. */
const SLOW = '0.3';
const WRONG_CLOCK_MS = 3_600_000;

interface Lecture {
  readonly play: ModelPlay;
  /** Frames that have been played, with the share of the one that is under way. */
  position: number;
  /** The largest position so far. */
  reached: number;
}

const game = new Game();
const stage = new Stage(byId('stage'), { server: touchServer, client: openMenu });
const cursor = byId<HTMLInputElement>('cursor');
const pace = byId<HTMLSelectElement>('pace');
const nodes = byId<HTMLSelectElement>('nodes');
const bug = byId<HTMLSelectElement>('bug');
const work = byId<HTMLSelectElement>('work');
const menu = byId('menu');

/** The language stays in the address, as on the page of the claims, so that links and the way back keep it. */
const wanted = new URL(location.href).searchParams.get('lang') ?? navigator.language;
let language: Language = wanted.startsWith('zh') ? 'zh' : 'en';
const playback = new Playback(frame, showPlaying);
let played: Played | undefined;
/** A behaviour of a model, in the place of the match. */
let lecture: Lecture | undefined;
let notice: string | undefined;
/** The events that are listed, and how many of them have happened at the moment that is shown. */
let listed = '';
let menuOf = 0;
/** The button that has opened the menu. */
let menuButton: HTMLElement | undefined;

const panelEvents = {
  open: (id: string) => {
    play(id);
    focusHeadline();
  },
  guess: (index: number) => {
    if (played === undefined) return;
    played.guess = index;
    played.goOn();
    playback.isPlaying = true;
    refresh();
    // On a phone the match is above the question.
    byId('match').scrollIntoView({ block: 'nearest' });
  },
  leave: () => {
    leave();
    focusHeadline();
  },
};

function refresh(): void {
  const words = texts[language];
  const isLock = game.match.lock !== undefined;
  const lead =
    lecture !== undefined
      ? words.modelLead
      : played !== undefined
        ? ''
        : isLock
          ? words.lockLead
          : words.lead;
  showScene(played, language, notice ?? lead, panelEvents);
  document.body.classList.toggle('lecture', lecture !== undefined);
  byId('step').textContent = lecture === undefined ? words.step : words.oneStep;
  listed = '';
}

/** Starts a new match, as the visitor has chosen it. */
function begin(): void {
  played = undefined;
  notice = undefined;
  const count = Number(nodes.value);
  const options = { seed: seedOf(count), nodes: count, work: work.value as Work };
  game.start(options, bug.value === '' ? undefined : bug.value);
  arrive();
}

/** Another match is there. */
function arrive(): void {
  const { nodes: count } = game.match.options;
  lecture = undefined;
  stage.reset(count);
  nodes.value = `${count}`;
  bug.value = game.bug ?? '';
  work.value = game.match.options.work ?? 'register';
  refresh();
}

function seedOf(count: number): string {
  return Math.floor(Math.random() * 0xffff_ffff).toString(16) + count;
}

/** Opens the scene with this id. Returns false if the id is unknown. */
function play(id: string): boolean {
  const scene = scenes.find((one) => one.id === id);
  const model = modelScenes.find((one) => one.id === id);
  if (scene !== undefined) stageScene(scene);
  else if (model !== undefined) explain(model);
  return (scene ?? model) !== undefined;
}

function explain(scene: ModelScene): void {
  // A match for visitors who leave the scene.
  begin();
  const shown: Lecture = { play: scene.play(), position: 0, reached: 0 };
  const { askAfter, frames, facts } = shown.play;
  shown.position = askAfter;
  lecture = shown;
  played = {
    scene,
    goOn: () => {
      pace.value = SLOW;
    },
    outcome: () => (shown.position < frames.length ? undefined : facts),
    guess: undefined,
    facts: undefined,
  };
  playback.isPlaying = false;
  refresh();
}

function stageScene(scene: Scene): void {
  notice = undefined;
  game.start(scene.options, scene.bug, [], 0);
  const cast = openScene(game.match, scene);
  game.judge();
  const { match } = game;
  const askedUs = match.nowUs;
  game.show(askedUs);
  played = {
    scene,
    goOn: () => {
      pace.value = scene.isLong === true ? '1' : SLOW;
      match.plan(actsOf(scene.steps(cast), match.nowUs));
    },
    outcome: () =>
      scene.outcome({ match, cast, askedUs, atUs: game.cursorUs, ruling: game.ruling }),
    guess: undefined,
    facts: undefined,
  };
  playback.isPlaying = false;
  arrive();
}

/** The match goes on, without its question. */
function leave(): void {
  played = undefined;
  lecture = undefined;
  refresh();
  playback.isPlaying = true;
}

function act(deed: Deed): void {
  // A visitor who interferes plays a match of their own.
  if (played !== undefined && played.facts === undefined) played = undefined;
  notice = undefined;
  game.act(deed);
  refresh();
}

function touchServer(node: number): void {
  const { life, clockMs } = game.match.ensemble.viewOf(node, game.cursorUs);
  const tool = document.querySelector<HTMLInputElement>('[name=tool]:checked')?.value;
  if (tool === 'cut') {
    const apart = game.match.apart.at(game.cursorUs) ?? [];
    const next = apart.includes(node) ? apart.filter((one) => one !== node) : [...apart, node];
    act({ do: 'cut', nodes: next.length === game.match.options.nodes ? [] : next });
  } else if (tool === 'set-clock') {
    act({ do: 'set-clock', node, offsetMs: clockMs === 0 ? WRONG_CLOCK_MS : 0 });
  } else if (life === 'dead') act({ do: 'start', node });
  else if (life === 'paused') act({ do: 'resume', node });
  else act({ do: tool as 'kill' | 'lose-power' | 'pause', node });
}

function repair(): void {
  for (const deed of game.match.repairs(game.cursorUs)) act(deed);
}

function openMenu(node: number, button: HTMLElement): void {
  menuOf = node;
  menuButton = button;
  const { cut = [], paused = [] } = game.match.clients.at(game.cursorUs) ?? {};
  for (const [id, deed] of [
    ['link', cut.includes(node) ? 'join-client' : 'cut-client'],
    ['life', paused.includes(node) ? 'resume-client' : 'pause-client'],
  ] as const) {
    byId<HTMLButtonElement>(id).value = deed;
    byId(id).textContent = texts[language][deed];
  }
  for (const button of menu.querySelectorAll<HTMLElement>('.call')) {
    button.hidden = game.match.lock !== undefined;
  }
  menu.hidden = false;
  const { left, bottom } = button.getBoundingClientRect();
  menu.style.left = `${Math.max(8, Math.min(left, innerWidth - menu.offsetWidth - 8))}px`;
  menu.style.top = `${Math.min(bottom + 4, innerHeight - menu.offsetHeight - 8)}px`;
  menu.querySelector<HTMLElement>('button:not([hidden])')?.focus();
}

/** Closes the menu. The keyboard goes on from the button that has opened it. */
function closeMenu(): void {
  if (menu.hidden) return;
  menu.hidden = true;
  menuButton?.focus();
}

function showPlaying(isPlaying: boolean): void {
  byId('play').textContent = texts[language][isPlaying ? 'halt' : 'play'];
}

function speak(): void {
  document.documentElement.lang = language === 'zh' ? 'zh-CN' : 'en';
  const words = texts[language];
  byId<HTMLAnchorElement>('claims').search = `lang=${language}`;
  for (const element of document.querySelectorAll<HTMLElement>('[data-text]')) {
    element.textContent = words[element.dataset.text as keyof Texts];
  }
  for (const element of document.querySelectorAll<HTMLElement>('[data-label]')) {
    element.ariaLabel = words[element.dataset.label as keyof Texts];
  }
  const choices = [['', words.noBug], ...bugs.map((id) => [id, words[id as keyof Texts] ?? id])];
  bug.replaceChildren(...choices.map(([id, name]) => new Option(name, id)));
  work.replaceChildren(...works.map((id) => new Option(words[id], id)));
  showPlaying(playback.isPlaying);
  refresh();
}

function frame(passedMs: number): void {
  advance(passedMs * Number(pace.value));
  if (!game.isOver) return;
  playback.isPlaying = false;
  notice = texts[language].ended;
  refresh();
}

/** Lets so much time of the match pass, or of the model, where a step takes `MODEL_STEP_MS`. */
function advance(ms: number): void {
  if (lecture === undefined) {
    game.show(game.cursorUs + ms * 1000);
    return;
  }
  const { frames } = lecture.play;
  lecture.position = Math.min(frames.length, lecture.position + ms / MODEL_STEP_MS);
  if (lecture.position === frames.length) playback.isPlaying = false;
}

function draw(): void {
  requestAnimationFrame(draw);
  if (lecture === undefined) drawMatch();
  else drawLecture(lecture);
  if (played?.guess !== undefined && played.facts === undefined) {
    played.facts = played.outcome();
    if (played.facts !== undefined) refresh();
  }
}

/** Lists what happened, if that has changed. `past`: how many of the events the present moment has seen. */
function list<T>(
  events: readonly T[],
  past: number,
  show: (event: T, index: number) => Omit<ShownEvent, 'isLater'>,
): void {
  const key = `${past} of ${events.length}`;
  if (key === listed) return;
  listed = key;
  showEvents(events.map((event, index) => ({ ...show(event, index), isLater: index >= past })));
}

/** Shows an earlier moment of the match, or of the model. */
function seek(moment: number): void {
  playback.isPlaying = false;
  if (lecture === undefined) game.show(Math.min(moment, game.match.nowUs));
  else lecture.position = Math.round(moment);
}

function drawLecture(lecture: Lecture): void {
  const { play, position } = lecture;
  const { frames } = play;
  byId('board').innerHTML = boardOf(play, position, language);
  const done = Math.floor(position);
  cursor.max = `${frames.length}`;
  cursor.value = `${position}`;
  const clock = `${done} / ${frames.length}`;
  cursor.setAttribute('aria-valuetext', clock);
  byId('clock').textContent = clock;
  const chosen = frames[done - 1]?.chosen ?? [];
  showRuling(chosen.length > 1 ? 'out' : 'in', ruledChosen(chosen, language));
  lecture.reached = Math.max(lecture.reached, done);
  const steps = frames.slice(0, lecture.reached);
  list(steps, done, ({ step }, index) => ({
    time: `${index + 1}`,
    sentence: stepSentence(step, language),
    open: () => seek(index + 1),
  }));
}

function drawMatch(): void {
  const { match, cursorUs, ruling } = game;
  stage.draw(match, cursorUs, language);
  drawTimeline(byId('time').querySelector('canvas') as HTMLCanvasElement, match, cursorUs);
  cursor.max = `${lengthOf(match)}`;
  cursor.value = `${cursorUs}`;
  const clock = `${(cursorUs / 1e6).toFixed(1)} s`;
  cursor.setAttribute('aria-valuetext', clock);
  byId('clock').textContent = clock;
  byId<HTMLButtonElement>('repair').disabled = match.repairs(cursorUs).length === 0;
  const { verdict, calls, core = [] } = ruling;
  const evidence = core.map((call) => evidenceOf(call, language));
  showRuling(verdict, ruled(verdict, calls, language, match.lock !== undefined), evidence);
  const notes = match.notes
    .between(0, match.nowUs)
    .filter((note) => sentenceOf(note, language) !== undefined);
  const past = notes.filter(({ atUs }) => atUs <= cursorUs).length;
  list(notes, past, (note) => ({
    time: (note.atUs / 1e6).toFixed(1),
    sentence: sentenceOf(note, language) ?? '',
    open: () => seek(note.atUs),
  }));
}

async function share(): Promise<void> {
  const link = formatLink(game.shared());
  history.replaceState(null, '', link);
  // The address bar has the link in any case.
  await navigator.clipboard?.writeText(location.href).catch(() => undefined);
  const { share: name, copied } = texts[language];
  byId('share').textContent = copied;
  setTimeout(() => {
    byId('share').textContent = name;
  }, 1500);
}

/** Opens the scene or the match that the address names. */
function open(): void {
  const { hash } = location;
  if (play(hash.slice(1))) return;
  const shared = parseLink(hash);
  if (shared !== undefined && game.replay(shared)) {
    played = undefined;
    notice = undefined;
    arrive();
    playback.isPlaying = !prefersReducedMotion();
    return;
  }
  begin();
  if (hash.length < 2) return;
  const { foreignLink, brokenLink } = texts[language];
  notice =
    shared === undefined ? brokenLink : fill(foreignLink, { link: shared.build, page: build });
  refresh();
}

byId('play').onclick = () => {
  if (played !== undefined && played.guess === undefined) panelEvents.guess(-1);
  else playback.isPlaying = !playback.isPlaying;
};
byId('step').onclick = () => {
  playback.isPlaying = false;
  if (lecture === undefined) game.show(game.cursorUs + STEP_US);
  else advance((Math.floor(lecture.position) + 1 - lecture.position) * MODEL_STEP_MS);
};
byId('repair').onclick = repair;
byId('share').onclick = () => void share();
byId('language').onclick = () => {
  language = language === 'zh' ? 'en' : 'zh';
  const address = new URL(location.href);
  address.searchParams.set('lang', language);
  history.replaceState(null, '', address);
  speak();
};
cursor.oninput = () => seek(Number(cursor.value));
for (const choice of [nodes, work, bug]) choice.onchange = begin;
menu.onclick = ({ target }) => {
  closeMenu();
  const { value } = target as HTMLButtonElement;
  if (value !== '') act({ do: value as 'write', node: menuOf });
};
addEventListener('pointerdown', ({ target }) => {
  if (!menu.contains(target as Node)) menu.hidden = true;
});
addEventListener('hashchange', open);
addEventListener('keydown', (event) => {
  if (event.key === 'Escape') closeMenu();
  const { target, key, ctrlKey, metaKey, altKey } = event;
  if (
    ctrlKey ||
    metaKey ||
    altKey ||
    (target as Element).closest('button, input, select') !== null
  ) {
    return;
  }
  const node = key.length === 1 ? key.toLowerCase().charCodeAt(0) - 96 : 0;
  if (node >= 1 && node <= game.match.options.nodes) touchServer(node);
  if (key === ' ') {
    event.preventDefault();
    byId('play').click();
  }
  if (key === '.') byId('step').click();
});

playback.isPlaying = !prefersReducedMotion();
open();
speak();
requestAnimationFrame(() => {
  draw();
  document.documentElement.dataset.ready = '';
});
