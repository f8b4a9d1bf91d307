/** Where servers and clients stand: in a circle, or in two with a wall between them while the network is cut. */
import type { Place, Wall } from '../../report/browser/draw-traffic.ts';

/** A server has its number, and a client has minus the number of its server. */
export type End = number;

export interface Side {
  readonly nodes: readonly number[];
  /** Where the side's own words stand. */
  readonly label: Place;
}

export interface Layout {
  readonly places: ReadonlyMap<End, Place>;
  readonly sides: readonly Side[];
  /** There is no wall while the network is whole. */
  readonly wall: Wall | undefined;
}

/** Space around the circle for clients and words, in pixels. */
interface Space {
  readonly out: number;
  readonly x: number;
  readonly y: number;
  /** So much lower stand the clients below their servers, because a server's own words are there too. */
  readonly below: number;
  /** The smallest vertical radius of four servers that leaves room for the words between their rows. */
  readonly square: number;
}

function spaceOf(width: number): Space {
  if (width < 620) return { out: 58, x: 86, y: 92, below: 18, square: 54 };
  if (width < 860) return { out: 84, x: 130, y: 120, below: 12, square: 68 };
  return { out: 102, x: 158, y: 132, below: 0, square: 68 };
}

export function layoutOf(
  nodes: number,
  apart: readonly number[],
  width: number,
  height: number,
): Layout {
  const all = Array.from({ length: nodes }, (_, index) => index + 1);
  const groups = [
    all.filter((node) => !apart.includes(node)),
    all.filter((node) => apart.includes(node)),
  ].filter((group) => group.length > 0);
  const axis = width > height ? 'x' : 'y';
  const size = axis === 'x' ? width : height;
  // The larger side gets more room, but a phone has none to spare.
  const wanted = (groups[0]?.length ?? 0) / nodes;
  const share = axis === 'y' ? 0.5 : Math.min(0.62, Math.max(0.38, wanted));
  const wall = groups.length < 2 ? undefined : ({ axis, at: size * share } as const);
  const places = new Map<End, Place>();
  const sides = groups.map((group, index): Side => {
    const from = wall === undefined || index === 0 ? 0 : wall.at;
    const length = wall === undefined ? size : index === 0 ? wall.at : size - wall.at;
    const [left, w] = axis === 'x' ? [from, length] : [0, width];
    const [top, h] = axis === 'y' ? [from, length] : [0, height];
    placeCircle(places, group, { left, top, w, h }, spaceOf(width));
    return { nodes: group, label: { x: left + w / 2, y: top + h - 14 } };
  });
  return { places, sides, wall };
}

function placeCircle(
  places: Map<End, Place>,
  group: readonly number[],
  area: { readonly left: number; readonly top: number; readonly w: number; readonly h: number },
  space: Space,
): void {
  const isAlone = group.length === 1;
  const isRow = group.length < 3;
  const longest = isRow ? Math.min(90, area.w / 2 - 80) : area.w / 2 - space.x;
  const rx = isAlone ? 0 : Math.max(72, Math.min(longest, area.h * 0.62));
  const ry = isAlone
    ? 0
    : Math.max(
        group.length === 4 ? space.square : 44,
        Math.min(area.h / 2 - space.y, Math.max(110, rx * 1.2)),
      );
  const x = area.left + area.w / 2;
  // A circle with one server at the top and none at the bottom would hang too high.
  const isOdd = group.length % 2 === 1;
  const gap = isOdd && !isAlone ? ry * (1 - Math.cos(Math.PI / group.length)) : 0;
  const y = area.top + area.h / 2 - 8 + gap / 2;
  // The place below the middle stays free for the words of the side.
  const first = isOdd ? -Math.PI / 2 : -Math.PI / 2 + Math.PI / group.length;
  for (const [index, node] of group.entries()) {
    const angle = first + (index * 2 * Math.PI) / group.length;
    const [dx, dy] = [Math.cos(angle), Math.sin(angle)];
    places.set(node, { x: x + rx * dx, y: y + ry * dy });
    // Few servers stand in a row, with their clients below.
    places.set(
      -node,
      isRow
        ? { x: x + rx * dx, y: y + space.out * 0.8 + 22 }
        : {
            x: x + (rx + space.out) * dx,
            y: y + (ry + space.out * 0.9) * dy + (dy > 0 ? space.below : 0),
          },
    );
  }
}
