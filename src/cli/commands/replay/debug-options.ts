/** The options of `umpire replay` for a debugger and for logs. */
import { once } from 'node:events';
import { createServer } from 'node:net';
import { resolve } from 'node:path';
import { printable } from '../../../base/plain-text.ts';
import { messageOf } from '../../../base/thrown.ts';
import { formatTime } from '../../../checker/report.ts';
import type { Moment } from '../../../harness/interfaces/machines.ts';
import { ExitCode, lacksDebugger } from '../../../harness/interfaces/result.ts';
import { CLIENTS } from '../../../harness/interfaces/world.ts';
import { inspector } from '../../../harness/support/inspector.ts';
import type { DebugRequest } from '../../../jobs/engine/run-context.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import type { StoredPlan } from '../../../jobs/tasks/replay.ts';
import { parseCount } from '../../shared/arguments.ts';
import type { Shell } from '../../shared/shell.ts';

export interface DebugOptions {
  readonly inspect?: boolean;
  readonly inspectPort?: string;
  readonly breakAt?: string;
  readonly node?: string;
  readonly logs?: boolean;
  readonly json?: boolean;
}

const DEFAULT_PORT = '9229';
const UNIT_NS: Readonly<Record<string, number>> = { ms: 1e6, s: 1e9, m: 60e9 };

/** Undefined if no such option is given. */
export async function debugRequestOf(
  options: DebugOptions,
  stored: StoredPlan,
  shell: Shell,
): Promise<DebugRequest | undefined> {
  const { inspect, inspectPort, logs } = options;
  const breakAt = momentOf(options, stored);
  const isInspected = (inspect ?? inspectPort ?? breakAt) !== undefined;
  if (!isInspected && logs === undefined) return undefined;
  if (isInspected && lacksDebugger(stored.earlier ?? {})) {
    throw new UsageError({
      code: 'wrong-usage',
      what: '--inspect and --break-at cannot stop these nodes, because they run as real programs on the simulated clock.',
      next: 'Add output to the program, and replay with --logs. Of the real programs, only Python has a debugger.',
    });
  }
  const usesPdb = breakAt !== undefined && stored.earlier?.environment?.Python !== undefined;
  const port = isInspected && !usesPdb ? await freePort(inspectPort ?? DEFAULT_PORT) : undefined;
  if (isInspected) shell.signal.addEventListener('abort', () => endBySignal(shell));
  // At a terminal the lines have to avoid the progress bar.
  const isPiped = !process.stdout.isTTY && options.json !== true;
  return {
    debugging: { port, breakAt, usesPdb, showsLogs: logs },
    print({ node, time, text }) {
      const start = `${formatTime(time).padStart(9)}  ${node === CLIENTS ? 'test  ' : `node ${node}`}  `;
      for (const line of text.split('\n').map((one) => start + printable(one))) {
        if (isPiped) process.stdout.write(`${line}\n`);
        else shell.progress.line(line);
      }
    },
  };
}

/** `process.exit` would wait for the worker, which cannot end while a debugger holds it. */
function endBySignal(shell: Shell): void {
  shell.close();
  process.emit('exit', ExitCode.interrupted);
  process.removeAllListeners('SIGINT').kill(process.pid, 'SIGINT');
}

function momentOf(
  { breakAt, node }: DebugOptions,
  { plan, earlier }: StoredPlan,
): Moment | undefined {
  if (breakAt === undefined && node === undefined) return undefined;
  const [, number, unit = ''] = /^(\d+(?:\.\d+)?)(ms|s|m)$/.exec(breakAt ?? '') ?? [];
  if (number === undefined) {
    throw new UsageError({
      code: 'bad-duration',
      what:
        breakAt === undefined
          ? '--node needs --break-at.'
          : `--break-at ${JSON.stringify(breakAt)} is not a time.`,
      next: 'Give a simulated time with its unit, as in --break-at 13.4s. With 0s it stops at the first line.',
    });
  }
  const time = Math.round(Number(number) * (UNIT_NS[unit] as number));
  const wanted = node === undefined ? undefined : parseCount(node, '--node', 1, plan.cluster.nodes);
  const [source] = earlier?.sources ?? [];
  const place =
    source?.time === time ? { file: resolve(source.file), line: source.line } : undefined;
  return { time, node: wanted, place };
}

async function freePort(text: string): Promise<number> {
  const port = parseCount(text, '--inspect-port', 0, 65_535);
  try {
    if (inspector() === undefined) throw new Error('This Node.js was built without an inspector.');
    const trial = createServer().listen(port, '127.0.0.1');
    await once(trial, 'listening');
    await once(trial.close(), 'close');
    return port;
  } catch (error) {
    throw new UsageError({
      code: 'no-inspector',
      what: `Umpire cannot wait for a debugger at port ${port}.`,
      why: messageOf(error),
      next: 'End the program that uses the port, or choose another one with --inspect-port.',
    });
  }
}
