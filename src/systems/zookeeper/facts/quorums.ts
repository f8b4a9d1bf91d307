/** The quorums of an ensemble in the course of a run: those of its plan, and then those of each committed change of the members. */

import { isQuorum, type QuorumRule } from '../../../base/quorum-rule.ts';
import { quorumRuleOf } from '../../../harness/plan/voters.ts';
import { hexOf } from '../contract/hex.ts';
import { derived } from './derived.ts';
import type { ServerEvidence } from './server-evidence.ts';

interface Change {
  readonly zxid: bigint;
  readonly rule: QuorumRule;
  /** Nanoseconds. */
  readonly committed: number;
}

class Quorums {
  /** Its voters are the only servers that ever vote. */
  readonly first: QuorumRule;
  readonly #changes: Change[] = [];

  constructor(first: QuorumRule, events: ServerEvidence['events']) {
    this.first = first;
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
    return this.#changes.findLast((change) => change.zxid <= zxid)?.rule ?? this.first;
  }

  get last(): QuorumRule {
    return this.#changes.at(-1)?.rule ?? this.first;
  }

  votersAmong(nodes: readonly number[]): ReadonlySet<number> {
    return new Set(nodes.filter((node) => this.first.voters.includes(node)));
  }

  /** All members that were in force at some moment of this time. */
  during(fromNs: number, untilNs: number): readonly QuorumRule[] {
    const before = this.#changes.findLast(({ committed }) => committed <= fromNs);
    const later = this.#changes.filter(
      ({ committed }) => committed > fromNs && committed <= untilNs,
    );
    return [before?.rule ?? this.first, ...later.map(({ rule }) => rule)];
  }

  hadQuorum(nodes: readonly number[], fromNs: number, untilNs: number): boolean {
    return this.during(fromNs, untilNs).some((rule) => isQuorum(rule, nodes));
  }
}

/** The servers that the events or the disks name. */
export function serversIn({ events, disks }: ServerEvidence): readonly number[] {
  return [...new Set([...events.keys(), ...disks.keys()])];
}

/** Rests on the plan, and on the servers' events only where the members change. */
export const quorumsOf = derived((evidence: ServerEvidence): Quorums => {
  const { rule, plan, events } = evidence;
  const first = rule ?? (plan && quorumRuleOf(plan.cluster)) ?? { voters: serversIn(evidence) };
  return new Quorums(first, events);
});
