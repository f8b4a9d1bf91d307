/** Finds histories that test nothing. A system that refuses all requests breaks no rule, and must not pass. */
import type { Op, OutcomeName } from '../history/columns.ts';
import { type Form, formOf, type Vocabulary } from '../models/forms.ts';
import { isReadStep } from '../models/transaction-forms.ts';
import type { Rows } from './fit.ts';

/** With fewer attempts, an operation without an answer counts as one that may have succeeded. */
const FEW = 5;

export const NOTHING_SUCCEEDED = 'no operation succeeded, so nothing was tested';

type Tally = Record<OutcomeName, number> & { readonly role: Form['role'] };

/** Why the history is not a test; undefined if it is one. `isAnswer`: this failure says something about the state. */
export function lackOfExercise(
  rows: Rows,
  vocabulary: Vocabulary,
  isAnswer?: (op: Op) => boolean,
): string | undefined {
  const tallies = new Map<string, Tally>();
  const count = (kind: string, role: Form['role'], outcome: OutcomeName): void => {
    const tally = tallies.get(kind);
    if (tally === undefined) tallies.set(kind, { role, ok: 0, fail: 0, info: 0, [outcome]: 1 });
    else tally[outcome]++;
  };
  const hasTransactions = vocabulary.otherwise?.role === 'query';
  for (let row = 0; row < rows.count; row++) {
    const op = rows.op(row);
    const outcome = op.outcome === 'fail' && isAnswer?.(op) === true ? 'ok' : op.outcome;
    if (hasTransactions) {
      const steps = (op.input ?? op.output ?? []) as readonly (readonly unknown[])[];
      if (steps.some(isReadStep)) count('transaction that reads', 'query', outcome);
      if (!steps.every(isReadStep)) count('transaction that writes', 'update', outcome);
      if (tallies.size === 2 && [...tallies.values()].every(({ ok }) => ok > 0)) return undefined;
    } else {
      count(op.f, formOf(vocabulary, op.f)?.role ?? 'aside', outcome);
    }
  }
  const roles = new Set([...tallies.values()].filter(({ ok }) => ok > 0).map(({ role }) => role));
  if (roles.size === 0) return NOTHING_SUCCEEDED;
  const missing = [...tallies]
    .filter(([, tally]) => isMissing(tally, roles.has(tally.role)))
    .map(
      ([kind, { fail, info }]) =>
        `no ${kind} succeeded (${fail} failed, ${info} without a response)`,
    );
  return missing.length === 0 ? undefined : missing.join(', ');
}

/** `hasPeer`: another kind of the same role succeeded, such as a write beside a compare-and-set. */
function isMissing({ role, ok, fail, info }: Tally, hasPeer: boolean): boolean {
  if (ok > 0 || role === 'aside') return false;
  if (info === 0) return fail > 1 || !hasPeer;
  return fail + info >= FEW || (role === 'query' && !hasPeer);
}
