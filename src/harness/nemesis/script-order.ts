/** The order in which the scripted faults of a plan begin and are healed. */
import type { PlanFault } from '../plan/plan.ts';

export interface ScriptedAction {
  readonly action: 'begin' | 'heal';
  readonly fault: PlanFault;
  /** From the start of the workload. */
  readonly atMs: number;
}

/** At equal times heals come first, and that of the newest fault before the others. */
export function scriptOrder(faults: readonly PlanFault[]): readonly ScriptedAction[] {
  const begins: ScriptedAction[] = [];
  const heals: ScriptedAction[] = [];
  for (const fault of faults) {
    const { start, end } = fault;
    if (start.on === 'script') begins.push({ action: 'begin', fault, atMs: start.atMs });
    if (end.on === 'script')
      heals.unshift({ action: 'heal', fault, atMs: start.atMs + Math.max(1, end.afterMs) });
  }
  return [...heals, ...begins].sort((a, b) => a.atMs - b.atMs);
}
