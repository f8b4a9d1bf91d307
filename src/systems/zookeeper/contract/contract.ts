/**
 * Checks ZooKeeper's contract with its clients, from a journal of their sessions. The zxids give the order of the
 * writes. The checker replays the transactions in that order on a plain tree, and every reply, Stat and watch event
 * must match the replay. So the checker also finds a server that sends wrong zxids with correct data. A second
 * check, which does not trust zxids, runs beside it (value-order.ts).
 *
 * Writes without an answer may have happened. The log of the tested servers shows their place. So every check runs
 * twice: once with the clients' knowledge alone (*raw*), and once with the log (*resolved*).
 */

import { Findings } from '../../../checker/report.ts';
import { type CheckResult, mergeVerdicts } from '../../../checker/verdict.ts';
import { Callers, type ServerSettings } from './callers.ts';
import { JournalError, type JournalRecord, type SuspectLog } from './journal/journal.ts';
import { SessionCollector, type Sessions } from './journal/sessions.ts';
import { PlainTree } from './plain-tree.ts';
import { replayTransactions } from './replay.ts';
import { type ExpiryEvidence, judgeExpiry } from './rules/expiry.ts';
import { type LifetimeEvidence, LifetimeJudge } from './rules/lifetimes.ts';
import { ReadJudge } from './rules/reads.ts';
import { OrderJudge, SessionJudge, SyncJudge } from './rules/session-order.ts';
import { Stamps } from './rules/stamps.ts';
import { ValueOrderJudge } from './rules/value-order.ts';
import { WatchJudge } from './rules/watches.ts';
import { orderTransactions } from './transactions.ts';

export interface ContractOptions extends ServerSettings {
  /** Creates the initial tree, for each call again; by default the tree of a new ensemble. */
  readonly initial?: () => PlainTree;
  readonly log?: SuspectLog;
  /** The sessions that servers reported as ended. */
  readonly expiry?: ExpiryEvidence;
  /** Only its server knows a session until it creates an ephemeral node. */
  readonly hasLocalSessions?: boolean;
  /** Clients outside the journal create and delete nodes of their own, so the model knows no list of children exactly. */
  readonly hasOtherClients?: boolean;
  /** The times at which leaders wrote and deleted containers and nodes with a TTL. */
  readonly lifetimes?: LifetimeEvidence | undefined;
}

/** Names of the checks, in the order of the results. */
export const contractChecks = [
  'zookeeper-writes',
  'zookeeper-replies',
  'zookeeper-multi',
  'zookeeper-sequences',
  'zookeeper-order',
  'zookeeper-own-writes',
  'zookeeper-reads',
  'zookeeper-sync',
  'zookeeper-ephemerals',
  'zookeeper-expiry',
  'zookeeper-watches',
  'zookeeper-sessions',
  'zookeeper-value-order',
  'passing-nodes',
  'watch-delivery',
] as const;
type ContractCheck = (typeof contractChecks)[number];

/** Checks ZooKeeper's guarantees to its clients against a journal of their sessions. */
export function checkZooKeeper(
  journal: Iterable<JournalRecord>,
  options: ContractOptions = {},
): readonly CheckResult[] {
  const collector = new SessionCollector();
  try {
    for (const record of journal) collector.push(record);
  } catch (error) {
    if (!(error instanceof JournalError)) throw error;
    return [brokenJournal(error)];
  }
  return judgeZooKeeper(collector.finish(), options);
}

/** The sessions that a `SessionCollector` built. They may be checked more than once. */
export function judgeZooKeeper(
  sessions: Sessions,
  options: ContractOptions = {},
): readonly CheckResult[] {
  const raw = judgeOnce(sessions, options, undefined);
  if (options.log === undefined) return raw;
  const resolved = judgeOnce(sessions, options, withSeenZxids(options.log, sessions));
  return resolved.map((result, index) => withRaw(result, raw[index] as CheckResult));
}

/** If a client received a zxid, all earlier zxids of its epoch are certain: one leader proposed them all. */
function withSeenZxids(log: SuspectLog, { calls }: Sessions): SuspectLog {
  const newestSeen = new Map<number, number>();
  const epochOf = (zxid: number): number => Math.floor(zxid / 2 ** 32);
  for (const { zxid } of calls) {
    if (zxid > (newestSeen.get(epochOf(zxid)) ?? 0)) newestSeen.set(epochOf(zxid), zxid);
  }
  const txns = log.txns.map((txn) => {
    const isCertain = txn.isCertain || txn.zxid <= (newestSeen.get(epochOf(txn.zxid)) ?? 0);
    return isCertain === txn.isCertain ? txn : { ...txn, isCertain };
  });
  return { ...log, txns };
}

function brokenJournal(error: JournalError): CheckResult {
  return {
    checker: 'zookeeper-journal',
    verdict: 'unknown',
    looked: error.record,
    items: 'journal records',
    summary: error.message,
    anomalies: [],
  };
}

