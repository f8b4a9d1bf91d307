/** Journals of simulated runs of the real server, and how the contract judges them. */

import type { CheckResult } from '../../../src/checker/verdict.ts';
import { generatePlan } from '../../../src/harness/generate/generator.ts';
import type { Workload } from '../../../src/harness/interfaces/workload.ts';
import { type RunOutcome, runSimulated } from '../../../src/harness/run/one-run.ts';
import {
  type ContractOptions,
  checkZooKeeper,
} from '../../../src/systems/zookeeper/contract/contract.ts';
import type { JournalRecord } from '../../../src/systems/zookeeper/contract/journal/journal.ts';
import type { Expiry } from '../../../src/systems/zookeeper/contract/rules/expiry.ts';
import { contractOptions } from '../../../src/systems/zookeeper/facts/contract-evidence.ts';
import type { Evidence } from '../../../src/systems/zookeeper/facts/evidence.ts';
import { treeWorkload } from '../../../workloads/tree/workload.ts';

export interface GoodRun {
  readonly journal: readonly JournalRecord[];
  readonly options: ContractOptions;
  readonly outcome: RunOutcome;
}

export interface RunShape {
  readonly seed: string;
  readonly nemesis?: readonly string[];
  readonly workload?: Workload;
  readonly nodes?: number;
  readonly concurrency?: number;
  readonly timeLimitMs?: number;
}

export function goodContractRun(shape: RunShape): GoodRun {
  const { seed, nemesis = ['none'], workload = treeWorkload() } = shape;
  const { nodes = 3, concurrency = 4, timeLimitMs = 5000 } = shape;
  const options = { seed, workload, nemesis, nodes, concurrency, timeLimitMs };
  const plan = generatePlan({ ...options, world: 'simulation' });
  const outcome = runSimulated(plan, workload, {
    now: () => 0,
    commit: null,
  });
  const { evidence, recording } = outcome;
  const journal = (recording.sessions ?? []) as readonly JournalRecord[];
  return { journal, options: contractOptions(evidence as Evidence), outcome };
}

export function complaints(results: readonly CheckResult[]): string[] {
  return results.flatMap(({ checker, verdict, summary }) => {
    return verdict === 'pass' || verdict === 'not-exercised' ? [] : [`${checker}: ${summary}`];
  });
}

/** With what a forger has servers say of expiries, in a run that nothing disturbed. */
export function withExpiries(
  options: ContractOptions,
  expiries: readonly Expiry[],
): ContractOptions {
  if (expiries.length === 0) return options;
  return {
    ...options,
    expiry: { expiries, isUndisturbed: () => true, reportedWithinNs: 0, ledSince: () => undefined },
  };
}

export function kindsOf(journal: readonly JournalRecord[], options: ContractOptions): string[] {
  return checkZooKeeper(journal, options).flatMap(({ anomalies }) =>
    anomalies.map(({ kind }) => kind),
  );
}
