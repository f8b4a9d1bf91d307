/** The sentences of a verdict about connections that were blocked, or that could not be blocked. */

const MOST_NAMED = 10;

/** `more` continues the advice. */
export function blockedNote(blocked: readonly string[], more = ''): string {
  const all = [...new Set(blocked)].sort();
  const others = all.length > MOST_NAMED ? ` and ${all.length - MOST_NAMED} more` : '';
  return `Umpire blocked connections to ${all.slice(0, MOST_NAMED).join(', ')}${others}. If the test needs one, add a stand-in to \`uses\`, or list it in \`allowedAddresses\` of the system${more}`;
}

export const openNote = (why: string): string =>
  `the network was open, so the tested programs could reach real services: ${why}`;
