/** When each node last answered, as a whole and for each kind of operation. A run and its judge both feed it the history. */

import type { HistoryEntry } from '../../checker/history.ts';
import { NO_ANSWER_ERRORS } from '../history/outcome.ts';
import { isReading, type Workload } from '../interfaces/workload.ts';
import type { Plan } from '../plan/plan.ts';
import type { RoleSeen } from '../recording/recording.ts';
import { isAnswered } from './answered.ts';

/** Fewer calls may fail by chance. */
export const MIN_CALLS = 3;

export interface Call {
  readonly invoke: HistoryEntry;
  readonly completion: HistoryEntry;
}

/** The calls of one node: all, those of the operation `f`, or those of `f` with one key. */
export interface Track {
  readonly node: number;
  readonly f: string | undefined;
  readonly key?: string;
  /** Negative before the first answer. */
  answeredNs: number;
  /** The calls since the last answer. */
  unanswered: Call[];
  /** Negative before the first success. */
  succeededNs: number;
  /** The refused calls since the last success. */
  refused: Call[];
  /** A call has succeeded in the present role of the node. */
  hasServed: boolean;
}

/** The call ended with an error of the system, and not with one of the network. */
const isRejection = ({ completion: { type, error = '' } }: Call): boolean =>
  type === 'info' && !NO_ANSWER_ERRORS.has(error);

/** Each node may count the requests for a rate limit by itself. */
const RATE_LIMITED = 'HTTP 429';

export class NodeAnswers {
  readonly #takesProgress: (node: number) => boolean;
  readonly #hasFinals: boolean;
  readonly #isRead: (f: string) => boolean;
  readonly #tracks = new Map<string, Track>();
  readonly #keyTracks = new Map<string, Track>();
  readonly #roles = new Map<number, RoleSeen>();
  readonly #invokes = new Map<HistoryEntry['process'], HistoryEntry>();
  readonly #movable = new Set<string>();
  /** The writes that some node refused at first, as a follower does, and served later. */
  readonly #movedByRefusal = new Set<string>();
  /** The tracks of keys that have had several calls without an answer. */
  readonly #silentKeys = new Set<Track>();
  #hasGroups = false;
  #read = 0;

  constructor(workload: Workload, plan: Plan) {
    const { kindOf } = workload.system;
    this.#takesProgress = (node) => kindOf?.(node, plan.cluster.nodes)?.progress !== false;
    this.#isRead = (f) => isReading(workload, f);
    this.#hasFinals = workload.final.operations(plan.workloadParams).length > 0;
  }

