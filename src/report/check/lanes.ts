/**
 * Draws operations as bars, one lane per process. Only the order of events is drawn, not their distance: each
 * event has its column, and a column is as wide as its words. Points mark where an order puts operations. A
 * dashed bar has no end: no answer was seen, and the operation may take effect at any later time.
 */

import { required } from '../../base/assert.ts';
import { compareProcesses, type ProcessName } from '../../checker/history/processes.ts';
import { placeEvents } from '../../checker/linearizability/draw.ts';
import { type Html, html } from '../html.ts';
import type { PageOperation } from './input.ts';

const LANE = 40;
const BAR = 26;
const TOP = 10;
const GAP = 15;
const CHARACTER = 7.3;
const PADDING = 9;
const MAX_LABEL = 44;
const MAX_TITLE = 600;

export interface Lanes {
  readonly bars: readonly Bar[];
  /** In the order of the linearization. */
  readonly points?: readonly PageOperation[];
  readonly label: string;
  /** Shrinks to the width of the page instead of scrolling. */
  readonly isWhole?: boolean;
}

interface Bar {
  readonly operation: PageOperation;
  readonly kind: 'core' | 'blocked' | 'named' | 'around' | 'plain' | 'unused';
}

/** With more processes than this, processes that do not overlap share a lane. */
const MAX_OWN_LANES = 10;
const MAX_NAMED = 3;

export function drawLanes({ bars, points = [], label, isWhole = false }: Lanes): Html {
  const operations = bars.map(({ operation }) => operation);
  const columns = placeEvents(
    operations.map((one) => ({ ...one, width: widthOf(one) })),
    GAP,
  );
  const columnOf: ColumnOf = (rank) => required(columns.get(rank), `the column of event ${rank}`);
  const momentOf = moments(points, columns);
  const rightOf = (operation: PageOperation): number =>
    operation.end === null
      ? Math.max(columnOf(operation.start) + widthOf(operation), momentOf.get(operation) ?? 0) + GAP
      : columnOf(operation.end);
  const lanes = lanesOf(operations, columnOf, rightOf);
  const names = lanes.map(nameOf);
  const margin = Math.ceil(16 + Math.max(...names.map(({ length }) => length), 0) * CHARACTER);
  const topOf = ({ process }: PageOperation): number =>
    TOP + lanes.findIndex((lane) => lane.includes(process)) * LANE;
  const width = Math.ceil(Math.max(...operations.map(rightOf)) + GAP);
  const height = TOP + lanes.length * LANE;
  const middle = (lane: number): number => TOP + lane * LANE + BAR / 2;
  const size = `0 0 ${margin + width} ${height}`;
  return html`<div class="drawing${isWhole ? ' whole' : ''}"><svg width="${margin + width}" height="${height}" viewBox="${size}" role="img" aria-label="${label}">
${names.map((name, lane) => html`<text class="name" x="4" y="${middle(lane) + 4}">${name}</text>`)}
<g transform="translate(${margin} 0)">
${names.map((_, lane) => html`<path class="lane" d="M-6 ${middle(lane)}H${width}"/>`)}
${bars.map(({ operation, kind }) => {
  const from = columnOf(operation.start);
  return drawBar(operation, kind, { from, to: rightOf(operation), y: topOf(operation) });
})}
${trail(points, momentOf, topOf)}
</g></svg></div>${legend(bars, points.length > 0)}`;
}

const meanings: Readonly<Record<Bar['kind'], string>> = {
  blocked: 'the response that no order can explain',
  core: 'part of the contradiction',
  named: 'not part of it, but used in the explanation',
  around: 'ran at the same time',
  plain: 'took effect',
  unused: 'not needed in this order: it failed, or its outcome is unknown',
};

/** Explains only what the drawing contains. */
function legend(bars: readonly Bar[], hasPoints: boolean): Html {
  const keys = Object.entries(meanings).filter(([kind]) => bars.some((bar) => bar.kind === kind));
  if (bars.some(({ operation }) => operation.end === null))
    keys.push(['open', 'no response, so it may take effect at any later time, or never']);
  if (hasPoints) keys.push(['moment', 'the moment at which an operation takes effect']);
  return html`<p class="legend">${keys.map(([kind, meaning]) => html`<span><i class="bar ${kind}"></i>${meaning}</span>`)}
<span>Each bar runs from a request to its response. Time goes from left to right, and is not to scale.</span></p>`;
}

