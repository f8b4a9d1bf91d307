/** Runs one simulation under a debugger, or with its logs on the terminal. Neither changes the trace. */
import { format } from 'node:util';
import { formatTime } from '../../checker/report.ts';
import type { Moment } from '../../harness/interfaces/machines.ts';
import { CLIENTS, type World } from '../../harness/interfaces/world.ts';
import { toJson } from '../../harness/plan/plan-hash.ts';
import { inspector, isInspected, setInspected } from '../../harness/support/inspector.ts';
import { readableOutput } from '../../harness/world/shared/listeners.ts';
import { BreakAt } from './break-at.ts';

/** A line that a node has printed. `time` is in nanoseconds on the world's clock. */
export interface PrintedLine {
  readonly node: number;
  readonly time: number;
  readonly text: string;
}

export interface Debugging {
  /** The simulation waits for a debugger at this port of loopback. With 0 it takes a free one. */
  readonly port?: number | undefined;
  readonly breakAt?: Moment | undefined;
  /** The nodes run Python, so `breakAt` stops in pdb on the terminal. */
  readonly usesPdb?: boolean | undefined;
  readonly showsLogs?: boolean | undefined;
}

export const mayStop = (debugging: Debugging | undefined): boolean =>
  (debugging?.port ?? debugging?.breakAt) !== undefined;

/** A text is a remark for the user. */
export type Say = (said: string | PrintedLine) => void;

const CONSOLE = ['log', 'info', 'debug', 'warn', 'error'] as const;

/** `run` has to pass its world through the function that it gets. */
export function debugged<Outcome>(
  { port, breakAt, usesPdb = false, showsLogs = false }: Debugging,
  say: Say,
  run: (watch: (world: World) => World) => Outcome,
): Outcome {
  let hasStopped = false;
  const announce = (node: number, time: number): void => {
    hasStopped = true;
    say(`stopped in node ${node} at ${formatTime(time)}`);
  };
  const stop = breakAt === undefined || usesPdb ? undefined : new BreakAt(breakAt, announce);
  const wasInspected = isInspected();
  const before = CONSOLE.map((name) => [name, console[name]]);
  const watch = (world: World): World => {
    const { machines } = world;
    let running = CLIENTS;
    const print = (node: number, time: number, text: string): void => say({ node, time, text });
    if (showsLogs) {
      readableOutput(world).onLine = (text, node, time) => print(node, time, text);
      world.on('log', ({ node, time, level, message, fields }) =>
        print(node, time, `${level}: ${message} ${toJson(fields)}`),
      );
      // A simulated program has a console of its own. A core gets this one.
      for (const name of CONSOLE)
        console[name] = (...words: unknown[]) => print(running, world.nowNs(), format(...words));
    }
    if (!('onTurn' in machines)) {
      say('a run that a model drives has no logs, and cannot stop at a time');
      return world;
    }
    if (usesPdb && breakAt !== undefined && machines.kind === 'programs') {
      machines.stopInPdb(breakAt, () => {
        hasStopped = true;
      });
    }
    machines.onTurn((node, step) => {
      running = node;
      stop?.turn(node, world.nowNs(), step);
    });
    return world;
  };
  try {
    if (port !== undefined) awaitDebugger(port, say);
    if (usesPdb) setInspected(true);
    return run(watch);
  } finally {
    if (usesPdb) setInspected(wasInspected);
    Object.assign(console, Object.fromEntries(before));
    stop?.close();
    if (port !== undefined) inspector()?.close();
    if (breakAt !== undefined && !hasStopped) {
      const who = breakAt.node === undefined ? 'a node' : `node ${breakAt.node}`;
      say(
        `--break-at did not stop: no code of ${who} ran from ${formatTime(breakAt.time)} on, apart from packages`,
      );
    }
  }
}

function awaitDebugger(port: number, say: Say): void {
  const { open, url, waitForDebugger } = inspector() ?? {};
  open?.(port, '127.0.0.1');
  const address = url?.();
  if (address === undefined) throw new Error(`no inspector can listen at port ${port}`);
  say(
    `waiting for a debugger at ${new URL(address).host}: open chrome://inspect, or attach VS Code to that port`,
  );
  waitForDebugger?.();
}
