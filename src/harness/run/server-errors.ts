/** Records the responses with status 5xx that no fault explains. The checker `server-errors` reports these notes. */

import type { HistoryEntry } from '../../checker/history.ts';
import { FINAL_CLIENT_ID } from '../../checker/report.ts';
import type { HistoryRecorder } from '../history/history.ts';
import type { ServerError } from '../interfaces/workload.ts';
import type { World } from '../interfaces/world.ts';
import type { Plan } from '../plan/plan.ts';

const NOTES_MAX = 1000;
/** The errors after a fault count as over if none has come for this long, and for as long as they had lasted. */
const MIN_QUIET_NS = 1e9;

interface Site {
  readonly plan: Plan;
  readonly world: World;
  readonly recorder: HistoryRecorder;
  /** The end of the last fault, crash or stall. It is undefined if there was none, and infinite while one lasts. */
  disturbedUntilNs(): number | undefined;
}

export class ServerErrors {
  readonly #site: Site;
  /** The time of the first success of each operation on each node. Before that, a node may still be warming up. */
  readonly #readyNs = new Map<string, number>();
  /** The time of the last error that a fault may explain. */
  #excusedNs = 0;
  #count = 0;

  constructor(site: Site) {
    this.#site = site;
  }

  /** The number of errors that no fault explains. */
  get count(): number {
    return this.#count;
  }

  succeeded({ node, f, time }: HistoryEntry): void {
    const key = `${node} ${f}`;
    if (!this.#readyNs.has(key)) this.#readyNs.set(key, time);
  }

  add(invoke: HistoryEntry, error: ServerError): void {
    const { world, recorder } = this.#site;
    if (invoke.time < (this.#readyNs.get(`${error.node} ${invoke.f}`) ?? Infinity)) return;
    if (this.#isExplained(invoke)) this.#excusedNs = world.nowNs();
    else if (this.#count++ < NOTES_MAX) {
      const value = { ...error, entry: invoke.index };
      recorder.add({ process: 'nemesis', type: 'info', f: 'server-error', value });
    }
  }

  /** A node has the limit of progress to get over a fault. A final operation may be the first to use a connection that a fault broke. */
  #isExplained({ time, client = 0 }: HistoryEntry): boolean {
    const untilNs = this.#site.disturbedUntilNs();
    if (untilNs === undefined) return false;
    const limitNs = (this.#site.plan.knobs.progressMs ?? Infinity) * 1e6;
    return client >= FINAL_CLIENT_ID || time < untilNs + limitNs;
  }

  /** True while errors keep coming since that time, and it is too early to say whether they will outlast the last fault. */
  isPending(sinceNs: number): boolean {
    if (this.#count > 0 || this.#excusedNs < sinceNs) return false;
    const quietNs = this.#site.world.nowNs() - this.#excusedNs;
    return quietNs < Math.max(MIN_QUIET_NS, this.#excusedNs - sinceNs);
  }
}
