/** One list of what all nodes logged around a moment. The lines are the user's text, so they never become markup. */

import { counted } from '../../base/counted.ts';
import type { NodeWord } from '../../base/node-word.ts';
import { firstIndex } from '../../base/search.ts';
import { mentionsOf } from '../../harness/messages/mentions.ts';
import { formatTime } from '../format.ts';
import type { Payload, PayloadLine } from '../payload.ts';
import { faultText } from './scene.ts';

const LINES_AROUND = 60;
const MORE_LINES = 500;

/** Faults and findings stand between the lines. They belong to no node, so that every filter keeps them. */
type Row = PayloadLine & { readonly kind?: 'fault' | 'out'; readonly isExample?: boolean };

export class Logs {
  readonly #root: HTMLElement;
  readonly #box: HTMLElement;
  readonly #node: HTMLSelectElement;
  readonly #debug: HTMLInputElement;
  readonly #rows: readonly Row[];
  readonly #certainAt: number | undefined;
  readonly #word: NodeWord;
  #moment = 0;

  constructor(root: HTMLElement, payload: Payload) {
    this.#root = root;
    this.#word = payload.nodeWord;
    this.#certainAt = payload.certainty?.time;
    this.#box = root.querySelector('.mono') as HTMLElement;
    this.#node = root.querySelector('select') as HTMLSelectElement;
    this.#debug = root.querySelector('input') as HTMLInputElement;
    const steps = payload.marks
      .filter(({ isLogged }) => !isLogged || payload.output.length === 0)
      .map((mark) => ({ ...mark, level: 'step' }));
    const lines = [...markedLines(payload), ...steps];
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
    root.addEventListener('change', () => this.show(this.#moment));
    // A list in a closed fold has no size, and cannot scroll yet.
    root.closest('details')?.addEventListener('toggle', () => this.show(this.#moment));
    this.#box.addEventListener('click', ({ target }) => {
      if (getSelection()?.isCollapsed) (target as Element).closest('p')?.classList.toggle('whole');
    });
  }

  show(moment: number): void {
    this.#moment = moment;
    (this.#root.querySelector('output') as HTMLElement).textContent = formatTime(moment);
    const chosen = this.#node.value;
    const rows = this.#rows.filter(
      (row) =>
        (row.kind !== undefined || chosen === '' || chosen === keyOf(row)) &&
        (row.level !== 'debug' || this.#debug.checked),
    );
    const next = firstIndex(rows.length, (at) => (rows[at] as Row).time > moment);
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

const nameOf = ({ node, source = 'test' }: Row, word: NodeWord): string =>
  node === 0 ? source : `${word} ${node}`;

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
    text: `The example begins: ${example.text}`,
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
    ...row('out', certainty?.time ?? null, 'The violation is certain from here on.'),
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
  more.addEventListener('click', () => more.replaceWith(...nearest(rest, side, MORE_LINES, word)));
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
  if (omitted === undefined) return [line];
  return [make('p', make('i', `… ${counted(omitted, 'line')} of ${name} left out`)), line];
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
  const box = make('div', ...before, make('hr'), ...after);
  box.className = 'mono';
  box.tabIndex = 0;
  return make('figure', make('figcaption', caption), box);
}

export function make(tag: string, ...children: (HTMLElement | string)[]): HTMLElement {
  const made = document.createElement(tag);
  made.append(...children);
  return made;
}
