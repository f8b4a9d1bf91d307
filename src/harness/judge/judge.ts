/** Judges a recording. The verdict is the worst of all findings. */

import { required } from '../../base/assert.ts';
import { counted, formatCount } from '../../base/counted.ts';
import { type NodeWord, nodeWordOf } from '../../base/node-word.ts';
import { shortened } from '../../base/plain-text.ts';
import type { Checker } from '../../checker/checker.ts';
import { checkSafely } from '../../checker/compose.ts';
import { violationsIn } from '../../checker/findings.ts';
import type { HistoryEntry } from '../../checker/history.ts';
import { promiseOfCheck } from '../../checker/promises.ts';
import { withProperties } from '../../checker/properties.ts';
import { sentenceCase } from '../../checker/report.ts';
import { type CheckResult, verdicts } from '../../checker/verdict.ts';
import { withShortMessage } from '../../checker/wording.ts';
import { factsOf } from '../facts/facts.ts';
import { OWN_CLUSTER } from '../facts/needs.ts';
import { overlaps, spanOf } from '../facts/spans.ts';
import { PROGRAM_FAILED, unknownOutcomeOf } from '../history/outcome.ts';
import { speaksHttp } from '../interfaces/client-driver.ts';
import type { Evidence } from '../interfaces/evidence.ts';
import { isInContainers } from '../interfaces/nodes.ts';
import { observerOf, systemCauses, systemCheckers } from '../interfaces/observer.ts';
import type { FaultRecord, Goal, Verdict } from '../interfaces/result.ts';
import { hasCounted } from '../interfaces/result.ts';
import { asWorkload, type Runnable } from '../interfaces/runnable.ts';
import type { ServiceEnd } from '../interfaces/running-service.ts';
import { mayBeMisdescribed } from '../interfaces/system.ts';
import type { Workload } from '../interfaces/workload.ts';
import { SERVICE_START_MS } from '../nemesis/own-steps.ts';
import type { Plan } from '../plan/plan.ts';
import type { Recording } from '../recording/recording.ts';
import { checkAnswers } from './answers.ts';
import { assertions, unreachedAssertions } from './assertions.ts';
import { checkAvailability, checkServersLived, crashAdvice, excusedExits } from './availability.ts';
import { atomicAdvice, coverageNotes, coverageText, failedCaseOf } from './cases.ts';
import { diskNotes } from './disk-notes.ts';
import { faultNotes } from './fault-notes.ts';
import { violationReasons } from './finding-text.ts';
import { goalsOf } from './goals.ts';
import { lockstepChecker } from './lockstep.ts';
import { nodeProgress, unservedNotes } from './node-progress.ts';
import { searchChecker } from './search.ts';
import { serverErrors } from './server-errors.ts';
import { uncheckedLeaders } from './single-leader.ts';
import { stallReasons, unlessStalled } from './stalls.ts';
import { unlessUnsettled } from './unsettled.ts';
import { lateWorkAdvice, watchNotes } from './watch-notes.ts';
import { mayBeMisconfigured } from './workload-mistakes.ts';

export interface Judgement {
  readonly verdict: Verdict;
  readonly sentence: string;
  readonly reasons: readonly string[];
  readonly checks: readonly CheckResult[];
  /** The checkers that lacked their evidence, each with the reason. Absent if there are none. */
  readonly notJudged?: Readonly<Record<string, string>>;
  readonly goals: readonly Goal[];
  readonly faults: readonly FaultRecord[];
  readonly evidence: Evidence;
  readonly checkMs: Readonly<Record<string, number>>;
}

/** The input of the harness's own checkers. They run for every system. */
interface Run {
  readonly plan: Plan;
  readonly workload: Runnable;
  readonly recording: Recording;
  readonly evidence: Evidence;
}

interface ClientRun extends Run {
  readonly workload: Workload;
}

