/**
 * Draws links, a partition and the messages that are under way, for the report and the playground. A message that a cut holds
 * up waits in front of the wall, or else in the middle of its link.
 */
import { type Link, messagesUnderWay, type Traffic } from '../../harness/messages/message-trace.ts';
import type { Pen } from './canvas.ts';
import type { Theme } from './theme.ts';

export interface Place {
  readonly x: number;
  readonly y: number;
}

/** Returns the place at a share of the way from a sender to a receiver. */
export type Route = (share: number) => Place;

/** The line between two sides, where a coordinate has this value. */
export interface Wall {
  readonly axis: 'x' | 'y';
  readonly at: number;
}

export interface Picture {
  readonly pen: Pen;
  readonly colors: Pick<Theme, 'line' | 'fault' | 'accent' | 'quiet'>;
  readonly wall: Wall | undefined;
  readonly links: readonly (Link & { readonly isCut: boolean })[];
  /** Messages stand in the middle of their links, and do not move. */
  readonly isStill?: boolean;
  route(link: Link): Route;
}

/** So many messages wait at a cut, in each direction. */
const PILE_MAX = 3;
const WALL_MARGIN = 12;

/** These are ZooKeeper's messages of an election and of a write. All others are grey. */
const highlights: ReadonlyMap<string, 'fault' | 'accent'> = new Map([
  ['notification', 'fault'],
  ...['request', 'reply', 'REQUEST', 'PROPOSAL', 'ACK', 'COMMIT'].map(
    (name) => [name, 'accent'] as const,
  ),
]);

/** `bow` bends the route to the right, in pixels at its middle. */
export function routeBetween(from: Place, to: Place, bow = 0): Route {
  return (share) => ({
    x: from.x + (to.x - from.x + 4 * bow * (1 - share)) * share,
    y: from.y + (to.y - from.y) * share,
  });
}

export function drawTraffic(picture: Picture, traffic: Traffic, atUs: number): void {
  const { pen, wall, links, route } = picture;
  for (const link of links) {
    if (crossing(route(link), wall) === undefined) drawLine(picture, route(link), link.isCut);
  }
  if (wall !== undefined) {
    const { clientWidth, clientHeight } = pen.canvas;
    const length = wall.axis === 'x' ? clientHeight : clientWidth;
    const end = (along: number): Place => ({ x: along, y: along, [wall.axis]: wall.at });
    drawLine(picture, routeBetween(end(WALL_MARGIN), end(length - WALL_MARGIN)), true);
  }
  const piles = new Map<string, number>();
  for (const { message, isHeld } of messagesUnderWay(traffic, atUs)) {
    const { from, to, text, sentUs, dueUs } = message;
    const way = route(message);
    let share = Math.min(1, (atUs - sentUs) / Math.max(1, dueUs - sentUs));
    if (picture.isStill === true) share = 0.5;
    const waiting = piles.get(`${from}>${to}`) ?? 0;
    const stop = (crossing(way, wall) ?? 0.5) - 0.04 - 0.045 * waiting;
    if (isHeld && (share > stop || atUs > dueUs)) {
      piles.set(`${from}>${to}`, waiting + 1);
      if (waiting >= PILE_MAX) continue;
      share = stop;
    }
    drawDot(picture, way(share), text);
  }
}

/** A message without a text, such as a heartbeat, is small and faint. */
export function drawDot({ pen, colors }: Picture, { x, y }: Place, text: string): void {
  const highlight = highlights.get(text);
  pen.fillStyle = colors[highlight ?? 'quiet'];
  pen.globalAlpha = text === '' ? 0.45 : 1;
  pen.beginPath();
  pen.arc(x, y, text === '' ? 1.7 : highlight === undefined ? 3 : 4.5, 0, 7);
  pen.fill();
  pen.globalAlpha = 1;
}

/** Returns the share of a route at which it meets the wall, if it does. */
function crossing(route: Route, wall: Wall | undefined): number | undefined {
  if (wall === undefined) return undefined;
  const [from, to] = [route(0)[wall.axis], route(1)[wall.axis]];
  const share = (wall.at - from) / (to - from);
  return share > 0 && share < 1 ? share : undefined;
}

function drawLine({ pen, colors }: Picture, route: Route, isCut: boolean): void {
  pen.strokeStyle = isCut ? colors.fault : colors.line;
  pen.lineWidth = isCut ? 2 : 1.2;
  pen.setLineDash(isCut ? [2, 7] : []);
  pen.beginPath();
  for (let step = 0; step <= 20; step++) {
    const { x, y } = route(step / 20);
    pen.lineTo(x, y);
  }
  pen.stroke();
  pen.setLineDash([]);
}
