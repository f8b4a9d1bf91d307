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

interface Start {
  readonly timeNs: number;
  /** The entries of the history before this index have been looked at. */
  index: number;
}

export class FailedStarts {
  /** The nodes that wait for their services. The ledger holds them down, so that no fault chooses or starts them. */
  readonly waiting = new Set<number>();
  /** For each exit that is no violation, the kind of the fault that caused it. */
  readonly excuses = new Map<ServerExit, string>();
  readonly #site: Site;
  /** By node: its newest start, until the node has served or exited. */
  readonly #starts = new Map<number, Start>();

  constructor(site: Site) {
    this.#site = site;
  }

  /** True if the node of this injection or probe has exited during its start, and has not been started again. */
  hasEnded(place: object): boolean {
    const node = Reflect.get(place, 'node') as number;
    return this.waiting.has(node) || this.#exitOf(node) !== undefined;
  }

  /** The same, but also true if it has been started again since. */
  hasEndedSince(place: object, timeNs: number): boolean {
    const node = Reflect.get(place, 'node') as number;
    const exits = [...this.excuses.keys()];
    return this.hasEnded(place) || exits.some((exit) => exit.node === node && exit.time >= timeNs);
  }

  /** Call it before a fault chooses its victims, because a node may have exited since the last look. */
  noticeExits(): void {
    for (const node of [...this.#starts.keys()]) this.#notice(node);
  }

  /** Call it for each start of a node after the first. */
  watch(node: number): void {
    const { world, recorder } = this.#site;
    this.#excuse(node);
    const start = { timeNs: world.nowNs(), index: recorder.entries.length };
    this.#starts.set(node, start);
    const look = (servingNs: number): void => {
      if (this.#starts.get(node) === start) this.#notice(node);
      if (this.#starts.get(node) !== start) return;
      if (world.nowNs() - servingNs >= SERVING_NS) {
        this.#starts.delete(node);
        return;
      }
      world.probe({ probe: 'mode', node }, (seen) => {
        const isDown = !('mode' in seen) || ['unreachable', 'not-serving'].includes(seen.mode);
        const sinceNs = isDown ? Infinity : Math.min(servingNs, world.nowNs());
        world.schedule(POLL_MS, () => look(sinceNs));
      });
    };
    world.schedule(POLL_MS, () => look(Infinity));
  }

  /** Returns the exit of a node that has not served since its newest start. */
  #exitOf(node: number): ServerExit | undefined {
    const { world, recorder } = this.#site;
    const start = this.#starts.get(node);
    if (start === undefined) return undefined;
    const isOwn = (entry: { node?: number; time: number }): boolean =>
      entry.node === node && entry.time >= start.timeNs;
    const news = recorder.entries.slice(start.index);
    start.index += news.length;
    if (!news.some((entry) => entry.type === 'ok' && isOwn(entry)))
      return world.exits().find(isOwn);
    this.#starts.delete(node);
    return undefined;
  }

  /** Returns true if the node has exited during its start, and a fault of a service explains that. */
  #excuse(node: number): boolean {
    const exit = this.#exitOf(node);
    if (exit === undefined) return false;
    const { timeNs } = this.#starts.get(node) as Start;
    this.#starts.delete(node);
    const outage = this.#site.outagesSince(timeNs).find(({ requested }) => requested <= exit.time);
    if (outage !== undefined) this.excuses.set(exit, outage.kind);
    return outage !== undefined;
  }

  #notice(node: number): void {
    if (!this.#excuse(node)) return;
    const { world, ledger, outagesSince, onStarted } = this.#site;
    const down = { action: 'kill', node } as const;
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
