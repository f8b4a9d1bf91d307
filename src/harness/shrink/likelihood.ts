/** How likely a plan fails, and how likely without each of its faults. This shows which faults a violation needs. */
import { formatTime, serversOf } from '../../checker/report.ts';
import type { Plan } from '../plan/plan.ts';
import type { FaultRecord, Likelihood, RunResult, Share } from '../result.ts';

const RUNS_MAX = 10;

/** `fails` runs a plan; `mayGoOn` is the budget. The first round runs in any case. */
export function likelihoodOf(
  plan: Plan,
  fails: (candidate: Plan) => boolean,
  mayGoOn: () => boolean,
): Likelihood {
  const failed = new Map<string | undefined, number>();
  const variants = [undefined, ...plan.faults.map(({ id }) => id)];
  let runs = 0;
  while (runs < RUNS_MAX && (runs === 0 || mayGoOn())) {
    runs++;
    for (const left of variants) {
      const faults = plan.faults.filter(({ id }) => id !== left);
      const isFailed = fails({ ...plan, seed: `${plan.seed}-${runs}`, faults });
      failed.set(left, (failed.get(left) ?? 0) + (isFailed ? 1 : 0));
    }
  }
  const share = (variant: string | undefined): Share => ({
    failed: failed.get(variant) ?? 0,
    runs,
  });
  return {
    plan: share(undefined),
    without: Object.fromEntries(plan.faults.map(({ id }) => [id, share(id)] as const)),
  };
}

/** The faults without which the violation was rarer, or never came. Undefined if that was not measured. */
export function neededFaults({
  likelihood,
  faults,
}: Pick<RunResult, 'likelihood' | 'faults'>): readonly FaultRecord[] | undefined {
  if (likelihood === undefined) return undefined;
  const { plan, without } = likelihood;
  return faults.filter(({ id }) => (without[id]?.failed ?? Infinity) < Math.max(1, plan.failed));
}

/** Says of each fault when it happened and whether the violation needs it. A run without faults gets one sentence. */
export function describeLikelihood({
  likelihood,
  faults,
}: Pick<RunResult, 'likelihood' | 'faults'>): readonly string[] {
  if (likelihood === undefined) return [];
  const { plan, without } = likelihood;
  const usual = `${plan.failed} of ${plan.runs} runs with other random seeds fail`;
  const injected = faults.filter(({ id }) => without[id] !== undefined);
  if (injected.length === 0) return [`no fault is needed: ${usual}`];
  return injected.map((fault) => {
    const { failed, runs } = without[fault.id] as Share;
    const need = failed === 0 ? 'is needed' : failed < plan.failed ? 'helps' : 'is not needed';
    return `${nameOf(fault)} ${need}: ${usual}, and ${failed} of ${runs} without it`;
  });
}

/** `kill of server 2 from 3.210 s to 3.700 s`; a fault of clients has no servers. */
function nameOf({ kind, nodes, applied, requested, healed }: FaultRecord): string {
  const where = nodes.length === 0 ? '' : ` of ${serversOf(nodes)}`;
  const until = healed === undefined ? '' : ` to ${formatTime(healed)}`;
  return `${kind}${where} from ${formatTime(applied ?? requested)}${until}`;
}
