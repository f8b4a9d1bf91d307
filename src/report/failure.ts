/**
 * The violation that the headline of a run names: when it showed, the faults of that time, and three sentences
 * about it. All of it is read from the run's records.
 */

import { violationsIn } from '../checker/findings.ts';
import { clientOf, sentenceCase } from '../checker/report.ts';
import type { Anomaly, CheckResult } from '../checker/verdict.ts';
import { factsOf } from '../harness/facts/facts.ts';
import { overlaps } from '../harness/facts/spans.ts';
import { faultName, faultsNear, timesOfLoss } from '../harness/judge/losses.ts';
import { faultKinds } from '../harness/nemesis/faults.ts';
import type { FaultRecord } from '../harness/result.ts';
import { describeLikelihood } from '../harness/shrink/likelihood.ts';
import { formatTime, plural } from './format.ts';
import type { ReportInput } from './input.ts';
import { spreadSentence } from './lost-writes.ts';
import { type ReportOperation, reportOperations, valueWords } from './operations.ts';
import type { PayloadCut, ServerSpan } from './payload.ts';
import { serverTimeline } from './server-spans.ts';
import { anomalyTimes, endOfRun } from './times.ts';

export interface Failure {
  readonly check: CheckResult;
  readonly anomaly: Anomaly;
  /** From the first operation that the anomaly mentions to the moment at which it showed; nanoseconds. */
  readonly from: number;
  readonly to: number;
  /** The operations that the anomaly mentions, in the order of their invocation. */
  readonly operations: readonly ReportOperation[];
  /** The faults that were applied and not yet healed between `from` and `to`. For a loss: those near its last write. */
  readonly faults: readonly FaultRecord[];
}

/** Undefined if the run has no violation, or none with an anomaly. */
export function failureOf(input: ReportInput): Failure | undefined {
  const { result } = input;
  if (result.verdict !== 'violation') return undefined;
  const { check, anomaly } = violationsIn(result.checks)[0] ?? {};
  if (check === undefined || anomaly === undefined) return undefined;
  const mentioned = new Set(anomaly.entries);
  const operations = reportOperations(input).filter(
    ({ invoke, completion }) =>
      mentioned.has(invoke.index) || (completion !== undefined && mentioned.has(completion.index)),
  );
  const time = anomalyTimes(input)(anomaly);
  const from = Math.min(time, ...operations.map(({ invoke }) => invoke.time));
  const to = Math.max(time, ...operations.map(({ completion }) => completion?.time ?? 0));
  const { timeline } = factsOf({ history: input.history, faults: result.faults });
  const lastLost = check.loss && timesOfLoss(check.loss, input.history).at(-1);
  const faults =
    lastLost === undefined
      ? timeline.faults.filter(({ held }) => overlaps(held, { from, until: to }))
      : faultsNear(lastLost, timeline.faults);
  return { check, anomaly, from, to, operations, faults };
}

/** The last partition into two sides that was open when the violation showed. */
export function cutOf({ faults }: Failure, nodes: number): PayloadCut | null {
  const cut = faults.findLast(
    ({ kind, verified }) => faultKinds.get(kind)?.isTwoSided && verified !== undefined,
  );
  if (cut?.applied === undefined) return null;
  const others = Array.from({ length: nodes }, (_, index) => index + 1).filter(
    (node) => !cut.nodes.includes(node),
  );
  return { sides: [cut.nodes, others], from: cut.applied, to: cut.healed ?? null };
}

/** Sentences: the broken promise, what the records show, the faults of that time, and which of them were needed. */
export function reasonsOf(failure: Failure, input: ReportInput): readonly string[] {
  const needs = describeLikelihood(input.result).map((need) => `${sentenceCase(need)}.`);
  const [promise, record] = [promiseSentence(failure), recordSentence(failure, input)];
  const { loss } = failure.check;
  const faults = loss === undefined ? faultSentence(failure, input) : spreadSentence(loss, input);
  return [promise, record, faults, ...needs];
}

