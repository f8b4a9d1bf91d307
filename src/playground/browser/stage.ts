/** Draws one moment of a match: servers and clients as buttons, and what passes between them on a canvas. */

import {
  clientEndpoint,
  clientNumber,
  type Endpoint,
  type Link,
} from '../../harness/messages/message-trace.ts';
import { emptyCanvas } from '../../report/browser/canvas.ts';
import {
  drawTraffic,
  type Place,
  type Route,
  routeBetween,
} from '../../report/browser/draw-traffic.ts';
import { prefersReducedMotion } from '../../report/browser/playback.ts';
import { letterOf } from '../acts.ts';
import type { ServerView } from '../ensemble.ts';
import type { EndedCall, Match } from '../match.ts';
import type { Language } from '../scenes.ts';
import { type End, type Layout, layoutOf } from './layout.ts';
import { fill, hoursOf, texts } from './texts.ts';

export interface StageEvents {
  readonly server: (node: number) => void;
  readonly client: (node: number, button: HTMLElement) => void;
}

/** So long the last answer of a client, and the share of answers, look back. */
const RECENT_US = 3_000_000;
/** A write that is in a log for so long and not committed is shown beside the server. */
const PENDING_US = 500_000;
const STORE_LINES = 4;

interface Spot {
  readonly element: HTMLElement;
  readonly button: HTMLButtonElement;
  readonly texts: Readonly<Record<string, HTMLElement>>;
}

export class Stage {
  readonly #root: HTMLElement;
  readonly #canvas: HTMLCanvasElement;
  readonly #events: StageEvents;
  readonly #spots = new Map<End, Spot>();
  readonly #places = new Map<End, Place>();
  #labels: HTMLElement[] = [];

  constructor(root: HTMLElement, events: StageEvents) {
    this.#root = root;
    this.#events = events;
    this.#canvas = root.querySelector('canvas') as HTMLCanvasElement;
  }

  /** Creates the buttons for this number of servers. */
  #reset(nodes: number): void {
    for (const { element } of this.#spots.values()) element.remove();
    this.#spots.clear();
    this.#places.clear();
    for (let node = 1; node <= nodes; node++) {
      const server = spot('server', ['ring', 'letter', 'value'], ['status', 'pending']);
      (server.texts.letter as HTMLElement).textContent = letterOf(node);
      server.button.addEventListener('click', () => this.#events.server(node));
      const client = spot('client', ['mark', 'verb', 'value'], []);
      client.button.ariaHasPopup = 'menu';
      client.button.addEventListener('click', () => this.#events.client(node, client.button));
      this.#spots.set(node, server);
      this.#spots.set(-node, client);
      this.#root.append(server.element, client.element);
    }
  }

  draw(match: Match, atUs: number, language: Language): void {
    if (this.#spots.size !== 2 * match.options.nodes) this.#reset(match.options.nodes);
    const { clientWidth: width, clientHeight: height } = this.#root;
    const apart = match.apart.at(atUs) ?? [];
    const layout = layoutOf(match.options.nodes, apart, width, height);
    this.#move(layout);
    for (let node = 1; node <= match.options.nodes; node++) {
      this.#drawServer(match, node, atUs, language);
    }
    const calls = match.calls.between(atUs - RECENT_US, atUs);
    this.#drawClients(match, atUs, calls, language);
    this.#drawStore(match, atUs, language);
    // A client may wait long for a lock, so a share of answers would mislead.
    this.#drawSides(match.lock === undefined ? layout.sides : [], calls, language);
    this.#drawTraffic(match, atUs, layout, width, height);
  }

  #move({ places }: Layout): void {
    for (const [end, target] of places) {
      const now = this.#places.get(end);
      const pace = now === undefined || prefersReducedMotion() ? 1 : 0.14;
      const x = (now?.x ?? 0) + (target.x - (now?.x ?? 0)) * pace;
      const y = (now?.y ?? 0) + (target.y - (now?.y ?? 0)) * pace;
      this.#places.set(end, { x, y });
      const { element } = this.#spots.get(end) as Spot;
      element.style.transform = `translate(${x.toFixed(1)}px, ${y.toFixed(1)}px)`;
    }
  }

  #drawServer(match: Match, node: number, atUs: number, language: Language): void {
    const { element, button, texts: parts } = this.#spots.get(node) as Spot;
    const words = texts[language];
    const view = match.ensemble.viewOf(node, atUs);
    const state = stateOf(view);
    const clock = view.clockMs === 0 ? '' : fill(words.clock, { hours: hoursOf(view.clockMs) });
    const status = [statusOf(view, state, language), clock].filter(Boolean).join(', ');
    const pending = view.log.filter(
      (entry) => !match.ensemble.isCommitted(entry, atUs) && entry.atUs < atUs - PENDING_US,
    );
    const hasValue = state !== 'dead' && match.lock === undefined;
    const value = hasValue ? (match.ensemble.valueOf(node, atUs) ?? '–') : '';
    const patience = match.patienceOf(node, atUs) ?? 1;
    element.dataset.state = state;
    // A heartbeat comes every quarter of a second. Only a longer silence matters.
    button.style.setProperty('--left', patience > 0.75 ? '0' : patience.toFixed(3));
    write(parts.value, value);
    write(parts.status, status);
    write(parts.pending, pending.map((entry) => entry.value).join(' '));
    label(button, [letterOf(node), status, value].filter((part) => part !== '').join(', '));
  }

  #drawClients(match: Match, atUs: number, calls: readonly EndedCall[], language: Language): void {
    for (let node = 1; node <= match.options.nodes; node++) {
      const { element, button, texts: parts } = this.#spots.get(-node) as Spot;
      const last = calls.findLast(({ client }) => client === node);
      const { state, verb = '', value } = clientWords(match, node, atUs, last, language);
      element.dataset.state = state;
      write(parts.verb, verb);
      write(parts.value, value);
      label(button, `${letterOf(node)}: ${button.textContent}`);
    }
  }

