/** Finds linearizable histories that a system which forgets every update would produce too. */
import { type History, Outcome } from '../history/columns.ts';
import { isSameValue } from '../history/values.ts';
import { formOf, isNothing } from '../models/forms.ts';
import type { Model } from '../models/model.ts';
import { vocabularyOfModel } from '../models/vocabulary.ts';

const READS = ['read', 'get', 'dequeue', 'pop'];

/** A note for the user. Undefined if an answer shows an update, or if the model has no plain read. */
export function unseenUpdates(history: History, model: Model): string | undefined {
  const vocabulary = vocabularyOfModel(model);
  const read = READS.find((f) => Object.hasOwn(vocabulary.forms, f));
  if (read === undefined) return undefined;
  const showsUpdate = (value: unknown): boolean =>
    !isNothing(value) && !isSameValue(value, []) && !isSameValue(value, model.init);
  for (let row = 0; row < history.count; row++) {
    if (history.outcome[row] !== Outcome.ok) continue;
    const { f, input, output } = history.op(row);
    if (f === 'cas' && showsUpdate((input as readonly unknown[])[0])) return undefined;
    if (formOf(vocabulary, f)?.role === 'query' && showsUpdate(output)) return undefined;
  }
  return `no ${read} saw a written value that differs from the initial state, so lost updates may go undetected`;
}
