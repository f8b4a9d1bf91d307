/** One list of what all nodes logged around a moment. The lines are the user's text, so they never become markup. */

import { counted } from '../../base/counted.ts';
import type { NodeWord } from '../../base/node-word.ts';
import { firstIndex } from '../../base/search.ts';
import { mentionsOf } from '../../harness/messages/mentions.ts';
import { formatTime } from '../format.ts';
import type { Payload, PayloadLine } from '../payload.ts';
import { faultText } from './scene.ts';
import type { PageState, State } from './state.ts';

const LINES_AROUND = 60;
const MORE_LINES = 500;

/** Faults and findings are shown between the lines. They belong to no node, so that every filter keeps them. */
interface Row extends PayloadLine {
  readonly kind?: 'fault' | 'out';
  readonly isExample?: boolean;
  readonly isChosen?: boolean;
}

export class Logs {
  readonly #root: HTMLElement;
  readonly #box: HTMLElement;
  readonly #node: HTMLSelectElement;
  readonly #debug: HTMLInputElement;
  readonly #rows: readonly Row[];
  readonly #certainAt: number | undefined;
  readonly #word: NodeWord;
  readonly #lines: readonly Row[];

  constructor(root: HTMLElement, payload: Payload, state: PageState) {
    this.#root = root;
    this.#word = payload.nodeWord;
    this.#certainAt = payload.certainty?.time;
    this.#box = root.querySelector('.mono') as HTMLElement;
    this.#node = root.querySelector('select') as HTMLSelectElement;
    this.#debug = root.querySelector('input') as HTMLInputElement;
    const lines = nodeLines(payload);
    this.#lines = lines;
    this.#rows = [...lines, ...landmarks(payload)].sort((a, b) => a.time - b.time);
    const choices = new Map(
      lines
        .toSorted((a, b) => a.node - b.node)
        .map((line) => [keyOf(line), nameOf(line, this.#word)]),
    );
    this.#node.append(...Array.from(choices, ([key, name]) => new Option(name, key)));
    const hasDebug = lines.some(({ level }) => level === 'debug');
    (this.#debug.parentElement as HTMLElement).hidden = !hasDebug;
    root.hidden = lines.length === 0;
    state.bind(this.#node);
    state.bind(this.#debug);
    state.subscribe((now, changed) => {
      if (changed('moment', 'controls', 'selection')) this.#show(now);
    });
    // A list in a closed fold has no size, and cannot scroll yet.
    root.closest('details')?.addEventListener('toggle', () => this.#show(state.now));
    this.#box.addEventListener('click', ({ target }) => {
      if (getSelection()?.isCollapsed) (target as Element).closest('p')?.classList.toggle('whole');
    });
  }

  /** The filters never hide the selected line. */
  #show({ moment, selection }: State): void {
    (this.#root.querySelector('output') as HTMLElement).textContent = formatTime(moment);
    const source = this.#node.value;
    const chosen = selection?.kind === 'line' ? this.#lines[selection.index] : undefined;
    const isWanted = (row: Row): boolean =>
      (row.kind !== undefined || source === '' || source === keyOf(row)) &&
      (row.level !== 'debug' || this.#debug.checked);
    const rows = this.#rows
      .filter((row) => row === chosen || isWanted(row))
      .map((row) => (row === chosen ? { ...row, isChosen: true } : row));
    // Many lines may have the same time, so the rule follows the selected line itself.
    const after = chosen?.time === moment ? rows.findIndex(({ isChosen }) => isChosen) + 1 : 0;
    const next = after || firstIndex(rows.length, (at) => (rows[at] as Row).time > moment);
    this.#box.replaceChildren(
      ...nearest(rows.slice(0, next), 'earlier', LINES_AROUND, this.#word),
      make('hr'),
      ...nearest(rows.slice(next), 'later', LINES_AROUND, this.#word),
    );
    // The steps to the violation follow the moment of certainty, and precede the evidence.
    scrollToMarks(this.#root, moment === this.#certainAt ? 0.2 : 0.6);
  }
}

const keyOf = ({ node, source }: Row): string => source ?? String(node);

export const nameOf = ({ node, source = 'test' }: Row, word: NodeWord): string =>
  node === 0 ? source : `${word} ${node}`;

/** The output of the nodes, and those steps of the protocol that the output does not have. */
export function nodeLines(payload: Payload): readonly Row[] {
  const steps = payload.marks
    .filter(({ isLogged }) => !isLogged || payload.output.length === 0)
    .map((mark) => ({ ...mark, level: 'step' }));
  return [...markedLines(payload), ...steps];
}

export function markedLines({ output, example }: Payload): readonly Row[] {
  const marked =
    example &&
    mentionsOf(example, output, ({ time, text, fields = '' }) => [time, `${text} ${fields}`]);
  return output.map((line) => (marked?.has(line) ? { ...line, isExample: true } : line));
}

/** The call of the example, and the moment at which the violation shows. The headline has its words. */
export function violationRows({
  anomalies,
  main,
  example,
}: Payload): { time: number; kind: 'out'; text: string }[] {
  const { time, property } = anomalies[main] ?? {};
  const call = example && {
    time: example.from,
    kind: 'out' as const,
    text: `The failing operation begins: ${example.text}`,
  };
  return [
    call ?? [],
    time === undefined ? [] : { time, kind: 'out' as const, text: `✕ ${property}` },
  ].flat();
}

function landmarks(payload: Payload): Row[] {
  const { faults, certainty } = payload;
  const row = (kind: 'fault' | 'out', time: number | null, text: string): Row[] =>
    time === null ? [] : [{ kind, time, node: 0, text }];
  return [
    ...faults.flatMap((fault) => [
      ...row('fault', fault.begun, `${faultText(fault, payload.nodeWord)} begins`),
      ...row('fault', fault.healed, `${faultText(fault, payload.nodeWord)} ends`),
    ]),
    ...row('out', certainty?.time ?? null, 'From here on, the violation is certain.'),
    ...violationRows(payload).map((one) => ({ ...one, node: 0 })),
  ];
}

/** Returns the rows that are nearest to the moment, and a button that adds more of them. */
function nearest(
  rows: readonly Row[],
  side: 'earlier' | 'later',
  count: number,
  word: NodeWord,
): HTMLElement[] {
  const [shown, rest] =
    side === 'later'
      ? [rows.slice(0, count), rows.slice(count)]
      : [rows.slice(-count), rows.slice(0, -count)];
  const elements = shown.flatMap((row) => lineElements(row, nameOf(row, word)));
  if (rest.length === 0) return elements;
  const more = make('button', counted(rest.length, `${side} line`));
  more.addEventListener('click', () => {
    const added = nearest(rest, side, MORE_LINES, word);
    more.replaceWith(...added);
    // The focus goes to the line that takes the place of the button, so that the reader can go on from there.
    const adjacent = added.at(side === 'later' ? 0 : -1) as HTMLElement;
    adjacent.tabIndex = -1;
    adjacent.focus();
  });
  return side === 'later' ? [...elements, more] : [more, ...elements];
}

export function lineElements(row: Row, name: string): HTMLElement[] {
  const { time, text, level, fields, omitted, kind } = row;
  const line = make('p', make('time', formatTime(time)), ' ');
  if (kind === undefined) line.append(make('b', name), ' ');
  if (level !== undefined) line.append(make('em', level), ' ');
  line.append(text);
  if (fields) line.append(' ', make('small', fields));
  line.dataset.kind = kind ?? '';
  line.dataset.level = level ?? '';
  line.classList.toggle('example', row.isExample === true);
  line.classList.toggle('chosen', row.isChosen === true);
  if (omitted === undefined) return [line];
  return [make('p', make('i', `… ${counted(omitted, 'line')} of ${name} omitted`)), line];
}

/** Scrolls each box so that this share of it shows the past. */
export function scrollToMarks(target: HTMLElement, share: number): void {
  for (const mark of target.querySelectorAll('hr')) {
    const box = mark.parentElement as HTMLElement;
    box.scrollTop = mark.offsetTop - box.clientHeight * share;
  }
}

/** The lines around a moment, which a rule marks. */
export function logBox<Line extends { readonly time: number }>(
  caption: string,
  lines: readonly Line[],
  moment: number,
  render: (line: Line) => HTMLElement[],
): HTMLElement {
  const next = firstIndex(lines.length, (at) => (lines[at] as Line).time > moment);
  const before = lines.slice(Math.max(0, next - LINES_AROUND), next).flatMap(render);
  const after = lines.slice(next, next + LINES_AROUND).flatMap(render);
  const cut = (count: number, side: string): HTMLElement[] =>
    count > 0
      ? [make('p', make('i', `… ${counted(count, `${side} line`)}. Move the time to see more.`))]
      : [];
  const box = make(
    'div',
    ...cut(next - LINES_AROUND, 'earlier'),
    ...before,
    make('hr'),
    ...after,
    ...cut(lines.length - next - LINES_AROUND, 'later'),
  );
  box.className = 'mono';
  box.tabIndex = 0;
  return make('figure', make('figcaption', caption), box);
}

export function make(tag: string, ...children: (HTMLElement | string)[]): HTMLElement {
  const made = document.createElement(tag);
  made.append(...children);
  return made;
}