function promiseSentence({ check: { checker, promise } }: Failure): string {
  return promise === undefined
    ? `The checker ${checker} found it.`
    : `The checker ${checker} found this promise broken: ${promise}.`;
}

const OPERATIONS_SAID_MAX = 3;
const ELEMENTS_SAID_MAX = 20;
const FAULTS_SAID_MAX = 3;

function recordSentence(failure: Failure, input: ReportInput): string {
  const { operations, to } = failure;
  if (operations.length === 0) return roleSentence(to, input);
  const said = operations.slice(-OPERATIONS_SAID_MAX).map(operationText);
  const earlier = operations.length - said.length;
  const more = earlier === 0 ? '' : `, after ${plural(earlier, 'earlier operation')}`;
  return `The history shows: ${said.join('; ')}${more}.`;
}

function operationText({ client, invoke, completion, outcome }: ReportOperation): string {
  const [asked, got] = [invoke.value, completion?.value].map((value) =>
    Array.isArray(value) && value.length > ELEMENTS_SAID_MAX
      ? plural(value.length, 'element')
      : valueWords(value),
  );
  const call = [invoke.f, valueWords(invoke.key), asked].filter(Boolean).join(' ');
  const answer = got === undefined || got === asked ? '' : ` → ${got}`;
  const by = completion?.node === undefined ? '' : ` from server ${completion.node}`;
  const end =
    completion === undefined
      ? 'never answered'
      : `${outcome}${by} at ${formatTime(completion.time)}`;
  return `${clientOf({ ...invoke, client })}: ${call}${answer}, ${end}`;
}

/** Role of each server at a moment, as the servers reported it. */
function roleSentence(time: number, input: ReportInput): string {
  const { spans } = serverTimeline(input.events, endOfRun(input));
  const at = spans.filter(({ from, to }) => from <= time && time < to);
  const last = at.length > 0 ? at : spans.filter(({ to }) => to === time);
  if (last.length === 0) return `It showed at ${formatTime(time)}.`;
  const words = (span: ServerSpan): string =>
    `server ${span.node} was ${span.role}${span.role === 'down' ? '' : ` in epoch ${span.epoch}`}`;
  return `By their own reports, at ${formatTime(time)} ${list(last.map(words))}.`;
}

function faultSentence({ faults, from, to }: Failure, { result }: ReportInput): string {
  const applied = result.faults.filter((fault) => fault.applied !== undefined);
  if (applied.length === 0) return 'No fault was injected in this run.';
  const [first, last] = [formatTime(from), formatTime(to)];
  const when = first === last ? `At ${last}` : `Between ${first} and ${last}`;
  if (faults.length > 0) {
    const count = faults.length === 1 ? 'one fault was' : `${faults.length} faults were`;
    const named = faults.slice(-FAULTS_SAID_MAX).map(faultText);
    const others = faults.length - named.length;
    const more = others === 0 ? [] : [plural(others, 'earlier one')];
    return `${when} ${count} open: ${list([...named, ...more])}.`;
  }
  const before = applied.findLast(({ healed }) => healed !== undefined && healed < from);
  const after = applied.find((fault) => (fault.applied ?? 0) > to);
  const near = [
    ...(before === undefined ? [] : [`the last one before was ${faultText(before)}`]),
    ...(after === undefined ? [] : [`the first one after it was ${faultText(after)}`]),
  ];
  return `${when} no fault was open; ${list(near)}.`;
}

function faultText(fault: FaultRecord): string {
  const { applied, healed, verified } = fault;
  const until = healed === undefined ? 'never healed' : `to ${formatTime(healed)}`;
  const doubt = verified === undefined ? ', not verified' : '';
  return `${faultName(fault)} (${formatTime(applied ?? 0)} ${until}${doubt})`;
}

function list(items: readonly string[]): string {
  if (items.length <= 1) return items.join('');
  return `${items.slice(0, -1).join(', ')} and ${items.at(-1)}`;
}
