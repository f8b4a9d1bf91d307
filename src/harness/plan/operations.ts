/** What a plan says about its operations. A client lists them in `ops`, and its workload may generate more on demand. */
import type { Plan, PlanClient } from './plan.ts';

/** The number of operations that the client has. A run usually ends long before it has used the generated ones. */
export function operationCountOf({ ops, generated }: PlanClient): number {
  return generated?.count ?? ops.length;
}

export function hasGeneratedOperations({ clients }: Pick<Plan, 'clients'>): boolean {
  return clients.some(({ generated }) => generated !== undefined);
}

/** The names of the operations of all clients. */
export function plannedKinds({ clients }: Pick<Plan, 'clients'>): ReadonlySet<string> {
  const kinds = new Set<string>();
  for (const { ops, generated } of clients) {
    for (const { f } of ops) kinds.add(f);
    for (const f of generated?.kinds ?? []) kinds.add(f);
  }
  return kinds;
}
