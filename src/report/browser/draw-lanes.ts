/** The upper panels: faults, the role of each server, and the operations of each client. */
import { firstIndex } from '../../base/search.ts';
import { formatTime } from '../format.ts';
import type { PayloadFault, ServerSpan } from '../payload.ts';
import { extent, serverNodes } from './boxes.ts';
import { clientText, type Lane, lowerBound, operationText } from './columns.ts';
import {
  FAULT_HEIGHT,
  faultEnd,
  faultText,
  fitText,
  gutterText,
  panelTitle,
  quietText,
  type Scene,
  SERVER_HEIGHT,
  TITLE_HEIGHT,
} from './scene.ts';

/** A tint over every panel while a verified fault held. */
export function drawFaultTints(scene: Scene): void {
  const { pen, theme, layout } = scene;
  pen.fillStyle = theme.fault;
  for (const fault of scene.payload.faults) {
    if (fault.verified === null) continue;
    const held = extent(scene, fault.applied ?? fault.verified, fault.healed ?? scene.payload.end);
    if (held === undefined) continue;
    pen.globalAlpha = 0.07;
    pen.fillRect(held.x, layout.faults.top, held.width, layout.height - layout.faults.top - 20);
  }
  pen.globalAlpha = 1;
}

export function drawFaults(scene: Scene): void {
  const { payload, layout, faultRows } = scene;
  if (layout.faults.height === 0) return;
  panelTitle(
    scene,
    layout.faults,
    'Faults',
    'dashed: being injected · hatched: in effect · outline: healed, being verified',
  );
  const { from, to } = scene.view;
  const isVisible = (fault: PayloadFault): boolean =>
    fault.requested <= to && faultEnd(fault, payload.end) >= from;
  if (!payload.faults.some(isVisible)) {
    const y = layout.faults.top + TITLE_HEIGHT + FAULT_HEIGHT / 2;
    quietText(scene, 'no fault in this window', y);
  }
  const drawnTo = new Map<number | undefined, number>();
  for (const [index, fault] of payload.faults.entries()) {
    const row = faultRows[index] as number;
    const y = layout.faults.top + TITLE_HEIGHT + row * FAULT_HEIGHT;
    const next = payload.faults.find((_, other) => {
      return other > index && faultRows[other] === row;
    });
    drawnTo.set(row, drawFault(scene, fault, y, drawnTo.get(row) ?? scene.view.left, next));
  }
}

/**
 * Its name must touch neither `next`, the fault to its right, nor what the row has up to `left`. Returns the right edge of
 * what the row has now.
 */
function drawFault(
  scene: Scene,
  fault: PayloadFault,
  y: number,
  left: number,
  next?: PayloadFault,
): number {
  const { pen, view, theme } = scene;
  const height = FAULT_HEIGHT - 5;
  const end = faultEnd(fault, scene.payload.end);
  const whole = extent(scene, fault.requested, end);
  if (whole === undefined) return left;
  const color = fault.verified === null ? theme.violation : theme.fault;
  pen.strokeStyle = color;
  pen.lineWidth = 1;
  pen.setLineDash([3, 3]);
  pen.strokeRect(whole.x + 0.5, y + 0.5, Math.max(2, whole.width - 1), height - 1);
  pen.setLineDash([]);
  if (fault.verified !== null) {
    const held = extent(scene, fault.applied ?? fault.verified, fault.healed ?? scene.payload.end);
    if (held !== undefined) {
      pen.fillStyle = theme.hatch.fault;
      pen.fillRect(held.x, y, Math.max(2, held.width), height);
      pen.strokeRect(held.x + 0.5, y + 0.5, Math.max(2, held.width - 1), height - 1);
    }
  }
  if (fault.healed !== null) {
    const healing = extent(scene, fault.healed, fault.healVerified ?? scene.payload.end);
    if (healing !== undefined) {
      pen.strokeRect(healing.x + 0.5, y + 0.5, Math.max(2, healing.width - 1), height - 1);
    }
  }
  const state =
    fault.verified === null ? ' — not verified' : fault.healed === null ? ' — not healed' : '';
  const isNeeded = fault.need !== null;
  const need = isNeeded ? ` ${fault.need}` : '';
  pen.font = '600 11px system-ui, sans-serif';
  const bandEnd = whole.x + whole.width;
  const right = view.left + view.width;
  const border = next === undefined ? right : Math.min(right, view.x(next.requested));
  // A long band contains its name. A short band has it to its right or left.
  const place = (name: string): { text: string; width: number; x: number | undefined } => {
    const text = `${name}${need}${state}`;
    const { width } = pen.measureText(text);
    const before = whole.x - width - 8;
    const beside = bandEnd + 8 + width < border ? bandEnd + 8 : before >= left ? before : undefined;
    const isInside = whole.width > width + (beside === undefined ? 16 : 70);
    return { text, width, x: isInside ? whole.x + 8 : beside };
  };
  const long = place(faultText(fault, scene.payload.nodeWord));
  const {
    text,
    width,
    x: free,
  } = long.x === undefined ? place(`${fault.kind}  ${fault.nodes.join(' ')}`) : long;
  if (free === undefined && !isNeeded) return bandEnd;
  const x = free ?? Math.max(8, Math.min(whole.x + 8, right - width));
  pen.fillStyle = isNeeded ? theme.ink : theme.panel;
  pen.globalAlpha = 0.92;
  pen.fillRect(x - 4, y + 2, width + 8, height - 4);
  pen.globalAlpha = 1;
  pen.fillStyle = isNeeded ? theme.panel : theme.ink;
  pen.textAlign = 'left';
  pen.textBaseline = 'middle';
  pen.fillText(text, x, y + height / 2 + 0.5);
  return Math.max(bandEnd, x + width);
}

