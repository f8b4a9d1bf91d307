/** The canvas: sizes it, draws all panels in one pass per frame, and reports which item is under the pointer. */
import { formatTime } from '../format.ts';
import type { Payload } from '../payload.ts';
import { operationBox, serverNodes } from './boxes.ts';
import { emptyStrip } from './canvas.ts';
import { decodeOperations, lanesOf } from './columns.ts';
import { drawCertainty } from './draw-certainty.ts';
import {
  drawClients,
  drawFaults,
  drawFaultTints,
  drawServers,
  visibleRange,
} from './draw-lanes.ts';
import {
  drawAvailability,
  drawLatency,
  drawLosses,
  drawRate,
  type LatencyScale,
  latencyScale,
} from './draw-plots.ts';
import { itemsOf } from './items.ts';
import {
  FAULT_HEIGHT,
  faultEnd,
  GUTTER,
  gutterText,
  type Hit,
  makeLayout,
  packFaults,
  type Scene,
  SERVER_HEIGHT,
  TITLE_HEIGHT,
} from './scene.ts';
import { readTheme } from './theme.ts';
import { tickStep, tickText, View } from './view.ts';

const RIGHT_MARGIN = 14;
const POINTER_REACH = 6;

export class Chart {
  readonly scene: Scene;
  /** A rubber band while the pointer drags; x of both ends. */
  band: readonly [number, number] | null = null;
  readonly #canvas: HTMLCanvasElement;
  readonly #afterDraw: () => void;
  #scale: LatencyScale;
  #isQueued = false;

