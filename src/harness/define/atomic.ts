/** Reads `atomic` of a workload, and turns it into a checker. */
import { field } from '../../checker/report.ts';
import type { WorkloadChecker } from '../interfaces/workload.ts';
import { ATOMIC, checkAtomic } from '../judge/cases.ts';
import { checkArgument } from '../support/arguments.ts';

/** `accept` has the names of findings that are correct for your application. The output prints the name of each finding. */
export type AtomicDefinition = boolean | { readonly accept: readonly string[] };

export function atomicCheckers(workload: string, atomic: AtomicDefinition): WorkloadChecker[] {
  checkArgument(`atomic of the workload ${workload}`, atomic, [
    "true, false, or an object such as { accept: ['rename races on checks'] }",
    (value) => {
      const accept = field(value, 'accept');
      const isList = Array.isArray(accept) && accept.every((one) => typeof one === 'string');
      return typeof value === 'boolean' || (isList && Object.keys(value as object).length === 1);
    },
  ]);
  if (atomic === false) return [];
  return [
    {
      name: ATOMIC,
      promise: 'requests act as if they ran one after the other, and completely or not at all',
      atomic: { accepted: atomic === true ? [] : atomic.accept },
      toleratesStalls: true,
      check: (evidence) => [checkAtomic(evidence)],
    },
  ];
}
