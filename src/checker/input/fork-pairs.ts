/** Converts Jepsen's operations of `long-fork`, which are lists of `["r" or "w", key, value]`, to pairs. */
import type { Operation } from '../history.ts';
import { isPair } from '../models/forms.ts';
import { isLoneWrite } from '../models/transaction-forms.ts';

/** The operation must fit its declared form. */
export function withPairs(operation: Operation): Operation {
  const { f, invoke, completion } = operation;
  if (isLoneWrite(invoke.value)) {
    return { ...operation, f: 'write', invoke: { ...invoke, value: invoke.value[0].slice(1) } };
  }
  if (f === 'write' || completion?.type !== 'ok') return operation;
  const steps = (completion.value ?? invoke.value) as readonly unknown[][];
  if (f === 'read' && steps === completion.value && steps.every(isPair)) return operation;
  const value = steps.map((step) => step.slice(-2));
  return { ...operation, f: 'read', completion: { ...completion, value } };
}
