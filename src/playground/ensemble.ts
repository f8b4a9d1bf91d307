/** What the servers of a match report about themselves, recorded for each moment. */

import type { ServerExit } from '../harness/interfaces/world.ts';
import type { ProtocolEvent, RoleName } from '../wire/protocol-event.ts';
import type { Happening } from './notes.ts';
import { Track } from './track.ts';
import type { WrittenValues } from './written-values.ts';

/** A write of the register in a server's log. */
export interface LogEntry {
  readonly zxid: bigint;
  readonly value: string;
  /** When it came into this log. */
  readonly atUs: number;
}

export interface ServerView {
  readonly life: 'running' | 'paused' | 'dead';
  readonly role: RoleName;
  readonly epoch: number;
  /** How far its wall clock is wrong. */
  readonly clockMs: number;
  /** It leads a majority, or follows a leader and is up to date: it serves clients. */
  readonly isServing: boolean;
  /** Its leader; while it looks for one, its vote. */
  readonly leader: number | undefined;
  /** The newest writes of the register, oldest first. */
  readonly log: readonly LogEntry[];
  /** Its copy of the register has all writes up to this one. */
  readonly appliedZxid: bigint;
}

const LOG_LENGTH = 40;

const newborn: ServerView = {
  life: 'running',
  role: 'looking',
  epoch: 0,
  clockMs: 0,
  isServing: false,
  leader: undefined,
  log: [],
  appliedZxid: 0n,
};

export class Ensemble {
  readonly servers: ReadonlyMap<number, Track<ServerView>>;
  readonly #written: WrittenValues;
  readonly #note: (note: Happening) => void;
  /** Values of the register by the zxid of their write. */
  readonly #values = new Map<bigint, string>();
  /** When a leader first counted a majority for a write, by its zxid. */
  readonly #committedUs = new Map<bigint, number>();
  /** Values of writes that got no answer. */
  readonly #unanswered = new Set<string>();
  #exits = 0;

  constructor(nodes: number, written: WrittenValues, note: (note: Happening) => void) {
    this.#written = written;
    this.#note = note;
    this.servers = new Map(
      Array.from({ length: nodes }, (_, index) => {
        const track = new Track<ServerView>();
        track.add(0, newborn);
        return [index + 1, track];
      }),
    );
  }

  viewOf(node: number, atUs: number): ServerView {
    return this.servers.get(node)?.at(atUs) ?? newborn;
  }

