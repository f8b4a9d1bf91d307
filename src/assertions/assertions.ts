/** Assertions for the tested program. They never throw, and do nothing outside a test. */
import { appendFileSync } from 'node:fs';
import { basename } from 'node:path';
import { ASSERTION_FILE, SINK, type Sink } from './sink.ts';

/**
 * The run is a violation if the condition is ever false. `message` names the assertion, so put changing values into `details`.
 *
 * @example
 * ```ts
 * import { always } from 'umpire/assert';
 * declare const balance: number;
 * always(balance >= 0, 'the balance is not negative', { balance });
 * ```
 */
export function always(condition: unknown, message: string, details?: unknown): void {
  report(always, 'Always', condition, message, details);
}

/** A goal: the verdict lists it if no run has found the condition true. `mustReach` of the workload can require it. */
export function sometimes(condition: unknown, message: string, details?: unknown): void {
  report(sometimes, 'Sometimes', condition, message, details);
}

/** A goal that this line runs. Umpire sees only the lines that have run, so name it in `mustReach` of the workload. */
export function reachable(message: string, details?: unknown): void {
  report(reachable, 'Reachable', true, message, details);
}

/** The run is a violation if this line ever runs. */
export function unreachable(message: string, details?: unknown): void {
  report(unreachable, 'Unreachable', false, message, details);
}

const path = process.env[ASSERTION_FILE];

const toFile: Sink | undefined = path
  ? { seen: new Set(), write: (line) => appendFileSync(path, `${line}\n`) }
  : undefined;

function report(
  caller: (...args: never[]) => void,
  type: 'Always' | 'Sometimes' | 'Reachable' | 'Unreachable',
  given: unknown,
  message: string,
  details: unknown,
): void {
  const sink = (Reflect.get(process, SINK) as Sink | undefined) ?? toFile;
  if (sink === undefined) return;
  const [condition, mistake] = [Boolean(given), mistakeIn(given, message)];
  const key = `${type} ${mistake ?? condition} ${message}`;
  if (sink.seen.has(key)) return;
  sink.seen.add(key);
  const site = { stack: '' };
  Error.captureStackTrace(site, caller);
  const [, file = '', line = 0] =
    /^ +at (?:.*? \((?=.*\)$))?(.+):(\d+):\d+\)?$/m.exec(site.stack) ?? [];
  const checked = {
    ...{ hit: true, must_hit: type !== 'Unreachable', condition },
    ...{ id: String(message), message: String(message), display_type: type },
    assert_type: type === 'Always' || type === 'Sometimes' ? type.toLowerCase() : 'reachability',
    location: { file, function: '', class: '', begin_line: Number(line), begin_column: 0 },
    details: asJson(details),
  };
  // The harness reports a record without the usual members as one that it cannot read.
  const assertion = mistake ? { mistake: `${mistake}, at ${basename(file)}:${line}` } : checked;
  try {
    sink.write(JSON.stringify({ antithesis_assert: assertion }));
  } catch (error) {
    // The program must not fail because of its assertion. The harness also reads this line in the output.
    process.stderr.write(
      `${JSON.stringify({ antithesis_assert: assertion, error: `${error}` })}\n`,
    );
  }
}

/** These conditions would always count as true. */
function mistakeIn(condition: unknown, message: unknown): string | undefined {
  if (condition instanceof Promise) return 'its condition is a promise: await it';
  if (typeof condition === 'function') return 'its condition is a function: call it';
  const isSwapped = typeof condition === 'string' && typeof message !== 'string';
  return isSwapped ? 'its message comes before its condition' : undefined;
}

function asJson(details: unknown): unknown {
  const plain = (_: string, value: unknown): unknown => {
    if (value instanceof Map || value instanceof Set) return [...value];
    const isLost = typeof value === 'number' ? !Number.isFinite(value) : typeof value === 'bigint';
    return isLost || value instanceof Error ? String(value) : value;
  };
  try {
    return JSON.parse(JSON.stringify(details, plain) ?? '{}');
  } catch (error) {
    return `they cannot be shown: ${error}`;
  }
}
