/** Prepares text from users and tested systems for a terminal or a report. */

/** Control characters except tab and line feed, overrides of the writing direction, and characters that XML forbids. */
const UNPRINTABLE = /(?![\t\n])[\p{Cc}\p{Cs}\u2028-\u202e\u2066-\u2069\ufffe\uffff]/gu;
// `strip-ansi` would also remove other escape sequences, which `printable` has to show.
const COLOUR = /(?!\s)\p{Cc}\[[\d;:]*[mK]/gu;

/** The first character of a command of GitHub Actions. Its runner skips leading spaces, and finds the older form anywhere. */
const WORKFLOW_COMMAND = /:(?<=^\s*:)(?=:[a-z][\w-]*( .*)?::)|#(?=#\[)/gim;

const MESSAGE_MAX = 4000;
const WORD_MAX = 200;

/** Writes unprintable characters as escapes such as `\u001b`, so that different values still look different. */
export function printable(text: string): string {
  return withoutCommands(text.replace(UNPRINTABLE, escaped));
}

const escaped = (one: string): string => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`;

/** Keeps a CI runner from carrying out a part of the text. JSON keeps its meaning. */
export const withoutCommands = (text: string): string => text.replace(WORKFLOW_COMMAND, escaped);

/** For lines of logs, where colours have no meaning. */
export const withoutColours = (line: string): string => line.replace(COLOUR, '');

/** Cuts a text to at most `max` characters. Long values are cut first, so that the words between them stay. */
export function shortened(text: string, max: number = MESSAGE_MAX): string {
  if (text.length <= max) return text;
  return withoutMiddle(
    text.replace(/\S+/g, (word) => withoutMiddle(word, WORD_MAX)),
    max,
  );
}

function withoutMiddle(text: string, max: number): string {
  if (text.length <= max) return text;
  const note = `…(${text.length} characters)…`;
  const half = Math.max(1, (max - note.length) >> 1);
  // A cut may separate the halves of a surrogate pair.
  const ends = [
    text.slice(0, half).replace(/\p{Cs}$/u, ''),
    text.slice(-half).replace(/^\p{Cs}/u, ''),
  ];
  return ends.join(note);
}

/** Makes each line short and printable. */
export const plainLines = (text: string): string =>
  text.replace(/[^\n]+/g, (line) => printable(shortened(line)));

/** Shortens a message and indents its further lines, so that they do not look like messages of their own. */
export const indented = (message: string): string =>
  shortened(message).replace(/\n(?! {4})/g, '\n    ');