function judgeOnce(
  sessions: Sessions,
  options: ContractOptions,
  log: SuspectLog | undefined,
): readonly CheckResult[] {
  const [writes, replay, multi, sequences] = [
    newFindings(),
    newFindings(),
    newFindings(),
    newFindings(),
  ];
  const [reads, ownWrites, ephemerals] = [newFindings(), newFindings(), newFindings()];
  const stamps = new Stamps(sessions.calls.stats);
  const order = orderTransactions(sessions, writes, {
    deletions: options.log,
    hasLocalSessions: options.hasLocalSessions === true,
    hasOtherClients: options.hasOtherClients === true,
    ...(log === undefined ? {} : { log }),
  });
  const tree = options.initial?.() ?? new PlainTree();
  const callers = new Callers(options);
  const lifetimes =
    sessions.version > 1 ? new LifetimeJudge(tree, order.uncertain, options.lifetimes) : undefined;
  const model = { tree, callers, lifetimes, enforcesQuotas: options.enforcesQuotas };
  const timeline = replayTransactions(order, model, stamps, { replay, multi, sequences });
  const readFindings = { reads, ownWrites, multi, ephemerals };
  const readJudge = new ReadJudge(sessions, order, timeline, { stamps, callers }, readFindings);
  const orderJudge = new OrderJudge(sessions);
  const sessionJudge = new SessionJudge(sessions);
  const syncJudge = new SyncJudge();
  const watchJudge = new WatchJudge(sessions, order, timeline, callers);
  const valueOrderJudge = new ValueOrderJudge(sessions);
  sessions.stream.replayTo({
    reply: (call, seen) => {
      orderJudge.reply(call, seen);
      sessionJudge.reply(call);
      syncJudge.reply(call);
      readJudge.reply(call, seen);
      watchJudge.reply(call);
      valueOrderJudge.reply(call);
    },
    event: (event, seen) => {
      orderJudge.event(event, seen);
      watchJudge.event(event);
    },
  });
  syncJudge.finish();
  watchJudge.finish();
  valueOrderJudge.finish();
  const { expiry } = options;
  const found: Readonly<Record<ContractCheck, readonly [Findings, string, string]>> = {
    'zookeeper-writes': [writes, 'answered writes', 'Writes have one order that fits real time'],
    'zookeeper-replies': [replay, 'answered writes', 'Replaying the order gives every reply'],
    'zookeeper-multi': [multi, 'answered multis', 'Multis are all or nothing'],
    'zookeeper-sequences': [sequences, 'sequential creates', 'Sequence numbers grow'],
    'zookeeper-order': [orderJudge.findings, 'replies and events', 'No session goes back'],
    'zookeeper-own-writes': [ownWrites, 'reads after own writes', 'Sessions read their writes'],
    'zookeeper-reads': [reads, 'reads', 'Every read is a state between its session and its header'],
    'zookeeper-sync': [syncJudge.findings, 'syncs', 'A sync brings its server up to its leader'],
    'zookeeper-ephemerals': [
      ephemerals,
      'looks at ephemerals',
      'They live as long as their session',
    ],
    'zookeeper-expiry': [
      expiry === undefined ? newFindings() : judgeExpiry(sessions, expiry),
      'expired sessions',
      'No session was expired before its time',
    ],
    'zookeeper-watches': [
      watchJudge.findings,
      'watches and events',
      'Every watch fires once, in time',
    ],
    'zookeeper-sessions': [sessionJudge.findings, 'sessions', 'Every session has an id of its own'],
    'zookeeper-value-order': [
      valueOrderJudge.findings,
      'versions',
      'One order fits values and versions alone',
    ],
    'passing-nodes': [lifetimes?.findings ?? newFindings(), 'deletions by servers', 'All were due'],
    'watch-delivery': [sessions.deliveries, 'waits for watches', 'Programs got every event'],
  };
  const details = {
    writesWithoutAnswer: {
      byLog: order.resolvedByLog,
      byValue: order.resolvedByValue,
      open: order.open,
    },
  };
  const results = contractChecks.map((name) => {
    const [findings, items, good] = found[name];
    return findings.result(name, items, good, details);
  });
  return withDisagreement(results);
}

const newFindings = (): Findings => new Findings();

/** The checks by zxids that look at the same operations as the second check. */
const witnessed: ReadonlySet<string> = new Set([
  'zookeeper-writes',
  'zookeeper-replies',
  'zookeeper-order',
  'zookeeper-own-writes',
  'zookeeper-reads',
  'zookeeper-multi',
]);

/**
 * If the zxids pass every check, they are an order that fits. If the second check then finds no order, the
 * checker itself is wrong. In the opposite case the data is correct and the zxids are wrong, or the second
 * check cannot see the violation.
 */
function withDisagreement(results: readonly CheckResult[]): readonly CheckResult[] {
  const isBad = ({ verdict }: CheckResult): boolean => verdict === 'violation';
  const isWitnessBad = results.some((result) => witnessed.has(result.checker) && isBad(result));
  return results.map((result) => {
    if (result.checker !== 'zookeeper-value-order' || result.looked === 0) return result;
    if (isBad(result) === isWitnessBad) return result;
    const word = isBad(result)
      ? 'disagreement: values say no, zxids say yes'
      : 'disagreement: zxids say no, values say yes';
    return { ...result, findings: { ...result.findings, [word]: 1 } };
  });
}

/** Passes only if both results pass. */
function withRaw(resolved: CheckResult, raw: CheckResult): CheckResult {
  const verdict = mergeVerdicts([resolved.verdict, raw.verdict]);
  const details = { ...(resolved.details as object), raw: raw.verdict, resolved: resolved.verdict };
  const base = resolved.verdict === verdict ? resolved : raw;
  return { ...base, verdict, details };
}
