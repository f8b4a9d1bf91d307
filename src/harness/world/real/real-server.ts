/** One node of a real world: a child process or a container. */
import type { Host } from '../../../program/program.ts';
import type { Done } from '../../interfaces/primitives.ts';
import type { Mode, ProbeResult } from '../../interfaces/world.ts';
import type { ClockSetting } from './clock-fault.ts';
import type { KernelClocks } from './probes.ts';
import type { ServerLog } from './server-log.ts';

/** One server that a world runs, over all its lives. */
export interface RealServer {
  readonly node: number;
  readonly dataDir: string;
  readonly tracePath: string;
  readonly log: ServerLog;
  /** Where clients in the harness's process reach it. */
  readonly clientHost: string;
  readonly clientPort: number;
  /** By name: the ports that the harness's process reaches at `clientHost`. */
  readonly ports?: Readonly<Record<string, number>>;
  /** `variant`: see `NodeStart`. */
  start(done: Done, variant?: string): void;
  /** Sends SIGKILL and calls back when the process has ended, even if it had ended before. `afterChanges`: see `Injection`. */
  kill(done: Done, afterChanges?: number): void;
  /** Sends SIGTERM and calls back when the process has ended. An exit with an error is reported like one without a signal. It is killed after `graceMs`. */
  terminate?(done: () => void, graceMs: number): void;
  /** Called at the end of a run instead of `kill`, for a server that goes on. */
  leave?(done: Done): void;
  pause(done: Done): void;
  resume(done: Done): void;
  setClock(setting: ClockSetting): void;
  /** Absent if the server always shares the kernel of the harness. Containers may run in a virtual machine. */
  kernelClocks?(): Promise<KernelClocks>;
  probeProcess(done: (state: ProcessState) => void): void;
  probeMode(done: (mode: Mode) => void): void;
}

/** A server, as the services of a workload get it. */
export interface RealHost extends Host {
  readonly ports?: RealServer['ports'] | undefined;
}

/** Java, and a program without a handler, end with this code after SIGTERM. */
export const TERMINATED_EXIT_CODE = 143;

export type { Done };

export type ProcessState = Extract<ProbeResult, { probe: 'process' }>['state'];
