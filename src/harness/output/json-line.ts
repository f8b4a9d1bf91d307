/** Lines of logs that are JSON objects. */
import { shortened } from '../../base/plain-text.ts';
import { parseJson } from '../../checker/history/json.ts';
import { jsonText } from '../../checker/history/values.ts';

const FIELD_LENGTH = 300;
const LINE_LENGTH = 2000;

export type LogFields = Readonly<Record<string, unknown>>;

/** Returns undefined for any other line. Large integers keep their digits. */
export function fieldsOfLine(line: string): LogFields | undefined {
  // This also removes a byte order mark.
  const text = line.trim();
  if (!text.startsWith('{')) return undefined;
  try {
    return parseJson(text) as LogFields;
  } catch {
    return undefined;
  }
}

export const fieldText = (value: unknown): string =>
  typeof value === 'string' ? value : jsonText(value);

/** Cuts the long fields, so that the line stays JSON. Returns undefined for any other line, or if it has too many fields. */
export function shortenedJsonLine(line: string): string | undefined {
  const fields = fieldsOfLine(line);
  if (fields === undefined) return undefined;
  if (line.length <= LINE_LENGTH) return line;
  const entries = Object.entries(fields).map(([name, value]) => {
    const text = fieldText(value);
    return [name, text.length > FIELD_LENGTH ? shortened(text, FIELD_LENGTH) : value];
  });
  const short = jsonText(Object.fromEntries(entries));
  return short.length > LINE_LENGTH ? undefined : short;
}