  /** The newest writes to the store that a lock guards; the newest comes last. */
  #drawStore({ lock }: Match, atUs: number, language: Language): void {
    const root = this.#root.querySelector('#store') as HTMLElement;
    root.hidden = lock === undefined;
    if (lock === undefined) return;
    const list = root.querySelector('ol') as HTMLElement;
    const writes = lock.writes.between(0, atUs).slice(-STORE_LINES);
    while (list.childElementCount < writes.length) list.append(document.createElement('li'));
    while (list.childElementCount > writes.length) list.lastChild?.remove();
    const words = texts[language];
    for (const [index, { client, grant, isStale, isAccepted }] of writes.entries()) {
      const item = list.children[index] as HTMLElement;
      const text = !isStale ? words.taken : isAccepted ? words.overwrites : words.refused;
      item.dataset.state = isStale ? 'stale' : 'taken';
      write(item, fill(text, { server: letterOf(client), grant: `${grant}` }));
    }
  }

  /** The share of answers belongs to each side of a cut. */
  #drawSides(sides: Layout['sides'], calls: readonly EndedCall[], language: Language): void {
    while (this.#labels.length < sides.length) {
      const element = document.createElement('p');
      element.className = 'side';
      this.#root.append(element);
      this.#labels.push(element);
    }
    for (const [index, element] of this.#labels.entries()) {
      const side = sides[index];
      element.hidden = side === undefined;
      if (side === undefined) continue;
      const own = calls.filter(({ client }) => side.nodes.includes(client));
      const answered = own.filter(({ type }) => type === 'ok').length;
      const share = own.length === 0 ? '–' : `${Math.round((100 * answered) / own.length)} %`;
      element.dataset.state = own.length > 0 && answered * 2 < own.length ? 'refused' : 'served';
      element.style.transform = `translate(${side.label.x}px, ${side.label.y}px) translate(-50%, -50%)`;
      write(element, `${share} ${texts[language].answered}`);
    }
  }

  #drawTraffic(match: Match, atUs: number, { wall }: Layout, width: number, height: number): void {
    const style = getComputedStyle(this.#root);
    const color = (name: string): string => style.getPropertyValue(`--${name}`);
    const colors = {
      line: color('line'),
      fault: color('trouble'),
      accent: color('accent'),
      quiet: color('quiet'),
    };
    const place = (end: Endpoint): Place =>
      this.#places.get(typeof end === 'number' ? end : -Number(clientNumber(end))) as Place;
    const { cut = [] } = match.clients.at(atUs) ?? {};
    const links = [];
    for (let from = 1; from <= match.options.nodes; from++) {
      for (let to = 1; to < from; to++) links.push({ from, to, isCut: false });
      links.push({ from, to: clientEndpoint(from), isCut: cut.includes(from) });
    }
    const route = ({ from, to }: Link): Route => routeBetween(place(from), place(to));
    const pen = emptyCanvas(this.#canvas, width, height);
    const isStill = prefersReducedMotion();
    drawTraffic({ pen, colors, wall, links, route, isStill }, match.traffic, atUs);
  }
}

