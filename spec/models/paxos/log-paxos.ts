/**
 * Paxos whose values are whole logs. The leader of a ballot begins with a log that has all that a smaller ballot can still choose,
 * and then appends to it. An acceptor votes for a prefix of the leader's log. As in `voting`, there are no messages.
 *
 * ZAB is this protocol, with epochs as ballots. It is not `multi-paxos`, for two reasons. A new leader may drop an entry that a
 * member of its quorum has accepted. And a follower that comes back within one epoch is truncated, so it retracts a vote.
 */
import { actionsOn, alter, model, type Spec } from '../../kernel/model.ts';
import { at, equal, putAt, range } from '../../kernel/value.ts';

/** The log of a ballot after so many proposals. With 0 it is the log with which the ballot began. */
export type Log = readonly [ballot: number, proposals: number];

interface Ballot {
  readonly number: number;
  readonly from: Log;
  /** These count the proposals of this ballot: all of them, the learned ones, and those for which each acceptor votes. */
  readonly proposed: number;
  readonly learned: number;
  readonly votes: readonly number[];
}

export interface LogPaxosState {
  /** The largest ballot that each acceptor has promised. Acceptors are counted from 1. */
  readonly promised: readonly number[];
  /** The ballots that have a leader, in ascending order. */
  readonly ballots: readonly Ballot[];
  /** The longest log that was learned. */
  readonly decided: Log;
}
type State = LogPaxosState;

export interface LogPaxosScope {
  readonly acceptors: number;
  readonly ballots: number;
  readonly proposals: number;
}

/** In place of a number of proposals: not even the log with which the ballot began. */
const NONE = -1;
const EMPTY: Log = [0, 0];
const AGREEMENT = 'of two learned logs one continues the other';

const action = actionsOn<State>();

export const logPaxos = model({
  name: 'log-paxos',
  about: 'Paxos over whole logs: of two learned logs one continues the other.',
  scope: { acceptors: 3, ballots: 2, proposals: 1 },
  runs: {
    everyday: [{}],
    long: [{ scope: { proposals: 2 } }, { scope: { ballots: 3 } }],
  },
  define: (scope) => logPaxosSpec(scope, ({ length }) => 2 * length > scope.acceptors),
});

