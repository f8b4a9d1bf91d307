/**
 * Where the endpoints of a message trace stand. Nodes stand in two columns, one for each side of the partition. If there are
 * services, these take the right column. Clients stand outside.
 */
import {
  clientNumber,
  type Endpoint,
  type Link,
  TEST_ENDPOINT,
  type TracedMessage,
} from '../../harness/messages/message-trace.ts';
import type { Payload } from '../payload.ts';
import { type Place, type Route, routeBetween } from './draw-traffic.ts';

export const RADIUS = { node: 19, client: 10 };
const ROW = 84;

export const isNode = (end: Endpoint): end is number => typeof end === 'number';
export const isClient = (end: Endpoint): boolean => clientNumber(end) !== undefined;
export const isOfTest = (end: Endpoint): boolean => end === TEST_ENDPOINT || isClient(end);

export interface Columns {
  /** From left to right they hold clients, nodes, nodes or services, and clients. */
  readonly members: readonly (readonly Endpoint[])[];
  readonly height: number;
  /** These are the two sides of the partition, if each has a column. */
  readonly sides: readonly (readonly number[])[] | undefined;
}

/** `shown` has the messages that the reader has chosen. A client stands beside the node that it called last before `atUs`. */
export function arrangeColumns(
  { cut, nodes, messageTrace }: Payload,
  shown: readonly TracedMessage[],
  atUs: number,
): Columns {
  const all = Array.from({ length: nodes }, (_, index) => index + 1);
  const ends = new Set(messageTrace?.messages.flatMap(({ from, to }) => [from, to]));
  const services = [...ends].filter((end) => !isNode(end) && !isOfTest(end)).sort();
  const half = Math.ceil(nodes / 2);
  const sides = services.length > 0 ? undefined : cut?.sides;
  const [left, right] =
    sides ?? (services.length > 0 ? [all, services] : [all.slice(0, half), all.slice(half)]);
  const order: readonly Endpoint[] = [...left, ...right];
  const ranks = new Map<Endpoint, number>();
  for (const { from, to, sentUs } of shown) {
    const [client, node] = isOfTest(from) ? [from, to] : [to, from];
    if (isOfTest(client) && (sentUs <= atUs || !ranks.has(client)))
      ranks.set(client, isClient(client) ? order.indexOf(node) : 0);
  }
  const clients = [...ranks].sort(([, a], [, b]) => a - b).map(([client]) => client);
  const split = [...ranks.values()].filter((rank) => rank < left.length).length;
  const height = Math.max(
    ROW * Math.max(left.length, right.length, 2),
    Math.min(520, 28 * Math.max(split, clients.length - split) + 24),
  );
  return { members: [clients.slice(0, split), left, right, clients.slice(split)], height, sides };
}

export function placeColumns(
  { members, height }: Columns,
  width: number,
): ReadonlyMap<Endpoint, Place> {
  return new Map(
    [40, width * 0.31, width * 0.69, width - 40].flatMap((x, column) =>
      (members[column] ?? []).map(
        (end, row, { length }) => [end, { x, y: ((height - 24) * (row + 0.5)) / length }] as const,
      ),
    ),
  );
}

/** A route begins and ends beside its endpoints. Within a column it bends towards the middle, so that it passes no other node. */
export function routeOnStage(
  places: ReadonlyMap<Endpoint, Place>,
  width: number,
  { from, to }: Link,
): Route {
  const [start, end] = [places.get(from) as Place, places.get(to) as Place];
  const size = Math.min(width / 9, 4 * Math.sqrt(Math.abs(end.y - start.y)));
  const bow = start.x === end.x ? Math.sign(width / 2 - start.x) * size : 0;
  const beside = (one: Endpoint, { x, y }: Place, other: Place): Place => ({
    x: x + Math.sign(other.x + bow - x) * (isClient(one) ? RADIUS.client + 5 : RADIUS.node + 9),
    y,
  });
  return routeBetween(beside(from, start, end), beside(to, end, start), bow);
}