interface ClientWords {
  readonly state: 'quiet' | 'answered' | 'unanswered';
  readonly verb?: string;
  readonly value: string;
}

/** `last`: its newest call that has ended, if that is not long ago. */
function clientWords(
  match: Match,
  node: number,
  atUs: number,
  last: EndedCall | undefined,
  language: Language,
): ClientWords {
  const words = texts[language];
  const { cut = [], paused = [] } = match.clients.at(atUs) ?? {};
  const trouble = paused.includes(node) ? words.paused : cut.includes(node) ? words.isCut : '';
  const grant = match.lock?.holders.at(atUs)?.get(node);
  const holds = grant === undefined ? '' : fill(words.holds, { grant: `${grant}` });
  if (trouble !== '') {
    return { state: 'unanswered', value: [trouble, holds].filter(Boolean).join(', ') };
  }
  if (holds !== '') return { state: 'answered', value: holds };
  if (match.lock !== undefined) return { state: 'quiet', value: words.waits };
  if (last === undefined) return { state: 'quiet', value: '' };
  if (last.type !== 'ok') return { state: 'unanswered', value: words.unanswered };
  const isWrite = last.f === 'write';
  const value = isWrite ? last.value : last.answer;
  return { state: 'answered', verb: isWrite ? words.wrote : words.got, value: value ?? '–' };
}

type State = 'leading' | 'following' | 'looking' | 'paused' | 'dead';

function stateOf({ life, role, isServing }: ServerView): State {
  if (life !== 'running') return life;
  if (!isServing) return 'looking';
  return role === 'leading' ? 'leading' : 'following';
}

/** A follower needs no words: it is the usual case. */
function statusOf({ leader }: ServerView, state: State, language: Language): string {
  const words = texts[language];
  if (state === 'following') return '';
  if (state !== 'looking') return words[state];
  return leader === undefined ? words.looking : `${words.votes} ${letterOf(leader)}`;
}

function spot(kind: string, inside: readonly string[], below: readonly string[]): Spot {
  const element = document.createElement('div');
  element.className = `spot ${kind}`;
  const button = document.createElement('button');
  button.type = 'button';
  const parts: Record<string, HTMLElement> = {};
  const add = (parent: HTMLElement, name: string): void => {
    const part = document.createElement('span');
    part.className = name;
    parts[name] = part;
    parent.append(part);
  };
  for (const name of inside) add(button, name);
  element.append(button);
  for (const name of below) add(element, name);
  return { element, button, texts: parts };
}

/** Touches the page only for a change. */
function write(element: HTMLElement | undefined, text: string): void {
  if (element !== undefined && element.textContent !== text) element.textContent = text;
}

function label(element: HTMLElement, text: string): void {
  if (element.ariaLabel !== text) element.ariaLabel = text;
}
