/**
 * Loopback ports for servers that will be killed and restarted. They are taken from below the range that
 * the kernel gives to outgoing connections (32768 and up on Linux): otherwise any connection of the
 * machine could take a dead server's port before its restart.
 */
import getPort from 'get-port';

const FIRST_PORT = 15_000;
const LAST_PORT = 32_000;

/** Global, because each bundle with a planted bug has its own copy of this module. */
const CURSOR: unique symbol = Symbol.for('umpire.port-cursor');
const shared = globalThis as { [CURSOR]?: number };

/**
 * Returns distinct free ports. A process goes through the range in turn, so its worlds never get the port of a server
 * that is down or not started yet. It begins at random, so that two processes rarely collide.
 */
export async function findFreePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  while (ports.length < count) ports.push(await getPort({ host: '127.0.0.1', port: inTurn() }));
  return ports;
}

function* inTurn(): Generator<number> {
  const range = LAST_PORT - FIRST_PORT;
  for (let tries = 0; tries < range; tries++) {
    const offset = ((shared[CURSOR] ?? Math.trunc(Math.random() * range)) + 1) % range;
    shared[CURSOR] = offset;
    yield FIRST_PORT + offset;
  }
}
