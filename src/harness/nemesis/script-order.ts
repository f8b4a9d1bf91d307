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
    const { isScripted, at: atMs = 0, heal } = fault;
    if (isScripted !== true) continue;
    begins.push({ action: 'begin', fault, atMs });
    if (heal !== 'final')
      heals.unshift({ action: 'heal', fault, atMs: atMs + Math.max(1, heal.after) });
  }
  return [...heals, ...begins].sort((a, b) => a.atMs - b.atMs);
}
