/** Describes the item under the pointer or the selected one. Uses text nodes only. */

import { required } from '../../base/assert.ts';
import { counted, formatCount } from '../../base/counted.ts';
import { formatDuration, formatTime } from '../format.ts';
import type { Payload } from '../payload.ts';
import { linkTo } from './address.ts';
import { roleAt } from './boxes.ts';
import {
  clientText,
  type Operations,
  operationText,
  outcomeOf,
  requestText,
  type TextColumn,
  textOf,
} from './columns.ts';
import { make } from './logs.ts';
import type { Hit, Scene } from './scene.ts';

type Fact = readonly [name: string, value: string | HTMLElement];

interface Details {
  readonly title: string;
  readonly facts: readonly Fact[];
}

export const kindNames: Readonly<Record<Hit['kind'], string>> = {
  op: 'operation',
  node: 'node',
  finding: 'finding',
  fault: 'fault',
  line: 'log line',
  message: 'message',
};

function operationFacts(payload: Payload, operations: Operations, row: number): Fact[] {
  const read = (column: TextColumn) => textOf(payload, operations, row, column);
  const start = operations.start[row] as number;
  const end = operations.end[row] as number;
  const isPending = outcomeOf(operations, row) === 'pending';
  const node = operations.node[row] as number;
  const facts: Fact[] = [
    ['operation', requestText(payload, operations, row)],
    ['outcome', [outcomeOf(operations, row), read('error')].filter(Boolean).join(' ')],
    ['response', read('result')],
    ['invoked', formatTime(start)],
    ['took', isPending ? 'never completed' : formatDuration(end - start)],
    ['client', clientText(payload, operations, row)],
    [payload.nodeWord, node === 0 ? '' : String(node)],
    [payload.positionName ?? '', read('position')],
    ['session', read('session')],
    ['id in the plan', read('op')],
    [
      'history index',
      isPending
        ? String(operations.index[row])
        : `${operations.index[row]} → ${(operations.index[row] as number) + (operations.span[row] as number)}`,
    ],
  ];
  return facts.filter(([, value]) => value !== '');
}

/** The details of a node are those at `time`. */
export function detailsOf(scene: Scene, { kind, index }: Hit, time: number): Details {
  const { payload, operations, items } = scene;
  if (kind === 'op')
    return { title: 'Operation', facts: operationFacts(payload, operations, index) };
  if (kind === 'finding') return findingFacts(scene, index);
  if (kind === 'fault') return faultFacts(scene, index);
  if (kind === 'node') return serverFacts(scene, index, time);
  const item = required(items[kind][index], `the chosen ${kindNames[kind]}`);
  return {
    title: kind === 'line' ? 'Log line' : 'Message',
    facts: [[formatTime(item.time), item.text]],
  };
}

/** A link that chooses the item, with one line of text about it. */
export function hitLink(scene: Scene, hit: Hit): HTMLElement {
  const { payload, operations, items } = scene;
  const { kind, index } = hit;
  const text =
    kind === 'op' || kind === 'node'
      ? `${clientText(payload, operations, index, 'client ')}: ${operationText(payload, operations, index)}`
      : (items[kind][index]?.text ?? '');
  return Object.assign(make('a', text), { href: linkTo(scene, hit) });
}

const OPERATIONS_SHOWN_MAX = 6;

/** The operations are links, because some of them may lie outside the window. */
function findingFacts(scene: Scene, index: number): Details {
  const { kind, checker, message, rows } = required(
    scene.payload.anomalies[index],
    'the chosen finding',
  );
  const facts: Fact[] = [
    ['checker', checker],
    ['message', message],
  ];
  for (const row of rows.slice(0, OPERATIONS_SHOWN_MAX))
    facts.push([
      formatTime(scene.operations.start[row] as number),
      hitLink(scene, { kind: 'op', index: row }),
    ]);
  if (rows.length > OPERATIONS_SHOWN_MAX)
    facts.push(['…', counted(rows.length - OPERATIONS_SHOWN_MAX, 'more operation')]);
  return { title: `Finding ${index + 1}: ${kind}`, facts };
}

