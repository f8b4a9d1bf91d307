/**
 * The verdicts on CP behaviour, split brain, and the tolerance of even ensembles. A claim passes only if its situation arose
 * in every world that was asked for, in runs that could be judged.
 */

import { counted, formatCount } from '../../base/counted.ts';
import type { Property } from '../../base/properties.ts';
import { propertyOfCheck } from '../../checker/properties.ts';
import { sentenceCase } from '../../checker/report.ts';
import type { CheckResult, Verdict } from '../../checker/verdict.ts';
import { plainName } from '../../harness/define/combine-workloads.ts';
import type { Claim, RunResult } from '../../harness/interfaces/result.ts';
import type {
  ToleranceJudgement,
  ToleranceTable,
} from '../../harness/tolerance/judge-tolerance.ts';
import type { Measure } from './checkers/measures.ts';

export const SIMULATED_SIZES = [3, 4, 5, 6] as const;
/** The sizes of the real ensembles. The short job simulates its models' plans and patterns only for these sizes. */
export const REAL_SIZES = [3, 4] as const;

export interface ClaimEvidence {
  readonly results: readonly RunResult[];
  readonly worlds: readonly string[];
  readonly tolerance?: ToleranceJudgement;
  /** True if the simulation only has to observe the sizes that real servers have. */
  readonly isShort?: boolean;
}

type Finding = Pick<Claim, 'verdict' | 'sentence'>;

/** A claim that the checkers of runs decide. */
interface RunClaim {
  /** A violation of any of these refutes it. */
  readonly checkers: readonly string[];
  /** If given, only the anomalies that break this property do. */
  readonly property?: Property;
  /** So does an anomaly of this kind under a pattern of the quorum model. */
  readonly anomaly: string;
  /** The counts that must not be zero, each with the words for its absence. */
  readonly needs: Readonly<Partial<Record<Measure, string>>>;
  evidence(sum: (measure: Measure) => number): string;
  /** The share of real servers, where a simulation ran too. */
  share(sum: (measure: Measure) => number): string;
}

const cp: RunClaim = {
  checkers: [
    'minority-writes',
    'linearizability',
    'counter-bounds',
    'final-reads',
    'durability',
    'durability-events',
    'durable-reports',
    'tap-clients',
    'log-agreement',
    'applied-agreement',
    'tree-agreement',
    'session-writes',
    'zookeeper-writes',
    'zookeeper-replies',
    'zookeeper-multi',
    'zookeeper-order',
    'zookeeper-own-writes',
    'zookeeper-reads',
    'zookeeper-sync',
    'zookeeper-value-order',
    'timely-service',
    'who-served',
    'one-leader-per-epoch',
    'one-transaction-per-zxid',
    'lonely-leaders',
  ],
  anomaly: 'served-without-quorum',
  needs: {
    linearizable: 'no operation was checked for linearizability',
    minorityWrites: 'no write was sent to a minority that was cut off',
    majorityAcks: 'no majority acknowledged a write during a partition',
  },
  evidence: (sum) =>
    `${counted(sum('linearizable'), 'checked operation')} were linearizable. In partitions, sides without a quorum acknowledged ` +
    `${formatCount(sum('minorityAcks'))} of ${counted(sum('minorityWrites'), 'write')}, and quorums acknowledged ${formatCount(sum('majorityAcks'))}. ` +
    `ZooKeeper allows stale reads, and ${formatCount(sum('staleReads'))} of ${formatCount(sum('reads'))} were stale`,
  share: (sum) =>
    `${counted(sum('linearizable'), 'operation')}, ${formatCount(sum('minorityAcks'))} of ${counted(sum('minorityWrites'), 'write')}`,
};

