/** A proxy's kernel answers the keep-alive probes of a real server. For a node without power, the harness ends the connection instead. */
import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';

/** By then the server's last bytes are acknowledged, so its timer is that of keep-alive. */
const SETTLE_MS = 500;
const TICK_MS = 10;

/** Reads the timer from the kernel, so it does not matter where the user has set it. That of a container is hidden. */
function nextProbeMs({ localPort = 0, remotePort = 0 }: Socket): number | undefined {
  const hex = (port: number): string => port.toString(16).toUpperCase().padStart(4, '0');
  const row = new RegExp(`:${hex(remotePort)} \\w+:${hex(localPort)} 01 \\S+ 02:(\\w+)`);
  const ticks = row.exec(readFileSync('/proc/net/tcp', 'latin1'))?.[1];
  return ticks === undefined ? undefined : Number.parseInt(ticks, 16) * TICK_MS;
}

/**
 * `socket` leads to the server. `idleMs` is the server's setting, which applies if the kernel shows no timer. A server with neither
 * sends no probe. Only Linux has power losses, so /proc exists.
 */
export function endAtNextProbe(socket: Socket, idleMs: number | undefined): void {
  const wait = (): void => {
    const waitMs = nextProbeMs(socket) ?? idleMs;
    if (waitMs !== undefined) setTimeout(() => socket.destroy(), waitMs).unref();
  };
  setTimeout(wait, SETTLE_MS).unref();
}
