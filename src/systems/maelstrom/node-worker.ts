/** The worker thread that simulates a node of `umpire/node`. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { Session } from 'node:inspector';
import { fileURLToPath } from 'node:url';
import { inheritedVariables } from '../../harness/support/node-variables.ts';
import { versionsOf } from '../../harness/world/programs/versions.ts';
import type { SimulationRun, SimulationTask } from '../../jobs/engine/engine.ts';
import { serveCalls } from '../../jobs/engine/worker-pool.ts';
import { isOwnModule } from '../../jobs/test-file/user-modules.ts';
import { nodeTestbed, type Say, type SimulatedNode } from './node-testbed.ts';

export async function serve(source: SimulatedNode): Promise<void> {
  dropShellVariables();
  serveCalls(await nodeEngine(source));
}

/** A worker has its own copy of the variables. The node keeps those of a real node, and the harness keeps its own. */
function dropShellVariables(): void {
  const inherited = inheritedVariables();
  for (const name of Object.keys(process.env))
    if (!(name in inherited) && !name.startsWith('UMPIRE_')) delete process.env[name];
}

/** The functions of a worker. Results name the files that the node has loaded, so that a replay notices a change of them. */
async function nodeEngine(source: SimulatedNode): Promise<object> {
  let say: Say = () => {};
  const before = loadedModules();
  const testbed = await nodeTestbed(source, 'simulation', (line) => say(line));
  const added = [...loadedModules()].filter((url) => !before.has(url) && !isOwnModule(url));
  const files = added.map((url) => fileURLToPath(url)).filter((file) => existsSync(file));
  const environment = versionsOf(
    new Map(
      files.map((file) => [file, createHash('sha256').update(readFileSync(file)).digest('hex')]),
    ),
  );
  const engine = await testbed.importEngine([]);
  return {
    ...engine,
    simulate(task: SimulationTask, report: (said: unknown) => void): SimulationRun {
      say = report;
      const run = engine.simulate(task, report);
      return { ...run, result: { ...run.result, environment } };
    },
  };
}

/** The addresses of all files that this thread has compiled. */
function loadedModules(): Set<string> {
  const urls = new Set<string>();
  const session = new Session();
  session.connect();
  session.on('Debugger.scriptParsed', ({ params: { url } }) => {
    if (url.startsWith('file:')) urls.add(url);
  });
  session.post('Debugger.enable');
  session.disconnect();
  return urls;
}