const noSplitBrain: RunClaim = {
  checkers: ['one-leader-per-epoch', 'lonely-leaders'],
  property: 'Split brain',
  anomaly: 'two-groups-served',
  needs: {
    leaderChanges: 'the leader never changed',
    evenSplits: 'no ensemble was split evenly for as long as an election',
  },
  evidence: (sum) =>
    `Each of ${counted(sum('epochs'), 'epoch')} had one leader, which a quorum had elected. ` +
    `The runs had ${counted(sum('leaderChanges'), 'change')} of leader and ${counted(sum('evenSplits'), 'even split')}`,
  share: (sum) =>
    `${formatCount(sum('leaderChanges'))} of the changes, ${formatCount(sum('evenSplits'))} of the splits`,
};

export function judgeClaims(evidence: ClaimEvidence): Claim[] {
  return [
    { id: 'cp', title: 'CP', ...judgeRuns(cp, evidence) },
    { id: 'no-split-brain', title: 'No split brain', ...judgeRuns(noSplitBrain, evidence) },
    { id: 'quorum-tolerance', title: '2n−1 ≡ 2n', ...judgeEvenSizes(evidence) },
  ];
}

const places: Readonly<Record<string, string>> = {
  process: 'on real processes',
  namespace: 'in network namespaces',
  container: 'in containers',
};

export const placeOf = (world: string): string => places[world] ?? `in ${world}`;

function judgeRuns(claim: RunClaim, evidence: ClaimEvidence): Finding {
  const { results, worlds } = evidence;
  const found = adverse(claim, 'violation', evidence) ?? adverse(claim, 'unknown', evidence);
  if (found !== undefined) return found;
  const sound = results.filter(({ verdict }) => verdict === 'pass' || verdict === 'not-exercised');
  const sum = (measure: Measure, among: readonly string[]): number =>
    sound
      .filter(({ world }) => among.includes(world))
      .reduce((all, { measures }) => all + (measures?.[measure] ?? 0), 0);
  const failed = results.length - sound.length;
  const scope =
    failed === 0
      ? ''
      : `Without the ${formatCount(failed)} of ${counted(results.length, 'run')} that failed in another way or are undecided: `;
  const gaps = Object.entries(claim.needs).flatMap(([measure, text]) => {
    const lacking = worlds.filter((world) => sum(measure as Measure, [world]) === 0);
    return lacking.length === 0 ? [] : [`${text} ${lacking.map(placeOf).join(' or ')}`];
  });
  if (gaps.length > 0) {
    return { verdict: 'not-exercised', sentence: sentenceCase(`${scope}${gaps.join('; ')}.`) };
  }
  const countIn =
    (among: readonly string[]) =>
    (measure: Measure): number =>
      sum(measure, among);
  const real = worlds.filter((world) => world !== 'simulation');
  const where =
    worlds.length === 1
      ? `all ${worlds.map(placeOf).join('')}`
      : `${real.map(placeOf).join(' and ')}: ${claim.share(countIn(real))}`;
  return { verdict: 'pass', sentence: `${scope}${claim.evidence(countIn(worlds))} (${where}).` };
}

/** Returns the first finding with this verdict, and names every world that has one. */
function adverse(
  { checkers, property, anomaly }: RunClaim,
  verdict: Verdict,
  { results, tolerance }: ClaimEvidence,
): Finding | undefined {
  const ofRuns = checkers.flatMap((name) =>
    results.flatMap(({ checks, world, seed }) =>
      checks
        .filter((check) => check.verdict === verdict && plainName(check.checker) === name)
        .flatMap((check) => evidenceIn(check, property) ?? [])
        .map((text) => ({ world, text: `${text} (${world}, seed ${seed})` })),
    ),
  );
  const ofPatterns = (tolerance?.checks ?? []).flatMap((check) =>
    check.anomalies
      .filter(({ kind }) => check.verdict === verdict && kind === anomaly)
      .map(({ message }) => ({ world: worldOf(check), text: message })),
  );
  const all = [...ofRuns, ...ofPatterns];
  if (all[0] === undefined) return undefined;
  const worlds = all.map(({ world }) => world);
  return { verdict, sentence: `${sentenceCase(all[0].text)}. ${seenIn(worlds)}` };
}