const answers: Checker<ClientRun> = {
  name: 'answers',
  promise: 'after the faults end, every client gets responses to every kind of operation',
  layer: 'progress',
  check: ({ plan, workload, recording, evidence }) => {
    const { missing } = plan.final;
    const cutOff = plan.clients.filter(({ node }) => node !== undefined && node === missing);
    const ids = cutOff.map(({ id }) => id);
    return checkAnswers(workload, evidence, plan.knobs.sessionTimeoutMs, ids).map((result) =>
      unlessStalled(result, plan, recording),
    );
  },
};
const serversLived: Checker<Run> = {
  name: 'servers-lived',
  promise: 'no node exits unless it is killed',
  layer: 'protocol',
  needs: [OWN_CLUSTER],
  check: ({ plan, recording, workload }) => [
    checkServersLived(recording, nodeWordOf(plan), workload.system.faults),
  ],
};
const lives: readonly Checker<Run>[] = [
  serversLived,
  {
    name: 'availability',
    promise: 'all nodes serve at the start and after everything is healed',
    layer: 'progress',
    check({ plan, recording, workload, evidence }) {
      const result = unlessStalled(checkAvailability(recording), plan, recording);
      if (result.anomalies.length === 0) return [result];
      const summary = observerOf(workload.system, 'events')?.tooShortLimit(evidence);
      if (summary === undefined) return [result];
      return [{ ...result, verdict: 'not-exercised', summary, anomalies: [] }];
    },
  },
];

type CheckerInfo = Pick<Checker<never>, 'name' | 'promise' | 'needs'>;

/** All checkers that runs of these workloads report, without duplicates, in the order of the reports. */
export function checkersIn(workloads: Iterable<Runnable>): readonly CheckerInfo[] {
  const all = [...workloads];
  const withClients = all.flatMap((one) => asWorkload(one) ?? []);
  const systems = [...new Set(all.map(({ system }) => system))];
  const found = [
    ...systems.flatMap(systemCauses),
    ...withClients.flatMap(({ checkers }) => checkers),
    answers,
    ...(withClients.some(({ limits }) => limits?.progress) ? [nodeProgress] : []),
    ...(systems.some(speaksHttp) ? [serverErrors] : []),
    ...systems.flatMap(systemCheckers),
    ...lives,
  ];
  const byName = new Map<string, CheckerInfo>();
  for (const checker of found) if (!byName.has(checker.name)) byName.set(checker.name, checker);
  return [...byName.values()];
}

/** The history of a run that has ended at a mistake is too short to show others. */
function mistakesOf(recording: Recording, checkers: Workload['checkers']): readonly string[] {
  const [first] = factsOf(recording).notes('mistake');
  if (first !== undefined) return [first.value];
  return [...new Set(checkers.flatMap((checker) => checker.mistakesIn?.(recording.history) ?? []))];
}