  /** Without `hasPlots` the drawing ends with the clients, until `showPlots`. */
  constructor(
    canvas: HTMLCanvasElement,
    payload: Payload,
    hasPlots: boolean,
    afterDraw: () => void,
  ) {
    this.#canvas = canvas;
    this.#afterDraw = afterDraw;
    const pen = canvas.getContext('2d') as CanvasRenderingContext2D;
    const operations = decodeOperations(payload.operations, payload.end);
    const lanes = lanesOf(operations, payload.anomalies[payload.main]?.rows ?? []);
    const faultRows = packFaults(payload.faults, payload.end, hasPlots ? payload.end / 6 : 0);
    this.scene = {
      payload,
      operations,
      items: itemsOf(payload),
      lanes,
      faultRows,
      view: new View(payload.end),
      pen,
      theme: readTheme(pen),
      layout: makeLayout(payload, lanes, faultRows, hasPlots),
      matches: null,
      selected: -1,
      anomaly: -1,
      cursorX: null,
      moment: null,
    };
    this.#scale = latencyScale(this.scene);
    this.resize();
    new ResizeObserver(() => this.resize()).observe(canvas.parentElement as HTMLElement);
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => {
      this.scene.theme = readTheme(pen);
      this.redraw();
    });
  }

  showPlots(hasPlots: boolean): void {
    const { scene } = this;
    if (hasPlots === scene.layout.latency.height > 0) return;
    scene.layout = makeLayout(scene.payload, scene.lanes, scene.faultRows, hasPlots);
    this.#scale = latencyScale(scene);
    this.resize();
  }

  resize(): void {
    const { scene } = this;
    const width = (this.#canvas.parentElement as HTMLElement).clientWidth;
    emptyStrip(this.#canvas, scene.layout.height);
    scene.view.left = GUTTER;
    scene.view.width = Math.max(100, width - GUTTER - RIGHT_MARGIN);
    this.redraw();
  }

  /** At most once per frame. */
  redraw(): void {
    if (this.#isQueued) return;
    this.#isQueued = true;
    requestAnimationFrame(() => {
      this.#isQueued = false;
      this.draw();
    });
  }

  draw(): void {
    const { scene } = this;
    const { pen, view, layout } = scene;
    const width = view.left + view.width + RIGHT_MARGIN;
    pen.globalAlpha = 1;
    pen.fillStyle = scene.theme.panel;
    pen.fillRect(0, 0, width, layout.height);
    drawAxis(scene);
    drawFaultTints(scene);
    drawFaults(scene);
    drawLosses(scene);
    drawServers(scene);
    drawClients(scene);
    if (layout.latency.height > 0) {
      drawAvailability(scene);
      drawLatency(scene, this.#scale);
      drawRate(scene);
    }
    drawCertainty(scene);
    drawMoment(scene);
    drawAnomalies(scene);
    drawSelection(scene, this.#scale);
    this.#drawPointer();
    this.#afterDraw();
  }

  #drawPointer(): void {
    const { pen, view, layout, theme, cursorX } = this.scene;
    if (this.band !== null) {
      const [from, to] = this.band;
      pen.fillStyle = theme.accent;
      pen.globalAlpha = 0.15;
      pen.fillRect(Math.min(from, to), 0, Math.abs(to - from), layout.height);
      pen.globalAlpha = 1;
      return;
    }
    if (cursorX === null || cursorX < view.left || cursorX > view.left + view.width) return;
    pen.fillStyle = theme.quiet;
    pen.globalAlpha = 0.6;
    pen.fillRect(Math.round(cursorX), layout.axis.height, 1, layout.height - 44);
    pen.globalAlpha = 1;
  }

  hit(x: number, y: number): Hit | undefined {
    const { scene } = this;
    const { layout, view, payload } = scene;
    if (x < view.left || x > view.left + view.width) return undefined;
    const inside = (panel: { top: number; height: number }) =>
      y >= panel.top && y < panel.top + panel.height;
    if (inside(layout.flags)) {
      const anomaly = payload.anomalies.findIndex(({ time }) => Math.abs(view.x(time) - x) < 10);
      return anomaly < 0 ? undefined : { kind: 'finding', index: anomaly };
    }
    if (inside(layout.faults)) {
      const row = Math.floor((y - layout.faults.top - TITLE_HEIGHT) / FAULT_HEIGHT);
      const fault = payload.faults.findIndex(
        (candidate, index) =>
          scene.faultRows[index] === row &&
          x >= view.x(candidate.requested) - 2 &&
          x <= view.x(faultEnd(candidate, payload.end)) + 2,
      );
      return fault < 0 ? undefined : { kind: 'fault', index: fault };
    }
    if (inside(layout.servers)) {
      const row = Math.floor((y - layout.servers.top - TITLE_HEIGHT) / SERVER_HEIGHT);
      const node = serverNodes(scene)[row];
      return node === undefined ? undefined : { kind: 'node', index: node };
    }
    if (inside(layout.clients)) return this.#hitClient(x, y);
    if (inside(layout.latency)) return this.#hitLatency(x, y);
    return undefined;
  }

  #hitClient(x: number, y: number): Hit | undefined {
    const { scene } = this;
    const { layout, view, operations } = scene;
    const offset = y - layout.clients.top - TITLE_HEIGHT;
    const lane = scene.lanes[Math.floor(offset / layout.laneHeight)];
    if (lane === undefined || offset < 0) return undefined;
    const track = Math.min(
      lane.tracks - 1,
      Math.floor((offset % layout.laneHeight) / (layout.laneHeight / lane.tracks)),
    );
    const [first, last] = visibleRange(scene, lane);
    let best = -1;
    let nearest = POINTER_REACH;
    for (let position = first; position < last; position++) {
      if (lane.track[position] !== track) continue;
      const row = lane.rows[position] as number;
      const x0 = view.x(operations.start[row] as number);
      const x1 = view.x(operations.end[row] as number);
      const distance = x < x0 ? x0 - x : x > x1 ? x - x1 : 0;
      if (distance < nearest) {
        nearest = distance;
        best = row;
      }
    }
    return best < 0 ? undefined : { kind: 'op', index: best };
  }

  #hitLatency(x: number, y: number): Hit | undefined {
    const { operations, view } = this.scene;
    const low = view.time(x - POINTER_REACH);
    const high = view.time(x + POINTER_REACH);
    let best = -1;
    let nearest = POINTER_REACH * POINTER_REACH;
    for (let row = 0; row < operations.count; row++) {
      const end = operations.end[row] as number;
      if (end < low || end > high || operations.type[row] === 3) continue;
      const dx = view.x(end) - x;
      const dy = this.#scale.y(end - (operations.start[row] as number)) - y;
      const distance = dx * dx + dy * dy;
      if (distance < nearest) {
        nearest = distance;
        best = row;
      }
    }
    return best < 0 ? undefined : { kind: 'op', index: best };
  }
}

function drawMoment({ pen, view, theme, layout, moment, payload }: Scene): void {
  if (moment === null || moment < view.from || moment > view.to) return;
  // The moment of certainty has a line of its own.
  if (moment === payload.certainty?.time) return;
  pen.fillStyle = theme.accent;
  pen.fillRect(Math.round(view.x(moment)), layout.axis.height, 1.5, layout.height - 44);
}

export function drawAxis(scene: Scene): void {
  const { pen, view, theme, layout } = scene;
  const step = tickStep(view.span, view.width, 90);
  pen.font = '11px ui-monospace, Menlo, Consolas, monospace';
  pen.textBaseline = 'middle';
  pen.textAlign = 'center';
  for (let time = Math.ceil(view.from / step) * step; time <= view.to; time += step) {
    const x = Math.round(view.x(time));
    pen.fillStyle = theme.line;
    pen.fillRect(x, layout.axis.height, 1, layout.height - layout.axis.height - 18);
    pen.fillStyle = theme.quiet;
    const edge = Math.max(view.left + 12, Math.min(view.left + view.width - 16, x));
    pen.fillText(tickText(time, step), edge, 12);
    pen.fillText(tickText(time, step), edge, layout.height - 9);
  }
}

function drawAnomalies(scene: Scene): void {
  const { pen, payload, view, theme, layout } = scene;
  if (layout.flags.height === 0) return;
  gutterText(scene, 'findings', layout.flags.top + 8);
  pen.font = '700 11px system-ui, sans-serif';
  pen.textAlign = 'left';
  pen.textBaseline = 'middle';
  // The main and the current anomaly have a line and a name. The others have a tick, because they mostly follow from it.
  const rankOf = (index: number): number =>
    index === scene.anomaly ? 2 : index === payload.main ? 1 : 0;
  const order = payload.anomalies
    .map(({ time, property }, index) => ({ time, property, rank: rankOf(index) }))
    .filter(({ time }) => time >= view.from && time <= view.to)
    .sort((a, b) => b.rank - a.rank || a.time - b.time);
  const taken: (readonly [from: number, to: number])[] = [];
  for (const { time, property, rank } of order) {
    const isMarked = rank > 0;
    const x = Math.round(view.x(time));
    if (!isMarked && taken.some(([from, to]) => x >= from && x <= to)) continue;
    pen.fillStyle = theme.violation;
    pen.globalAlpha = isMarked ? 1 : 0.55;
    const height = isMarked ? layout.height - layout.flags.top - 20 : layout.flags.height / 2;
    pen.fillRect(x, layout.flags.top, isMarked ? 2 : 1, height);
    if (!isMarked) continue;
    const text = `${property}  ${formatTime(time)}`;
    const width = pen.measureText(text).width + 10;
    const left = Math.min(x, view.left + view.width - width + RIGHT_MARGIN);
    if (taken.some(([from, to]) => left < to && left + width > from)) continue;
    taken.push([left - 2, left + width + 2]);
    pen.fillRect(left, layout.flags.top, width, 16);
    pen.globalAlpha = 1;
    pen.fillStyle = theme.page;
    pen.fillText(text, left + 5, layout.flags.top + 8.5);
  }
  pen.globalAlpha = 1;
}

/** Frames the selected operation, and circles it and those of the current anomaly in the scatter. */
function drawSelection(scene: Scene, scale: LatencyScale): void {
  const { pen, payload, theme, operations, view, layout, selected } = scene;
  const involved = payload.anomalies[scene.anomaly]?.rows ?? [];
  pen.lineWidth = 2;
  const box = selected < 0 ? undefined : operationBox(scene, selected);
  pen.strokeStyle = theme.ink;
  if (box !== undefined) pen.strokeRect(box.x - 2, box.y - 1, box.width + 4, box.height + 2);
  if (layout.latency.height === 0) return;
  for (const row of new Set([...involved, selected])) {
    if (row < 0) continue;
    pen.strokeStyle = row === selected ? theme.ink : theme.violation;
    const end = operations.end[row] as number;
    if (operations.type[row] === 3 || end < view.from || end > view.to) continue;
    pen.beginPath();
    pen.arc(view.x(end), scale.y(end - (operations.start[row] as number)), 6, 0, Math.PI * 2);
    pen.stroke();
  }
}
