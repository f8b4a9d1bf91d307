/** A user's node that speaks Maelstrom's protocol, as a testbed: a program in real time, or a module in simulation. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { Session } from 'node:inspector';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { exactText } from '../../base/exact-text.ts';
import { messageOf } from '../../base/thrown.ts';
import { HarnessError } from '../../harness/harness-error.ts';
import type { SimulationRun, SimulationTask } from '../../harness/runner/engine.ts';
import type { Testbed } from '../../harness/runner/testbed.ts';
import { versionsOf } from '../../harness/world/programs/versions.ts';
import type { WorldName } from '../../harness/world/world.ts';
import type { MessageWatcher } from '../../systems/maelstrom/protocol/router.ts';
import { type MaelstromTest, maelstromTestbed } from '../../systems/maelstrom/testbed.ts';
import {
  isOwnModule,
  type SimulatedNode,
  typeScriptLauncher,
  useTypeScript,
  workerModule,
} from './user-modules.ts';

type Say = (line: string) => void;

export interface TestedNode extends SimulatedNode {
  /** Shows what the nodes write to their standard error. */
  readonly logsErrors?: boolean;
}

/** Node.js runs these files and ignores their first line. */
export const isTypeScript = (file: string): boolean => /\.m?ts$/.test(file);

/** JavaScript that is not executable can only be imported. */
export function isOnlyModule(bin: string): boolean {
  return /\.m?js$/.test(bin) && existsSync(bin) && (statSync(bin).mode & 0o111) === 0;
}

/** Only a simulation imports the module. */
export async function nodeTestbed(
  tested: TestedNode,
  world: WorldName,
  say: Say,
): Promise<Testbed> {
  const { module, workload, params, logged, logsErrors } = tested;
  const testbed = maelstromTestbed({
    ...{ workload, params, onMessage: watcher(logged, say) },
    ...(logsErrors === true && { onLine: (node, line) => say(`${node}: ${line}`) }),
    ...(isTypeScript(module) && { launcher: typeScriptLauncher() }),
    ...(world === 'simulation' && { node: await importNode(module) }),
  });
  return { ...testbed, engineFile: async () => workerModule({ module, workload, params, logged }) };
}

/** The functions of a worker. Results name the files that the node has loaded, so that a replay notices a change of them. */
export async function nodeEngine(source: SimulatedNode): Promise<object> {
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
    simulate(task: SimulationTask, report: Say): SimulationRun {
      say = report;
      const run = engine.simulate(task);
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

function watcher(logged: SimulatedNode['logged'], say: Say): MessageWatcher {
  return (step, message) => {
    if (logged.includes(step)) say(`${step} ${exactText(message)}`);
  };
}

/** The node that a module exports as `node`. */
async function importNode(file: string): Promise<NonNullable<MaelstromTest['node']>> {
  useTypeScript();
  const exported = (await import(pathToFileURL(file).href).catch((error) => {
    throw new HarnessError(
      'not-simulated',
      `${file} cannot be loaded.`,
      'Name a module that exports a node of umpire/node.',
      messageOf(error),
    );
  })) as { readonly node?: unknown };
  if (typeof exported.node === 'function')
    return exported.node as NonNullable<MaelstromTest['node']>;
  throw new HarnessError(
    'not-simulated',
    `${file} cannot be simulated: it does not export a node.`,
    'Write: export const node = defineNode(…), with umpire/node. Other programs run in real time, without --world.',
  );
}
