/** The page of the playground: shows its state, and passes the visitor's input to it. */
import { type Work, works } from '../acts.ts';
import { parseView } from '../link.ts';
import { boardOf } from './board.ts';
import { bugs, SETTLE_US } from './game.ts';
import {
  byId,
  focusHeadline,
  type PanelEvents,
  type ShownEvent,
  showEvents,
  showRuling,
  showScene,
} from './panel.ts';
import { Stage } from './stage.ts';
import { type Lecture, PageState } from './state.ts';
import {
  evidenceOf,
  ruled,
  ruledChosen,
  secondsOf,
  sentenceOf,
  stepSentence,
  type Texts,
  texts,
} from './texts.ts';
import { drawTimeline, lengthOf } from './timeline.ts';

const WRONG_CLOCK_MS = 3_600_000;
const COPIED_MS = 3000;

/** The language is kept in the address, as on the claims page, so that links and the Back button keep it. */
const wanted = new URL(location.href).searchParams.get('lang') ?? navigator.language;
const state = new PageState(wanted.startsWith('zh') ? 'zh' : 'en', render);
const { game } = state;
const stage = new Stage(byId('stage'), { server: touchServer, client: openMenu });
const cursor = byId<HTMLInputElement>('cursor');
const pace = byId<HTMLSelectElement>('pace');
const nodes = byId<HTMLSelectElement>('nodes');
const bug = byId<HTMLSelectElement>('bug');
const work = byId<HTMLSelectElement>('work');
const menu = byId('menu');

/** Identifies the events in the log, so that the log is rebuilt only after a change. */
let listed = '';
/** The client whose menu is open, and the button that opened the menu. */
let menuOf = 0;
let menuButton: HTMLElement | undefined;

const panelEvents: PanelEvents = {
  open: (id) => {
    state.open(`#${id}`);
    setFragment(`#${id}`);
    focusHeadline();
  },
  guess: (index) => {
    state.guess(index);
    // On a phone the servers are above the question.
    byId('match').scrollIntoView({ block: 'nearest' });
  },
  leave: () => {
    state.leaveScene();
    focusHeadline();
  },
};

/** Makes all texts and controls show the state. `draw` shows the parts that change with time. */
function render(): void {
  const { language, played, lecture, setup } = state;
  const words = texts[language];
  document.documentElement.lang = language === 'zh' ? 'zh-CN' : 'en';
  byId<HTMLAnchorElement>('claims').search = `lang=${language}`;
  for (const element of document.querySelectorAll<HTMLElement>('[data-text]')) {
    element.textContent = words[element.dataset.text as keyof Texts] ?? element.dataset.text;
  }
  for (const element of document.querySelectorAll<HTMLElement>('[data-label]')) {
    element.ariaLabel = words[element.dataset.label as keyof Texts];
  }
  nodes.value = `${setup.nodes}`;
  work.value = setup.work;
  bug.value = setup.bug ?? '';
  pace.value = `${state.pace}`;
  byId('play').textContent = state.isPlaying ? words.halt : words.play;
  byId('step').textContent = lecture === undefined ? words.step : words.oneStep;
  byId('notice').textContent = state.notice === undefined ? '' : words[state.notice];
  document.body.classList.toggle('lecture', lecture !== undefined);
  // A reload must not return to a scene that the visitor has left.
  const { scene } = document.body.dataset;
  if (played === undefined && scene !== undefined && parseView(location.hash)?.scene === scene) {
    setFragment('');
  }
  showScene(played, language, leadOf(words), panelEvents);
  listed = '';
}

function leadOf(words: Texts): string {
  if (state.lecture !== undefined) return words.modelLead;
  if (state.played !== undefined) return '';
  return state.setup.work === 'register' ? words.lead : words.lockLead;
}

function setFragment(fragment: string): void {
  history.replaceState(null, '', `${location.pathname}${location.search}${fragment}`);
}

function touchServer(node: number): void {
  const { life, clockMs } = game.match.ensemble.viewOf(node, game.cursorUs);
  const tool = document.querySelector<HTMLInputElement>('[name=tool]:checked')?.value;
  if (tool === 'cut') {
    const apart = game.match.apart.at(game.cursorUs) ?? [];
    const next = apart.includes(node) ? apart.filter((one) => one !== node) : [...apart, node];
    state.act({ do: 'cut', nodes: next.length === state.setup.nodes ? [] : next });
  } else if (tool === 'set-clock') {
    state.act({ do: 'set-clock', node, offsetMs: clockMs === 0 ? WRONG_CLOCK_MS : 0 });
  } else if (life === 'dead') state.act({ do: 'start', node });
  else if (life === 'paused') state.act({ do: 'resume', node });
  else state.act({ do: tool as 'kill' | 'lose-power' | 'pause', node });
}

