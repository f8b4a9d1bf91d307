/** Joins two sockets. They do not keep the process alive, and an error of either ends both. */
import type { Socket } from 'node:net';

/** The options of such sockets, so that the end of one direction passes through. */
export const STREAM = { allowHalfOpen: true, noDelay: true };

export function splice(one: Socket, other: Socket): void {
  for (const [from, to] of [
    [one, other],
    [other, one],
  ] as const) {
    from.unref().on('error', () => to.destroy());
    from.pipe(to);
  }
}
