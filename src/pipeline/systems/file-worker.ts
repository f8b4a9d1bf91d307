/** The worker thread that simulates a user's code: a test file, or a node of `umpire/node`. */
import { fileURLToPath } from 'node:url';
import { exportedModules } from '../../build/modules.ts';
import type { Engine } from '../../harness/runner/engine.ts';
import { programEngine } from '../../harness/runner/program-engine.ts';
import { serveCalls } from '../../harness/runner/worker-pool.ts';
import { loadSystemFile } from './system-file.ts';
import { typeScriptHooks, type WorkerSource } from './user-modules.ts';

/** They describe the test, and the harness must recognize their classes. The other entry points run as simulated code. */
const SHARED = /\/(harness|checker|services)$/;

export async function serve(source: WorkerSource): Promise<void> {
  if ('file' in source) serveCalls(await fileEngine(source.file));
  else serveCalls(await (await import('./maelstrom-node.ts')).nodeEngine(source));
}

async function fileEngine(file: string): Promise<Engine> {
  const { workloads } = await loadSystemFile(file);
  const aliases = new Map<string, string | object>();
  const { exports } = typeScriptHooks().data;
  for (const { specifier } of exportedModules()) {
    const url = exports[specifier] as string;
    aliases.set(specifier, SHARED.test(specifier) ? await import(url) : fileURLToPath(url));
  }
  return programEngine(file, workloads.values(), aliases);
}
