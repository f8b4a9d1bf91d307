/** Starts a real PostgreSQL, injects the fault in its argument, and prints what the server had. It stops when its input ends. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { ServiceProgram } from '../../../src/harness/interfaces/service-program.ts';
import type { ServiceRun } from '../../../src/harness/interfaces/used-services.ts';
import { processTree } from '../../../src/harness/world/real/process-state.ts';
import { postgres } from '../../../src/systems/services/postgres.ts';

const run = {
  name: 'db',
  seed: '1',
  cluster: { nodes: 1 },
  print() {},
  isOver: () => false,
} as unknown as ServiceRun;
const server = await postgres().start('127.0.0.1', 1, run);
const { change } = server as unknown as ServiceProgram;

function read(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch {
    // The backend of a closed connection has ended.
    return '';
  }
}
const pids = processTree(process.pid).filter((pid) => read(pid, 'comm') === 'postgres\n');
const maps = pids.map((pid) => read(pid, 'maps')).join('');
const files = [...new Set(maps.match(/\/dev\/shm\/\S+/g))];
const segment = /(\d+) +\/SYSV/.exec(maps)?.[1];

const action = process.argv[2] as 'kill' | 'pause';
await new Promise((done) => change({ action }, done));
console.log(JSON.stringify({ pids, files, segment }));
await once(process.stdin.resume(), 'end');
await server.stop?.();
