/** Upgrades `history.ndjson`. */
import type { HistoryEntry } from '../../../checker/history.ts';
import { NO_ANSWER_ERRORS } from '../../history/outcome.ts';

/** Up to 0.1.0 a `fail` had no `isAnswered`. These errors meant that no server answered. */
const UNANSWERED_ERRORS: ReadonlySet<string> = new Set([
  ...NO_ANSWER_ERRORS,
  'ConnectionLoss',
  'SessionExpired',
]);

export function upgradeHistory(stored: readonly HistoryEntry[]): HistoryEntry[] {
  return stored.map((entry) =>
    entry.type === 'fail' && entry.isAnswered === undefined
      ? { ...entry, isAnswered: !UNANSWERED_ERRORS.has(entry.error ?? '') }
      : entry,
  );
}