const reportedLegend =
  'block: leading (★ epoch) · outline: elected · line: following or observing · dots: looking · ✕: down';
const askedLegend = 'block: leading · line: serving · dots: not serving · polled every 0.4 s';

export function drawServers(scene: Scene): void {
  const { payload, layout, pen, theme, view } = scene;
  if (layout.servers.height === 0) return;
  const legend = [
    ...(payload.cut === null
      ? []
      : [`A and B could not reach each other from ${formatTime(payload.cut.from)}`]),
    ...(payload.spans.length === 0
      ? []
      : [payload.marks.length > 0 ? reportedLegend : askedLegend]),
  ];
  panelTitle(
    scene,
    layout.servers,
    payload.nodeWord === 'node' ? 'Nodes' : 'Servers',
    legend.join(' · '),
  );
  const nodes = serverNodes(scene);
  for (const [row, node] of nodes.entries()) {
    const y = layout.servers.top + TITLE_HEIGHT + row * SERVER_HEIGHT;
    const process = payload.background[node - 1 - payload.nodes + payload.background.length];
    gutterText(
      scene,
      process === undefined ? `${payload.nodeWord} ${node}` : `${node}: ${process}`,
      y + SERVER_HEIGHT / 2,
    );
    for (const span of payload.spans) {
      if (span.node === node) drawServerSpan(scene, span, y);
    }
  }
  drawCut(scene);
  pen.fillStyle = theme.ink;
  let lastX = -10;
  for (const mark of payload.marks) {
    if (mark.time < view.from || mark.time > view.to) continue;
    const x = Math.round(view.x(mark.time));
    if (x === lastX) continue;
    lastX = x;
    const row = nodes.indexOf(mark.node);
    const y = layout.servers.top + TITLE_HEIGHT + (row + 1) * SERVER_HEIGHT - 4;
    pen.fillRect(x, y - 4, 1, 4);
  }
}

/** A line between the two sides, for as long as they could not reach each other. */
function drawCut(scene: Scene): void {
  const { payload, layout, pen, theme } = scene;
  if (payload.cut === null) return;
  const { sides, from, to } = payload.cut;
  const held = extent(scene, from, to ?? payload.end);
  if (held === undefined) return;
  const y = layout.servers.top + TITLE_HEIGHT + sides[0].length * SERVER_HEIGHT - 1;
  pen.fillStyle = theme.fault;
  pen.fillRect(held.x, y - 1, held.width, 2);
}

function drawServerSpan(scene: Scene, span: ServerSpan, y: number): void {
  const { pen, theme } = scene;
  const box = extent(scene, span.from, span.to);
  if (box === undefined) return;
  const width = Math.max(1, box.width);
  const middle = y + SERVER_HEIGHT / 2;
  const color = theme.epochs[Math.max(0, span.epoch - 1) % theme.epochs.length] as string;
  if (span.role === 'leading' || span.role === 'standalone') {
    pen.fillStyle = color;
    pen.fillRect(box.x, y + 2, width, SERVER_HEIGHT - 6);
    pen.font = '600 11px system-ui, sans-serif';
    pen.fillStyle = theme.page;
    pen.textAlign = 'left';
    pen.textBaseline = 'middle';
    const title = span.role === 'leading' ? '★ leader' : 'standalone';
    const names =
      span.epoch === 0 ? [title, '★'] : [`${title}, epoch ${span.epoch}`, `★ ${span.epoch}`];
    const text = names.find((word) => pen.measureText(word).width < width - 10);
    if (text !== undefined) pen.fillText(text, box.x + 5, middle - 0.5);
    return;
  }
  if (span.role === 'elected') {
    pen.strokeStyle = theme.quiet;
    pen.lineWidth = 1;
    pen.strokeRect(box.x + 0.5, y + 2.5, Math.max(1, width - 1), SERVER_HEIGHT - 7);
    return;
  }
  if (['following', 'observing', 'serving'].includes(span.role)) {
    pen.fillStyle = color;
    pen.fillRect(box.x, middle - 3, width, 4);
    return;
  }
  pen.strokeStyle = theme.quiet;
  if (span.role !== 'down') {
    pen.lineWidth = 2;
    pen.setLineDash([2, 4]);
    line(pen, box.x, middle - 1, box.x + width, middle - 1);
    pen.setLineDash([]);
    return;
  }
  if (width < 4) return;
  pen.lineWidth = 1.2;
  for (let x = box.x + 6; x < box.x + width - 3; x += 22) {
    line(pen, x - 3, middle - 4, x + 3, middle + 2);
    line(pen, x - 3, middle + 2, x + 3, middle - 4);
  }
}

