/** Starts a real PostgreSQL, injects the fault in its argument, and prints what the server had. It stops when its input ends. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { promised } from '../../../src/harness/support/promised.ts';
import { processTree } from '../../../src/harness/world/real/process-state.ts';
import { startLoneServices } from '../../../src/systems/services/lone-services.ts';
import { postgres } from '../../../src/systems/services/postgres.ts';

const world = await startLoneServices({ db: postgres() });
const [node] = world.services.get('db').servers.all();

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
await promised(world.inject({ action, node }));
console.log(JSON.stringify({ pids, files, segment }));
await once(process.stdin.resume(), 'end');
await world.services.stop();