/** Any two sets of acceptors for which `isQuorum` holds must share a member. */
export function logPaxosSpec(
  scope: LogPaxosScope,
  isQuorum: (acceptors: readonly number[]) => boolean,
): Spec<State> {
  const upTo = (last: number): readonly number[] => range(last + 1).slice(1);
  const acceptors = upTo(scope.acceptors);
  const ballots = upTo(scope.ballots);
  const logs = [EMPTY, ...ballots.flatMap((b) => upTo(scope.proposals).map((n): Log => [b, n]))];

  const hasQuorum = (counts: readonly number[], least: number): boolean =>
    isQuorum(acceptors.filter((a) => at(counts, a - 1) >= least));

  /** The most proposals that a ballot has chosen or can still choose. A larger promise ends the votes of an acceptor. */
  function choosable(s: State, { number, votes }: Ballot): number {
    const limits = votes.map((count, index) => (at(s.promised, index) > number ? count : Infinity));
    return Math.max(...limits.filter((count) => hasQuorum(limits, count)));
  }

  const promise = action({
    for: { acceptor: acceptors, ballot: ballots },
    when: {
      'the ballot is larger than any that it has promised': (s, { acceptor, ballot }) =>
        ballot > at(s.promised, acceptor - 1),
    },
    next: (s, { acceptor, ballot }) => ({
      ...s,
      promised: putAt(s.promised, acceptor - 1, ballot),
    }),
  });

  const lead = action({
    for: { ballot: ballots, from: logs },
    when: {
      'the ballot has no leader yet': (s, { ballot }) => find(s, ballot) === undefined,
      'a quorum has promised the ballot': (s, { ballot }) => hasQuorum(s.promised, ballot),
      'the log was proposed in a smaller ballot': (s, { ballot, from: [b, n] }) =>
        b < ballot && n <= (b === 0 ? 0 : (find(s, b)?.proposed ?? NONE)),
      // The last such ballot is enough, because it began with all that the ballots before it can choose.
      'the log has all that a smaller ballot can still choose': (s, { ballot, from }) => {
        const last = s.ballots.findLast((one) => one.number < ballot && choosable(s, one) > NONE);
        return last === undefined || isPrefix(s, [last.number, choosable(s, last)], from);
      },
    },
    next(s, { ballot, from }) {
      const votes = acceptors.map(() => NONE);
      const begun = { number: ballot, from: plain(s, from), proposed: 0, learned: NONE, votes };
      const place = s.ballots.findLastIndex(({ number }) => number < ballot) + 1;
      return { ...s, ballots: s.ballots.toSpliced(place, 0, begun) };
    },
  });

  const isLed = {
    'the ballot has a leader': (s: State, { ballot }: { ballot: number }) =>
      find(s, ballot) !== undefined,
  };

  const propose = action<Proposal>({
    for: { ballot: ballots, count: upTo(scope.proposals) },
    when: {
      ...isLed,
      'it is the next proposal of the ballot': (s, { ballot, count }) =>
        count === led(s, ballot).proposed + 1,
    },
    next: (s, { ballot, count }) => changed(s, ballot, { proposed: count }),
  });

  const voting = action<Vote>({
    for: { acceptor: acceptors, ballot: ballots, log: logs },
    when: {
      ...isLed,
      'the ballot is the last that it has promised': (s, { acceptor, ballot }) =>
        ballot === at(s.promised, acceptor - 1),
      'the leader has proposed this log': (s, { ballot, log }) => {
        const { from, proposed } = led(s, ballot);
        return log[0] === ballot ? log[1] <= proposed : equal(plain(s, log), from);
      },
    },
    next: (s, cast) => changed(s, cast.ballot, { votes: votesAfter(s, cast) }),
  });

  const vote = action<Vote>({
    ...voting,
    when: { ...voting.when, 'the log has all of its last vote': (s, cast) => !isShorter(s, cast) },
  });

  const retract = action<Vote>({
    ...voting,
    when: {
      ...voting.when,
      'the log is shorter than its last vote': isShorter,
      'a quorum keeps what was learned': (s, cast) =>
        hasQuorum(votesAfter(s, cast), led(s, cast.ballot).learned),
    },
  });

  const learn = action<Proposal>({
    for: { ballot: ballots, count: range(scope.proposals + 1) },
    when: {
      ...isLed,
      'a quorum has voted for it': (s, { ballot, count }) => hasQuorum(led(s, ballot).votes, count),
    },
    next: (s, { ballot, count }) => ({
      ...changed(s, ballot, { learned: Math.max(count, led(s, ballot).learned) }),
      decided: isPrefix(s, [ballot, count], s.decided) ? s.decided : plain(s, [ballot, count]),
    }),
  });

  return {
    init: { promised: acceptors.map(() => 0), ballots: [], decided: EMPTY },
    actions: { promise, lead, propose, vote, retract, learn },
    onStep: { [AGREEMENT]: ({ before, after }) => isPrefix(after, before.decided, after.decided) },
    sometimes: {
      'a learned log has proposals of two ballots': (s) =>
        (find(s, s.decided[0])?.from[0] ?? 0) > 0,
    },
    mutants: {
      'begins with any log': {
        about: 'a leader does not ask what smaller ballots can still choose',
        killedBy: AGREEMENT,
        scope: { acceptors: 2 },
        actions: {
          lead: alter(lead, { drop: 'the log has all that a smaller ballot can still choose' }),
        },
      },
      'votes in the past': {
        about: 'an acceptor ignores its promise',
        killedBy: AGREEMENT,
        scope: { acceptors: 2 },
        actions: { vote: alter(vote, { drop: 'the ballot is the last that it has promised' }) },
      },
      'retracts what was learned': {
        about: 'a truncation removes a vote that the leader has counted',
        killedBy: AGREEMENT,
        scope: { acceptors: 2 },
        actions: { retract: alter(retract, { drop: 'a quorum keeps what was learned' }) },
      },
      'learns without a quorum': {
        about: 'a leader does not wait for votes',
        killedBy: AGREEMENT,
        scope: { acceptors: 2 },
        actions: { learn: alter(learn, { drop: 'a quorum has voted for it' }) },
      },
    },
  };
}

type Proposal = { readonly ballot: number; readonly count: number };
type Vote = { readonly acceptor: number; readonly ballot: number; readonly log: Log };

/** How many proposals of this ballot the log has. */
export const proposalsIn = (log: Log, ballot: number): number => (log[0] === ballot ? log[1] : 0);

const votesAfter = (s: State, { acceptor, ballot, log }: Vote): readonly number[] =>
  putAt(led(s, ballot).votes, acceptor - 1, proposalsIn(log, ballot));

const isShorter = (s: State, { acceptor, ballot, log }: Vote): boolean =>
  proposalsIn(log, ballot) < at(led(s, ballot).votes, acceptor - 1);

/** Searches from the end, because nearly all steps belong to the last ballot. */
function find(s: State, ballot: number): Ballot | undefined {
  const found = s.ballots.findLast(({ number }) => number <= ballot);
  return found?.number === ballot ? found : undefined;
}

const led = (s: State, ballot: number): Ballot => find(s, ballot) as Ballot;

function changed(s: State, ballot: number, change: Partial<Ballot>): State {
  const old = led(s, ballot);
  return { ...s, ballots: putAt(s.ballots, s.ballots.lastIndexOf(old), { ...old, ...change }) };
}

/** Names a log by the ballot of its last entry. */
const plain = (s: State, log: Log): Log => (log[1] === 0 ? (find(s, log[0])?.from ?? log) : log);

function isPrefix(s: State, shorter: Log, longer: Log): boolean {
  const [ballot, count] = plain(s, shorter);
  let part = longer;
  while (part[0] > ballot) part = led(s, part[0]).from;
  return part[0] === ballot && count <= part[1];
}
