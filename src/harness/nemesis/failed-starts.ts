/**
 * Many programs exit at their start if a service is down, and count on a supervisor. Such a node is started again when the
 * faults of its services have ended. Once it has served, an exit is a violation as usual.
 */

import type { HistoryRecorder } from '../history/history.ts';
import type { FaultRecord } from '../interfaces/result.ts';
import type { ServerExit, World } from '../interfaces/world.ts';
import type { FaultKinds } from './faults.ts';
import type { Ledger } from './ledger.ts';

const POLL_MS = 100;
/** A program may listen before it connects. So it has served only after a successful operation, or after listening so long. */
const SERVING_NS = 2e9;

/** The kinds of the faults that may keep a node from a service. In a Compose project, those of its connections do so too. */
export function faultsOfServices(kinds: FaultKinds, isCompose: boolean): readonly string[] {
  return [...kinds.values()]
    .filter(({ service, family }) => service ?? (isCompose && family === 'connection'))
    .map(({ name }) => name);
}

interface Site {
  readonly world: World;
  readonly recorder: HistoryRecorder;
  readonly ledger: Ledger;
  /** The faults of services that were open at some moment from this time on. */
  outagesSince(timeNs: number): readonly FaultRecord[];
  /** Called when no node waits any more. */
  onStarted(): void;
}

export class FailedStarts {
  /** The nodes that wait for their services. The ledger holds them down, so that no fault chooses or starts them. */
  readonly waiting = new Set<number>();
  /** For each exit that is no violation, the kind of the fault that caused it. */
  readonly excuses = new Map<ServerExit, string>();
  readonly #site: Site;
  /** By node: its newest start. */
  readonly #starts = new Map<number, object>();

  constructor(site: Site) {
    this.#site = site;
  }

  /** Call it for each start of a node after the first. */
  watch(node: number): void {
    const { world, recorder } = this.#site;
    const start = { timeNs: world.nowNs(), index: recorder.entries.length };
    this.#starts.set(node, start);
    const look = (servingNs: number): void => {
      if (this.#starts.get(node) !== start) return;
      const isOwn = (entry: { node?: number; time: number }): boolean =>
        entry.node === node && entry.time >= start.timeNs;
      const news = recorder.entries.slice(start.index);
      start.index += news.length;
      if (news.some((entry) => entry.type === 'ok' && isOwn(entry))) return;
      const exit = world.exits().find(isOwn);
      if (exit !== undefined) this.#ended(exit, start.timeNs);
      else if (world.nowNs() - servingNs < SERVING_NS)
        world.probe({ probe: 'mode', node }, (seen) => {
          const isDown = !('mode' in seen) || ['unreachable', 'not-serving'].includes(seen.mode);
          const sinceNs = isDown ? Infinity : Math.min(servingNs, world.nowNs());
          world.schedule(POLL_MS, () => look(sinceNs));
        });
    };
    world.schedule(POLL_MS, () => look(Infinity));
  }

  #ended(exit: ServerExit, startNs: number): void {
    const { world, ledger, outagesSince, onStarted } = this.#site;
    const outage = outagesSince(startNs).find(({ requested }) => requested <= exit.time);
    if (outage === undefined) return;
    const { node } = exit;
    const down = { action: 'kill', node } as const;
    this.excuses.set(exit, outage.kind);
    this.waiting.add(node);
    ledger.acquire('', down);
    const wait = (): void => {
      if (outagesSince(Infinity).length > 0) return void world.schedule(POLL_MS, wait);
      const started = (): void => {
        this.waiting.delete(node);
        if (this.waiting.size === 0) onStarted();
      };
      const start = ledger.release('', down);
      if (start === undefined) started();
      else {
        this.watch(node);
        // A start that fails is reported when the node does not serve.
        world.inject(start, started);
      }
    };
    wait();
  }
}
