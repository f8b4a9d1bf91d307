/** Chooses the one example of a finding that the terminal, the timeline, the logs and the message trace show, and its faults. */

import { counted } from '../../base/counted.ts';
import { nodeWord } from '../../base/node-word.ts';
import { shortened } from '../../base/plain-text.ts';
import { type Finding, isAboutWrite } from '../../checker/findings.ts';
import type { HistoryEntry, Operation } from '../../checker/history.ts';
import { clientOf, formatTime, serversOf } from '../../checker/report.ts';
import { factsOf } from '../facts/facts.ts';
import type { Fault } from '../facts/faults.ts';
import { overlaps, spanOf } from '../facts/spans.ts';
import type { FaultRecord } from '../interfaces/result.ts';
import { lossOf } from './headline.ts';
import { describeGaps, faultsOf, gapsOf } from './losses.ts';
import { faultList, faultsThatMet, lastToEnd, type Place, placeOf } from './met-faults.ts';
import { valueWords } from './value-words.ts';

export interface Run {
  readonly history: readonly HistoryEntry[];
  readonly faults: readonly FaultRecord[];
}

/** The part of a run in which a finding showed. */
export interface Scene {
  /** From the latest witness to the failing operation, or from a lost write to the end of its gap; nanoseconds. */
  readonly from: number;
  readonly to: number;
  /** The operations that the finding mentions, in the order of their invocation. */
  readonly operations: readonly Operation[];
  /** The one that failed, or the write that was lost or repeated. */
  readonly example: Operation | undefined;
  /** The faults that met the example or its node. */
  readonly faults: readonly Fault[];
  /** The same in words. */
  readonly met: string;
}

export function operationsOf({ anomaly }: Finding, run: Run): readonly Operation[] {
  const mentioned = new Set(anomaly?.entries);
  return factsOf(run).operations.filter(
    ({ invoke, completion }) =>
      mentioned.has(invoke.index) || mentioned.has(completion?.index ?? -1),
  );
}

const endOf = ({ invoke, completion = invoke }: Operation): number => completion.time;

/** `time` is the moment at which the finding showed. */
export function sceneOf(finding: Finding, run: Run, time: number): Scene {
  const operations = operationsOf(finding, run);
  const scene = lossScene(finding, run, operations) ?? callScene(finding, run, operations, time);
  const isQuiet = factsOf(run).timeline.faults.length === 0;
  return isQuiet ? { ...scene, met: 'no fault was injected in this run' } : scene;
}

function lossScene(finding: Finding, run: Run, operations: Scene['operations']): Scene | undefined {
  const loss = lossOf(finding);
  const facts = factsOf(run);
  const gaps = loss === undefined ? [] : gapsOf(loss, facts.operations, facts.timeline.faults);
  const gap = gaps.find(({ writes }) => operations.some((one) => writes.includes(one))) ?? gaps[0];
  if (gap === undefined) return undefined;
  const [{ writes }, faults] = [gap, [...faultsOf(gap), ...gap.earlier]];
  const example = operations.find((one) => writes.includes(one)) ?? writes[0];
  const to = Math.max(endOf(writes.at(-1) ?? example), ...faults.map(({ applied }) => applied));
  return {
    from: example.invoke.time,
    to,
    operations,
    example,
    faults,
    met: describeGaps(gap, gaps),
  };
}

