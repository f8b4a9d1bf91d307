/**
 * Draws one moment of a message trace: nodes with their roles and faults, clients with their operations, the machines of
 * services, and the last message of each link.
 */
import {
  clientNumber,
  type Endpoint,
  linkKey,
  type MessageTrace,
  type TracedMessage,
} from '../../harness/messages/message-trace.ts';
import { roleAt } from './boxes.ts';
import { emptyStrip, type Pen } from './canvas.ts';
import { operationText, requestText } from './columns.ts';
import { drawDot, drawTraffic, type Picture, type Place } from './draw-traffic.ts';
import {
  type Columns,
  isClient,
  isNode,
  placeColumns,
  RADIUS,
  routeOnStage,
} from './message-layout.ts';
import { fitText, type Scene } from './scene.ts';

/** Most messages are too fast for the eye, so they stay for so many microseconds. */
const LINGER_US = 500_000;
const LOST_US = 1_500_000;
/** Narrower pictures have no room for the texts of messages and operations. */
const WIDE = 600;

/** The trace has the messages that the reader has chosen. */
export interface Moment {
  readonly scene: Scene;
  readonly trace: MessageTrace;
  readonly columns: Columns;
  readonly atUs: number;
  /** The violation has shown, so its nodes and clients have a red ring. */
  readonly isOut: boolean;
}

/** Returns a sentence about the two sides if the picture has a wall between them, and otherwise an empty text. */
export function drawMoment(canvas: HTMLCanvasElement, moment: Moment): string {
  const { scene, trace, columns, atUs } = moment;
  const { height, sides = [] } = columns;
  const pen = emptyStrip(canvas, height);
  const width = canvas.clientWidth;
  const places = placeColumns(columns, width);
  const latest = latestMessages(moment);
  const byKey = new Map<string, Picture['links'][number]>();
  for (const message of latest) byKey.set(linkKey(message), { ...message, isCut: false });
  for (const cut of trace.cuts) {
    if (cut.fromUs <= atUs && atUs < (cut.toUs ?? Infinity))
      byKey.set(linkKey(cut), { ...cut, isCut: true });
  }
  const links = [...byKey.values()].filter(({ from, to }) => places.has(from) && places.has(to));
  const side = (end: Endpoint): number => sides.findIndex((nodes) => nodes.includes(end as number));
  const across = links.filter(({ from, to }) => side(from) >= 0 && side(to) === 1 - side(from));
  const hasWall = across.length > 0 && across.every(({ isCut }) => isCut);
  const picture: Picture = {
    pen,
    colors: scene.theme,
    wall: hasWall ? { axis: 'x', at: width / 2 } : undefined,
    links,
    route: (link) => routeOnStage(places, width, link),
  };
  drawTraffic(picture, trace, atUs);
  pen.font = '12px system-ui, sans-serif';
  pen.textAlign = 'center';
  pen.textBaseline = 'middle';
  drawLabels(picture, moment, latest);
  for (const [end, place] of places) {
    const client = clientNumber(end);
    if (isNode(end)) drawNode(pen, moment, end, place);
    else if (client === undefined) drawMachine(pen, scene, end, place);
    else drawClient(pen, moment, client, place);
  }
  const names = sides.map((nodes) => nodes.map((node) => shortName(moment, node)).join(', '));
  return hasWall ? `${scene.payload.nodeWord}s ${names.join(' and ')} cannot reach each other` : '';
}

function shortName({ trace }: Moment, node: number): string {
  return trace.nodeNames[node - 1]?.split(' ').at(-1) ?? '';
}

/** Returns the last message of each link. A loss stays for a while, and a client has only its newest link. */
function latestMessages({ trace, atUs }: Moment): readonly TracedMessage[] {
  const latest = new Map<Endpoint, TracedMessage>();
  for (const message of trace.messages) {
    if (message.sentUs > atUs) break;
    const key = [message.from, message.to].find(isClient) ?? linkKey(message);
    const before = latest.get(key);
    const isLossShown = before?.arrivedUs === null && atUs < before.sentUs + LINGER_US;
    if (!isLossShown || message.arrivedUs === null) latest.set(key, message);
  }
  return [...latest.values()];
}

function drawLabels(
  picture: Picture,
  { scene, atUs }: Moment,
  latest: readonly TracedMessage[],
): void {
  const { pen } = picture;
  const { theme } = scene;
  const width = pen.canvas.clientWidth;
  const taken: (Place & { readonly half: number })[] = [];
  const isLost = ({ arrivedUs }: TracedMessage): number => Number(arrivedUs === null);
  for (const message of latest.toSorted((a, b) => isLost(b) - isLost(a))) {
    const { from, to, sentUs, arrivedUs } = message;
    if (atUs > (arrivedUs === null ? sentUs + LOST_US : arrivedUs + LINGER_US)) continue;
    const route = picture.route(message);
    if (arrivedUs !== null && arrivedUs <= atUs) drawDot(picture, route(1), message.text);
    // Links fan out from the nodes, so texts overlap least near them.
    const { x, y } = route(isNode(to) && !isNode(from) ? 0.72 : 0.28);
    pen.fillStyle = arrivedUs === null ? theme.violation : theme.accent;
    if (arrivedUs === null) pen.fillText('✕', x, y);
    // A client's operation says more than its messages do.
    if (width < WIDE || isClient(from) || isClient(to)) continue;
    const text = fitText(pen, message.text, width / 5);
    const half = pen.measureText(text).width / 2;
    if (taken.some((one) => Math.abs(one.y - y) < 13 && Math.abs(one.x - x) < one.half + half))
      continue;
    taken.push({ x, y, half });
    pen.fillText(text, x, y - 12);
  }
}

