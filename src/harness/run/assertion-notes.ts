/** Notes the assertions of the programs in the history: each broken one once for each node, and the others once. */
import type { HistoryRecorder } from '../history/history.ts';
import { describeBroken } from '../output/assertion-line.ts';
import type { TimedOutput } from '../output/timed-output.ts';

/** Of each kind and state. A program that puts values into its messages would flood the history. */
const NOTES_MAX = 1000;

export function noteAssertions(
  output: TimedOutput,
  recorder: HistoryRecorder,
  onBroken?: (text: string) => void,
): void {
  const groups = new Map<string, Set<string>>();
  output.onAssertion = (node, assertion) => {
    const { kind, state, message } = assertion;
    const seen = groups.get(`${kind} ${state}`) ?? new Set();
    const key = state === 'broken' ? `${node} ${message}` : message;
    if (seen.has(key) || seen.size === NOTES_MAX) return;
    groups.set(`${kind} ${state}`, seen.add(key));
    const value = { ...assertion, node };
    recorder.add({ process: 'nemesis', type: 'info', f: 'assertion', value });
    if (state === 'broken') onBroken?.(`Assertion broken: ${describeBroken(assertion, '')}`);
  };
}
