/** How a checker words an anomaly, so that its headline can be shortened without parsing the message. */
import { shortened } from '../base/plain-text.ts';
import type { Anomaly } from './verdict.ts';

export type Wording = Pick<Anomaly, 'message' | 'clauses'>;

/**
 * Joins the clauses to a message. A headline shows as many whole clauses as fit, so each later clause begins with its separator:
 * `inClauses('node 1 voted for 2', ', but it had voted for 3')`.
 */
export function inClauses(...given: readonly string[]): Wording {
  const clauses = given.filter((clause) => clause !== '');
  const message = clauses.join('');
  return clauses.length > 1 ? { message, clauses } : { message };
}

/**
 * Returns clauses that add up to the message. Code that appends to a message, as a user's check may do, adds a last clause. If it
 * replaces the message, the old clauses no longer count.
 */
export function clausesOf({ message, clauses }: Wording): readonly string[] {
  if (!Array.isArray(clauses)) return [message];
  const known = clauses.join('');
  if (!message.startsWith(known)) return [message];
  return message === known ? clauses : [...clauses, message.slice(known.length)];
}

/** Puts a label such as `key 7: ` before the first clause. */
export function withLabel(label: string, wording: Wording): Wording {
  const [first, ...others] = clausesOf(wording);
  return inClauses(`${label}${first}`, ...others);
}

/** Returns the anomaly with each of its texts changed. */
export function mapTexts(anomaly: Anomaly, change: (text: string) => string): Anomaly {
  const { example, story } = anomaly;
  return {
    ...anomaly,
    ...inClauses(...clausesOf(anomaly).map(change)),
    ...(example !== undefined && { example: change(example) }),
    ...(story !== undefined && { story: story.map(change) }),
  };
}

/** Shortens the texts of an anomaly. It keeps the first clauses, as far as they are still whole. */
export function withShortMessage(anomaly: Anomaly): Anomaly {
  const { clauses, example, story } = anomaly;
  // A user's check may return any value as its message.
  const message = shortened(String(anomaly.message));
  const whole = Array.isArray(clauses) ? [...clauses] : [];
  while (!message.startsWith(whole.join(''))) whole.pop();
  return {
    ...anomaly,
    message,
    ...(clauses !== undefined && { clauses: whole }),
    ...(example !== undefined && { example: shortened(String(example)) }),
    ...(story !== undefined && { story: story.map((line) => shortened(line)) }),
  };
}