  /** A leader had counted a majority for the write by then. The server that shows it may not know that yet. */
  isCommitted({ zxid }: LogEntry, atUs: number): boolean {
    return (this.#committedUs.get(zxid) ?? Infinity) <= atUs;
  }

  /** The value in the server's copy of the register; undefined if it has none. */
  valueOf(node: number, atUs: number): string | undefined {
    const { log, appliedZxid } = this.viewOf(node, atUs);
    const isThere = (entry: LogEntry): boolean =>
      entry.zxid <= appliedZxid && this.isCommitted(entry, atUs);
    return log.findLast(isThere)?.value;
  }

  isLeading(node: number): boolean {
    const view = this.servers.get(node)?.latest;
    return view?.role === 'leading' && view.isServing;
  }

  changeLife(
    node: number,
    deed: 'kill' | 'lose-power' | 'start' | 'pause' | 'resume',
    atUs: number,
  ): void {
    if (deed === 'pause') this.#change(node, atUs, { life: 'paused' });
    else if (deed === 'resume') this.#change(node, atUs, { life: 'running' });
    else if (deed === 'start') {
      const { log, clockMs } = this.servers.get(node)?.latest ?? newborn;
      this.#change(node, atUs, { ...newborn, log, clockMs });
    } else this.#die(node, atUs);
  }

  setClock(node: number, clockMs: number, atUs: number): void {
    this.#change(node, atUs, { clockMs });
  }

  /** Notes servers that ended by themselves. */
  ended(exits: readonly ServerExit[]): void {
    for (; this.#exits < exits.length; this.#exits++) {
      const { node, time, reason } = exits[this.#exits] as ServerExit;
      this.#die(node, time / 1000);
      this.#note({ kind: 'crashes', node, reason });
    }
  }

  happened(event: ProtocolEvent, atUs: number): void {
    const { node, post } = event;
    const { role, currentEpoch: epoch, lastApplied } = post;
    const appliedZxid = BigInt(lastApplied);
    this.#change(node, atUs, { role, epoch, appliedZxid, ...this.#changeOf(event, atUs) });
  }

  #changeOf(event: ProtocolEvent, atUs: number): Partial<ServerView> {
    const { node } = event;
    const log = this.#logOf(node);
    switch (event.act) {
      case 'Recovered':
        return { log: log.filter(({ zxid }) => zxid <= BigInt(event.args.lastZxid)) };
      case 'RoleEnded':
        if (event.args.role === 'leading') this.#note({ kind: 'steps-down', node });
        return { isServing: false, leader: undefined };
      case 'ElectionStarted':
        this.#note({ kind: 'looks', node });
        return { isServing: false, leader: undefined };
      case 'VoteCast':
      case 'Elected':
        return { leader: event.args.leader };
      case 'LeaderEstablished':
        this.#note({ kind: 'leads', node, epoch: event.args.epoch });
        // What a new leader has in its log counts as committed, because a majority has copied it.
        for (const { zxid } of log) this.#commit(zxid, atUs);
        return { isServing: true, leader: node };
      case 'LearnerActivated':
        return { isServing: true, leader: event.args.leader };
      case 'ProposalSent': {
        const { session, cxid, zxid } = event.args;
        const value = this.#written.valueOf(session, cxid);
        if (value !== undefined) this.#values.set(BigInt(zxid), value);
        return this.#logged(log, BigInt(zxid), atUs);
      }
      case 'ProposalCommitted':
        this.#commit(BigInt(event.args.zxid), atUs);
        return {};
      case 'TxnApplied': {
        const applied = BigInt(event.args.zxid);
        if (event.args.op === 'setData' || !this.#values.has(applied)) {
          return this.#logged(log, applied, atUs);
        }
        // A write that failed is in the log too, but it wrote nothing.
        return { log: log.filter(({ zxid }) => zxid !== applied) };
      }
      case 'ProposalReceived':
        return this.#logged(log, BigInt(event.args.zxid), atUs);
      case 'Truncated': {
        const last = BigInt(event.args.zxid);
        const values = log.filter(({ zxid }) => zxid > last).map(({ value }) => value);
        if (values.length > 0) this.#note({ kind: 'discards', node, values });
        return { log: log.filter(({ zxid }) => zxid <= last) };
      }
      case 'SnapshotInstalled': {
        const leader = this.servers.get(node)?.latest?.leader;
        const last = BigInt(event.args.zxid);
        return leader === undefined
          ? {}
          : { log: this.#logOf(leader).filter(({ zxid }) => zxid <= last) };
      }
      default:
        return {};
    }
  }

  /** The write of this value got no answer. It may be committed already, or later. */
  unanswered(value: string): void {
    const committed = [...this.#committedUs.keys()].map((zxid) => this.#values.get(zxid));
    if (committed.includes(value)) this.#note({ kind: 'written-anyway', value });
    else this.#unanswered.add(value);
  }

  #commit(zxid: bigint, atUs: number): void {
    if (this.#committedUs.has(zxid)) return;
    this.#committedUs.set(zxid, atUs);
    const value = this.#values.get(zxid);
    if (value !== undefined && this.#unanswered.delete(value)) {
      this.#note({ kind: 'written-anyway', value });
    }
  }

  #logged(log: readonly LogEntry[], zxid: bigint, atUs: number): Partial<ServerView> {
    const value = this.#values.get(zxid);
    if (value === undefined || log.some((entry) => entry.zxid === zxid)) return {};
    return { log: [...log.slice(1 - LOG_LENGTH), { zxid, value, atUs }] };
  }

  #logOf(node: number): readonly LogEntry[] {
    return this.servers.get(node)?.latest?.log ?? [];
  }

  #die(node: number, atUs: number): void {
    const dead = { life: 'dead', role: 'stopped', isServing: false, leader: undefined } as const;
    this.#change(node, atUs, dead);
  }

  /** Keeps one view per change, however many events there are. */
  #change(node: number, atUs: number, change: Partial<ServerView>): void {
    const track = this.servers.get(node);
    const before = track?.latest ?? newborn;
    const after = { ...before, ...change };
    const keys = Object.keys(after) as Array<keyof ServerView>;
    if (keys.some((key) => after[key] !== before[key])) track?.add(atUs, after);
  }
}
