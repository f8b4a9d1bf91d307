/** The data that the panels draw, and the position of each panel. */
import type { NodeWord } from '../../base/node-word.ts';
import type { Endpoint } from '../../harness/messages/message-trace.ts';
import type { Payload, PayloadFault } from '../payload.ts';
import type { Lane, Operations } from './columns.ts';
import type { Theme } from './theme.ts';
import type { View } from './view.ts';

export interface Panel {
  readonly top: number;
  readonly height: number;
}

export interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

export interface Layout {
  readonly height: number;
  readonly axis: Panel;
  readonly flags: Panel;
  readonly certainty: Panel;
  readonly faults: Panel;
  readonly losses: Panel;
  readonly servers: Panel;
  readonly clients: Panel;
  readonly availability: Panel;
  readonly latency: Panel;
  readonly rate: Panel;
  readonly laneHeight: number;
}

/** A finding, a fault, a log line or a message. */
export interface Item {
  readonly time: number;
  readonly text: string;
  /** The nodes, clients and services that it is about. */
  readonly ends: readonly Endpoint[];
  readonly fate?: 'late' | 'lost';
}

/** Something that the reader can choose. `index` is the row of an operation, the number of a node, or a place in `Scene.items`. */
export interface Hit {
  readonly kind: 'op' | 'node' | keyof Scene['items'];
  readonly index: number;
}

/** Returns the item whose details the page shows. */
export function chosenIn(state: {
  readonly selection: Hit | null;
  readonly finding: number | null;
}): Hit | null {
  const { selection, finding } = state;
  return selection ?? (finding === null ? null : { kind: 'finding', index: finding });
}

/** `matches`, `selected`, `anomaly`, `moment` and the window of `view` follow the page's state. Only its listeners set them. */
export interface Scene {
  readonly payload: Payload;
  readonly operations: Operations;
  readonly items: Readonly<Record<'finding' | 'fault' | 'line' | 'message', readonly Item[]>>;
  readonly lanes: readonly Lane[];
  /** Row of each fault in its panel. Overlapping faults have different rows. */
  readonly faultRows: readonly number[];
  readonly view: View;
  readonly pen: CanvasRenderingContext2D;
  theme: Theme;
  layout: Layout;
  matches: Uint8Array | null;
  selected: number;
  anomaly: number;
  cursorX: number | null;
  /** The time of the logs that the page shows. */
  moment: number | null;
}

export const GUTTER = 108;
export const TITLE_HEIGHT = 22;
export const FAULT_HEIGHT = 24;
export const SERVER_HEIGHT = 22;
const LANES_HEIGHT_MAX = 420;
const GAP = 10;

/** `nameSpace`: nanoseconds for the name to the right of a short band. A needed fault has its own row, so that its name fits. */
export function packFaults(
  faults: readonly PayloadFault[],
  axisEnd: number,
  nameSpace: number,
): number[] {
  const ends: number[] = [];
  return faults.map((fault) => {
    let row = fault.need !== null ? -1 : ends.findIndex((end) => end <= fault.requested);
    if (row < 0) row = ends.length;
    const end = Math.max(faultEnd(fault, axisEnd), fault.requested + nameSpace);
    ends[row] = fault.need !== null ? Infinity : end;
    return row;
  });
}

/** A fault of clients has no servers. */
export function faultText({ kind, nodes }: PayloadFault, word: NodeWord): string {
  if (nodes.length === 0) return kind;
  return `${kind} of ${word}${nodes.length === 1 ? '' : 's'} ${nodes.join(', ')}`;
}

/** A fault that was never healed lasts until the axis ends; one never applied is a moment. */
export function faultEnd(fault: PayloadFault, axisEnd: number): number {
  if (fault.applied === null) return fault.requested + axisEnd / 100;
  return fault.healVerified ?? fault.healed ?? axisEnd;
}

export function makeLayout(
  payload: Payload,
  lanes: readonly Lane[],
  faultRows: readonly number[],
  hasPlots: boolean,
): Layout {
  let top = 0;
  const place = (height: number, gap = GAP): Panel => {
    const panel = { top, height };
    top += height + (height > 0 ? gap : 0);
    return panel;
  };
  const titled = (height: number) => (height === 0 ? 0 : height + TITLE_HEIGHT);
  const servers =
    payload.cut === null ? new Set(payload.spans.map(({ node }) => node)).size : payload.nodes;
  const tracks = Math.max(1, lanes.length);
  const laneHeight = Math.max(4, Math.min(20, Math.floor(LANES_HEIGHT_MAX / tracks)));
  const axis = place(24, 0);
  const flags = place(payload.anomalies.length > 0 ? 20 : 0, 2);
  const certainty = place(titled(payload.certainty === null ? 0 : 40));
  const faults = place(
    titled(faultRows.length === 0 ? 0 : (Math.max(...faultRows) + 1) * FAULT_HEIGHT),
  );
  return {
    axis,
    flags,
    certainty,
    faults,
    losses: place(titled(payload.loss === null ? 0 : 26)),
    servers: place(titled(servers * SERVER_HEIGHT)),
    clients: place(titled(lanes.length * laneHeight)),
    availability: place(titled(hasPlots ? 40 : 0)),
    latency: place(titled(hasPlots ? 150 : 0)),
    rate: place(titled(hasPlots ? 70 : 0)),
    laneHeight,
    height: top + 20,
  };
}

/** Faults, losses, latency and rate. */
export function overviewLayout(payload: Payload, faultRows: readonly number[]): Layout {
  const full = makeLayout(
    { ...payload, cut: null, certainty: null, spans: [], anomalies: [] },
    [],
    faultRows,
    true,
  );
  const latency = { top: full.availability.top, height: TITLE_HEIGHT + 110 };
  const rate = { top: latency.top + latency.height + GAP, height: TITLE_HEIGHT + 44 };
  return { ...full, latency, rate, height: rate.top + rate.height + GAP + 20 };
}

export function panelTitle(scene: Scene, panel: Panel, title: string, note = ''): void {
  const { pen, theme, view } = scene;
  const y = panel.top + 14;
  pen.textAlign = 'left';
  pen.textBaseline = 'alphabetic';
  pen.fillStyle = theme.ink;
  pen.font = '600 12px system-ui, sans-serif';
  pen.fillText(title, 8, y);
  if (note !== '') {
    pen.font = '11px system-ui, sans-serif';
    pen.fillStyle = theme.quiet;
    pen.fillText(fitText(pen, note, view.width), view.left, y);
  }
}

/** At the left edge of a panel that has nothing to draw. */
export function quietText({ pen, theme, view }: Scene, text: string, y: number): void {
  pen.font = '11px system-ui, sans-serif';
  pen.fillStyle = theme.quiet;
  pen.textAlign = 'left';
  pen.textBaseline = 'middle';
  pen.fillText(text, view.left, y);
}

export function gutterText(scene: Scene, text: string, y: number): void {
  const { pen, theme } = scene;
  pen.font = '11px ui-monospace, Menlo, Consolas, monospace';
  pen.fillStyle = theme.quiet;
  pen.textAlign = 'right';
  pen.textBaseline = 'middle';
  pen.fillText(text, GUTTER - 10, y);
}

/** Cuts a text to a width, with an ellipsis; empty if not even three letters fit. */
export function fitText(pen: CanvasRenderingContext2D, text: string, width: number): string {
  if (pen.measureText(text).width <= width) return text;
  const perLetter = pen.measureText('0').width;
  const letters = Math.floor(width / perLetter) - 1;
  return letters < 3 ? '' : `${text.slice(0, letters)}…`;
}
