/** Limits of one event in a file. `docs/reference/checkers.md` states them. */
export const MAX_DEPTH = 1024;
export const TOO_DEEP = `its values are nested too deeply; the limit is ${MAX_DEPTH} levels`;

export const MAX_EVENT_LENGTH = 64_000_000;
export const TOO_LONG = 'the event does not end within the limit of 64 million characters';

/** True if a JSON text is nested deeper than the limit. */
export function isTooDeep(text: string): boolean {
  if (text.length <= MAX_DEPTH) return false;
  let depth = 0;
  let isInText = false;
  for (let at = 0; at < text.length && depth <= MAX_DEPTH; at++) {
    const char = text[at];
    if (char === '"') isInText = !isInText;
    else if (isInText) at += char === '\\' ? 1 : 0;
    else if (char === '[' || char === '{') depth++;
    else if (char === ']' || char === '}') depth--;
  }
  return depth > MAX_DEPTH;
}
