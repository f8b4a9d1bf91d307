/** The former shape of a workload: it tests ZooKeeper, and has one function `check`. */
import type { CheckResult } from '../../checker/verdict.ts';
import type { Workload } from '../../harness/workload.ts';
import type { Evidence } from '../../systems/zookeeper/evidence.ts';
import { zookeeper } from '../../systems/zookeeper/system.ts';

/** @deprecated Write a `Workload`, with `system: zookeeper` and `checkers`. */
export interface LegacyWorkload extends Omit<Workload, 'system' | 'checkers'> {
  check(evidence: Evidence): readonly CheckResult[];
}

export type AnyWorkload = Workload | LegacyWorkload;

export function currentWorkload(workload: AnyWorkload): Workload {
  if ('system' in workload) return workload;
  const { name, title, owedKinds, sometimes } = workload;
  // Its checks do not expect a chroot, or a server that is down in the end.
  const { settings: _, needsMajority: __, ...system } = zookeeper;
  // The workload may be an instance of a class, whose members a spread does not copy.
  return {
    ...workload,
    name,
    title,
    owedKinds,
    ...(sometimes === undefined ? {} : { sometimes }),
    system,
    plan: (params) => workload.plan(params),
    setup: (params) => workload.setup(params),
    operation: (operation, context) => workload.operation(operation, context),
    final: (params) => workload.final(params),
    services: () => workload.services?.() ?? new Map(),
    checkers: [
      {
        name: 'workload',
        promise: `the rules of the workload ${name} hold`,
        check: (evidence: Evidence) => workload.check(evidence),
      },
    ],
  };
}
