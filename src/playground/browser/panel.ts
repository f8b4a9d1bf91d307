/** The words beside the match: a question or the invitation to play, the checker's verdict, and what happened. */
import type { Ruling } from '../judge.ts';
import { modelScenes } from '../model-scenes.ts';
import { type Language, scenes } from '../scenes.ts';
import type { Played } from './state.ts';
import { fill, texts } from './texts.ts';

export interface PanelEvents {
  readonly open: (id: string) => void;
  readonly guess: (index: number) => void;
  readonly leave: () => void;
}

const EVENTS_SHOWN = 30;

/** Identifies what `showScene` last showed. Rebuilding it would drop the focus, and a screen reader would repeat it. */
let shownScene = '';

export function byId<E extends HTMLElement>(id: string): E {
  return document.getElementById(id) as E;
}

export function button(text: string, action: () => void): HTMLButtonElement {
  const element = document.createElement('button');
  element.type = 'button';
  element.textContent = text;
  element.addEventListener('click', action);
  return element;
}

function item(...content: readonly (string | Node)[]): HTMLLIElement {
  const element = document.createElement('li');
  element.append(...content);
  return element;
}

/** The question, its guesses and the answer; without a scene, the invitation to play. `lead` comes below the headline. */
export function showScene(
  played: Played | undefined,
  language: Language,
  lead: string,
  events: PanelEvents,
): void {
  const key = JSON.stringify([played?.scene.id, played?.guess, played?.facts, language, lead]);
  if (key === shownScene) return;
  shownScene = key;
  const words = texts[language];
  const own = played?.scene.words[language];
  if (played === undefined) delete document.body.dataset.scene;
  else document.body.dataset.scene = played.scene.id;
  byId('scene').querySelector('h1')!.textContent = own?.question ?? words.title;
  byId('lead').textContent = lead;
  byId('guesses').replaceChildren(
    ...(own?.guesses ?? []).map((guess, index) => {
      const choice = button(guess, () => events.guess(index));
      choice.disabled = played?.guess !== undefined || played?.facts !== undefined;
      choice.ariaPressed = `${played?.guess === index}`;
      if (played?.facts !== undefined && index === played.scene.right) choice.dataset.right = '';
      return choice;
    }),
  );
  byId('answer').textContent = answerOf(played, language);
  const leave = byId('leave');
  leave.hidden = played === undefined;
  leave.textContent = words.leave;
  leave.onclick = events.leave;
  byId('questions').hidden = played !== undefined;
  byId('questions')
    .querySelector('ol')!
    .replaceChildren(
      ...[...scenes, ...modelScenes].map(({ id, words }) =>
        item(button(words[language].title, () => events.open(id))),
      ),
    );
}

/** The buttons that the visitor has used are gone. The focus moves to the headline above the new buttons. */
export function focusHeadline(): void {
  byId('scene').querySelector('h1')!.focus();
}

function answerOf(played: Played | undefined, language: Language): string {
  if (played === undefined) return '';
  const words = texts[language];
  const { scene, guess, facts } = played;
  if (facts === undefined) return guess === undefined ? '' : words.watch;
  const reaction = guess === undefined ? '' : guess === scene.right ? words.right : words.wrong;
  return `${reaction} ${fill(scene.words[language].answer, facts)}`.trim();
}

export function showRuling(
  verdict: Ruling['verdict'],
  text: string,
  evidence: readonly string[] = [],
): void {
  const root = byId('call');
  root.dataset.verdict = verdict;
  const write = (selector: string, text: string): void => {
    const element = root.querySelector(selector) as HTMLElement;
    if (element.textContent !== text) element.textContent = text;
  };
  write('strong', verdict === 'unsure' ? '?' : verdict.toUpperCase());
  write('p', text);
  const list = root.querySelector('ol') as HTMLElement;
  const shown = [...list.children].map(({ textContent }) => textContent);
  if (shown.join('\n') !== evidence.join('\n')) {
    list.replaceChildren(...evidence.map((text) => item(text)));
  }
}

export interface ShownEvent {
  readonly time: string;
  readonly sentence: string;
  /** Shows this moment. */
  readonly open: () => void;
  /** It comes after the moment that is shown. */
  readonly isLater: boolean;
}

/** The newest comes first. An event that has the focus keeps it. */
export function showEvents(events: readonly ShownEvent[]): void {
  const list = byId('events').querySelector('ol')!;
  const focused = list.querySelector('li:focus-within')?.textContent;
  list.replaceChildren(
    ...events
      .slice(-EVENTS_SHOWN)
      .reverse()
      .map(({ time, sentence, open, isLater }) => {
        const element = item(button(time, open), sentence);
        element.classList.toggle('later', isLater);
        return element;
      }),
  );
  if (focused === undefined) return;
  const same = [...list.children].find(({ textContent }) => textContent === focused);
  same?.querySelector('button')?.focus({ preventScroll: true });
}
