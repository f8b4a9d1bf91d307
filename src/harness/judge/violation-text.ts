/**
 * Explains a violation: the broken property with its earliest evidence, the faults of that time, what clients saw, and the other
 * findings. The result of a run and its report use the same sentences.
 */

import { counted, formatCount } from '../../base/counted.ts';
import { nodeWord } from '../../base/node-word.ts';
import { properties } from '../../base/properties.ts';
import {
  clientOf,
  type Finding,
  formatTime,
  type HistoryEntry,
  isAboutWrite,
  type Operation,
  relationOf,
  sentenceCase,
} from '../../checker/doors/results.ts';
import { isAnswered } from '../facts/answered.ts';
import { factsOf } from '../facts/facts.ts';
import type { Fault } from '../facts/faults.ts';
import { overlaps } from '../facts/spans.ts';
import type { FaultRecord } from '../interfaces/result.ts';
import type { Case } from '../interfaces/search.ts';
import {
  amountOfLoss,
  faultName,
  faultsNear,
  lossExample,
  lossHeadline,
  spreadOfLoss,
  timesOfLoss,
} from './losses.ts';
import { valueWords } from './value-words.ts';
import { errorsIn } from './workload-mistakes.ts';

const LAST_STEPS = 3;

interface Run {
  readonly history: readonly HistoryEntry[];
  readonly faults: readonly FaultRecord[];
}

/** The part of a run in which a finding showed. */
export interface Scene {
  /** From the first operation that the finding mentions to the moment at which it showed; nanoseconds. */
  readonly from: number;
  readonly to: number;
  /** The operations that the finding mentions, in the order of their invocation. */
  readonly operations: readonly Operation[];
  /** The faults that were applied and not yet healed between `from` and `to`. For a loss: those near its last write. */
  readonly faults: readonly Fault[];
}

/**
 * `time` is the moment at which the finding showed. The scene of a lost write ends there, long before its read. So does that of a
 * repeated one, if a fault met its call.
 */
export function sceneOf(finding: Finding, run: Run, time: number): Scene {
  const { check } = finding;
  const operations = operationsOf(finding, run);
  const all = factsOf(run).timeline.faults;
  const from = Math.min(time, ...operations.map(({ invoke }) => invoke.time));
  const isMet = all.some(({ held }) => overlaps(held, { from, until: time }));
  const endsAtWrite = isAboutWrite(finding) && (isMet || check.loss !== undefined);
  const ends = endsAtWrite ? [] : operations.map((one) => one.completion?.time ?? 0);
  const to = Math.max(time, ...ends);
  const lastLost = check.loss && timesOfLoss(check.loss, run.history).at(-1);
  const faults =
    lastLost === undefined
      ? all.filter(({ held }) => overlaps(held, { from, until: to }))
      : faultsNear(lastLost, all);
  return { from, to, operations, faults };
}

function operationsOf({ anomaly }: Finding, run: Run): readonly Operation[] {
  const mentioned = new Set(anomaly?.entries);
  return factsOf(run).operations.filter(
    ({ invoke, completion }) =>
      mentioned.has(invoke.index) || mentioned.has(completion?.index ?? -1),
  );
}

/** The first sentence of a violation, such as `Split brain: server 4 led epoch 1 …`. */
export function headlineOf(finding: Finding, { history, faults }: Run): string {
  return `${finding.property}: ${evidenceOf(finding, (loss) => lossHeadline(loss, history, faults))}`;
}

/** Only a headline relates a loss to the faults near it. Below it the cause is known, and those faults may be others. */
function evidenceOf({ check: { loss }, message }: Finding, describeLoss = amountOfLoss): string {
  // Stored messages of earlier releases may begin with these words, also if they are about one server.
  const text = message.replace(/^split brain: /, '');
  return loss === undefined ? text : `${describeLoss(loss)}. ${sentenceCase(lossExample(text))}`;
}

