/** The notes of a pass on its faults: which ones met traffic, which met nothing, and for which there was no time. */

import { formatTime } from '../../checker/report.ts';
import { factsOf } from '../facts/facts.ts';
import { speaksHttp } from '../interfaces/client-driver.ts';
import type { Evidence } from '../interfaces/evidence.ts';
import { hasTag } from '../interfaces/fault-kind.ts';
import { isInContainers } from '../interfaces/nodes.ts';
import type { Primitive } from '../interfaces/primitives.ts';
import { type FaultRecord, hasCounted } from '../interfaces/result.ts';
import { asWorkload, type Runnable } from '../interfaces/runnable.ts';
import { faultKindsOf, injects, mustWrite } from '../nemesis/faults.ts';
import { lengthOf, type PlanFault } from '../plan/plan-fault.ts';

export const hasMetNothing = ({ isMissed, whyUnmet }: FaultRecord): boolean =>
  isMissed === true || whyUnmet !== undefined;

const OMITTED_MAX = 6;
/** Only the long faults of a default run last so long. */
const LONG_MS = 10_000;
const LONG_FAULTS = [
  ['stops', 'a long outage'],
  ['silences', 'a long silence'],
] as const;

/** With another verdict a missed goal names the faults that met nothing, or they do not matter. */
export function faultNotes(evidence: Evidence, workload: Runnable): string[] {
  const { plan, faults = [] } = evidence;
  return [
    ...(plan.file === undefined ? [] : metTraffic(faults)),
    ...(plan.phases === undefined ? [] : withoutLongFaults(evidence, workload)),
    ...quickLook(evidence),
    ...leftOut(evidence, mustWrite(plan, workload.system)),
    ...(plan.phases === undefined ? [] : withoutOperations(faults, workload)),
    ...(plan.phases === undefined ? [] : neverTried(evidence, workload)),
  ];
}

/** A kind of fault whose own phase did not fit may still have run in the mixed phase. */
function quickLook({ plan, faults = [] }: Evidence): string[] {
  const ran = new Set(faults.filter(hasCounted).map(({ kind }) => kind));
  const omitted = (plan.omitted ?? [])
    .flatMap((title) => title.split(', '))
    .filter((name) => !ran.has(name));
  if (omitted.length === 0) return [];
  const more = omitted.length > OMITTED_MAX ? ' and more' : '';
  const listed = omitted.slice(0, OMITTED_MAX).join(', ');
  return [
    `this short run had no time for: ${listed}${more}. To include them, use --time-limit 90s`,
  ];
}

/** Each service gets each kind of fault, but a round has time for only one long outage and one long silence. */
function withoutLongFaults({ plan, faults = [] }: Evidence, { system }: Runnable): string[] {
  const kinds = faultKindsOf(system);
  const counted = new Set(faults.filter(hasCounted).map(({ id }) => id));
  const ran = plan.faults.filter(({ id }) => counted.has(id));
  const servicesIn = (some: readonly PlanFault[]): Set<string> =>
    new Set(some.flatMap(({ kind }) => kinds.get(kind)?.service ?? []));
  const long = ran.filter((fault) => lengthOf(fault) >= LONG_MS);
  const gaps = LONG_FAULTS.flatMap(([manner, title]) => {
    const reached = servicesIn(long.filter(({ kind }) => hasTag(kinds.get(kind), manner)));
    const others = [...servicesIn(ran)].filter((service) => !reached.has(service)).sort();
    return reached.size === 0 || others.length === 0 ? [] : `${title} of ${others.join(' or ')}`;
  });
  if (gaps.length === 0) return [];
  return [`no time for ${gaps.join(', or for ')}. Other seeds choose other services: use --runs`];
}

/** The faults of services that worked each time, but were always over before the next operation. */
function withoutOperations(faults: readonly FaultRecord[], { system }: Runnable): string[] {
  const isIdle = (fault: FaultRecord): boolean => !hasCounted(fault) && !hasMetNothing(fault);
  const names = [...faultKindsOf(system).values()]
    .filter(({ service }) => service !== undefined)
    .map(({ name }) => name)
    .filter((name) => {
      const own = faults.filter(({ kind }) => kind === name);
      return own.length > 0 && own.every(isIdle);
    });
  if (names.length === 0) return [];
  return [
    `${names.join(', ')} did not overlap any operation. Lower \`pauseMs\`, or raise --concurrency`,
  ];
}