function line(pen: CanvasRenderingContext2D, x0: number, y0: number, x1: number, y1: number) {
  pen.beginPath();
  pen.moveTo(x0, y0);
  pen.lineTo(x1, y1);
  pen.stroke();
}

export function drawClients(scene: Scene): void {
  const { layout, lanes, pen, theme, view } = scene;
  if (lanes.length === 0) return;
  panelTitle(
    scene,
    layout.clients,
    'Clients',
    'full bar: ok · half bar: fail (did not happen) · hatched: info (may have happened)',
  );
  const every = Math.max(1, Math.ceil(12 / layout.laneHeight));
  for (const [row, lane] of lanes.entries()) {
    const y = layout.clients.top + TITLE_HEIGHT + row * layout.laneHeight;
    if (row % every === 0)
      gutterText(
        scene,
        clientText(scene.payload, scene.operations, lane.rows[0] as number, 'client '),
        y + layout.laneHeight / 2,
      );
    pen.fillStyle = theme.line;
    pen.globalAlpha = 0.6;
    pen.fillRect(view.left, y + layout.laneHeight - 1, view.width, 1);
    pen.globalAlpha = 1;
    drawLane(scene, lane, y);
  }
}

/** Positions of the lane's rows that the window shows. */
export function visibleRange(scene: Scene, lane: Lane): [number, number] {
  const { view, operations } = scene;
  const first = lowerBound(lane.reach, view.from);
  const startOf = (position: number) => operations.start[lane.rows[position] as number] as number;
  const last = firstIndex(lane.rows.length, (position) => startOf(position) > view.to);
  return [first, Math.max(first, last)];
}

function drawLane(scene: Scene, lane: Lane, y: number): void {
  const { pen, view, operations, layout, matches } = scene;
  const [first, last] = visibleRange(scene, lane);
  const height = Math.max(2, (layout.laneHeight - 3) / lane.tracks);
  // One bar per pixel column, outcome and dimness is enough. So drawing a whole run stays fast.
  const drawnTo = new Float64Array(8).fill(-1);
  for (let position = first; position < last; position++) {
    const row = lane.rows[position] as number;
    const type = operations.type[row] as number;
    const isDim = matches !== null && matches[row] === 0;
    const x0 = Math.max(view.left, view.x(operations.start[row] as number));
    const x1 = Math.min(view.left + view.width, view.x(operations.end[row] as number));
    const slot = type * 2 + (isDim ? 1 : 0);
    if (x1 < (drawnTo[slot] as number)) continue;
    const width = Math.max(1, x1 - x0 - (x1 - x0 > 3 ? 1 : 0));
    drawnTo[slot] = x0 + width;
    pen.globalAlpha = isDim ? 0.13 : 1;
    const top = y + 1 + (lane.track[position] as number) * height;
    drawBar(scene, type, x0, top, width, height);
    if (width > 34 && height > 10 && !isDim) drawBarText(scene, row, x0, top + height / 2, width);
  }
  pen.globalAlpha = 1;
}

function drawBar(
  scene: Scene,
  type: number,
  x: number,
  y: number,
  width: number,
  height: number,
): void {
  const { pen, theme } = scene;
  if (type === 0) {
    pen.fillStyle = theme.outcome[0] as string;
    pen.fillRect(x, y, width, height);
  } else if (type === 1) {
    pen.fillStyle = theme.outcome[1] as string;
    pen.fillRect(x, y + height / 2, width, height / 2);
  } else {
    pen.fillStyle = width < 4 ? (theme.outcome[2] as string) : theme.hatch.info;
    pen.fillRect(x, y, width, height);
    if (width < 4) return;
    pen.fillStyle = theme.outcome[2] as string;
    pen.fillRect(x, y, 1.5, height);
    // The bar has no end: it is unknown when the operation took effect, or whether it did.
    pen.fillRect(x, y, width, 1);
    pen.fillRect(x, y + height - 1, width, 1);
  }
}

function drawBarText(scene: Scene, row: number, x: number, middle: number, width: number): void {
  const { pen, theme, payload, operations } = scene;
  const type = operations.type[row] as number;
  pen.font = '10.5px ui-monospace, Menlo, Consolas, monospace';
  const text = fitText(pen, operationText(payload, operations, row), width - 8);
  if (text === '') return;
  pen.textAlign = 'left';
  pen.textBaseline = 'middle';
  if (type !== 0) {
    pen.fillStyle = theme.panel;
    pen.globalAlpha = 0.85;
    pen.fillRect(x + 3, middle - 6, pen.measureText(text).width + 4, 12);
    pen.globalAlpha = 1;
  }
  pen.fillStyle = type === 0 ? theme.page : theme.ink;
  pen.fillText(text, x + 5, middle + 0.5);
}
