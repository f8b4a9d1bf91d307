/** The quorums of an ensemble in the course of a run: those of its plan, and then those of each committed change of the members. */
import { isQuorum, type QuorumRule } from '../../../base/quorum-rule.ts';
import { hexOf } from '../contract/hex.ts';
import type { ServerEvidence } from './server-evidence.ts';

interface Change {
  readonly zxid: bigint;
  readonly rule: QuorumRule;
  /** Nanoseconds. */
  readonly committed: number;
}

export class Quorums {
  readonly #first: QuorumRule;
  readonly #changes: Change[] = [];

  constructor(first: QuorumRule, events: ServerEvidence['events']) {
    this.#first = first;
    const commits = new Map<string, number>();
    for (const own of events.values()) {
      for (const { act, args, time = 0 } of own) {
        if (act === 'MembersActivated')
          commits.set(args.version, Math.min(time, commits.get(args.version) ?? time));
      }
    }
    for (const own of commits.size === 0 ? [] : events.values()) {
      for (const { act, args } of own) {
        if (act !== 'ProposalSent' || args.members === undefined) continue;
        const committed = commits.get(args.zxid);
        if (committed === undefined) continue;
        this.#changes.push({ zxid: hexOf(args.zxid) ?? 0n, rule: args.members, committed });
      }
    }
    this.#changes.sort((one, other) => Number(one.zxid - other.zxid));
  }

  /** The members after the transaction. A quorum of them must have it. Equal members of one version are the same object. */
  at(zxid: bigint): QuorumRule {
    return this.#changes.findLast((change) => change.zxid <= zxid)?.rule ?? this.#first;
  }

  get last(): QuorumRule {
    return this.#changes.at(-1)?.rule ?? this.#first;
  }

  /** All members that were in force at some moment of this time. */
  during(fromNs: number, untilNs: number): readonly QuorumRule[] {
    const before = this.#changes.findLast(({ committed }) => committed <= fromNs);
    const later = this.#changes.filter(
      ({ committed }) => committed > fromNs && committed <= untilNs,
    );
    return [before?.rule ?? this.#first, ...later.map(({ rule }) => rule)];
  }

  hadQuorum(nodes: readonly number[], fromNs: number, untilNs: number): boolean {
    return this.during(fromNs, untilNs).some((rule) => isQuorum(rule, nodes));
  }
}

/** Without a rule in the evidence, all servers that it names vote. */
export function quorumsOf({ rule, events, disks }: ServerEvidence): Quorums {
  return new Quorums(rule ?? { voters: [...new Set([...events.keys(), ...disks.keys()])] }, events);
}