/** `now`: wall milliseconds for the cost of each checker, given by the shell. */
export function judge(
  plan: Plan,
  workload: Runnable,
  recorded: Recording,
  now: () => number,
): Judgement {
  const word = nodeWordOf(plan);
  const { system } = workload;
  const faults = withOverlaps(recorded, workload);
  if (recorded.isInterrupted === true) return interrupted(plan, { ...recorded, faults });
  const { serviceEnds = [] } = recorded;
  const failed = serviceEnds.find(({ state }) => state === 'failed');
  if (failed !== undefined) return withoutService(plan, { ...recorded, faults }, failed);
  const starting = faults.find(({ isStillStarting }) => isStillStarting === true);
  if (starting !== undefined) return withLateService(plan, { ...recorded, faults }, starting);
  const ownCheckers = asWorkload(workload)?.checkers ?? [];
  const mistakes = mistakesOf(recorded, ownCheckers);
  // If servers ended by themselves, this is usually why no operation succeeded.
  const [exit] = mistakes.length === 0 ? [] : checkServersLived(recorded, word).anomalies;
  const exits = exit === undefined ? [] : [exit.message];
  const broken = brokenRules(recorded);
  const problems = [...recorded.problems, ...exits, ...mistakes, ...broken];
  const recording = { ...recorded, faults, problems };
  const { history, events, sessions, wires, files } = recording;
  const seen: Evidence = {
    plan,
    isSimulated: recording.isSimulated,
    isInContainers: isInContainers(system),
    maxLagMs: recording.maxLagMs,
    stalls: recording.stalls,
    history,
    events,
    faults,
    logRecords: recording.logRecords,
    wholeOutput: recording.wholeOutput,
    ...(sessions === undefined ? {} : { sessions }),
    ...(wires === undefined ? {} : { wires }),
  };
  const evidence = observerOf(system, 'files')?.examine(seen, files) ?? seen;
  const checkMs: Record<string, number> = {};
  const checks: CheckResult[] = [];
  const notJudged: Record<string, string> = {};
  const run = <About>(checkers: readonly Checker<About>[], about: About): void => {
    for (const checker of checkers) {
      const { name, promise, property, layer = 'application', needs = [] } = checker;
      const lacking = needs.find((need) => !need.isMetBy(about));
      if (lacking !== undefined) {
        notJudged[name] = `needs ${lacking.description}`;
        continue;
      }
      const startMs = now();
      const needed = needs.length === 0 ? {} : { needs: needs.map((need) => need.name) };
      const declared = property === undefined ? {} : { property };
      const results = checkSafely(name, (known) => checker.check(known), about);
      checks.push(
        ...withProperties(results, system.traits?.properties).map((result) => ({
          ...declared,
          ...withShortTexts(result),
          // A function of a test file may return the results of any checkers.
          promise: (result.checker === name ? undefined : promiseOfCheck(result)) ?? promise,
          layer,
          ...needed,
        })),
      );
      if (results.length > 0) checkMs[name] = Math.round(now() - startMs);
    }
  };
  const about: Run = { plan, workload, recording, evidence };
  const ofClients = workload.kind === undefined ? { ...about, workload } : undefined;
  const isReached = recording.workloadNs[1] > 0;
  // Where the description of the system, the workload or the history is wrong, findings say nothing about the system.
  const isSound =
    mistakes.length + broken.length === 0 &&
    (isReached || !mayBeMisconfigured(plan, system)) &&
    (!mayBeMisdescribed(system) || !recorded.history.some(hasBrokenProgram));
  // A program's own assertion holds also where the description of its system is wrong.
  run([assertions], evidence);
  if (isSound && isReached) {
    run(systemCauses(system), evidence);
    const before = checks.length;
    run(ownCheckers, evidence);
    checks.push(...checks.splice(before).map((result) => unlessUnsettled(result, evidence)));
    if (ofClients !== undefined) {
      // A stuck node explains the missing answers, and its finding names the fault.
      if (factsOf(evidence).notes('stuck').length === 0) run([answers], ofClients);
      run([nodeProgress], ofClients);
      run([serverErrors], ofClients);
    }
    run(systemCheckers(system), evidence);
  }
  if (isSound && workload.kind !== 'search')
    run(ofClients === undefined ? [serversLived] : lives, about);
  const goals = broken.length === 0 ? goalsOf(workload, recording, evidence) : [];
  const found = findings(recording, checks, goals, system.nodes.clock.kind === 'asked', word);
  const stall = stallReasons(recording, workload, found.get('not-exercised')?.[0]);
  found.get('unknown')?.push(...stall.unknown);
  const unseen = serviceEnds.filter(({ state }) => state === 'unseen');
  found.get('not-exercised')?.push(...unseen.map(({ text }) => text));
  const [verdict, reasons] = decide(found);
  // If a query has seen no write at all, the data that never existed is the likelier cause.
  if (unseen[0] !== undefined && verdict === 'violation' && hasOnlyTotalLosses(checks))
    return withoutService(plan, { ...recorded, faults }, unseen[0]);
  const down = serviceEnds.find(({ state }) => state === 'restarting');
  if (down !== undefined && verdict !== 'pass')
    return withoutService(plan, { ...recorded, faults }, down);
  // What a run did not reach says nothing about a violation, or about a mistake that ended it before its first fault.
  const hasNotBegun = verdict === 'harness-error' && faults.length === 0 && plan.faults.length > 0;
  if (verdict === 'violation' || hasNotBegun) found.delete('not-exercised');
  const uncounted =
    verdict === 'pass'
      ? [
          ...coverageNotes(evidence),
          ...faultNotes(evidence, workload),
          ...(ofClients === undefined ? [] : unservedNotes(ofClients)),
          ...(ofClients === undefined ? [] : watchNotes(ofClients.workload, recording)),
          ...uncheckedLeaders(system, plan.cluster.nodes),
          ...unreachedAssertions(goals),
        ]
      : [];
  const advice =
    verdict === 'violation' && ofClients !== undefined
      ? [
          ...atomicAdvice(evidence),
          ...lateWorkAdvice(ofClients.workload, recording, checks),
          ...crashAdvice(system, recording),
        ]
      : [];
  const isUnexplained = verdict === 'violation' && failedCaseOf(checks, recording) === undefined;
  const all = [
    ...found.values(),
    uncounted,
    stall.notes,
    diskNotes(recording, word),
    excusedExits(recording),
  ].flat();
  return {
    verdict,
    sentence: sentenceOf(verdict, reasons, checks, recording),
    // The end of a service may be the cause, so it follows the first finding.
    reasons: all.toSpliced(
      verdict === 'violation' ? 3 : 1,
      0,
      ...advice,
      ...serviceEnds
        .filter(({ state }) => state !== 'premise' || verdict === 'pass')
        .filter(({ state }) => state !== 'unseen' || verdict === 'violation')
        .filter((end) => end.state !== 'hint' || (isUnexplained && mayExplain(end, checks)))
        .map(({ text }) => text),
    ),
    checks,
    ...(Object.keys(notJudged).length === 0 ? {} : { notJudged }),
    goals,
    faults,
    evidence,
    checkMs,
  };
}

