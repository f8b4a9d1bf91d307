/** A user's node that speaks Maelstrom's protocol, as a testbed: a program in real time, or a module in simulation. */

import { existsSync, statSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { exactText } from '../../base/exact-text.ts';
import { messageOf } from '../../base/thrown.ts';
import type { WorldName } from '../../harness/interfaces/world.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import type { PlanSource, Testbed } from '../../jobs/engine/testbed.ts';
import {
  typeScriptLauncher,
  useTypeScript,
  workerModule,
} from '../../jobs/test-file/user-modules.ts';
import type { TestParams } from './params.ts';
import type { MessageWatcher } from './protocol/router.ts';
import { paramsIn } from './stored-params.ts';
import { type MaelstromTest, maelstromTestbed } from './testbed.ts';

const WORKER = 'src/systems/maelstrom/node-worker.ts';

export type Say = (line: string) => void;

/** A node of `umpire/node` in a test of Maelstrom. */
export interface SimulatedNode {
  /** The absolute path of its module. */
  readonly module: string;
  readonly workload: string;
  readonly params: TestParams;
  /** The moments at which each message is shown. */
  readonly logged: readonly ('send' | 'recv')[];
}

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
  const node: SimulatedNode = { module, workload, params, logged };
  return { ...testbed, engineFile: async () => workerModule(node, WORKER) };
}

export const source: PlanSource = {
  async open(plan, asked, { say }) {
    const params = paramsIn(plan);
    const world = asked ?? (isOnlyModule(params.bin) ? 'simulation' : 'process');
    const node = { module: params.bin, workload: plan.workload, params, logged: [] };
    return { testbed: await nodeTestbed(node, world, say), world };
  },
};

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
