/** The worker thread that simulates a test file. */
import { fileURLToPath } from 'node:url';
import { programEngine } from '../../harness/runner/program-engine.ts';
import { serveCalls } from '../../harness/runner/worker-pool.ts';
import { loadSystemFile, typeScriptHooks } from './system-file.ts';

/** They describe the test, and the harness must recognize their classes. The other entry points run as simulated code. */
const SHARED = /\/(harness|checker|services)$/;

/** `file` is an absolute path. */
export async function serveFile(file: string): Promise<void> {
  const { workloads } = await loadSystemFile(file);
  const aliases = new Map<string, string | object>();
  for (const [name, url] of Object.entries(typeScriptHooks().data.exports)) {
    aliases.set(name, SHARED.test(name) ? await import(url) : fileURLToPath(url));
  }
  serveCalls(programEngine(file, workloads.values(), aliases));
}