const hasOnlyTotalLosses = (checks: readonly CheckResult[]): boolean =>
  violationsIn(checks).every(({ check: { loss } }) => loss && loss.lost === loss.acknowledged);

function mayExplain({ sinceNs = 0 }: ServiceEnd, checks: readonly CheckResult[]): boolean {
  return violationsIn(checks).some(({ anomaly }) => (anomaly?.time ?? Infinity) >= sinceNs);
}

export const INTERRUPTED = 'The run was interrupted before it finished.';

/** No checker runs: without the heal and the final reads, a write that is only late would look lost. */
function interrupted(plan: Plan, recording: Recording): Judgement {
  const { isSimulated, history, events, faults, problems } = recording;
  return {
    verdict: 'unknown',
    sentence: INTERRUPTED,
    reasons: ['it was interrupted', ...problems],
    checks: [],
    goals: [],
    faults,
    evidence: { plan, isSimulated, history, events, faults },
    checkMs: {},
  };
}

/** No checker counts: the nodes would be blamed for a service that they need. */
function withoutService(plan: Plan, recording: Recording, { text }: ServiceEnd): Judgement {
  const ends = (recording.serviceEnds ?? []).map((end) => end.text);
  const exits = recording.exits.map(({ node, reason }) => `node ${node} exited too: ${reason}`);
  const problems = recording.problems.filter((problem) => !ends.includes(problem));
  return {
    ...interrupted(plan, recording),
    verdict: 'harness-error',
    sentence: sentenceOf('harness-error', [text], [], recording),
    reasons: [...new Set([text, ...ends]), ...exits, ...problems],
  };
}

/** No checker counts, as without that service. But it has not failed, and might have served a moment later. */
function withLateService(plan: Plan, recording: Recording, { id, kind }: FaultRecord): Judgement {
  const text = `the service was still starting ${SERVICE_START_MS / 1000} s after fault ${id} (${kind}): read its log, or run again on a less busy machine`;
  const sentence = sentenceOf('unknown', [text], [], recording);
  return { ...interrupted(plan, recording), sentence, reasons: [text] };
}

/** Returns the faults, each with the operations that were under way or invoked while it held. */
function withOverlaps(recording: Recording, workload: Runnable): readonly FaultRecord[] {
  const partOf = asWorkload(workload)?.clients?.partOf;
  const { operations, timeline } = factsOf(recording);
  return recording.faults.map((record) => {
    const held = timeline.faults.find(({ id }) => id === record.id)?.held;
    if (held === undefined) return record;
    const met = operations.filter((operation) => overlaps(held, spanOf(operation)));
    const parts = partOf && {
      overlappedParts: [...new Set(met.map(({ invoke }) => partOf(invoke)))],
    };
    return { ...record, overlappedOperations: met.length, ...parts };
  });
}

/** Messages quote values of any size. The history has them whole. */
function withShortTexts(result: CheckResult): CheckResult {
  const anomalies = result.anomalies.map(withShortMessage);
  return { ...result, summary: shortened(String(result.summary)), anomalies };
}

/** The harness writes the history. If that breaks its own rules, nothing can be judged. */
function brokenRules(recording: Recording): readonly string[] {
  const { historyError } = factsOf(recording);
  if (historyError === undefined) return [];
  return [`the harness recorded a broken history (${historyError.message}); please report it`];
}

const hasBrokenProgram = (entry: HistoryEntry): boolean =>
  unknownOutcomeOf(entry) === PROGRAM_FAILED;

type BadVerdict = Exclude<Verdict, 'pass'>;
const kinds = verdicts.filter((verdict) => verdict !== 'pass');

