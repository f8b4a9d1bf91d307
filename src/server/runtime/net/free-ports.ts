/** Finds out whether ports can be opened. */
import { createServer } from 'node:net';
import getPort, { portNumbers } from 'get-port';
import { ALL_ADDRESSES } from '../../core/context/config.ts';

/**
 * The lowest port to try. These ports are below those that operating systems use for outgoing connections
 * (Linux: from 32768, others: from 49152). So the port of a server that is stopped for a while is still
 * free when it starts again.
 */
const LOWEST = 10_000;
const HIGHEST_START = 32_000;
const HIGHEST = 32_767;
const ATTEMPTS = 100;

/** `count` different ports of `host` that nothing listens on. The search begins at random, so that two processes rarely collide. */
export async function findFreePorts(host: string, count: number): Promise<number[]> {
  const start = LOWEST + Math.floor(Math.random() * (HIGHEST_START - LOWEST));
  const ports: number[] = [];
  while (ports.length < count) {
    const search = { port: portNumbers(start, HIGHEST), exclude: ports };
    ports.push(await getPort(host === ALL_ADDRESSES ? search : { ...search, host }));
  }
  return ports;
}

/** A port of `host` such that nothing listens at any of these distances from it. */
export async function findFirstPort(host: string, offsets: readonly number[]): Promise<number> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const [first = 0] = await findFreePorts(host, 1);
    const problems = await Promise.all(offsets.map((offset) => portProblem(host, first + offset)));
    if (problems.every((problem) => problem === undefined)) return first;
  }
  throw new Error(`found no ${offsets.length} free ports from ${LOWEST} to ${HIGHEST} on ${host}`);
}

/** The operating system's code for why the port cannot be opened, such as `EADDRINUSE`. Undefined if it can. */
export function portProblem(host: string, port: number): Promise<string | undefined> {
  return new Promise((answer) => {
    const probe = createServer();
    probe.on('error', (error: NodeJS.ErrnoException) => answer(error.code ?? error.message));
    const address = host === ALL_ADDRESSES ? { port } : { host, port };
    probe.listen(address, () => probe.close(() => answer(undefined)));
  });
}
