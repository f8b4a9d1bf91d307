/** The worker thread that simulates a test file. */
import { fileURLToPath } from 'node:url';
import { exportedModules } from '../../build/modules.ts';
import type { Engine } from '../engine/engine.ts';
import { programEngine } from '../engine/program-engine.ts';
import { serveCalls } from '../engine/worker-pool.ts';
import { noteSecretsOfEnvFiles } from './env-secrets.ts';
import { type Prepared, prepareServices } from './prepare-services.ts';
import { loadSystemFile } from './system-file.ts';
import { typeScriptHooks } from './user-modules.ts';

/** They describe the test, and the harness must recognize their classes. The other entry points run as simulated code. */
const SHARED = /\/(harness|checker|services)$/;

interface Source {
  readonly file: string;
  readonly prepared: Prepared;
}

export async function serve(source: Source): Promise<void> {
  serveCalls(await fileEngine(source));
}

async function fileEngine({ file, prepared }: Source): Promise<Engine> {
  const { workloads } = await loadSystemFile(file);
  noteSecretsOfEnvFiles(file);
  const sandbox = (): never => {
    throw new Error('the test file has other services in a worker than in the main thread');
  };
  await prepareServices(file, workloads.values(), { isSimulated: true, sandbox }, prepared);
  const aliases = new Map<string, string | object>();
  const { exports } = typeScriptHooks();
  for (const { specifier } of exportedModules()) {
    const url = exports[specifier] as string;
    aliases.set(specifier, SHARED.test(specifier) ? await import(url) : fileURLToPath(url));
  }
  return programEngine(file, workloads.values(), aliases);
}
