/** Chooses the one example of a finding that the terminal, the timeline, the logs and the message trace show, and its faults. */

import { type Finding, isAboutWrite, lossOf } from '../../checker/findings.ts';
import type { HistoryEntry, Operation } from '../../checker/history.ts';
import { factsOf } from '../facts/facts.ts';
import type { Fault } from '../facts/faults.ts';
import { overlaps, spanOf } from '../facts/spans.ts';
import type { FaultRecord } from '../interfaces/result.ts';
import { faultsOf, type Gap, gapsOf } from './losses.ts';
import { faultsThatMet, type Place, placeOf } from './met-faults.ts';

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
  readonly encounter: Encounter;
}

/** How the faults of a scene relate to its finding. */
export type Encounter =
  | { readonly code: 'no-fault-in-run' }
  /** `gap` has the example, and is one of `gaps`. */
  | { readonly code: 'lost-writes'; readonly gap: Gap; readonly gaps: readonly Gap[] }
  /** The faults overlapped the first call that got no response. */
  | { readonly code: 'unanswered-call' }
  /** The faults `during` overlapped the call. The faults `between` affected the nodes at other times of the scene. */
  | {
      readonly code: 'call';
      readonly call: Operation;
      readonly nodes: readonly number[];
      readonly during: readonly Fault[];
      readonly between: readonly Fault[];
    }
  /** The faults affected these nodes during the scene, but overlapped no call. */
  | { readonly code: 'nodes'; readonly nodes: readonly number[] }
  /** No fault affected these nodes at this time. */
  | {
      readonly code: 'none';
      readonly nodes: readonly number[];
      readonly time: number;
      readonly activeElsewhere: number;
    };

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
  return isQuiet ? { ...scene, encounter: { code: 'no-fault-in-run' } } : scene;
}

function lossScene(finding: Finding, run: Run, operations: Scene['operations']): Scene | undefined {
  const loss = lossOf(finding);
  const facts = factsOf(run);
  const gaps = loss === undefined ? [] : gapsOf(loss, facts.operations, facts.timeline.faults);
  const gap = gaps.find(({ writes }) => operations.some((one) => writes.includes(one))) ?? gaps[0];
  if (gap === undefined) return undefined;
  const { writes } = gap;
  const faults = faultsOf(gap);
  const example = operations.find((one) => writes.includes(one)) ?? writes[0];
  const to = Math.max(endOf(writes.at(-1) ?? example), ...faults.map(({ applied }) => applied));
  return {
    from: example.invoke.time,
    to,
    operations,
    example,
    faults,
    encounter: { code: 'lost-writes', gap, gaps },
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
  const metCall = (call: Operation | undefined): readonly Fault[] =>
    call === undefined ? [] : faultsThatMet(all, placeOf(call), spanOf(call));

  if (check.layer === 'progress' && example !== undefined) {
    // The call was stuck from the beginning, or from the first fault that came.
    const next = metCall(example).findIndex(({ requested }) => requested > example.invoke.time);
    const faults = metCall(example).slice(0, next < 0 ? undefined : next + 1);
    const to = Math.min(time, endOf(example));
    if (faults.length === 0) return withoutFaults({ ...scene, to }, all, place, from);
    return { ...scene, to, faults, encounter: { code: 'unanswered-call' } };
  }
  const isOwn = (call: Operation | undefined): boolean =>
    call !== undefined && call.invoke.time <= time;
  const calls = [...new Set([example, witness])].filter(isOwn);
  const hit = calls.find((call) => metCall(call).length > 0);
  if (hit !== undefined) {
    const faults = metCall(hit);
    // A wrong answer may show what an earlier fault has done to its node.
    const between = faultsThatMet(all, place, { from, until: time }).filter(
      (one) => !faults.includes(one),
    );
    return {
      ...scene,
      to: Math.max(time, endOf(hit)),
      faults: [...faults, ...between],
      encounter: { code: 'call', call: hit, nodes, during: faults, between },
    };
  }
  // A write may be repeated at any time before the read that shows it.
  const to = Math.max(time, ...(isAboutWrite(finding) ? operations : []).map(endOf));
  const faults = faultsThatMet(all, place, { from, until: to });
  if (faults.length === 0) return withoutFaults({ ...scene, to }, all, place, to);
  return { ...scene, to, faults, encounter: { code: 'nodes', nodes } };
}

function withoutFaults(
  scene: Omit<Scene, 'faults' | 'encounter'>,
  all: readonly Fault[],
  place: Place,
  time: number,
): Scene {
  const active = all.filter(({ held }) => overlaps(held, { from: scene.from, until: time }));
  return {
    ...scene,
    faults: [],
    encounter: { code: 'none', nodes: place.nodes, time, activeElsewhere: active.length },
  };
}
