/** The faults of a run, each with its effects and with the times in which it had them. */

import type { HistoryEntry } from '../../checker/history.ts';
import { field, textField } from '../../checker/report.ts';
import type { Evidence } from '../interfaces/evidence.ts';
import { type Effect, type HeldInjection, rowOf } from '../interfaces/primitives.ts';
import type { FaultRecord } from '../interfaces/result.ts';
import type { Span } from './spans.ts';

/** Evidence, a recording, or only a history. */
export type FactSource = Pick<Evidence, 'history'> & Partial<Pick<Evidence, 'plan' | 'faults'>>;

export type { Effect };

export const effectOf = (injection: HeldInjection): Effect => rowOf(injection).effect;

/** A fault that was applied. A checker excuses the system while the fault is `open`, and blames it only while it is `certain`. */
export interface Fault extends FaultRecord {
  readonly applied: number;
  /** From its request until its heal was verified and its last delay has passed. It may act before its injector returns, and after it is undone. */
  readonly open: Span;
  /** From its injection until it was undone. Reports show this span. */
  readonly held: Span;
  /** From its injection until its heal began. Undefined if it was not verified, or alternates between two states. */
  readonly certain: Span | undefined;
  /** False if it alternates between two states. */
  readonly isSteady: boolean;
  readonly injections: readonly HeldInjection[];
  readonly effects: readonly Effect[];
}

export const hasEffect = ({ effects }: Fault, wanted: readonly Effect[]): boolean =>
  effects.some((effect) => wanted.includes(effect));

/** Returns the faults that were applied, in the order of their requests. */
export function faultsIn({ history, plan, faults }: FactSource): readonly Fault[] {
  const stepsById = stepsIn(history);
  return (faults ?? recordsIn(history)).flatMap((record): Fault[] => {
    const { id, requested, applied, verified, healRequested, healed, healVerified } = record;
    if (applied === undefined) return [];
    const value = stepsById.get(id)?.get('applied')?.value;
    const injections = (field(value, 'injections') ?? []) as readonly HeldInjection[];
    const effects = new Set(injections.map(effectOf));
    if (field(value, 'hasSteps') === true) effects.add('unknown');
    const isSteady = (plan?.faults.find((fault) => fault.id === id)?.params.periodMs ?? 0) === 0;
    // A record may not say when its heal began. Those that are made from a history never do.
    const isEndKnown = healRequested !== undefined || healed === undefined;
    const isCertain = verified !== undefined && isSteady && isEndKnown;
    // A flush or a message that began before the heal keeps its whole delay.
    const delaysMs = injections.map((one) => ('delayMs' in one ? one.delayMs : 0));
    const lastNs = (healed ?? 0) + Math.max(0, ...delaysMs) * 1e6;
    return [
      {
        ...record,
        applied,
        open: { from: requested, until: Math.max(healVerified ?? Infinity, lastNs) },
        held: { from: applied, until: healed ?? Infinity },
        certain: isCertain ? { from: applied, until: healRequested ?? Infinity } : undefined,
        isSteady,
        injections,
        effects: [...effects],
      },
    ];
  });
}

/** The newest entry of each step, by the id of its fault. */
function stepsIn(history: FactSource['history']): Map<string, Map<unknown, HistoryEntry>> {
  const stepsById = new Map<string, Map<unknown, HistoryEntry>>();
  for (const entry of history) {
    const step = entry.process === 'nemesis' ? field(entry.value, 'step') : undefined;
    if (step === undefined) continue;
    const id = textField(entry.value, 'fault') ?? entry.op ?? entry.f;
    stepsById.set(id, (stepsById.get(id) ?? new Map()).set(step, entry));
  }
  return stepsById;
}

/** The records of the faults, for a caller that has only a history. That history may leave out steps that succeeded. */
export function recordsIn(history: FactSource['history']): readonly FaultRecord[] {
  return [...stepsIn(history)].map(([id, steps]) => {
    const entries = [...steps.values()];
    const { f: kind, time: requested } = entries[0] as HistoryEntry;
    const victims = entries.map(({ value }) => (field(value, 'nodes') ?? []) as readonly number[]);
    const nodes = victims.findLast(({ length }) => length > 0) ?? [];
    const timeOf = (member: keyof FaultRecord, step: string = member): Partial<FaultRecord> =>
      steps.has(step) ? { [member]: steps.get(step)?.time } : {};
    return {
      ...{ id, kind, nodes, requested, evidence: '', overlappedOperations: 0 },
      ...(steps.has('failed') ? {} : { applied: requested }),
      ...timeOf('applied'),
      ...(steps.has('not verified') ? {} : timeOf('verified')),
      ...timeOf('healed'),
      ...(steps.has('heal not verified') ? {} : timeOf('healVerified', 'healed')),
      ...timeOf('healVerified', 'heal verified'),
    };
  });
}