const FAKETIME_HINT =
  '. libfaketime moves the clock, and Go programs and static programs ignore it: remove `clock` from such a system';

/** `isFaked`: libfaketime moves the clocks of the nodes. */
function findings(
  recording: Recording,
  checks: readonly CheckResult[],
  goals: readonly Goal[],
  isFaked: boolean,
  word: NodeWord,
): Map<BadVerdict, string[]> {
  const found = new Map<BadVerdict, string[]>(kinds.map((kind) => [kind, []]));
  const add = (kind: BadVerdict, reason: string): void => {
    required(found.get(kind), `the list of the verdict ${kind}`).push(shortened(reason));
  };
  for (const reason of violationReasons(violationsIn(checks), recording, word))
    add('violation', reason);
  for (const { checker, verdict, summary, isMistake } of checks) {
    if (verdict === 'pass' || verdict === 'violation') continue;
    add(isMistake === true ? 'harness-error' : verdict, `${checker}: ${summary}`);
  }
  for (const problem of recording.problems) add('harness-error', problem);
  for (const { value } of found.get('violation')?.length ? [] : factsOf(recording).notes('decided'))
    add(
      'unknown',
      `the run was stopped early for a violation that the final checks did not confirm: ${value}`,
    );
  for (const fault of recording.faults) {
    const name = `fault ${fault.id} (${fault.kind})`;
    if (fault.applied !== undefined && fault.verified === undefined && fault.isMissed !== true) {
      const { effects } =
        factsOf(recording).timeline.faults.find(({ id }) => id === fault.id) ?? {};
      const hint = isFaked && effects?.includes('clock') === true ? FAKETIME_HINT : '';
      add('harness-error', `${name} could not be verified: ${fault.evidence}${hint}`);
    } else if (fault.healed !== undefined && fault.healVerified === undefined) {
      add('harness-error', `the heal of ${name} could not be verified: ${fault.evidence}`);
    } else if (fault.applied === undefined) {
      add('not-exercised', `${name} was not applied: ${fault.evidence}`);
    }
  }
  for (const goal of goals) {
    if (!goal.isOwed || goal.count > 0) continue;
    const detail = goal.detail === undefined ? '' : ` (${goal.detail})`;
    add('not-exercised', `never reached: ${goal.name}${detail}`);
  }
  return found;
}

function decide(
  found: ReadonlyMap<BadVerdict, readonly string[]>,
): readonly [Verdict, readonly string[]] {
  for (const kind of kinds) {
    const reasons = found.get(kind) ?? [];
    if (reasons.length > 0) return [kind, reasons];
  }
  return ['pass', []];
}

/** Names the successful operations if most failed: only they are evidence. */
export function operationsText(count: number, succeeded: number): string {
  return `${counted(count, 'operation')}${succeeded * 2 < count ? ` (${formatCount(succeeded)} succeeded)` : ''}`;
}

function sentenceOf(
  verdict: Verdict,
  reasons: readonly string[],
  checks: readonly CheckResult[],
  { history, faults }: Recording,
): string {
  const first = (): string => required(reasons[0], `the reason for the verdict ${verdict}`);
  switch (verdict) {
    case 'pass': {
      const driven = checks.find(({ checker }) =>
        [lockstepChecker.name, searchChecker.name].includes(checker),
      );
      if (driven !== undefined) return `${sentenceCase(driven.summary)}.`;
      const entries = history.filter(({ process }) => process !== 'nemesis');
      const count = entries.filter(({ type }) => type === 'invoke').length;
      const succeeded = entries.filter(({ type }) => type === 'ok').length;
      const verified = faults.filter(hasCounted);
      const failovers = faults.filter(({ newLeader }) => newLeader !== undefined).length;
      const cases = coverageText({ history });
      return (
        `${counted(checks.length, 'check')}, 0 violations; ${cases === undefined ? '' : `${cases}; `}` +
        `${operationsText(count, succeeded)}, ${counted(verified.length, 'fault')} verified` +
        (failovers === 0 ? '.' : `, ${failovers} with a failover.`)
      );
    }
    case 'violation':
      return first();
    case 'harness-error':
      return `The run proves nothing: ${first()}`;
    case 'not-exercised':
      return `The run did not test what it should: ${first()}`;
    case 'unknown':
      return `Undecided: ${first()}`;
  }
}
