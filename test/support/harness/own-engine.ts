/** A module as a user of the harness writes it, to run a workload of their own on all cores. */

import type { Evidence } from '../../../src/harness/interfaces/evidence.ts';
import { makeEngine } from '../../../src/jobs/engine/engine.ts';
import { serveCalls } from '../../../src/jobs/engine/worker-pool.ts';
import { counter } from '../../../workloads/counter/workload.ts';

const endless = (): never => {
  for (;;);
};
const checkedBy = (name: string, check: (evidence: Evidence) => unknown) => ({
  ...counter,
  name,
  checkers: [{ name, promise: 'it returns', check }],
});
const found = (isFound: boolean) => ({
  checker: 'own',
  verdict: isFound ? 'violation' : 'pass',
  anomalies: isFound ? [{ kind: 'own', message: 'it is wrong', entries: [] }] : [],
});
const workloads = [
  checkedBy('hates-pauses', ({ history }) => found(history.some(({ f }) => f === 'pause'))),
  checkedBy('endless-without-faults', ({ plan }) => found(plan.faults.length > 0 || endless())),
  ...['own-counter', 'counter-2', 'counter-3', 'counter-4'].map((name) => ({ ...counter, name })),
  checkedBy('endless-checker', endless),
  checkedBy('fatal-checker', () => process.exit(7)),
];
export const engine = makeEngine(new Map(workloads.map((one) => [one.name, one])));

const functions = {
  ...engine,
  countTo(last: number, report: (reached: number) => void): number {
    for (let reached = 1; reached < last; reached++) report(reached);
    return last;
  },
  neverReturn: endless,
  fail(text: string): never {
    throw new RangeError(text);
  },
};
export type OwnFunctions = typeof functions;
serveCalls(functions);
