/**
 * The rule of progress: servers that no open fault touches, and that are a connected quorum, commit within a bound. Only a simulation
 * can judge it, because there every delay has a cause in the plan.
 */

import { formatTime } from '../../../checker/report.ts';
import { inClauses } from '../../../checker/wording.ts';
import { factsOf } from '../../../harness/facts/facts.ts';
import { SIMULATION } from '../../../harness/facts/needs.ts';
import type { Span } from '../../../harness/facts/spans.ts';
import { clientText } from '../contract/journal/journal.ts';
import { isWriteOp } from '../contract/transactions.ts';
import type { Evidence, TimedEvent } from '../facts/evidence.ts';
import { explainOutage } from '../facts/outages.ts';
import { sessionsOf } from '../facts/sessions.ts';
import { progressBoundNs, stablePeriods } from '../facts/stable-periods.ts';
import { defineChecker } from './define.ts';

/** Work was due at these servers all the time, and none of it was done. */
interface Wait extends Span {
  readonly nodes: readonly number[];
  /** It completes "… from T to T". */
  readonly text: string;
}

export const timelyService = defineChecker(
  {
    name: 'timely-service',
    promise:
      'a connected quorum of servers without faults commits and responds within a time limit: in simulation',
    layer: 'progress',
    needs: [SIMULATION],
    items: 'times with a healthy quorum',
    good: 'A healthy quorum always made progress',
  },
  (evidence, findings) => {
    const boundNs = progressBoundNs(evidence.plan);
    const { timeline } = factsOf(evidence);
    const ofServers = [...evidence.events.values()].flatMap((own) => [...waitsOfServer(own)]);
    const ofClients = [...waitsOfClients(evidence, boundNs / 2)];
    const waits = [
      ...ofServers,
      ...ofClients.flatMap((wait) =>
        timeline.withoutFaults(wait, ['client']).map((span) => ({ ...wait, ...span })),
      ),
    ];
    for (const calm of stablePeriods(evidence)) {
      findings.looked++;
      for (const { nodes, text, ...wait } of waits) {
        const [from, until] = [Math.max(wait.from, calm.from), Math.min(wait.until, calm.until)];
        if (until - from <= boundNs || nodes.some((node) => calm.touched.has(node))) continue;
        findings.add({
          kind: 'server-does-not-serve',
          ...inClauses(
            `${text} from ${formatTime(from)} to ${formatTime(until)}`,
            `, although a quorum of healthy servers was running and connected the whole time${explainOutage(evidence.events, nodes, until)}`,
          ),
          entries: [],
          time: from + boundNs,
          nodes,
        });
      }
    }
  },
);

/** A server has work due while it has no role, or has logged a transaction that is not both flushed and applied. */
function* waitsOfServer(events: readonly TimedEvent[]): Generator<Wait> {
  let isServing = false;
  let wait: Wait | undefined;
  for (const { act, post, node, time = 0 } of events) {
    if (act === 'RoleEnded' || post.role === 'looking') isServing = false;
    if (act === 'LearnerActivated' || act === 'LeaderEstablished' || post.role === 'standalone')
      isServing = true;
    if (act !== 'ClockTicked') continue;
    const due = isServing ? backlogOf(post) : 'did not serve';
    const text = `server ${node} ${due}`;
    if (wait !== undefined && wait.text !== text) yield wait;
    const from = wait?.text === text ? wait.from : time;
    wait = due === undefined ? undefined : { from, until: time, nodes: [node], text };
  }
  if (wait !== undefined) yield wait;
}

function backlogOf({
  lastLogged,
  lastFlushed,
  lastApplied,
}: TimedEvent['post']): string | undefined {
  const isBehind = (zxid: string): boolean => BigInt(zxid) < BigInt(lastLogged);
  if (isBehind(lastFlushed)) return `flushed nothing after ${lastFlushed}`;
  return isBehind(lastApplied) ? `committed nothing after ${lastApplied}` : undefined;
}

/** A request or a handshake of a client. Its `text` names the series to which it belongs. */
interface Attempt extends Wait {
  readonly isAnswered: boolean;
}

/** From the clients' journal, which trusts no server. */
function* attemptsOf(evidence: Evidence): Generator<Attempt> {
  const handshakes = new Map<string, Omit<Wait, 'until'>>();
  for (const record of evidence.sessions ?? []) {
    const { type, client, time } = record;
    const begun = handshakes.get(client);
    handshakes.delete(client);
    if (begun !== undefined) yield { ...begun, until: time, isAnswered: type !== 'disconnected' };
    if (type !== 'connecting') continue;
    const { node = 0 } = record;
    handshakes.set(client, {
      from: time,
      nodes: [node],
      text: `server ${node} accepted no client`,
    });
  }
  for (const { op, startTime: from, isAnswered, connection } of sessionsOf(evidence).calls) {
    const { node = 0, client, end } = connection;
    const [until, nodes] = [end?.time ?? from, [node]];
    if (isWriteOp(op))
      yield { from, until, nodes, isAnswered, text: `server ${node} responded to no write` };
    yield { from, until, nodes, isAnswered, text: `${clientText(client)} got no response` };
  }
}

/** Joins the unanswered attempts of each series. An answer ends the wait, and so does a pause in which no client tries. */
function* waitsOfClients(evidence: Evidence, pauseNs: number): Generator<Wait> {
  const open = new Map<string, Wait>();
  for (const attempt of attemptsOf(evidence)) {
    const { text, isAnswered } = attempt;
    const earlier = open.get(text);
    if (earlier !== undefined && (isAnswered || attempt.from - earlier.until > pauseNs)) {
      yield earlier;
      open.delete(text);
    }
    if (isAnswered) continue;
    const { from, nodes } = open.get(text) ?? attempt;
    open.set(text, { ...attempt, from, nodes: [...new Set([...nodes, ...attempt.nodes])] });
  }
  yield* open.values();
}
