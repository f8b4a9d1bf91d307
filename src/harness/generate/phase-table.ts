/** The phases that a default run can have: which faults each one has, and how long they last. No row knows a fault by its name. */
import type { Prng } from '../../base/prng.ts';
import type { FaultKind } from '../interfaces/fault-kind.ts';
import type { PlanPhase } from '../plan/plan.ts';

/** The same fault of each service, or one fault of nodes. The first kind that finds traffic runs. */
export type Choice = readonly FaultKind[];

export interface Phase {
  /** For a verdict that had no time for it. */
  readonly title: string;
  /** They take turns. */
  readonly choices: readonly Choice[];
  readonly load: PlanPhase['load'];
  /** Its share of the time that the long faults leave. */
  readonly weight: number;
  /** Present if it is one fault of this length, in a run of the default length. */
  readonly longMs?: number;
  readonly isOutage?: true;
  /** The node that its fault takes, in place of a drawn one. */
  readonly pick?: 'primary' | 'follower';
  /** Its fault gets no share of the time limit, because it is usually left out. Otherwise the run waits for it. */
  readonly isExtra?: true;
}

/** It outlasts the usual failure detectors, of up to 20 s, and an election. */
const PARTITION_MS = 24_000;
/** It outlasts the usual timeouts of a call, of up to 5 s, and the next request. */
const LATE_MS = 6500;

export interface Shape {
  /** False if the nodes have no ports. */
  readonly mayTalk: boolean;
  /** True if there are several nodes, and they say which one leads. */
  readonly hasFollowers: boolean;
}

/** Returns the phases by their importance. A short run has only the first ones. */
export function phasesFor(
  kinds: readonly FaultKind[],
  prng: Prng,
  { mayTalk, hasFollowers }: Shape,
): readonly Phase[] {
  const ofServices = groupsOf(kinds.filter((kind) => kind.service && hasOwnPhase(kind)));
  const ofNodes = kinds.filter((kind) => !kind.service && hasOwnPhase(kind)).map((kind) => [kind]);
  const where = (choices: readonly Choice[], test: (kind: FaultKind) => unknown): Choice[] =>
    prng.shuffle(choices.filter(([kind]) => test(kind as FaultKind)));
  const inManner = (wanted: FaultKind['manner']): Choice[] =>
    where(ofServices, ({ manner }) => manner === wanted);
  const silences = inManner('silences');
  const pauses = where(ofNodes, ({ subfamily }) => subfamily === 'pause');
  const kills = where(ofNodes, ({ manner }) => manner === 'stops');
  // Only some power losses keep a part of what was not flushed, so they come more often.
  const powerLosses = kills.filter(([kind]) => kind?.family === 'disk');
  // With services, the code under test is mostly behind the node, and the test's own connections matter little.
  const share = ofServices.length > 0 ? 1 : 4;
  const short = (choices: readonly Choice[], weight: number, title = titleOf(choices)): Phase => ({
    ...{ title, choices, weight },
    load: prng.pick(['steady', 'bursts'] as const),
  });
  const long = (title: string, choices: readonly Choice[], longMs: number): Phase => ({
    ...{ title, choices, longMs },
    weight: 0,
    load: 'light',
  });
  const ofFamily = (...families: FaultKind['family'][]): Choice[] =>
    where(ofNodes, ({ family, manner }) => manner !== 'stops' && families.includes(family));
  const cuts = ofNodes.filter(([kind]) => mayTalk && kind?.isTwoSided && !kind.hasOwnTarget);
  // Nodes with services seldom talk to each other.
  const isReplicated = ofServices.length === 0;
  const mostMs = isReplicated && cuts.length > 0 ? 20_000 : 24_000;
  const outageMs = Math.min(prng.int(16_000, mostMs), prng.int(16_000, mostMs));
  const outage = outageOf(ofServices, cuts.length > 0 && kills.length > 0 ? kills : ofNodes, prng);
  const longSilences = silences.filter(([kind]) => kind?.stopsClock === true).slice(0, 1);
  const phases: Phase[] = [
    { ...long('a long outage', [outage], outageMs), isOutage: true },
    ...inManner('breaks').map((choice) => short([choice], 4)),
    short(pauses, 5, 'pauses that outlast a lease'),
    // Leaders lose their leases in failovers. With services, no other fault lasts until a node that waits for the lead has lost its own.
    {
      ...long('a long pause', pauses, 11_000),
      ...(hasFollowers && !isReplicated && { pick: 'follower' }),
    },
    short([...kills, ...powerLosses, ...powerLosses], 3 * share, 'kills after a write'),
    short(inManner('stops'), 4, 'kills of a service after a write'),
    {
      ...long('a long partition', cuts, PARTITION_MS),
      ...{ pick: 'primary', ...(!isReplicated && { isExtra: true }) },
    },
    long('late replies', inManner('delays'), LATE_MS),
    ...inManner('refuses').map((choice) => short([choice], 2)),
    long(`a long ${titleOf(longSilences)}`, longSilences, 11_000),
    short([...inManner(undefined), ...silences.filter((one) => !longSilences.includes(one))], 3),
    ...inPairs(ofFamily('connection'), isReplicated).map((pair) => short(pair, share > 1 ? 3 : 2)),
    ...(isReplicated
      ? [
          ...inPairs(ofFamily('partition', 'latency'), true).map((pair) =>
            short(pair, 4, 'more partitions'),
          ),
          short(ofFamily('clock'), share, 'more faults of clocks'),
        ]
      : []),
  ];
  return phases.filter(({ choices }) => choices.some(({ length }) => length > 0));
}

/** The functions of other faults may take any time, so those run only among all the others. */
export const hasOwnPhase = (kind: FaultKind): boolean =>
  kind.family !== 'own' ||
  (kind.service !== undefined && Boolean(kind.manner ?? kind.needsPhase ?? !kind.stopsClock));

/** Groups the faults of services by the rest of their names. */
export function groupsOf(kinds: readonly FaultKind[]): readonly Choice[] {
  const groups = new Map<string, Choice>();
  for (const kind of kinds) {
    const key = kind.name.split(`${kind.service}-`).at(-1) as string;
    groups.set(key, [...(groups.get(key) ?? []), kind]);
  }
  return [...groups.values()];
}

const titleOf = (choices: readonly Choice[]): string =>
  choices.map((kinds) => kinds.map(({ name }) => name).join(' or ')).join(', ');

function inPairs(choices: readonly Choice[], isSplit: boolean): (readonly Choice[])[] {
  if (!isSplit) return [choices];
  return choices.flatMap((_, index) => (index % 2 === 0 ? [choices.slice(index, index + 2)] : []));
}

/** Each service is stopped if it may be, and otherwise silenced. Without services, one node is taken away from the others. */
function outageOf(ofServices: readonly Choice[], ofNodes: readonly Choice[], prng: Prng): Choice {
  const kinds = prng.shuffle(ofServices.flat());
  const ofEach = [...new Set(kinds.map(({ service }) => service))].flatMap((name) => {
    // A power loss does not count if the service has written nothing.
    const own = kinds.filter(({ service, settings }) => service === name && settings === undefined);
    const silencing = own.filter(({ manner }) => manner === 'silences');
    return (
      own.find(({ manner }) => manner === 'stops') ??
      silencing.find(({ deposes }) => deposes) ??
      silencing.slice(0, 1)
    );
  });
  if (ofEach.length > 0) return ofEach;
  const able = ofNodes
    .flat()
    .filter(
      ({ isolates, hasOwnTarget, manner }) => isolates && !hasOwnTarget && manner !== 'silences',
    );
  return prng.shuffle(able).slice(0, 1);
}
