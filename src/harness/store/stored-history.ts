/** The lines of `history.ndjson`. A value keeps all its digits, so that a stored run is judged as the run was. */

import { hasRoundedInteger, parseExactJson } from '../../checker/history/json.ts';
import { canonicalText } from '../../checker/history/values.ts';
import type { HistoryEntry } from '../../checker/history.ts';
import { field } from '../../checker/report.ts';
import { toJson } from '../plan/plan-hash.ts';
import { parseStored } from '../support/stored-format.ts';
import { upgradeHistory } from './migrations/history.ts';

export function formatHistory(history: readonly HistoryEntry[]): string {
  return history.map((entry) => `${formatEntry(entry)}\n`).join('');
}

function formatEntry(entry: HistoryEntry): string {
  if (!hasLargeNumber(entry.value)) return toJson(entry);
  const { value, ...others } = entry;
  return `${toJson(others).slice(0, -1)},"value":${canonicalText(value)}}`;
}

function hasLargeNumber(value: unknown): boolean {
  if (typeof value === 'object' && value !== null) return Object.values(value).some(hasLargeNumber);
  return typeof value === 'bigint' || hasRoundedInteger(value);
}

/** Throws HarnessError for a damaged file. */
export function parseHistory(text: string, file: string): HistoryEntry[] {
  return upgradeHistory(parseExactLines(text, file, 'value'));
}

/** `member`: the part of each line that holds values of a user. */
export function parseExactLines<T>(text: string, file: string, member: string): T[] {
  return text
    .split('\n')
    .filter((line) => line.trim() !== '')
    .map((line) => {
      const entry = parseStored<T>(line, file);
      if (!hasRoundedInteger(field(entry, member))) return entry;
      return { ...entry, [member]: field(parseExactJson(line.trim()), member) };
    });
}
