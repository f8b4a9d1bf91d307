/** Finds out whether ports can be opened. */
import { createServer } from 'node:net';
import { ALL_ADDRESSES } from '../../core/context/config.ts';

/**
 * The lowest port to try. These ports are below those that operating systems use for outgoing connections
 * (Linux: from 32768, others: from 49152). So the port of a server that is stopped for a while is still
 * free when it starts again.
 */
const LOWEST = 10_000;
const HIGHEST = 32_000;
const ATTEMPTS = 100;

/** `count` different ports of `host` that nothing listens on. */
export async function findFreePorts(host: string, count: number): Promise<number[]> {
  const free = new Set<number>();
  for (let attempt = 0; attempt < ATTEMPTS + count && free.size < count; attempt++) {
    const port = LOWEST + Math.floor(Math.random() * (HIGHEST - LOWEST));
    if (!free.has(port) && (await isFree(host, port))) free.add(port);
  }
  if (free.size === count) return [...free];
  throw new Error(`found no ${count} free ports from ${LOWEST} to ${HIGHEST} on ${host}`);
}

/** A port of `host` such that nothing listens at any of these distances from it. */
export async function findFirstPort(host: string, offsets: readonly number[]): Promise<number> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const [first = 0] = await findFreePorts(host, 1);
    const answers = await Promise.all(offsets.map((offset) => isFree(host, first + offset)));
    if (answers.every(Boolean)) return first;
  }
  throw new Error(`found no ${offsets.length} free ports from ${LOWEST} to ${HIGHEST} on ${host}`);
}

async function isFree(host: string, port: number): Promise<boolean> {
  const problem = await portProblem(host, port);
  if (problem === undefined) return true;
  if (problem === 'EADDRINUSE' || problem === 'EACCES') return false;
  throw new Error(`${host} cannot be used: ${problem}`);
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