function repair(): void {
  for (const deed of game.match.repairs(game.cursorUs)) state.act(deed);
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
    byId(id).textContent = texts[state.language][deed];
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

/** Closes the menu, and returns the focus to the button that opened it. */
function closeMenu(): void {
  if (menu.hidden) return;
  menu.hidden = true;
  menuButton?.focus();
}

function draw(): void {
  requestAnimationFrame(draw);
  state.conclude();
  if (state.lecture === undefined) drawMatch();
  else drawLecture(state.lecture);
}

/** Called in every frame, so it builds the log's sentences only if `key` has changed. */
function list(key: string, events: () => readonly ShownEvent[]): void {
  if (key === listed) return;
  listed = key;
  showEvents(events());
}

function showClock(value: number, max: number, text: string): void {
  cursor.max = `${max}`;
  cursor.value = `${value}`;
  cursor.setAttribute('aria-valuetext', text);
  byId('clock').textContent = text;
}

function drawLecture({ play, position, reached }: Lecture): void {
  const { language } = state;
  const { frames } = play;
  byId('board').innerHTML = boardOf(play, position, language);
  const done = Math.floor(position);
  showClock(position, frames.length, `${done} / ${frames.length}`);
  const chosen = frames[done - 1]?.chosen ?? [];
  showRuling(chosen.length > 1 ? 'out' : 'in', ruledChosen(chosen, language));
  const count = Math.floor(reached);
  list(`${done} of ${count}`, () =>
    frames.slice(0, count).map(({ step }, index) => ({
      time: `${index + 1}`,
      sentence: stepSentence(step, language),
      open: () => state.seek(index + 1),
      isLater: index >= done,
    })),
  );
}

function drawMatch(): void {
  const { language } = state;
  const { match, cursorUs, ruling } = game;
  const outUs = game.latestRuling?.outUs;
  stage.draw(match, cursorUs, language);
  drawTimeline(byId('time').querySelector('canvas') as HTMLCanvasElement, match, cursorUs, outUs);
  showClock(cursorUs, lengthOf(match), `${secondsOf(cursorUs)} s`);
  byId<HTMLButtonElement>('repair').disabled = match.repairs(cursorUs).length === 0;
  if (ruling === undefined) showRuling('unsure', texts[language].checking);
  else {
    const evidence = ruling.core?.map((call) => evidenceOf(call, language));
    showRuling(ruling.verdict, ruled(ruling, match, cursorUs, language), evidence);
  }
  const counts = [cursorUs, match.nowUs].map((atUs) => match.notes.countUntil(atUs));
  list(JSON.stringify([counts, outUs, ruling?.verdict]), () => matchEvents(outUs));
}

function matchEvents(outUs: number | undefined): ShownEvent[] {
  const { language } = state;
  const { match, cursorUs } = game;
  const events = match.notes.between(0, match.nowUs).flatMap((note) => {
    const sentence = sentenceOf(note, language);
    return sentence === undefined ? [] : [{ atUs: note.atUs, sentence }];
  });
  if (outUs !== undefined) events.push({ atUs: outUs, sentence: texts[language].calledOut });
  return events
    .sort((a, b) => a.atUs - b.atUs)
    .map(({ atUs, sentence }) => ({
      time: secondsOf(atUs),
      sentence,
      open: () => state.seek(atUs + SETTLE_US),
      isLater: atUs > cursorUs,
    }));
}

async function share(): Promise<void> {
  setFragment(state.link);
  const status = byId('copied');
  try {
    await navigator.clipboard.writeText(location.href);
    status.textContent = texts[state.language].copied;
    setTimeout(() => status.replaceChildren(), COPIED_MS);
  } catch {
    // The browser denied access, or has no clipboard API because the page is served over plain HTTP.
    status.textContent = texts[state.language].notCopied;
    setTimeout(() => status.replaceChildren(), 3 * COPIED_MS);
  }
}

/** An option whose text `render` fills in. */
function optionOf(value: string, text: string = value): HTMLOptionElement {
  const option = new Option('', value);
  option.dataset.text = text;
  return option;
}

work.append(...works.map((id) => optionOf(id)));
bug.append(optionOf('', 'noBug'), ...bugs.map((id) => optionOf(id)));

byId('play').onclick = () => {
  state.isPlaying = !state.isPlaying;
};
byId('step').onclick = () => state.step();
byId('repair').onclick = repair;
byId('share').onclick = () => void share();
byId('language').onclick = () => {
  state.language = state.language === 'zh' ? 'en' : 'zh';
  const address = new URL(location.href);
  address.searchParams.set('lang', state.language);
  history.replaceState(null, '', address);
};
cursor.oninput = () => state.seek(Number(cursor.value));
pace.onchange = () => {
  state.pace = Number(pace.value);
};
for (const choice of [nodes, work, bug]) {
  choice.onchange = () => {
    setFragment('');
    state.restart({
      nodes: Number(nodes.value),
      work: work.value as Work,
      bug: bug.value === '' ? undefined : bug.value,
    });
  };
}
menu.onclick = ({ target }) => {
  closeMenu();
  const { value } = target as HTMLButtonElement;
  if (value) state.act({ do: value as 'write', node: menuOf });
};
addEventListener('pointerdown', ({ target }) => {
  if (!menu.contains(target as Node)) menu.hidden = true;
});
addEventListener('hashchange', () => state.open(location.hash));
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
  if (node >= 1 && node <= state.setup.nodes) touchServer(node);
  if (key === ' ') {
    event.preventDefault();
    byId('play').click();
  }
  if (key === '.') state.step();
});

state.open(location.hash);
requestAnimationFrame(() => {
  draw();
  document.documentElement.dataset.ready = '';
});
