/** Tells a person who types `umpire` alone, and hopes for help, from a script that relies on the main job. */
import { spawnSync } from 'node:child_process';

/** `make`, or an interpreter with a file. */
const SCRIPT = /^\S*\b(make\b|(\w*sh|python[\d.]*|perl|ruby)( -[^c\s]+)* [^-\s])/;

export function isTypedAtTerminal(): boolean {
  const { CI, npm_lifecycle_event: script = 'npx', npm_lifecycle_script: line } = process.env;
  // In a clone, `npm run umpire` stands for the bare command.
  const isOfNpm = script !== 'npx' && !(script === 'umpire' && line === 'node scripts/start.js');
  if (!process.stdin.isTTY || !process.stdout.isTTY || CI || isOfNpm) return false;
  // A script that was started at a terminal has that terminal too, but it leads the group of processes.
  return !SCRIPT.test(ps('args', ps('pgid', `${process.pid}`)));
}

/** Empty on a host without `ps`. */
function ps(field: string, pid: string): string {
  const { stdout } = spawnSync('ps', ['-o', `${field}=`, '-p', pid], { encoding: 'utf8' });
  return stdout?.trim() ?? '';
}
