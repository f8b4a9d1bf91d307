/** Keys are compared as text, so a history with both 1 and "1" would have two objects judged as one. */
export class KeyTypes {
  readonly #isText = new Map<string, boolean>();

  /** Notes a key. Returns what is wrong if an earlier key had the same text and another type. */
  clashOf(key: string | number | null | undefined): string | undefined {
    if (key === undefined || key === null) return undefined;
    const isText = typeof key === 'string';
    const wasText = this.#isText.get(`${key}`);
    if (wasText === undefined) this.#isText.set(`${key}`, isText);
    if (wasText !== !isText) return undefined;
    return `the history has both ${key} and "${key}"; use the same type for both if they are the same key, or rename one of them`;
  }
}
