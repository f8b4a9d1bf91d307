/** Writes the values of operations for readers. */

/** Longer values are cut. The history file has them whole. */
export const TEXT_LENGTH_MAX = 240;

/**
 * A value for readers: `{"value":"a","needsFencing":true,"forMs":50}` becomes `a, needs fencing, for 50 ms`. Lists of
 * objects are only counted; the tables of findings and the history file have them whole.
 */
export function valueWords(value: unknown): string | undefined {
  if (value === undefined) return undefined;
  const words = Array.isArray(value) && value.length === 0 ? 'an empty list' : wordsOf(value);
  return words.length > TEXT_LENGTH_MAX ? `${words.slice(0, TEXT_LENGTH_MAX - 1)}…` : words;
}

function wordsOf(value: unknown): string {
  if (value === null) return 'nothing';
  if (Array.isArray(value)) return value.length === 0 ? 'nothing' : value.map(wordsOf).join(', ');
  if (typeof value !== 'object') return String(value);
  return Object.entries(value)
    .filter(([, field]) => field !== undefined)
    .map(([name, field]) => fieldWords(name, field))
    .join(', ');
}

function fieldWords(name: string, field: unknown): string {
  if (name === 'value') return wordsOf(field);
  const isTime = /[a-z]Ms$/.test(name);
  const words = (isTime ? name.slice(0, -2) : name).replaceAll(
    /[A-Z]/g,
    (letter) => ` ${letter.toLowerCase()}`,
  );
  if (field === true) return words;
  if (field === false) return `${words} no`;
  if (Array.isArray(field) && field.some((item) => typeof item === 'object' && item !== null)) {
    return `${field.length} ${words}`;
  }
  return `${words} ${wordsOf(field)}${isTime ? ' ms' : ''}`;
}