/** The headline, its circumstances, and the other findings. `findings` has the cause first. */
export function violationReasons(findings: readonly Finding[], run: Run): readonly string[] {
  const [cause, ...others] = findings;
  if (cause === undefined) return [];
  const symptom = symptomOf(findings);
  const lineOf = (other: Finding): string =>
    `${relationOf(other, cause)}: ${other.check.checker}: ${evidenceOf(other)}`;
  return [
    headlineOf(cause, run),
    ...circumstancesOf(findings, run),
    ...others.filter((other) => other !== symptom).map(lineOf),
  ];
}

function describeCase({ faults, story }: Case): string {
  const told =
    faults.length > 0
      ? `its faults: ${faults.join(' ')}`
      : `it had no fault, and these last steps: ${story.slice(-LAST_STEPS).join(' ') || 'none'}`;
  return told.replace(/\.$/, '');
}

/** Clauses about the cause, which comes first in `findings`: the faults of its time, what clients saw, and its checker. */
export function circumstancesOf(findings: readonly Finding[], run: Run): readonly string[] {
  const [cause] = findings;
  if (cause === undefined) return [];
  const { checker, promise } = cause.check;
  const time = cause.anomaly?.time ?? operationsOf(cause, run).at(-1)?.invoke.time;
  const found = `found by the checker ${checker}${promise === undefined ? '' : `, which checks that ${promise}`}${kindsText(cause)}`;
  const { program } = factsOf(run);
  if (program !== undefined)
    return [['the smallest program that fails:', ...program].join('\n'), found];
  const [searched] = factsOf(run).notes('search');
  if (searched !== undefined) return [describeCase(searched.value), found];
  const steps = factsOf(run).notes('step');
  if (steps.length === 0)
    return [
      describeFaults(cause, run, time),
      ...describeClients(cause, findings, run, time),
      found,
    ];
  const faults = steps.flatMap(({ value }, place) =>
    value.isInjected === true ? `${value.model} at step ${place + 1}` : [],
  );
  return [`the faults of the model until then: ${faults.join(', ') || 'none'}`, found];
}

/** The headline has only one kind of anomaly. */
function kindsText({ check: { kinds = {}, loss } }: Finding): string {
  const counts = Object.entries(kinds).map(([kind, count]) => {
    // One anomaly stands for all writes that a read lacks.
    const isLoss = loss !== undefined && isLossKind(kind);
    return `${formatCount(isLoss ? loss.lost : count)} × ${kind}`;
  });
  return counts.length < 2 ? '' : `; it found ${counts.join(', ')}`;
}

const isLossKind = (kind: string): boolean =>
  (properties['Acknowledged write lost'].kinds as readonly string[]).includes(kind);

const SAID_MAX = 3;

function describeFaults(cause: Finding, run: Run, time: number | undefined): string {
  const all = factsOf(run).timeline.faults;
  const { loss } = cause.check;
  if (loss !== undefined) return spreadOfLoss(timesOfLoss(loss, run.history), all);
  if (all.length === 0) return 'no fault was injected in this run';
  if (time === undefined)
    return `its time is not known; the run had ${counted(all.length, 'fault')}: ${faultList(all)}`;
  const { from, to, faults } = sceneOf(cause, run, time);
  const ended = all
    .filter((fault) => fault.held.until <= from && !faults.includes(fault))
    .sort((a, b) => a.held.until - b.held.until);
  if (faults.length + ended.length === 0) return `no fault had been injected by ${formatTime(to)}`;
  const [first, last] = [formatTime(from), formatTime(to)];
  const when = first === last ? `at ${last}` : `between ${first} and ${last}`;
  const count = faults.length === 1 ? 'one fault was' : `${faults.length} faults were`;
  const open = faults.length === 0 ? 'no fault was open' : `${count} open: ${faultList(faults)}`;
  // The mistake often comes with the recovery from a fault, while other faults have come and gone elsewhere.
  const own = ended.findLast(({ nodes }) =>
    nodes.some((one) => cause.anomaly?.nodes?.includes(one)),
  );
  const before = ended.filter((fault) => fault === own || ended.slice(-2).includes(fault));
  if (before.length === 0) return `${when} ${open}`;
  const which = before.length === 1 ? 'the last one before was' : 'before it came';
  return `${when} ${open}; ${which} ${faultList(before)}`;
}

