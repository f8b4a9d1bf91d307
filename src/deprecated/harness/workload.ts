/** The former shape of a workload: it tests ZooKeeper, and has one function `check`. */
import type { CheckResult } from '../../checker/verdict.ts';
import type { Workload as CurrentWorkload } from '../../harness/interfaces/workload.ts';
import type { Evidence } from '../../systems/zookeeper/facts/evidence.ts';
import { zookeeper } from '../../systems/zookeeper/system.ts';

/** The operations of clients, and the checkers that judge them. */
export interface Workload extends CurrentWorkload {
  /** @deprecated Use `checkers`. This function judges a run only if that list is empty. */
  check?(evidence: Evidence): readonly CheckResult[];
}

/** @deprecated Write a `Workload`, with `system: zookeeper` and `checkers`. */
export interface LegacyWorkload extends Omit<CurrentWorkload, 'system' | 'checkers'> {
  check(evidence: Evidence): readonly CheckResult[];
}

export type AnyWorkload = Workload | LegacyWorkload;

export function currentWorkload(workload: AnyWorkload): CurrentWorkload {
  if ('system' in workload && (workload.check === undefined || workload.checkers.length > 0))
    return workload;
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
    system: 'system' in workload ? workload.system : system,
    plan: (params) => workload.plan(params),
    setup: (params) => workload.setup(params),
    operation: (operation, context) => workload.operation(operation, context),
    final: (params) => workload.final(params),
    services: () => workload.services?.() ?? new Map(),
    checkers: [
      {
        name: 'workload',
        promise: `the rules of the workload ${name} hold`,
        check: (evidence: Evidence) => workload.check?.(evidence) ?? [],
      },
    ],
  };
}
