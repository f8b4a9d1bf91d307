/**
 * Checks votes and decisions, as reported by ElectionStarted, VoteCast and Elected. In the model any server may
 * elect any other. Fast Leader Election adds rules, and most of them concern one server alone. Two rules
 * concern others. A server may vote for another only if that one voted for itself in the same round. A server
 * that decides must have a quorum with the same vote, or must have heard that the server which it joins leads.
 */

import { hasWeight } from '../../src/base/quorum-rule.ts';
import type { ProtocolEvent } from '../../src/wire/protocol-event.ts';
import { compareZxids } from '../models/zab/history.ts';
import { isQuorumIn, isVoter, knownAt } from '../models/zab/system-members.ts';
import { sidsOf } from '../models/zab/system-state.ts';
import type { Attempt } from './attempt.ts';
import { nodeOf, sidOf } from './ensemble-model.ts';
import type { Candidate } from './reported.ts';
import { candidateWords } from './wording.ts';

type EventOf<A extends ProtocolEvent['act']> = Extract<ProtocolEvent, { readonly act: A }>;

export function electionStarted(a: Attempt, { args }: EventOf<'ElectionStarted'>): boolean {
  const { reported, event } = a;
  a.updates.round = args.round;
  a.updates.vote = undefined;
  a.updates.mayLookAgain = false;
  if (isVoter(a.state, a.i)) {
    a.updates.next = {
      act: 'VoteCast',
      because: 'an election begins with the vote for oneself',
      matches: (next) => next.act === 'VoteCast' && next.args.leader === event.node,
    };
  }
  // While a server has no vote of its own, it joins later rounds without an event.
  const hasSkipped = (a.state.members?.configs.length ?? 1) > 1 && args.round > reported.round;
  return (
    a.must(reported.isUp && !reported.isEnding, 'it had not read its disk back yet') &&
    a.must(
      a.server.role === 'looking' && reported.elected === undefined,
      'it had a leader already',
    ) &&
    a.must(
      reported.vote === undefined || reported.mayLookAgain,
      'an election is under way already',
    ) &&
    (hasSkipped || a.same('round', args.round, reported.round + 1))
  );
}

export function voteCast(a: Attempt, { args, node }: EventOf<'VoteCast'>): boolean {
  const { reported } = a;
  const mark = `server ${args.leader} stands with ${args.zxid}/${args.peerEpoch} in ${args.round}`;
  a.updates.vote = args;
  a.updates.round = args.round;
  const isLooking =
    a.server.role === 'looking' && reported.round > 0 && reported.elected === undefined;
  if (!a.must(isLooking, 'it is not looking for a leader')) return false;
  if (!a.must(args.round >= reported.round, `round ${args.round} is over`)) return false;
  const { vote } = reported;
  if (vote !== undefined && args.round === vote.round && compareVotes(a, args, vote) <= 0) {
    const words = `after it had voted for ${candidateWords(vote, node)}; a vote may only change to a later epoch, zxid or id`;
    return a.refuse('order', 'it is no better than the vote before', words);
  }
  a.learn(voteOf(node, args));
  if (args.leader === node) return isOwn(a, args) && a.learn(mark);
  return a.must(
    a.common.knows(mark),
    `server ${args.leader} had not stood for election with that epoch and zxid`,
  );
}

function isOwn(a: Attempt, { zxid, peerEpoch }: Candidate): boolean {
  return (
    a.sameZxid('the zxid of its vote', zxid, a.server.log.at(-1)?.zxid ?? [0, 0]) &&
    a.same('the epoch of its vote', peerEpoch, a.server.currentEpoch)
  );
}

/** Any weight, then higher epoch, then higher zxid, then larger id. */
function compareVotes(a: Attempt, one: Candidate, other: Candidate): number {
  const members = knownAt(a.state, a.i) ?? { voters: [] };
  return (
    Number(hasWeight(members, one.leader)) - Number(hasWeight(members, other.leader)) ||
    one.peerEpoch - other.peerEpoch ||
    compareZxids(a.zxid(one.zxid), a.zxid(other.zxid)) ||
    one.leader - other.leader
  );
}

export function elected(a: Attempt, { args, node }: EventOf<'Elected'>): boolean {
  const { reported } = a;
  const { vote } = reported;
  a.updates.elected = args;
  a.updates.vote = undefined;
  a.updates.round = Math.max(reported.round, args.round);
  a.updates.isUnheard = false;
  if (!a.must(vote !== undefined || !isVoter(a.state, a.i), 'it has not voted')) return false;
  const isOwnRound = args.leader !== node || args.round === reported.round;
  if (!a.must(isOwnRound, 'it counted the votes of an earlier election round')) return false;
  const leading = leads(args, args.peerEpoch);
  // A server may vote for another one and then learn that a quorum already follows itself.
  const isVote = args.leader === node || (vote !== undefined && isSame(vote, args));
  const isChosen = isVote && hasQuorum(a, args);
  const isHeard = isChosen || a.common.knows(leading);
  const reason = 'no quorum had voted for that server, and none had reported it as the leader';
  a.learn(voteOf(node, args));
  if (!isHeard) return a.refuse('order', reason, undefined, true);
  if (!a.take('Elected', { i: a.i, leader: sidOf(args.leader) })) return false;
  return args.leader === node ? a.learn(leading) : true;
}

/** The memory agrees with the disk again. If a change of the members has named the next leader, no election follows. */
export function succeeded(a: Attempt): boolean {
  const { successor: leader, round } = a.reported;
  if (leader === undefined) return true;
  const { node, post } = a.event;
  const vote: Candidate = { leader, round, zxid: post.lastLogged, peerEpoch: post.currentEpoch };
  Object.assign(a.updates, {
    elected: vote,
    isUnheard: false,
    next: undefined,
    successor: undefined,
  });
  a.learn(voteOf(node, vote));
  if (leader === node) a.learn(leads(vote, vote.peerEpoch));
  return a.silently('Elected', { i: a.i, leader: sidOf(leader) });
}

/** Counts the servers that have reported this vote or this decision. */
function hasQuorum(a: Attempt, vote: Candidate): boolean {
  const voters = sidsOf(a.state).filter((i) => a.common.knows(voteOf(nodeOf(i), vote)));
  return isQuorumIn(a.state, knownAt(a.state, a.i), voters);
}

const voteOf = (node: number, { leader, peerEpoch, round, zxid }: Candidate): string =>
  `server ${node} voted in ${round} for ${leader} with ${zxid}/${peerEpoch}`;

/**
 * Until a leader is established, the epoch is its former one. The round does not matter: a server that decided
 * in an earlier round still reports its leader, and such votes are compared by leader and epoch alone.
 */
export const leads = ({ leader }: Candidate, epoch: number): string =>
  `server ${leader} leads in epoch ${epoch}`;

function isSame(one: Candidate, other: Candidate): boolean {
  return (
    one.leader === other.leader &&
    one.zxid === other.zxid &&
    one.peerEpoch === other.peerEpoch &&
    one.round === other.round
  );
}
