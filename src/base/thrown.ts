/** Returns a message for a thrown value, which may be of any type. */
export function messageOf(thrown: unknown): string {
  try {
    return thrown instanceof Error ? thrown.message : String(thrown);
  } catch {
    return 'an object that cannot be converted to a text';
  }
}
