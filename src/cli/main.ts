#!/usr/bin/env node
/** `umpire`: refuses an old Node.js before it loads code that such a Node.js cannot even parse. */
import { isNodeRecent, NODE_NEEDED } from '../build/node-version.ts';

if (isNodeRecent()) {
  const { needsGuard, runGuarded } = await import('./commands/check/memory-guard.ts');
  const argv = process.argv.slice(2);
  if (needsGuard(argv)) process.exitCode = await runGuarded(argv);
  else await import('./command-line.ts');
} else {
  process.stderr.write(
    `umpire: needs Node.js ${NODE_NEEDED} or newer; this is ${process.version}\n`,
  );
  process.exitCode = 5;
}