function callScene(
  finding: Finding,
  run: Run,
  operations: Scene['operations'],
  time: number,
): Scene {
  const { anomaly, check } = finding;
  const all = factsOf(run).timeline.faults;
  const example = operations.findLast((one) => endOf(one) === time) ?? operations.at(-1);
  const others = operations.filter((one) => one !== example);
  const witness = others.findLast((one) => one.invoke.time <= time) ?? example;
  const from = Math.min(time, anomaly?.causeTime ?? time, witness?.invoke.time ?? time);
  const scene = { from, to: time, operations, example };
  const places = [example, witness].flatMap((one) => (one === undefined ? [] : placeOf(one).nodes));
  const nodes = [...new Set([...(anomaly?.nodes ?? []), ...places])];
  const place: Place = { nodes, client: example?.invoke.client };
  const where = nodes.length === 0 ? `a ${nodeWord()}` : serversOf(nodes);
  const metCall = (call: Operation | undefined): readonly Fault[] =>
    call === undefined ? [] : faultsThatMet(all, placeOf(call), spanOf(call));

  if (check.layer === 'progress' && example !== undefined) {
    // The call was stuck from the beginning, or from the first fault that came.
    const next = metCall(example).findIndex(({ requested }) => requested > example.invoke.time);
    const faults = metCall(example).slice(0, next < 0 ? undefined : next + 1);
    const to = Math.min(time, endOf(example));
    if (faults.length === 0) return withLastFault({ ...scene, to }, all, place, where, from);
    return { ...scene, to, faults, met: `the first unanswered call met ${faultList(faults)}` };
  }
  const isOwn = (call: Operation | undefined): boolean =>
    call !== undefined && call.invoke.time <= time;
  const calls = [...new Set([example, witness])].filter(isOwn);
  const hit = calls.find((call) => metCall(call).length > 0);
  if (hit !== undefined) {
    const faults = metCall(hit);
    const call = `the call ${hit.f} of ${clientOf(hit.invoke)}`;
    // A wrong answer may show what an earlier fault has done to its node.
    const between = faultsThatMet(all, place, { from, until: time }).filter(
      (one) => !faults.includes(one),
    );
    const also =
      between.length === 0
        ? ''
        : `; from ${formatTime(from)} on, ${where} also met ${faultList(between)}`;
    return {
      ...scene,
      to: Math.max(time, endOf(hit)),
      faults: [...faults, ...between],
      met: `${call} met ${faultList(faults)}${also}`,
    };
  }
  // A write may be repeated at any time before the read that shows it.
  const to = Math.max(time, ...(isAboutWrite(finding) ? operations : []).map(endOf));
  const faults = faultsThatMet(all, place, { from, until: to });
  if (faults.length === 0) return withLastFault({ ...scene, to }, all, place, where, to);
  const [first, last] = [formatTime(from), formatTime(to)];
  const when = first === last ? `at ${last}` : `between ${first} and ${last}`;
  const spared = example === undefined ? '' : 'no fault met the calls, but ';
  return { ...scene, to, faults, met: `${spared}${when} ${where} met ${faultList(faults)}` };
}

/** A mistake often comes with the recovery from a fault. */
function withLastFault(
  scene: Omit<Scene, 'faults' | 'met'>,
  all: readonly Fault[],
  place: Place,
  where: string,
  time: number,
): Scene {
  const [last] = lastToEnd(faultsThatMet(all, place, { from: 0, until: time }));
  const open = all.filter(({ held }) => overlaps(held, { from: scene.from, until: time })).length;
  const elsewhere = open === 0 ? '' : `, with ${counted(open, 'fault')} open elsewhere`;
  if (last === undefined)
    return {
      ...scene,
      faults: [],
      met: `no fault had met ${where} by ${formatTime(time)}${elsewhere}`,
    };
  const met = `no fault met ${where} at ${formatTime(time)}${elsewhere}; the last one that did was ${faultList([last])}`;
  return { ...scene, faults: [last], met };
}

const ELEMENTS_SAID_MAX = 20;
const ERROR_MAX = 80;

export function operationText({ invoke, completion }: Operation): string {
  const [asked, got] = [invoke.value, completion?.value].map((value) =>
    Array.isArray(value) && value.length > ELEMENTS_SAID_MAX
      ? counted(value.length, 'element')
      : valueWords(value),
  );
  const call = [invoke.f, valueWords(invoke.key), asked].filter(Boolean).join(' ');
  const answer = got === undefined || got === asked ? '' : ` → ${got}`;
  const by = completion?.node === undefined ? '' : ` from ${nodeWord()} ${completion.node}`;
  const error =
    completion?.error === undefined ? '' : ` (${shortened(completion.error, ERROR_MAX)})`;
  const outcome = completion?.type === 'info' ? 'no certain answer' : completion?.type;
  const end =
    completion === undefined
      ? 'never answered'
      : `${outcome}${error}${by} at ${formatTime(completion.time)}`;
  return `${clientOf(invoke)}: ${call}${answer}, ${end}`;
}
