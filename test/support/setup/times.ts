/** Measures how long a test file takes. times-reporter.ts prints the figures. */
import { existsSync, readFileSync } from 'node:fs';

export interface Times {
  readonly startMs: number;
  readonly endMs: number;
  readonly processorMs: number;
}

const STAT = '/proc/self/stat';
const TICK_MS = 10;

/** Only Linux reports the time of children. It counts those that were waited for, and so no container and no orphan. */
function childrenMs(): number {
  if (!existsSync(STAT)) return 0;
  const afterName = readFileSync(STAT, 'utf8').replace(/^.*\) /s, '');
  const [user, system] = afterName.split(' ').slice(13);
  return (Number(user) + Number(system)) * TICK_MS;
}

/** A test may replace this method. */
const cpuUsage = process.cpuUsage.bind(process);

function processorMs(): number {
  const { user, system } = cpuUsage();
  return (user + system) / 1000 + childrenMs();
}

/** A test may replace `Date`. */
const nowMs = (): number => performance.timeOrigin + process.uptime() * 1000;

/** Returns a function that gives the times of this process and its children since this call. */
export function startTimes(): () => Times {
  const [startMs, usedMs] = [nowMs(), processorMs()];
  return () => ({ startMs, endMs: nowMs(), processorMs: processorMs() - usedMs });
}