function drawNode(pen: Pen, moment: Moment, node: number, { x, y }: Place): void {
  const { scene, atUs, isOut } = moment;
  const { theme, payload } = scene;
  const atNs = atUs * 1000;
  const span = roleAt(payload, node, atNs);
  // A server that reports its role is down until its first event. The harness asks other nodes only once the workload runs.
  const { role, epoch } = span ?? { role: payload.marks.length > 0 ? 'down' : '', epoch: 0 };
  const color = theme.epochs[(Math.max(1, epoch) - 1) % theme.epochs.length] ?? theme.ink;
  const isLeading = role === 'leading' || role === 'standalone';
  const isServing = isLeading || ['following', 'observing', 'serving'].includes(role);
  pen.setLineDash(isServing || role === '' ? [] : [3, 4]);
  const outline = isServing ? color : theme.quiet;
  circle(pen, { x, y }, RADIUS.node, outline, isLeading ? color : theme.panel);
  pen.setLineDash([]);
  if (isOut && payload.anomalies[payload.main]?.nodes.includes(node)) {
    circle(pen, { x, y }, RADIUS.node + 5, theme.violation);
  }
  const words = isServing && epoch > 0 ? `${isLeading ? 'leader, ' : ''}epoch ${epoch}` : role;
  const faults = payload.faults.filter(
    ({ nodes, applied, healed }) =>
      nodes.includes(node) && (applied ?? Infinity) <= atNs && atNs < (healed ?? Infinity),
  );
  const below = y + RADIUS.node + 13;
  pen.fillStyle = theme.ink;
  pen.fillText(words, x, below);
  pen.fillStyle = theme.fault;
  const kinds = faults.map(({ kind }) => kind).join(', ');
  pen.fillText(fitText(pen, kinds, 150), x, words === '' ? below : below + 14);
  pen.save();
  pen.font = '600 15px system-ui, sans-serif';
  pen.fillStyle = isLeading ? theme.panel : theme.ink;
  pen.fillText(shortName(moment, node), x, y + 1);
  pen.restore();
}

function drawMachine(pen: Pen, { theme }: Scene, name: string, { x, y }: Place): void {
  pen.beginPath();
  pen.roundRect(x - RADIUS.node - 4, y - 13, 2 * RADIUS.node + 8, 26, 6);
  pen.strokeStyle = theme.quiet;
  pen.lineWidth = 1.5;
  pen.stroke();
  pen.fillStyle = theme.ink;
  pen.fillText(name, x, y, 2 * RADIUS.node + 4);
}

function drawClient(pen: Pen, moment: Moment, client: number, { x, y }: Place): void {
  const { scene, atUs, isOut } = moment;
  const width = pen.canvas.clientWidth;
  const { theme, payload, operations, lanes } = scene;
  const rows = lanes.find((lane) => lane.client === client)?.rows;
  const row = rows?.findLast((one) => (operations.start[one] as number) <= atUs * 1000);
  const isOpen = row !== undefined && (operations.end[row] as number) > atUs * 1000;
  circle(pen, { x, y }, RADIUS.client, isOpen ? theme.accent : theme.quiet, theme.page);
  const blamed = payload.anomalies[payload.main]?.rows ?? [];
  if (isOut && blamed.some((one) => operations.client[one] === client)) {
    circle(pen, { x, y }, RADIUS.client + 4, theme.violation);
  }
  pen.fillStyle = theme.ink;
  pen.fillText(`${client}`, x, y + 0.5, 2 * RADIUS.client - 3);
  if (width < WIDE || row === undefined) return;
  // The answer of an open operation is not there yet.
  const describe = isOpen ? requestText : operationText;
  const text = fitText(pen, describe(payload, operations, row), width * 0.17);
  const offset = 22 + pen.measureText(text).width / 2;
  pen.fillStyle = isOpen ? theme.ink : theme.quiet;
  pen.fillText(text, x < width / 2 ? x + offset : x - offset, y);
}

function circle(pen: Pen, { x, y }: Place, radius: number, stroke: string, fill?: string): void {
  pen.beginPath();
  pen.arc(x, y, radius, 0, 7);
  pen.fillStyle = fill ?? 'transparent';
  pen.fill();
  pen.strokeStyle = stroke;
  pen.lineWidth = radius > RADIUS.client ? 2.5 : 1.5;
  pen.stroke();
}
