/** When faults are generated: in which runs, and in which phases of a default run. */
import type { Prng } from '../../base/prng.ts';
import {
  type FaultKind,
  hasCondition,
  hasTag,
  type Manner,
  mannerOf,
  type Occasion,
  type Series,
} from '../interfaces/fault-kind.ts';
import { faultKinds } from '../nemesis/faults.ts';
import type { PlanPhase } from '../plan/plan.ts';

const RARE_BREAKS = ['close', 'truncate', 'fragment', 'half-open', 'late-reply', 'blackhole'];
const CLOCKS = ['clock-bump', 'clock-strobe', 'clock-rate'];

/** A built-in fault that is not listed runs only on request. Adding a name here changes the plan of every seed. */
const BUILT_IN: readonly (readonly [Occasion, readonly string[]])[] = [
  ['always', ['none', 'kill', 'kill-all', 'pause', 'power-loss', 'slow-links', 'slow-disk']],
  ['always', ['partition-one', 'partition-halves', 'partition-one-way']],
  ['always', ['partition-majorities-ring', 'partition-datacenters', ...CLOCKS]],
  ['always', ['client-pause', 'client-cut', ...CLOCKS.map((name) => `client-${name}`)]],
  ['test-files', ['reset', 'lose-reply']],
  ['phases', [...RARE_BREAKS, 'sigterm']],
];

/** The sizes of the clusters in which a fault does most, where that is not three nodes. Of four, neither half is a quorum. */
export const BEST_NODES: Readonly<Record<string, number>> = {
  'partition-halves': 4,
  'partition-datacenters': 5,
};

export function occasionOf(kind: FaultKind): Occasion {
  if (kind.occasion !== undefined) return kind.occasion;
  if (kind.family === 'own') return 'always';
  return BUILT_IN.find(([, names]) => names.includes(kind.name))?.[0] ?? 'on-request';
}

/** The built-in faults of runs that ask for none by name. */
export const usualFaults: readonly string[] = [...faultKinds.values()]
  .filter((kind) => occasionOf(kind) === 'always')
  .map(({ name }) => name);

/** Real nodes get the faults of their disks, and slow links, only on request. */
export function isUsualOnlyInSimulation({ family }: FaultKind): boolean {
  return family === 'latency' || family === 'disk';
}

/** The name of a service's fault without the name of the service. */
function ownNameOf({ name, service }: FaultKind): string {
  return name.split(`${service}-`).at(-1) as string;
}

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
  /** Present if each choice runs so often, one fault after the other. Their time comes on top of the time limit. */
  readonly series?: Series;
  /** Each fault of its series waits for a rare write of a node to a service, and takes that node. */
  readonly followsWrites?: true;
}

export const isLasting = ({ series }: Phase): boolean => series?.isLasting === true;

/** It outlasts the usual failure detectors, of up to 20 s, and an election. */
const PARTITION_MS = 24_000;
/** It outlasts the usual timeouts of a call, of up to 5 s, and the next request. */
const LATE_MS = 6500;
const LATE_REPLIES: Series = { turns: 1, holdMs: [LATE_MS, LATE_MS], load: 'light' };
/** The next rare write may follow at once, and is missed while a node is down. */
const KILLS_AFTER_WRITES: Series = { turns: 10, holdMs: [50, 150], load: 'light' };

export interface Shape {
  /** False if the nodes have no ports. */
  readonly mayTalk: boolean;
  /** True if there are several nodes, and they say which one leads. */
  readonly hasFollowers: boolean;
  /** True if cases have tried the steps of the requests before. The phases then only add what needs load, time or several faults. */
  readonly hasCases: boolean;
}