  /** Reads the entries that were added to this history since the last call. */
  follow(history: readonly HistoryEntry[]): this {
    for (; this.#read < history.length; this.#read++) {
      const entry = history[this.#read] as HistoryEntry;
      if (entry.process === 'nemesis') {
        if (entry.f === 'role' && entry.op === undefined) this.#noteRole(entry.value as RoleSeen);
      } else if (entry.type === 'invoke') this.#invokes.set(entry.process, entry);
      else this.#noteCall({ invoke: this.#invokes.get(entry.process) ?? entry, completion: entry });
    }
    return this;
  }

  /** The tracks of whole nodes come first. It is empty while no node has answered: the test may be described wrongly. */
  get tracks(): readonly Track[] {
    const all = [...this.#tracks.values()];
    if (all.every(({ answeredNs }) => answeredNs < 0)) return [];
    return all.sort((a, b) => Number(a.f !== undefined) - Number(b.f !== undefined));
  }

  /** In a system with groups, the keys that a node has served and now does not. Its answers for other groups would hide them. */
  get silentKeys(): readonly Track[] {
    return [...this.#silentKeys].filter((track) => this.isRequired(track));
  }

  /** The operations that a node has refused several times in a row, while another node has served them. */
  get refusing(): readonly Track[] {
    const all = [...this.#tracks.values()];
    return all.filter(({ f, refused }) => {
      if (f === undefined || refused.length < MIN_CALLS || this.#movedByRefusal.has(f))
        return false;
      const sinceNs = (refused[0] as Call).completion.time;
      return all.some((other) => other.f === f && other.succeededNs > sinceNs);
    });
  }

  ofNode(node: number): Track | undefined {
    return this.#tracks.get(`${node}`);
  }

  /** A node other than `old` that has begun to lead after that time. */
  successorOf(old: number, sinceNs: number): number | undefined {
    return [...this.#roles.values()].find(
      (one) => one.role === 'leader' && one.node !== old && one.sinceNs > sinceNs,
    )?.node;
  }

  /** True for writes that the node has not served in its role, and rejects as a replica does. */
  isOfReplica({ node, f, hasServed, unanswered }: Track): boolean {
    const last = unanswered.at(-1);
    if (hasServed || last === undefined || !isRejection(last)) return false;
    if (f !== undefined) return !this.#isRead(f);
    const role = this.#roles.get(node)?.role;
    const hasReads = [...this.#tracks.values()].some(
      (one) => one.node === node && one.f !== undefined && this.#isRead(one.f),
    );
    // Otherwise nothing could ever show that the node works.
    return !hasReads && role !== 'leader' && (role === 'follower' || this.#hasFinals);
  }

  /**
   * True if the track shows a violation once it has had no answer for the limit of progress. That is not certain for an operation
   * which some node has rejected before it served it, because a leader may have changed unseen.
   */
  isRequired(track: Track): boolean {
    const { f, hasServed } = track;
    return f === undefined ? !this.isOfReplica(track) : hasServed && !this.#movable.has(f);
  }

  #noteRole(seen: RoleSeen): void {
    const { node, role } = seen;
    this.#hasGroups ||= seen.leads !== undefined;
    const { role: before, leads } = this.#roles.get(node) ?? {};
    if (role === 'not-serving' || (role === before && `${leads}` === `${seen.leads}`)) return;
    this.#roles.set(node, before === undefined ? { ...seen, sinceNs: 0 } : seen);
    if (before === undefined) return;
    for (const track of [...this.#tracks.values(), ...this.#keyTracks.values()]) {
      if (track.node !== node) continue;
      track.hasServed = false;
      if (track.f !== undefined) track.unanswered = [];
    }
  }

  #noteCall(call: Call): void {
    const { invoke, completion } = call;
    const { node = 1, type, time } = completion;
    this.#invokes.delete(invoke.process);
    if (!this.#takesProgress(node)) return;
    const isInRole = invoke.time >= (this.#roles.get(node)?.sinceNs ?? 0);
    const tracks = [this.#trackOf(node, undefined), this.#trackOf(node, invoke.f)];
    if (this.#hasGroups && invoke.key !== undefined)
      tracks.push(this.#trackOf(node, invoke.f, invoke.key));
    for (const track of tracks) {
      const { f, key } = track;
      if (!isAnswered(completion)) {
        track.unanswered.push(call);
        if (key !== undefined && track.unanswered.length >= MIN_CALLS) this.#silentKeys.add(track);
        continue;
      }
      this.#silentKeys.delete(track);
      // A node that has a new role is seen with it a moment later.
      const isFirst = f !== undefined && key === undefined && type === 'ok' && track.answeredNs < 0;
      if (isFirst && !this.#isRead(f) && track.unanswered.filter(isRejection).length >= MIN_CALLS)
        this.#movable.add(f);
      track.answeredNs = time;
      track.unanswered = [];
      track.hasServed ||= type === 'ok' && isInRole;
      if (f !== undefined && key === undefined) this.#noteResponse(track, call);
    }
  }

  #noteResponse(track: Track, call: Call): void {
    const { f, type, time, error } = call.completion;
    if (type !== 'ok') {
      // The state of an entity, such as a deleted order, explains a refusal on any node.
      if (error !== RATE_LIMITED && call.invoke.entities === undefined) track.refused.push(call);
      return;
    }
    if (track.succeededNs < 0 && track.refused.length >= MIN_CALLS && !this.#isRead(f))
      this.#movedByRefusal.add(f);
    track.succeededNs = time;
    track.refused = [];
  }

  #trackOf(node: number, f: string | undefined, key?: string): Track {
    const name = [node, f, key].filter((part) => part !== undefined).join(' ');
    const tracks = key === undefined ? this.#tracks : this.#keyTracks;
    const known = tracks.get(name);
    if (known !== undefined) return known;
    const track: Track = {
      node,
      f,
      ...(key !== undefined && { key }),
      answeredNs: -1,
      unanswered: [],
      succeededNs: -1,
      refused: [],
      hasServed: false,
    };
    tracks.set(name, track);
    return track;
  }
}