/** A client from `open` is replaced when its operation times out, so a late reply cannot reach its next call. */
function hidesLateReplies({ faults = [], history }: Evidence, { system }: Runnable): boolean {
  const isOfUser =
    system.client.kind === 'library' && !speaksHttp(system) && system.nodes.kind !== 'module';
  return (
    isOfUser &&
    faults.some((fault) => fault.kind === 'late-reply' && hasCounted(fault)) &&
    history.some((entry) => entry.endsClient === true && entry.error === 'timeout')
  );
}

/** The faults that a default run has only with a further member of the system or the workload. */
function neverTried(evidence: Evidence, workload: Runnable): string[] {
  const { plan, isSimulated } = evidence;
  const { system } = workload;
  const progress = asWorkload(workload)?.limits?.progress;
  const { nodes, linkProbe, roles } = system;
  const lacks = (primitive: Primitive): boolean =>
    !plan.faults.some(({ kind }) => injects(kind, primitive));
  const hasPeers = plan.cluster.nodes > 1;
  const gaps = {
    'a power loss of a node': !isSimulated && lacks('power-loss'),
    'a wrong clock (add `clock`)':
      !isSimulated && nodes.clock.kind !== 'asked' && !isInContainers(system) && lacks('set-clock'),
    'a partition (as processes, nodes need `linkProbe`)':
      !isSimulated && hasPeers && !linkProbe && lacks('cut'),
    'a fault that lasts until a failover (add `role` or `failoverMs`)':
      hasPeers && roles?.kind === 'equal' && roles.failoverMs === undefined,
    'a connection that hangs forever (add `callLimitMs`)':
      progress?.callMs === undefined && (system.uses !== undefined || !lacks('break')),
    'a broken connection of a client (add --nemesis connection)':
      plan.cluster.keepsClientPorts === 1 && nodes.kind !== 'module',
    'a late reply to a client that is used again after a timeout (create the client in a `module`)':
      hidesLateReplies(evidence, workload),
  };
  const untried = Object.entries(gaps).flatMap(([text, isGap]) => (isGap ? text : []));
  return untried.length === 0 ? [] : [`not tested in this run: ${untried.join(', ')}`];
}

/** One line, unless no fault has counted. */
export function metTraffic(all: readonly FaultRecord[]): string[] {
  const faults = all.filter(hasCounted);
  const lengthOf = ({ applied = 0, healed = applied }: FaultRecord): number => healed - applied;
  const [longest] = faults.toSorted((a, b) => lengthOf(b) - lengthOf(a));
  if (longest === undefined) return [];
  const kinds = [...new Set(faults.map(({ kind }) => kind))].sort();
  const counts = kinds.map(
    (name) => `${faults.filter(({ kind }) => kind === name).length} ${name}`,
  );
  return [
    `faults tested: ${counts.join(', ')}; the longest was ${longest.kind}, for ${formatTime(lengthOf(longest))}`,
  ];
}

/** Kinds with the same reason share a line. A single fault of a disk has a line, because its reason says what to change. */
function leftOut(evidence: Evidence, isWritingExpected: boolean): string[] {
  const { faults = [] } = evidence;
  const { timeline } = factsOf(evidence);
  const isOfDisk = ({ id, whyUnmet }: FaultRecord): boolean =>
    isWritingExpected &&
    whyUnmet !== undefined &&
    timeline.faults.some((one) => one.id === id && one.injections.every((item) => 'node' in item));
  const unmet = [
    ...factsOf(evidence)
      .notes('left-out')
      .map(({ value }) => value),
    ...faults
      .filter((fault) => hasMetNothing(fault) && !isOfDisk(fault))
      .map(({ kind, whyUnmet, evidence: seen }) => ({ kind, why: whyUnmet ?? seen })),
  ].filter(
    ({ kind }, index, all) =>
      all.findIndex((one) => one.kind === kind) === index &&
      !faults.some((fault) => fault.kind === kind && hasCounted(fault)),
  );
  return [
    ...faults
      .filter(isOfDisk)
      .map(({ id, kind, whyUnmet }) => `fault ${id} (${kind}) did not count: ${whyUnmet}`),
    ...[...new Set(unmet.map(({ why }) => why))].map((reason) => {
      const kinds = unmet.filter(({ why }) => why === reason).map(({ kind }) => kind);
      // The order is fixed, so that a job recognizes the same note in several runs.
      kinds.sort();
      return `${kinds.join(', ')} ${kinds.length === 1 ? 'was' : 'were'} not tested: ${reason}`;
    }),
  ];
}