/** Processes by lane. */
function lanesOf(
  operations: readonly PageOperation[],
  columnOf: ColumnOf,
  rightOf: (operation: PageOperation) => number,
): readonly (readonly ProcessName[])[] {
  const extents = new Map<ProcessName, { from: number; to: number }>();
  for (const operation of operations) {
    const from = columnOf(operation.start);
    const known = extents.get(operation.process) ?? { from, to: 0 };
    known.from = Math.min(known.from, from);
    known.to = Math.max(known.to, rightOf(operation));
    extents.set(operation.process, known);
  }
  const processes = [...extents.keys()].sort(compareProcesses);
  if (processes.length <= MAX_OWN_LANES) return processes.map((process) => [process]);
  const lanes: { readonly processes: ProcessName[]; to: number }[] = [];
  for (const [process, { from, to }] of [...extents].sort(([, a], [, b]) => a.from - b.from)) {
    const free = lanes.find((lane) => lane.to < from);
    if (free === undefined) {
      lanes.push({ processes: [process], to });
      continue;
    }
    free.processes.push(process);
    free.to = to;
  }
  return lanes.map((lane) => lane.processes);
}

function nameOf(processes: readonly ProcessName[]): string {
  if (processes.length === 1) return `process ${processes[0]}`;
  return `${processes.slice(0, MAX_NAMED).join(', ')}${processes.length > MAX_NAMED ? ' …' : ''}`;
}

const shortened = (text: string, most: number): string =>
  text.length <= most ? text : `${text.slice(0, most - 1)}…`;

const labelOf = ({ text }: PageOperation): string => shortened(text, MAX_LABEL);
const widthOf = (operation: PageOperation): number =>
  labelOf(operation).length * CHARACTER + 2 * PADDING;

/** Returns the position of an event by its rank. */
type ColumnOf = (rank: number) => number;

interface Place {
  readonly from: number;
  readonly to: number;
  readonly y: number;
}

function drawBar(operation: PageOperation, kind: Bar['kind'], { from, to, y }: Place): Html {
  const isOpen = operation.end === null;
  const title = shortened(operation.text, MAX_TITLE);
  return html`<g class="bar ${kind}${isOpen ? ' open' : ''}" data-row="${operation.row}"><title>process ${operation.process}: ${title}
${operation.lines}</title>
<rect x="${from}" y="${y}" width="${round(to - from)}" height="${BAR}" rx="5"/>
<text x="${from + PADDING}" y="${y + BAR / 2 + 4}">${labelOf(operation)}</text></g>`;
}

/**
 * An operation takes effect after everything before it in the order has begun: in the gap behind the latest
 * of these invocations, which lies before its own end wherever the order is right.
 */
function moments(
  points: readonly PageOperation[],
  columns: ReadonlyMap<number, number>,
): ReadonlyMap<PageOperation, number> {
  const gaps: { readonly start: number; readonly inside: PageOperation[] }[] = [];
  let latest = -1;
  for (const operation of points) {
    if (operation.start > latest) {
      latest = operation.start;
      gaps.push({ start: latest, inside: [] });
    }
    gaps.at(-1)?.inside.push(operation);
  }
  const placed = gaps.flatMap(({ start, inside }) => {
    const from = columns.get(start) ?? 0;
    const next = [...columns.values()].find((x) => x > from) ?? from + GAP;
    const step = (next - from) / (inside.length + 1);
    return inside.map((operation, at) => [operation, round(from + step * (at + 1))] as const);
  });
  return new Map(placed);
}

function trail(
  points: readonly PageOperation[],
  momentOf: ReadonlyMap<PageOperation, number>,
  topOf: (operation: PageOperation) => number,
): Html {
  if (points.length === 0) return html``;
  const placed = points.map((operation) => {
    return { x: momentOf.get(operation) as number, y: topOf(operation) + BAR + 3, operation };
  });
  const path = placed.map(({ x, y }, at) => `${at === 0 ? 'M' : 'L'}${x} ${y}`).join('');
  return html`<path class="trail" d="${path}"/>${placed.map(
    ({ x, y, operation }, at) =>
      html`<circle class="point" cx="${x}" cy="${y}" r="4"><title>${at + 1}: ${operation.text}</title></circle>`,
  )}`;
}

const round = (x: number): number => Math.round(x * 10) / 10;