function faultFacts(scene: Scene, index: number): Details {
  const fault = required(scene.payload.faults[index], 'the chosen fault');
  const moment = (time: number | null) => (time === null ? 'never' : formatTime(time));
  return {
    title: `${fault.kind} (${fault.id})`,
    facts: [
      [`${scene.payload.nodeWord}s`, fault.nodes.join(', ')],
      ['requested', formatTime(fault.requested)],
      ['applied', moment(fault.applied)],
      ['verified', moment(fault.verified)],
      ['healed', moment(fault.healed)],
      ['heal verified', moment(fault.healVerified)],
      ['evidence', fault.evidence],
    ],
  };
}

const MARKS_SHOWN_MAX = 6;

function serverFacts(scene: Scene, node: number, time: number): Details {
  const { payload, view } = scene;
  const span = roleAt(payload, node, time);
  const reach = (view.span / view.width) * 5;
  const near = payload.marks.filter(
    (mark) => mark.node === node && Math.abs(mark.time - time) <= reach,
  );
  const facts: Fact[] = [['at', formatTime(time)]];
  if (span !== undefined) {
    facts.push(['role', span.epoch === 0 ? span.role : `${span.role}, epoch ${span.epoch}`]);
    facts.push(['since', formatTime(span.from)]);
  }
  for (const mark of near.slice(0, MARKS_SHOWN_MAX)) facts.push([formatTime(mark.time), mark.text]);
  if (near.length > MARKS_SHOWN_MAX) {
    facts.push(['…', `${formatCount(near.length - MARKS_SHOWN_MAX)} more`]);
  }
  return { title: `${payload.nodeWord} ${node}`, facts };
}

export function showDetails(target: HTMLElement, { title, facts }: Details): void {
  const rows = facts.flatMap(([name, value]) => [make('dt', name), make('dd', value)]);
  target.replaceChildren(make('strong', title), make('dl', ...rows));
}

const LISTED_MAX = 100;

/** A table of the first operations that match the search, or that the window shows. */
export function fillList(scene: Scene, body: HTMLElement, caption: HTMLElement): void {
  const { operations, view, matches } = scene;
  const rows: number[] = [];
  let total = 0;
  for (let row = 0; row < operations.count; row++) {
    if (matches?.[row] === 0) continue;
    const isVisible =
      (operations.end[row] as number) >= view.from && (operations.start[row] as number) <= view.to;
    if (!isVisible) continue;
    if (total++ < LISTED_MAX) rows.push(row);
  }
  const all = counted(total, matches === null ? 'operation' : 'matching operation');
  caption.textContent = `${total > rows.length ? `First ${rows.length} of ` : ''}${all} in the window`;
  body.replaceChildren(...rows.map((row) => listRow(scene, row)));
}

function listRow(scene: Scene, row: number): HTMLElement {
  const { payload, operations } = scene;
  const line = document.createElement('tr');
  line.dataset.link = linkTo(scene, { kind: 'op', index: row });
  const read = (column: TextColumn) => textOf(payload, operations, row, column);
  const outcome = outcomeOf(operations, row);
  const node = operations.node[row] as number;
  const duration = (operations.end[row] as number) - (operations.start[row] as number);
  const cells: [string, string][] = [
    [formatTime(operations.start[row] as number), 'number'],
    [outcome === 'pending' ? '—' : formatDuration(duration), 'number'],
    [clientText(payload, operations, row), 'number'],
    [requestText(payload, operations, row), 'mono'],
    [[outcome, read('error')].filter(Boolean).join(' '), `outcome-cell ${outcome}`],
    [read('result'), 'mono'],
    [node === 0 ? '—' : String(node), 'number'],
    [read('position'), 'mono'],
  ];
  for (const [text, style] of cells) {
    const cell = document.createElement('td');
    cell.className = style;
    cell.textContent = text;
    line.append(cell);
  }
  return line;
}
