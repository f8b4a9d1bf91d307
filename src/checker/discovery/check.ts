/**
 * The promises of service registries. One that is consistent (CP) answers only with current lists, and may refuse. One
 * that is available (AP) answers as long as the node lives, and its nodes agree some time after a fault.
 */

import type { Operation } from '../history.ts';
import { admit } from '../input/admit.ts';
import { clientOf, Findings, formatTime, whenAndWhere } from '../report.ts';
import type { CheckResult } from '../verdict.ts';
import { inClauses } from '../wording.ts';
import { type Discovery, type LookUp, livingDuring, readDiscovery, type Span } from './read.ts';

/** A fault, from the request to its verified heal. */
export interface FaultSpan extends Span {
  readonly nodes: readonly number[];
  /** It stops nodes. Other faults only separate them. */
  readonly stopsNodes: boolean;
}

/** Every answer is current, also during a partition. */
export function checkCurrentLists(operations: readonly Operation[]): CheckResult {
  return admit('registry', operations, judgeCurrentLists);
}

function judgeCurrentLists(operations: readonly Operation[]): CheckResult {
  const discovery = readDiscovery(operations);
  const findings = new Findings();
  for (const lookUp of discovery.lookUps) {
    const { list, invoke, answer } = lookUp;
    if (list === undefined || answer === undefined) continue;
    findings.looked++;
    for (const { address, registered, removedAt, node } of discovery.providers) {
      const isListed = list.has(address);
      if (isListed && removedAt !== undefined && removedAt < invoke.index) {
        const what = `got a list with ${address}, which had left before the request`;
        add(findings, 'departed-provider-listed', lookUp, what, [removedAt]);
      }
      const [from] =
        registered.find(({ certain }) => certain[0] < invoke.index && answer.index < certain[1])
          ?.certain ?? [];
      if (!isListed && from !== undefined) {
        const what = `got a list without ${address}, which was registered on server ${node} all the time`;
        add(findings, 'living-provider-missing', lookUp, what, [from]);
      }
    }
    noteStrangers(findings, lookUp, discovery);
  }
  return findings.result('current-lists', 'lists', 'Every list was current');
}

export interface AvailabilityLimits {
  /** A living node is never silent for longer, in milliseconds, also after a restart. */
  readonly answerMs: number;
  /** Every node lists every living provider so long after the last fault and the registration, in milliseconds. */
  readonly agreementMs: number;
}

/** Every living node answers, also one that is alone. */
export function checkNodesAnswer(
  operations: readonly Operation[],
  faults: readonly FaultSpan[],
  { answerMs }: Pick<AvailabilityLimits, 'answerMs'>,
): CheckResult {
  const findings = new Findings();
  const stops = faults.filter(({ stopsNodes }) => stopsNodes);
  /** By client: since when its node has not answered, though it was alive. */
  const silent = new Map<number | undefined, number>();
  for (const lookUp of readDiscovery(operations).lookUps) {
    const { node, list, answer, invoke } = lookUp;
    const isStopped = stops.some(
      ({ nodes, from, until }) =>
        (node === undefined || nodes.includes(node)) &&
        from <= lookUp.until &&
        until >= lookUp.from,
    );
    if (list !== undefined || isStopped) silent.delete(invoke.client);
    // Without an answer the run ended first.
    if (isStopped || answer === undefined) continue;
    findings.looked++;
    if (list !== undefined) continue;
    const since = silent.get(invoke.client) ?? lookUp.from;
    silent.set(invoke.client, since);
    // One look-up alone may have been late because of the harness.
    if (lookUp.from - since < answerMs * 1e6) continue;
    const what = `got no list from a living node since ${formatTime(since)}: ${answer.error ?? answer.type}`;
    add(findings, 'living-node-silent', lookUp, what, []);
  }
  return findings.result('nodes-answer', 'look-ups', 'Every live node responded');
}

/** After a quiet time every node lists all living providers. */
export function checkAgreement(
  operations: readonly Operation[],
  faults: readonly FaultSpan[],
  limits: Pick<AvailabilityLimits, 'agreementMs'>,
): CheckResult {
  return admit('registry', operations, (own) => judgeAgreement(own, faults, limits));
}

function judgeAgreement(
  operations: readonly Operation[],
  faults: readonly FaultSpan[],
  { agreementMs }: Pick<AvailabilityLimits, 'agreementMs'>,
): CheckResult {
  const discovery = readDiscovery(operations);
  const findings = new Findings();
  for (const lookUp of discovery.lookUps) {
    // In the end the providers have gone too.
    if (lookUp.list === undefined || lookUp.invoke.f === 'final-look-up') continue;
    noteStrangers(findings, lookUp, discovery);
    const quiet = { from: lookUp.from - agreementMs * 1e6, until: lookUp.until };
    if (faults.some(({ from, until }) => from <= quiet.until && until >= quiet.from)) continue;
    for (const { address, node } of livingDuring(discovery.providers, quiet)) {
      findings.looked++;
      if (lookUp.list.has(address)) continue;
      const what =
        `got a list without ${address}, which had been registered on server ${node} for more than ` +
        `${agreementMs} ms without a fault`;
      add(findings, 'provider-still-unknown', lookUp, what, []);
    }
  }
  return findings.result('agreement', 'listed providers', 'All nodes knew all living providers');
}

function noteStrangers(findings: Findings, lookUp: LookUp, { providers }: Discovery): void {
  for (const address of lookUp.list ?? []) {
    const provider = providers.find((one) => one.address === address);
    if (provider !== undefined && provider.askedAt <= lookUp.until) continue;
    const what = `got a list with ${address}, which had never asked to be registered`;
    add(findings, 'provider-from-nowhere', lookUp, what, []);
  }
}

function add(
  findings: Findings,
  kind: string,
  { answer, invoke, from }: LookUp,
  what: string,
  entries: readonly number[],
): void {
  findings.add({
    kind,
    ...inClauses(
      `${clientOf(invoke)} ${what}`,
      ` (asked at ${formatTime(from)}, completed ${whenAndWhere(answer ?? invoke)})`,
    ),
    entries: [...entries, invoke.index],
    time: from,
  });
}
