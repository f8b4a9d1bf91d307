/**
 * Names the bugs of Apache ZooKeeper that its developers know, where a run shows one. Source of the versions: the release notes
 * of 3.9.2 and 3.9.3.
 */

import type { Observation } from '../../../../spec/conform/observation.ts';
import type { Refused } from '../../../../spec/conform/rejection.ts';
import type { Anomaly, CheckResult } from '../../../checker/verdict.ts';
import { clausesOf, inClauses } from '../../../checker/wording.ts';
import { factsOf } from '../../../harness/facts/facts.ts';
import type { Evidence } from '../facts/evidence.ts';

/** The field that an anomaly gets, and the remark that ends its message. The remark is empty if the bug is not known. */
export interface Known extends Pick<Anomaly, 'knownBugs'> {
  readonly remark: string;
}

const NOT_KNOWN: Known = { remark: '' };

function known(issue: string, fixedIn?: string): Required<Known> {
  const fix = fixedIn === undefined ? '' : `, fixed in ${fixedIn}`;
  return { remark: ` (${issue}${fix})`, knownBugs: [issue] };
}

/** By the class and the method that throws. */
const byFrame: Readonly<Record<string, Known>> = {
  'Learner.syncWithLeader': known('ZOOKEEPER-4394', '3.9.3'),
  'SendAckRequestProcessor.flush': known('ZOOKEEPER-4409', '3.9.3'),
};
/** It acknowledged a new leader before the transactions of its synchronization were on disk. */
const LOST_BY_CRASH = known('ZOOKEEPER-4646', '3.9.2');
/** Its role ended while transactions waited for the disk, and it went on without them. */
const LOST_BY_ROLE = known('ZOOKEEPER-4712', '3.9.3');
/** It took the acknowledgement of a proposal for that of NEWLEADER. */
const EARLY_ACK = known('ZOOKEEPER-4685');

/** Clients see these two. Source of the versions: `test/conformance` and the release notes. */
const EXISTS_WITHOUT_PERMISSION = known('ZOOKEEPER-2590', '3.8.4');
const DISPLACED_WATCH = known('ZOOKEEPER-4466', '3.9.0');

/** `result`: of the contract. It stays as it is if the run tested only our own servers. */
export function namingKnownAnswers(result: CheckResult, evidence: Evidence): CheckResult {
  const [first] = result.anomalies;
  if (first === undefined || (evidence.plan.system ?? 'umpire') === 'umpire') return result;
  const mixed = watchedInSeveralWays(evidence);
  const knownAs = ({ kind, path }: Anomaly): Known => {
    if (kind === 'exists-without-permission') return EXISTS_WITHOUT_PERMISSION;
    const isMixed = mixed.some((root) => `${path}/`.startsWith(`${root}/`));
    return kind === 'watch-missed' && isMixed ? DISPLACED_WATCH : NOT_KNOWN;
  };
  const named = (anomaly: Anomaly): Anomaly => {
    const { remark, ...fields } = knownAs(anomaly);
    return { ...anomaly, ...fields, ...inClauses(...clausesOf(anomaly), remark) };
  };
  return {
    ...result,
    summary: named(first).message + result.summary.slice(first.message.length),
    anomalies: result.anomalies.map(named),
  };
}

/** The paths on which one client has set watches of several modes. */
function watchedInSeveralWays({ sessions = [] }: Evidence): readonly string[] {
  const modes = new Map<string, string>();
  const paths = new Set<string>();
  for (const record of sessions) {
    if (record.type !== 'request') continue;
    const { client, request } = record;
    if (request.op !== 'addWatch' && !('watch' in request && request.watch)) continue;
    const [name, mode] = [`${client} ${request.path}`, 'mode' in request ? request.mode : 'once'];
    if ((modes.get(name) ?? mode) !== mode) paths.add(request.path);
    modes.set(name, mode);
  }
  return [...paths];
}

/** The known bug that explains an exception. */
export function knownByFrame(frame: string): Known {
  return byFrame[frame] ?? NOT_KNOWN;
}

/** The known bug behind a message that the model does not explain, if one of Apache's servers sent it. */
export function knownOnWire(
  { event, refusals: [first] }: Pick<Refused<Observation>, 'event' | 'refusals'>,
  evidence: Evidence,
): Known {
  if (evidence.exceptions?.has(event.from) !== true) return NOT_KNOWN;
  if (first?.kind === 'lost-log') return knownLoss(event, evidence);
  return first?.kind === 'unsendable' && event.message === 'UPTODATE' ? EARLY_ACK : NOT_KNOWN;
}

function knownLoss({ from: node, time = 0 }: Observation, evidence: Evidence): Known {
  const lastAck = evidence.wires?.events.findLast(
    (event) => event.message === 'ACK' && event.from === node && event.time < time,
  );
  const hasCrashed = factsOf(evidence).timeline.faults.some(({ effects, nodes, applied }) => {
    const isBetween = applied > (lastAck?.time ?? 0) && applied < time;
    return effects.includes('stop') && nodes.includes(node) && isBetween;
  });
  if (hasCrashed) return LOST_BY_CRASH;
  // Counter 0 acknowledges a new leader, and with it all transactions of the synchronization.
  const isNewLeaders = lastAck?.message === 'ACK' && lastAck.zxid.endsWith('00000000');
  if (!isNewLeaders) return LOST_BY_ROLE;
  return {
    remark: `${LOST_BY_ROLE.remark}; it had acknowledged its leader too early${LOST_BY_CRASH.remark}`,
    knownBugs: [...LOST_BY_ROLE.knownBugs, ...LOST_BY_CRASH.knownBugs],
  };
}
