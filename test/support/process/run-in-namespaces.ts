/** Runs a command in network namespaces of its own: `node --import tsx run-in-namespaces.ts COMMAND ARGUMENTS…` */
import { spawnSync } from 'node:child_process';
import { enterNamespaces } from '../../../src/harness/world/namespace/enter.ts';

await enterNamespaces();
const [command = '', ...args] = process.argv.slice(2);
const { status, error } = spawnSync(command, args, { stdio: 'inherit' });
if (error !== undefined) throw error;
process.exitCode = status ?? 1;
