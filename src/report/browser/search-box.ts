/** The search box, the number of matches and their list. The current match is the item that the page has selected. */
import { counted, formatCount } from '../../base/counted.ts';
import { formatTime } from '../format.ts';
import { linkTo } from './address.ts';
import { hitLink, kindNames } from './details.ts';
import { make } from './logs.ts';
import { chosenIn, type Hit, type Scene } from './scene.ts';
import { search } from './search.ts';
import type { PageState } from './state.ts';

const MATCHES_PER_PAGE = 50;

export function bindSearch(
  root: HTMLElement,
  scene: Scene,
  state: PageState,
  follow: (hash: string) => void,
): void {
  const input = root.querySelector('#search') as HTMLInputElement;
  const output = root.querySelector('#search-result') as HTMLElement;
  const list = root.querySelector('#matches') as HTMLElement;
  let query = '';
  let result = search(query, scene);
  let current = -1;
  let listedFrom = -1;

  function fillList(first: number): void {
    const { hits } = result;
    const last = Math.min(hits.length, first + MATCHES_PER_PAGE);
    const links = hits.slice(first, last).map((hit) => {
      const link = hitLink(scene, hit);
      link.prepend(make('time', formatTime(hit.time)), ' ', make('em', kindNames[hit.kind]), ' ');
      return link;
    });
    const turn = (place: number, text: string): HTMLElement[] => {
      const hit = hits[place];
      return hit === undefined
        ? []
        : [Object.assign(make('a', text), { href: linkTo(scene, hit) })];
    };
    const range = `Matches ${formatCount(first + 1)} to ${formatCount(last)} of ${formatCount(hits.length)}.`;
    const pages = make(
      'p',
      range,
      ...turn(first - 1, 'Earlier matches'),
      ...turn(last, 'Later matches'),
    );
    const hadFocus = list.contains(document.activeElement);
    list.replaceChildren(...links, ...(links.length < hits.length ? [pages] : []));
    list.scrollTop = 0;
    if (hadFocus) links[current - first]?.focus();
    listedFrom = first;
  }

  state.bind(input);
  state.subscribe((now, changed) => {
    if (!changed('controls', 'selection', 'finding')) return;
    if (input.value !== query) {
      query = input.value;
      result = search(query, scene);
      scene.matches = result.matches;
      listedFrom = -1;
    }
    const { hits, error, matches } = result;
    const chosen = chosenIn(now);
    current = hits.findIndex(({ kind, index }) => kind === chosen?.kind && index === chosen.index);
    const place = current < 0 ? '' : `${formatCount(current + 1)} of `;
    const total = `${place}${counted(hits.length, 'match', 'matches')}${countsByKind(hits)}`;
    output.textContent = error ?? (matches === null ? '' : total);
    const first = current < 0 ? Math.max(0, listedFrom) : current - (current % MATCHES_PER_PAGE);
    if (first !== listedFrom) fillList(first);
    list.querySelector('[aria-current]')?.removeAttribute('aria-current');
    const link = list.children[current - first];
    if (!(link instanceof HTMLElement)) return;
    link.ariaCurrent = 'true';
    const top = link.offsetTop;
    list.scrollTop = Math.min(
      top,
      Math.max(list.scrollTop, top + link.offsetHeight - list.clientHeight),
    );
  });
  input.addEventListener('keydown', (event) => {
    if (event.key === 'Escape') {
      // The browser would also empty the box.
      event.preventDefault();
      input.blur();
    }
    if (event.key !== 'Enter') return;
    const { hits } = result;
    const hit = hits.at(event.shiftKey ? Math.max(0, current) - 1 : (current + 1) % hits.length);
    if (hit !== undefined) follow(linkTo(scene, hit));
  });
}

function countsByKind(hits: readonly Hit[]): string {
  const counts = Array.from(
    Map.groupBy(hits, ({ kind }) => kind),
    ([kind, { length }]) => counted(length, kindNames[kind]),
  );
  return counts.length === 0 ? '' : ` (${counts.join(', ')})`;
}
