/** The oracle of the search: a plain list of the transactions that the storage was given, and how many it has acknowledged. */

import { demand } from '../../../harness/interfaces/search.ts';
import type { EpochName } from '../../../server/core/storage/epoch-files.ts';
import { epochOf, formatHex, ZXID_ZERO, type Zxid } from '../../../wire/zxid.ts';

export interface Entry {
  readonly zxid: Zxid;
  /** No two entries have the same text, even if they have the same zxid. */
  readonly text: string;
}

export const endOf = (entries: readonly Entry[]): Zxid => entries.at(-1)?.zxid ?? ZXID_ZERO;

const show = (entries: readonly Entry[]): string =>
  `[${entries.map(({ zxid }) => formatHex(zxid)).join(' ')}]`;

const isPrefix = (part: readonly Entry[], whole: readonly Entry[]): boolean =>
  part.every(({ zxid, text }, at) => zxid === whole[at]?.zxid && text === whole[at].text);

export class Oracle {
  history: readonly Entry[] = [];
  acknowledged = 0;
  /** The history of a snapshot that is being installed. It takes effect whole or not at all. */
  incoming: readonly Entry[] | undefined;
  /** The history before the last restore. A salvage may find only that one. */
  replaced: readonly Entry[] = [];
  readonly saved: Record<EpochName, number> = { acceptedEpoch: 0, currentEpoch: 0 };
  readonly requested: Record<EpochName, number> = { acceptedEpoch: 0, currentEpoch: 0 };
  sessionIdsFromMs = -1;
  /** True from a damage until the server has started, healed or been salvaged. */
  mayRefuse = false;
  /** The offset of the damage in each file that was ever damaged. */
  readonly damagedAt: Record<string, number> = {};
  /** A salvage must keep at least so many transactions. */
  salvageable = 0;

  get wasDamaged(): boolean {
    return Object.keys(this.damagedAt).length > 0;
  }

  /** From now on, exactly this history is durable. */
  settle(history: readonly Entry[]): void {
    this.history = history;
    this.acknowledged = history.length;
    this.incoming = undefined;
  }

  /** No file is left that holds an epoch or the session ids. */
  forgetPromises(): void {
    this.saved.acceptedEpoch = 0;
    this.sessionIdsFromMs = -1;
  }

  salvaged(lastZxid: Zxid): void {
    const required = endOf(this.history.slice(0, this.salvageable));
    demand(lastZxid >= required, `The salvage dropped ${formatHex(required)}, which was whole.`);
    const whole = this.history.some(({ zxid }) => zxid === lastZxid)
      ? this.history
      : (this.incoming ?? this.replaced);
    this.settle(whole.filter(({ zxid }) => zxid <= lastZxid));
  }

  /** A server votes for all that it has recovered, so that counts as acknowledged. */
  recovered(found: readonly Entry[], epochs: Readonly<Record<EpochName, number>>): void {
    const { history, acknowledged, incoming, saved, requested } = this;
    if (incoming?.length !== found.length || !isPrefix(found, incoming)) {
      if (!isPrefix(found, history))
        throw new Error(
          `The server recovered ${show(found)}, but its history was ${show(history)}.`,
        );
      const lost = history.slice(found.length, acknowledged);
      demand(lost.length === 0, `The server started without the acknowledged ${show(lost)}.`);
    }
    const logged = epochOf(endOf(found));
    for (const name of ['acceptedEpoch', 'currentEpoch'] as const) {
      const epoch = epochs[name];
      demand(epoch >= Math.max(saved[name], logged), `The ${name} went back to ${epoch}.`);
      demand(epoch <= Math.max(requested[name], logged), `The ${name} ${epoch} was never saved.`);
      saved[name] = epoch;
      requested[name] = epoch;
    }
    demand(saved.acceptedEpoch >= saved.currentEpoch, 'The current epoch was never accepted.');
    this.settle(found);
    this.mayRefuse = false;
  }

  /** A learner may get nothing, and then takes a snapshot. Otherwise it must get the end of the history without a gap. */
  served(entries: readonly Entry[]): void {
    if (isPrefix(entries, this.history.slice(-entries.length))) return;
    throw new Error(`A learner got ${show(entries)}, but the history is ${show(this.history)}.`);
  }
}
