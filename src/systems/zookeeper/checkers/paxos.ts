/**
 * Judges an ensemble by Paxos over whole logs. An epoch is a ballot, and a zxid names the log that ends with it. The checker uses
 * neither the model of ZAB nor `spec/conform`, so it also finds a mistake that the model of ZAB shares with the server.
 */
import type { Params } from '../../../../spec/kernel/model.ts';
import {
  type Log,
  logPaxos,
  logPaxosSpec,
  proposalsIn,
} from '../../../../spec/models/paxos/log-paxos.ts';
import { isQuorum } from '../../../base/quorum-rule.ts';
import { type Checker, type Need, needing } from '../../../checker/checker.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import { OWN_CLUSTER, SIMULATION } from '../../../harness/facts/needs.ts';
import type { RunResult } from '../../../harness/interfaces/result.ts';
import { conform, type NodeStep } from '../../../harness/judge/model-conformance.ts';
import { quorumRuleOf } from '../../../harness/plan/voters.ts';
import type { ProtocolAct } from '../../../wire/protocol-event.ts';
import type { Evidence, TimedEvent } from '../facts/evidence.ts';
import { isDamage } from '../nodes/tuning.ts';
import { ALL_EVENTS } from './define.ts';

const NAME = 'paxos';

const assumptions: readonly Need<Evidence>[] = [
  {
    name: 'ensemble',
    description: 'more than one server',
    isMetBy: ({ plan }) => plan.cluster.nodes > 1,
  },
  {
    name: 'fixed-members',
    description: 'members that do not change',
    isMetBy: ({ plan }) => plan.cluster.changesMembers === undefined,
  },
  {
    name: 'intact-disks',
    description: 'disks that keep what they have flushed',
    isMetBy: ({ faults = [] }) => !faults.some((one) => isDamage(one) && one.applied !== undefined),
  },
  {
    name: 'empty-start',
    description: 'servers that begin without data',
    isMetBy: ({ events }) =>
      [...events.values()].every((own) => (own[0]?.post.acceptedEpoch ?? 0) === 0),
  },
];

export const paxos = needing<Evidence>(
  [OWN_CLUSTER, ALL_EVENTS, ...assumptions],
  [
    {
      name: NAME,
      promise: 'the promises, votes and commits of the servers are steps of Paxos over whole logs',
      layer: 'protocol',
      check: checkPaxos,
    },
  ],
)[0] as Checker<Evidence>;

function checkPaxos(evidence: Evidence): readonly CheckResult[] {
  const { plan, events } = evidence;
  const rule = quorumRuleOf(plan.cluster);
  // The steps name all of their parameters, so the scope bounds neither ballots nor proposals.
  const scope = { ...logPaxos.scope, acceptors: rule.voters.length };
  const { result } = conform({
    checker: NAME,
    model: logPaxos.name,
    nodeWord: 'server',
    spec: { ...logPaxosSpec(scope, (acceptors) => isQuorum(rule, acceptors)), sometimes: {} },
    streams: rule.voters.map((node) => stepsOf(events.get(node) ?? [])),
    // A simulation sees each event when it happens. The traces of real servers are read at intervals.
    maxDelayMs: SIMULATION.isMetBy(evidence) ? 0 : Infinity,
    // Only the order of `learn` and `retract` can decide whether all steps are allowed.
    eager: ['promise', 'lead', 'propose', 'vote'],
    sourceOf: ({ node, line }) =>
      `Paxos, at ${events.get(node)?.[line - 1]?.act} in line ${line} of events/${node}.ndjson`,
  });
  return [result];
}

/** After these events `lastFlushed` is the end of the log on the disk. During a truncation or a recovery it is not. */
const SHOWS_LOG: ReadonlySet<ProtocolAct> = new Set([
  'Recovered',
  'Retained',
  'CurrentEpochSaved',
  'TxnFlushed',
]);

/** A crash can fall between a write and its event. So promises and votes are taken from the state that a server reports. */
function stepsOf(events: readonly TimedEvent[]): readonly NodeStep[] {
  const steps: NodeStep[] = [];
  let promised = 0;
  let candidacy: number | undefined;
  let voted = { ballot: 0, zxid: '', count: 0 };
  let line = 0;
  const take = (action: string, params: Params): void => {
    const { node, time = 0 } = events[line - 1] as TimedEvent;
    steps.push({ action, params, node, line, time });
  };
  for (const { act, args, post, node: acceptor } of events) {
    line++;
    if (act === 'ProposalSent' || act === 'ProposalCommitted') {
      const [ballot, count] = logOf(args.zxid);
      take(act === 'ProposalSent' ? 'propose' : 'learn', { ballot, count });
    } else if (act === 'LeaderEstablished') take('learn', { ballot: args.epoch, count: 0 });
    else if (act === 'EpochProposed') candidacy = args.epoch;
    if (act !== 'AcceptedEpochSaved' && !SHOWS_LOG.has(act)) continue;
    const { acceptedEpoch, currentEpoch: ballot, lastFlushed: zxid } = post;
    if (acceptedEpoch !== promised) take('promise', { acceptor, ballot: acceptedEpoch });
    promised = acceptedEpoch;
    if (ballot === candidacy) take('lead', { ballot, from: logOf(post.lastLogged) });
    // The first report after a role shows whether its server has led. A loser may later follow the winner in the same epoch.
    if (ballot === candidacy || act === 'Recovered' || act === 'Retained') candidacy = undefined;
    // Between a promise and the new current epoch the leader replaces the log. That is not a vote.
    if (ballot === 0 || ballot < promised || (ballot === voted.ballot && zxid === voted.zxid))
      continue;
    const log = logOf(zxid);
    const count = proposalsIn(log, ballot);
    take(ballot === voted.ballot && count < voted.count ? 'retract' : 'vote', {
      acceptor,
      ballot,
      log,
    });
    voted = { ballot, zxid, count };
  }
  return steps;
}

function logOf(hex: string): Log {
  const zxid = BigInt(hex);
  return [Number(zxid >> 32n), Number(zxid & 0xffff_ffffn)];
}

export interface PaxosCounts {
  /** The runs that passed the checker or violated it, and those of them that passed. */
  readonly judged: number;
  readonly passed: number;
  /** The steps that the model allowed in the judged runs. */
  readonly steps: number;
  /** The runs to which the model does not apply, or in which the checker came to no decision. */
  readonly notJudged: number;
}

/** A run whose result does not name the checker is in no count. Such a run broke early, or was stored without its checks. */
export function paxosCounts(
  results: readonly Pick<RunResult, 'checks' | 'notJudged'>[],
): PaxosCounts {
  const own = results.flatMap(({ checks }) => checks.filter(({ checker }) => checker === NAME));
  const judged = own.filter(({ verdict }) => verdict === 'pass' || verdict === 'violation');
  const lacking = results.filter(({ notJudged }) => notJudged?.[NAME] !== undefined);
  return {
    judged: judged.length,
    passed: judged.filter(({ verdict }) => verdict === 'pass').length,
    steps: judged.reduce((sum, { looked }) => sum + looked, 0),
    notJudged: lacking.length + own.length - judged.length,
  };
}