function faultList(faults: readonly Fault[]): string {
  const named = faults.slice(-SAID_MAX).map((fault) => {
    const { applied, healed, verified } = fault;
    const until = healed === undefined ? 'never healed' : `to ${formatTime(healed)}`;
    const doubt = verified === undefined ? ', not verified' : '';
    const event = fault.branch === undefined ? '' : ` at ${fault.branch}`;
    return `${faultName(fault)}${event} (${formatTime(applied)} ${until}${doubt})`;
  });
  if (faults.length > SAID_MAX) named.push(counted(faults.length - SAID_MAX, 'earlier one'));
  const last = named.pop() as string;
  return named.length === 0 ? last : `${named.join(', ')} and ${last}`;
}

function isSeenByClients({ check: { layer = 'application', loss } }: Finding): boolean {
  return loss !== undefined || layer === 'contract' || layer === 'application';
}

/** The finding that shows the effect on clients, unless the cause shows that itself. */
function symptomOf(findings: readonly Finding[]): Finding | undefined {
  const seen = findings.filter(isSeenByClients);
  if (seen[0] === findings[0]) return undefined;
  return seen.find(({ check }) => check.loss !== undefined) ?? seen[0];
}

/** Errors of operations within this time after a finding may be its effect. */
const AFTERMATH_NS = 2e9;

function describeClients(
  cause: Finding,
  findings: readonly Finding[],
  run: Run,
  time: number | undefined,
): readonly string[] {
  const symptom = symptomOf(findings);
  if (symptom !== undefined) {
    const { property, check } = symptom;
    return [`clients saw it as “${property}” (${check.checker}): ${evidenceOf(symptom)}`];
  }
  const operations = operationsOf(cause, run);
  if (operations.length > 0) {
    const said = operations.slice(-SAID_MAX).map(operationText);
    const earlier = operations.length - said.length;
    const more = earlier === 0 ? '' : `, after ${counted(earlier, 'earlier operation')}`;
    return [`clients saw: ${said.join('; ')}${more}`];
  }
  if (!isSeenByClients(cause) && findings.every(({ check }) => check.layer !== 'progress'))
    return ['clients saw nothing wrong yet: no check of their answers failed'];
  if (time === undefined) return [];
  const ends = factsOf(run)
    .operations.flatMap(({ completion }) => completion ?? [])
    .filter((entry) => time <= entry.time && entry.time < time + AFTERMATH_NS);
  if (ends.length === 0) return [];
  const errors = errorsIn(ends.filter((entry) => !isAnswered(entry)));
  const seen = errors === '' ? 'got an answer to every request' : `saw these errors: ${errors}`;
  return [`in the next ${AFTERMATH_NS / 1e9} s clients ${seen}`];
}

const ELEMENTS_SAID_MAX = 20;

function operationText({ invoke, completion }: Operation): string {
  const [asked, got] = [invoke.value, completion?.value].map((value) =>
    Array.isArray(value) && value.length > ELEMENTS_SAID_MAX
      ? counted(value.length, 'element')
      : valueWords(value),
  );
  const call = [invoke.f, valueWords(invoke.key), asked].filter(Boolean).join(' ');
  const answer = got === undefined || got === asked ? '' : ` → ${got}`;
  const by = completion?.node === undefined ? '' : ` from ${nodeWord()} ${completion.node}`;
  const end =
    completion === undefined
      ? 'never answered'
      : `${completion.type}${by} at ${formatTime(completion.time)}`;
  return `${clientOf(invoke)}: ${call}${answer}, ${end}`;
}
