/** What an operator does after a simulated run, by the parameters of its cluster. */

import type { Drill } from '../../../../harness/interfaces/observer.ts';
import type { Plan } from '../../../../harness/plan/plan.ts';
import { restore } from './backup.ts';
import { useUpCounters } from './used-counters.ts';
import { wipeMajority } from './wiped-majority.ts';

const drills = [
  { parameter: 'restores', name: 'restore', task: restore },
  {
    parameter: 'wipesMajority',
    name: 'recovery from a wiped majority',
    property: 'Replicas differ',
    task: wipeMajority,
  },
  {
    parameter: 'usesUpCounters',
    name: 'use of the last sequence numbers',
    property: 'Recipe broken',
    task: useUpCounters,
  },
] as const;

export function drillOf(plan: Plan): Drill | undefined {
  const drill = drills.find(({ parameter }) => plan.cluster[parameter] === 1);
  return drill && { ...drill, run: (world) => drill.task(plan, world) };
}
