/** Shrinking with a predicate. It sees no run, so it cannot cut a plan at the time of its violation. */
import { deltaDebug } from '../../base/delta-debug.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import * as current from '../../harness/shrink/shrink.ts';

type ByPredicate = [plan: Plan, fails: (candidate: Plan) => boolean, mayGoOn: () => boolean];
type ByRuns = Parameters<typeof current.shrinkPlan>;

/** @deprecated Pass the failed run as the second argument, and let `fails` return runs. */
export function shrinkPlan(...args: ByPredicate): current.ShrinkResult;
/** Makes a failing plan small. `first` is a failed run of it, `fails` runs a plan, and `mayGoOn` is the budget. */
export function shrinkPlan(...args: ByRuns): current.ShrinkResult;
export function shrinkPlan(...args: ByPredicate | ByRuns): current.ShrinkResult {
  return args.length === 3 ? shrinkByPredicate(...args) : current.shrinkPlan(...args);
}

function shrinkByPredicate(...[plan, fails, mayGoOn]: ByPredicate): current.ShrinkResult {
  const best = { plan, tries: 0, isMinimal: true };
  const keepIfFailing = (change: Partial<Plan>): boolean => {
    if (!mayGoOn()) {
      best.isMinimal = false;
      return false;
    }
    best.tries++;
    const candidate = { ...best.plan, ...change };
    if (!fails(candidate)) return false;
    best.plan = candidate;
    return true;
  };
  minimize(plan.faults, (faults) => keepIfFailing({ faults }));
  while (best.plan.clients.some(({ ops }) => ops.length > 1)) {
    const clients = best.plan.clients.map((client) => ({
      ...client,
      ops: client.ops.slice(0, Math.ceil(client.ops.length / 2)),
    }));
    if (!keepIfFailing({ clients })) break;
  }
  minimize(best.plan.clients, (clients) => clients.length > 0 && keepIfFailing({ clients }));
  minimize(
    best.plan.clients.flatMap(({ ops }) => ops),
    (ops) => {
      const kept = new Set(ops);
      const clients = best.plan.clients.map((client) => ({
        ...client,
        ops: client.ops.filter((op) => kept.has(op)),
      }));
      return keepIfFailing({ clients });
    },
  );
  return best;
}

/**
 * Returns a subset that still fails, by delta debugging.
 * @deprecated Use `shrinkPlan`.
 */
export function minimize<T>(
  items: readonly T[],
  fails: (candidate: readonly T[]) => boolean,
): readonly T[] {
  if (items.length === 0 || fails([])) return [];
  const search = deltaDebug(items, function* (candidate): Generator<
    readonly T[],
    boolean,
    boolean
  > {
    return yield candidate;
  });
  let step = search.next();
  while (step.done !== true) step = search.next(fails(step.value));
  return step.value;
}
