#!/usr/bin/env node
/** `umpire`: refuses an old Node.js before it loads code that such a Node.js cannot even parse. */
import { exitWith, guardExitCode } from '../build/early-exit.ts';
import { isNodeRecent, NODE_NEEDED } from '../build/node-version.ts';

if (isNodeRecent()) {
  guardExitCode();
  (await import('../build/compile-cache.ts')).keepCompiledCode();
  const { needsGuard, runGuarded } = await import('./commands/check/memory-guard.ts');
  const argv = process.argv.slice(2);
  if (needsGuard(argv)) {
    const code = await runGuarded(argv);
    process.stdout.write('', () => process.stderr.write('', () => exitWith(code)));
  } else await import('./command-line.ts');
} else {
  process.stderr.write(
    `umpire: needs Node.js ${NODE_NEEDED} or newer; this is ${process.version}\n`,
  );
  process.exitCode = 5;
}
