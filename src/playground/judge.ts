/**
 * Judges the history of a match while it goes on: could one register have given all answers that the clients got? If not,
 * the judge names the calls that contradict each other. Where clients share a lock, it looks at the store instead, which
 * must not take a write of an earlier holder after one of a later holder.
 */

import type { HistoryEntry, Operation } from '../checker/history.ts';
import { checkLinearizable } from '../checker/linearizability/check.ts';
import { Monitor } from '../checker/linearizability/monitor.ts';
import { registerModel } from '../checker/models/register.ts';
import { pairOperations } from '../checker/pairing.ts';
import type { StoreWrite } from './shared-lock.ts';

export interface Ruling {
  /** `unsure`: too many writes without an answer, so that the search was given up. */
  readonly verdict: 'in' | 'out' | 'unsure';
  /** Calls that were judged. */
  readonly calls: number;
  /** Simulated microseconds at which the call ended that no order explains. */
  readonly outUs?: number;
  /** The calls that contradict each other, by the start of each. */
  readonly core?: readonly JudgedCall[];
}

export interface JudgedCall {
  readonly client: number;
  readonly f: 'write' | 'read' | 'store';
  /** Null if the register was gone. For the store: the number of the grant. */
  readonly value: string | null;
  readonly startUs: number;
  /** Infinity if it was never answered. */
  readonly endUs: number;
}

const model = registerModel({ init: '0' });

export class Judge {
  readonly #entries: HistoryEntry[] = [];
  readonly #monitor = new Monitor(model, { maxConfigurations: 2000 });
  #calls = 0;
  #ruling: Ruling | undefined;
  /** The write of the latest holder that the store has taken. */
  #stored: HistoryEntry | undefined;

  /** Takes what happened since the last time. */
  push(entries: readonly HistoryEntry[]): Ruling {
    for (const entry of entries) {
      // A plain read may be old: ZooKeeper promises no more.
      if (entry.f === 'plain-read' || this.#ruling !== undefined) continue;
      if (entry.f === 'turn') continue;
      if (entry.f === 'store') {
        this.#store(entry);
        continue;
      }
      this.#entries.push(entry);
      const { process, type, f, value } = entry;
      this.#monitor.push({ process, type, f, value });
      if (type !== 'invoke') this.#calls++;
      const { violations } = this.#monitor.verdict();
      if (violations.length > 0) this.#ruling = this.#out();
    }
    if (this.#ruling !== undefined) return this.#ruling;
    const { verdict } = this.#monitor.verdict();
    return { verdict: verdict === 'unknown' ? 'unsure' : 'in', calls: this.#calls };
  }

  #store(entry: HistoryEntry): void {
    this.#calls++;
    const { isStale, isAccepted } = entry.value as StoreWrite;
    if (!isStale) this.#stored = entry;
    if (!isStale || !isAccepted) return;
    const core = [this.#stored ?? entry, entry].map(storedCall);
    this.#ruling = { verdict: 'out', calls: this.#calls, outUs: entry.time / 1000, core };
  }

  #out(): Ruling {
    const operations = pairOperations(this.#entries);
    const { partitions } = checkLinearizable(operations, model);
    const calls = this.#calls;
    const outUs = (this.#entries.at(-1)?.time ?? 0) / 1000;
    const [failed] = partitions;
    if (failed?.verdict !== 'non-linearizable') return { verdict: 'out', calls, outUs };
    const { blocked, explanation } = failed;
    const core = (explanation?.core ?? [blocked]).map(({ operation }) => judgedCall(operation));
    const [only] = core;
    // A lost register contradicts every write. Show the newest one that was answered before.
    if (core.length === 1 && only?.value === null) {
      const earlier = operations
        .map(judgedCall)
        .filter(({ f, endUs }) => f === 'write' && endUs < only.startUs)
        .sort((a, b) => b.endUs - a.endUs);
      core.unshift(...earlier.slice(0, 1));
    }
    return { verdict: 'out', calls, outUs, core };
  }
}

function storedCall({ client = 0, value, time }: HistoryEntry): JudgedCall {
  const atUs = time / 1000;
  const { grant } = value as StoreWrite;
  return { client, f: 'store', value: `${grant}`, startUs: atUs, endUs: atUs };
}

function judgedCall({ f, invoke, completion }: Operation): JudgedCall {
  const isAnswered = completion?.type === 'ok';
  const value = f === 'write' ? invoke.value : completion?.value;
  return {
    client: invoke.client ?? 0,
    f: f as JudgedCall['f'],
    value: (value ?? null) as string | null,
    startUs: invoke.time / 1000,
    endUs: isAnswered ? completion.time / 1000 : Infinity,
  };
}
