/** Where the timeline shows an operation, a server and a side of a partition; pixels of the canvas. */
import type { Payload, ServerSpan } from '../payload.ts';
import { type Box, type Scene, SERVER_HEIGHT, TITLE_HEIGHT } from './scene.ts';

/** Undefined if it lies outside the window. */
export function operationBox(scene: Scene, row: number): Box | undefined {
  const { operations, lanes, layout } = scene;
  const across = extent(scene, operations.start[row] as number, operations.end[row] as number, 2);
  if (across === undefined) return undefined;
  const lane = lanes.findIndex(({ client }) => client === operations.client[row]);
  return {
    ...across,
    y: layout.clients.top + TITLE_HEIGHT + lane * layout.laneHeight,
    height: layout.laneHeight - 1,
  };
}

export function roleAt({ spans }: Payload, node: number, time: number): ServerSpan | undefined {
  return spans.findLast((span) => span.node === node && span.from <= time && time <= span.to);
}

/** The role that a server had at a moment. */
export function serverBox(scene: Scene, node: number, time: number): Box | undefined {
  const place = serverNodes(scene).indexOf(node);
  const span = roleAt(scene.payload, node, time);
  const across = span === undefined ? undefined : extent(scene, span.from, span.to, 2);
  return across === undefined ? undefined : { ...across, ...serverRows(scene, place, 1) };
}

/** The rows of servers that stand together, without an extent in time. */
export function sideBox(scene: Scene, nodes: readonly number[]): Pick<Box, 'y' | 'height'> {
  const places = nodes.map((node) => serverNodes(scene).indexOf(node));
  return serverRows(scene, Math.min(...places), places.length);
}

function serverRows({ layout }: Scene, first: number, count: number): Pick<Box, 'y' | 'height'> {
  const top = layout.servers.top + TITLE_HEIGHT + first * SERVER_HEIGHT;
  return { y: top + 1, height: count * SERVER_HEIGHT - 4 };
}

/** Returns the part of a time that the window shows, at least `least` pixels wide. */
export function extent(
  { view }: Scene,
  from: number,
  to: number,
  least = 0,
): Pick<Box, 'x' | 'width'> | undefined {
  if (to < view.from || from > view.to) return undefined;
  const x = Math.max(view.left, view.x(from));
  return { x, width: Math.max(least, Math.min(view.left + view.width, view.x(to)) - x) };
}

/** The servers in the order of their rows. Both sides of a partition stand together. */
export function serverNodes({ payload: { cut, spans } }: Scene): readonly number[] {
  if (cut !== null) return cut.sides.flat();
  return [...new Set(spans.map(({ node }) => node))].sort((a, b) => a - b);
}
