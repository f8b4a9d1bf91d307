/** Nodes as child processes, in real time. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { PipedMachines } from '../../../harness/interfaces/machines.ts';
import { Watchdog } from '../../../harness/support/watchdog.ts';
import { LagMeter } from '../../../harness/world/real/lag-meter.ts';
import { requireWorld } from '../../../harness/world/shared/platform.ts';
import { NodeProcess } from './node-process.ts';
import { type MaelstromOptions, MaelstromWorld, type NodeHost, type NodeReports } from './world.ts';

export interface NodeProcessesOptions extends MaelstromOptions {
  /** Program and arguments. */
  readonly command: readonly string[];
  /** Receives what nodes write to their standard error. */
  readonly onLine?: (node: string, line: string) => void;
}

export class NodeProcessWorld extends MaelstromWorld {
  readonly name = 'process';
  readonly machines: PipedMachines = { kind: 'piped', takeLagMs: () => this.#lag.take() };
  readonly #options: NodeProcessesOptions;
  readonly #directory = mkdtempSync(join(tmpdir(), 'umpire-maelstrom-'));
  readonly #watchdog = new Watchdog();
  readonly #lag = new LagMeter();
  readonly #startedNs = process.hrtime.bigint();
  readonly #timers = new Set<NodeJS.Timeout | NodeJS.Immediate>();

  constructor(options: NodeProcessesOptions) {
    requireWorld('process');
    super(options);
    this.#options = options;
  }

  nowNs(): number {
    return Number(process.hrtime.bigint() - this.#startedNs);
  }

  schedule(delayMs: number, action: () => void): { cancel(): void } {
    const run = (): void => {
      this.#timers.delete(timer);
      action();
    };
    // A timeout takes a millisecond at least, which every message would pay.
    const timer = delayMs <= 0 ? setImmediate(run) : setTimeout(run, delayMs);
    this.#timers.add(timer);
    return { cancel: () => this.#cancel(timer) };
  }

  #cancel(timer: NodeJS.Timeout | NodeJS.Immediate): void {
    this.#timers.delete(timer);
    if ('refresh' in timer) clearTimeout(timer);
    else clearImmediate(timer);
  }

  protected traceHash(): null {
    return null;
  }

  protected override makeNode(_node: number, name: string, reports: NodeReports): NodeHost {
    const { command, onLine } = this.#options;
    return new NodeProcess({
      command,
      directory: join(this.#directory, name),
      watchdog: this.#watchdog,
      reports,
      onLine: (line) => onLine?.(name, line),
    });
  }

  protected override cancelAll(): void {
    for (const timer of this.#timers) this.#cancel(timer);
  }

  protected override release(): void {
    this.#lag.close();
    this.#watchdog.close();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