/** Returns the phases by their importance. A short run has only the first ones. */
export function phasesFor(
  kinds: readonly FaultKind[],
  prng: Prng,
  { mayTalk, hasFollowers, hasCases }: Shape,
): readonly Phase[] {
  const isTried = (kind: FaultKind): boolean => hasCases && ownNameOf(kind) === 'lose-reply';
  const ofServices = groupsOf(
    kinds.filter((kind) => kind.service && hasOwnPhase(kind) && !isTried(kind)),
  ).map((group) => prng.shuffle(group));
  const bySeries = Map.groupBy(ofServices, ([kind]) => kind?.series);
  const others = bySeries.get(undefined) ?? [];
  const ofNodes = kinds.filter((kind) => !kind.service && hasOwnPhase(kind)).map((kind) => [kind]);
  const where = (choices: readonly Choice[], test: (kind: FaultKind) => unknown): Choice[] =>
    prng.shuffle(choices.filter(([kind]) => test(kind as FaultKind)));
  const inManner = (wanted: Manner | undefined): Choice[] =>
    where(others, (kind) => mannerOf(kind) === wanted);
  const silences = inManner('silences');
  const pauses = where(ofNodes, (kind) => hasTag(kind, 'pause'));
  const kills = where(ofNodes, (kind) => hasTag(kind, 'stops'));
  // Only some power losses keep a part of what was not flushed, so they come more often.
  const powerLosses = kills.filter(([kind]) => kind?.family === 'disk');
  // With services, the code under test is mostly behind the node, and the test's own connections matter little.
  const share = ofServices.length > 0 ? 1 : 4;
  const short = (choices: readonly Choice[], weight: number, title = titleOf(choices)): Phase => ({
    title,
    choices: choices.flatMap(forEachService),
    weight: hasCases ? 0 : weight,
    load: prng.pick(['steady', 'bursts'] as const),
  });
  const inSeries = (title: string, choices: readonly Choice[], series: Series): Phase => ({
    title,
    choices,
    series,
    weight: 0,
    load: series.load,
  });
  const ownSeries = [...bySeries]
    .flatMap(([series, choices]) =>
      series === undefined ? [] : inSeries(titleOf(choices), choices.flatMap(alone), series),
    )
    .sort((one, other) => Number(isLasting(one)) - Number(isLasting(other)));
  const long = (title: string, choices: readonly Choice[], longMs: number): Phase => ({
    title,
    choices,
    longMs,
    weight: 0,
    load: 'light',
  });
  const ofFamily = (...families: FaultKind['family'][]): Choice[] =>
    where(ofNodes, (kind) => !hasTag(kind, 'stops') && families.includes(kind.family));
  const cuts = ofNodes.filter(
    ([kind]) => mayTalk && hasTag(kind, 'two-sided') && !hasTag(kind, 'own-target'),
  );
  // Nodes with services seldom talk to each other.
  const isReplicated = ofServices.length === 0;
  const mostMs = isReplicated && cuts.length > 0 ? 20_000 : 24_000;
  const outageMs = Math.min(prng.int(16_000, mostMs), prng.int(16_000, mostMs));
  const outage = outageOf(ofServices, cuts.length > 0 && kills.length > 0 ? kills : ofNodes, prng);
  const longSilences = silences.filter(([kind]) => hasTag(kind, 'slow-steps')).slice(0, 1);
  // A long fault takes the first service of its choice.
  const shortSilences = silences.flatMap((one) =>
    longSilences.includes(one) ? alone(one).slice(1) : [one],
  );
  const delays = inManner('delays');
  // Only the writes to a database are known, and only a database refuses.
  const hasDatabase = kinds.some((kind) => hasTag(kind, 'refuses'));
  const plainKills = ofNodes.filter(([kind]) => hasDatabase && kind?.name === 'kill');
  const phases: Phase[] = [
    { ...long('a long outage', [outage], outageMs), isOutage: true },
    {
      ...inSeries('kills after a rare write', plainKills, KILLS_AFTER_WRITES),
      followsWrites: true,
    },
    ...ownSeries,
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
      pick: 'primary',
      ...(!isReplicated && { isExtra: true }),
    },
    long('late replies', delays, LATE_MS),
    inSeries('late replies', delays.flatMap(alone).slice(1), LATE_REPLIES),
    ...inManner('refuses').map((choice) => short([choice], 2)),
    long(`a long ${titleOf(longSilences)}`, longSilences, 11_000),
    short([...inManner(undefined), ...shortSilences], 3),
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
  (kind.service !== undefined &&
    (mannerOf(kind) !== undefined ||
      occasionOf(kind) === 'phases' ||
      kind.series !== undefined ||
      !hasTag(kind, 'slow-steps')));

/** Groups the faults of services by the rest of their names. */
export function groupsOf(kinds: readonly FaultKind[]): readonly Choice[] {
  const groups = new Map<string, Choice>();
  for (const kind of kinds) {
    const key = ownNameOf(kind);
    groups.set(key, [...(groups.get(key) ?? []), kind]);
  }
  return [...groups.values()];
}

/** Gives each service its own turn. The others stand in for it if it has no traffic. */
const forEachService = (choice: Choice): readonly Choice[] =>
  choice.map((_, index) => [...choice.slice(index), ...choice.slice(0, index)]);

/** Gives each service its own turn, which is left out if it has no traffic. */
const alone = (choice: Choice): readonly Choice[] => choice.map((kind) => [kind]);

const titleOf = (choices: readonly Choice[]): string =>
  choices.map((kinds) => kinds.map(({ name }) => name).join(', ')).join(', ');

function inPairs(choices: readonly Choice[], isSplit: boolean): (readonly Choice[])[] {
  if (!isSplit) return [choices];
  return choices.flatMap((_, index) => (index % 2 === 0 ? [choices.slice(index, index + 2)] : []));
}

/** Each service is stopped if it may be, and otherwise silenced. Without services, one node is taken away from the others. */
function outageOf(ofServices: readonly Choice[], ofNodes: readonly Choice[], prng: Prng): Choice {
  const kinds = prng.shuffle(ofServices.flat());
  const ofEach = [...new Set(kinds.map(({ service }) => service))].flatMap((name) => {
    // A power loss does not count if the service has written nothing.
    const own = kinds.filter((kind) => kind.service === name && !hasCondition(kind, 'setting'));
    const silencing = own.filter((kind) => hasTag(kind, 'silences'));
    const silence = silencing.find((kind) => hasTag(kind, 'deposes')) ?? silencing.slice(0, 1);
    const stop = own.find((kind) => hasTag(kind, 'stops'));
    if (stop === undefined) return silence;
    return hasTag(stop, 'needs-files') ? [stop, silence].flat() : stop;
  });
  if (ofEach.length > 0) return ofEach;
  const able = ofNodes
    .flat()
    .filter((kind) => kind.isolating && !hasTag(kind, 'own-target') && !hasTag(kind, 'silences'));
  return prng.shuffle(able).slice(0, 1);
}