/** Undefined if the check is violated, but by no anomaly that breaks the property. */
function evidenceIn(check: CheckResult, property: Property | undefined): string | undefined {
  const { verdict, anomalies, summary } = check;
  if (verdict !== 'violation' || property === undefined) return anomalies[0]?.message ?? summary;
  return anomalies.find((anomaly) => propertyOfCheck(check, anomaly) === property)?.message;
}

const worldOf = ({ checker }: CheckResult): string => checker.replace('tolerance-', '');

const seenIn = (worlds: readonly string[]): string =>
  `Seen ${[...new Set(worlds)].map(placeOf).join(' and ')}.`;

function judgeEvenSizes({ tolerance, worlds, isShort }: ClaimEvidence): Finding {
  if (tolerance?.verdict === 'violation') {
    const seen = tolerance.checks.filter(({ verdict }) => verdict === 'violation').map(worldOf);
    if (seen.length === 0)
      return { verdict: 'unknown', sentence: `A run failed in another way. ${tolerance.sentence}` };
    return { verdict: 'violation', sentence: `${tolerance.sentence}. ${seenIn(seen)}` };
  }
  if (tolerance?.verdict === 'harness-error' || tolerance?.verdict === 'unknown') {
    return { verdict: tolerance.verdict, sentence: tolerance.sentence };
  }
  const sizesOf = (world: string): readonly number[] =>
    world === 'simulation' && isShort !== true ? SIMULATED_SIZES : REAL_SIZES;
  const limitsOf = (source: string, sizes = sizesOf(source)): (number | undefined)[] => {
    const table = tolerance?.tables.find((one) => one.source === source);
    return sizes.map((size) => limitOf(table, size));
  };
  const lacking = worlds.filter((world) => limitsOf(world).includes(undefined));
  if (lacking.length > 0) {
    const where = sentenceCase(lacking.map(placeOf).join(' and '));
    const sentence = `${where}, odd and even ensembles were not crashed until they stopped serving.`;
    return { verdict: 'not-exercised', sentence };
  }
  const sizes = [...new Set(worlds.flatMap(sizesOf))].sort((a, b) => a - b);
  const words = (source: string, own = sizesOf(source)): string => {
    const limits = limitsOf(source, own);
    const groups = [...new Set(limits)].map((limit = 0) => {
      const alike = own.filter((_, index) => limits[index] === limit);
      return `${alike.join(' and ')} servers ${alike.length === 2 ? 'both ' : ''}tolerate ${counted(limit, 'crash', 'crashes')}`;
    });
    return groups.join(', and ');
  };
  const predicted = words('model', sizes);
  const observed = worlds.map((world) => {
    if (words(world) !== words('model', sizesOf(world)))
      return `${placeOf(world)}, ${words(world)}`;
    const own =
      sizesOf(world).length < sizes.length ? ` for ${sizesOf(world).join(' and ')} servers` : '';
    return `the runs ${placeOf(world)} show the same${own}`;
  });
  // The sizes come in pairs of 2n−1 and 2n. Agreement with the model alone does not make a pair equal.
  const areEqual = worlds.every((world) =>
    limitsOf(world).every((limit, index, all) => index % 2 === 0 || limit === all[index - 1]),
  );
  return {
    verdict: areEqual ? 'pass' : 'violation',
    sentence: `The model predicts that ${predicted}. ${sentenceCase(observed.join(', and '))}.`,
  };
}

/** The number of tolerated crashes is known only if one more crash was seen to end the service. */
function limitOf(table: ToleranceTable | undefined, size: number): number | undefined {
  const crashed = table?.tolerates.find((row) => row.size === size)?.crashed ?? undefined;
  const next = table?.cells.find((cell) => cell.size === size && cell.crashed - 1 === crashed);
  return next?.outcome === 'refused' ? crashed : undefined;
}
