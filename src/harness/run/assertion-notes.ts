/** Notes the assertions of the programs in the history: each broken one once for each node, and the others once. */
import type { HistoryRecorder } from '../history/history.ts';
import { type Assertion, describeBroken } from '../output/assertion-line.ts';

/** Of each kind and state. A program that puts values into its messages would flood the history. */
const NOTES_MAX = 1000;

export type NoteAssertion = (node: number, assertion: Assertion) => void;

export function assertionNotes(
  recorder: HistoryRecorder,
  onBroken?: (text: string) => void,
): NoteAssertion {
  const groups = new Map<string, Set<string>>();
  return (node, assertion) => {
    const { kind, state, message } = assertion;
    const seen = groups.get(`${kind} ${state}`) ?? new Set();
    // The message of an assertion library has the compared values.
    const name = (kind === 'thrown' && assertion.place) || message;
    const key = state === 'broken' ? `${node} ${name}` : name;
    if (seen.has(key) || seen.size === NOTES_MAX) return;
    groups.set(`${kind} ${state}`, seen.add(key));
    const value = { ...assertion, node };
    recorder.add({ process: 'nemesis', type: 'info', f: 'assertion', value });
    if (state === 'broken') onBroken?.(`Assertion broken: ${describeBroken(assertion, '')}`);
  };
}
