/** Finds the stack traces that belong to the failure of a run, in its finding or in the output of its nodes. */
import { shortened } from '../../base/plain-text.ts';
import { violationsIn } from '../../checker/findings.ts';
import { factsOf } from '../../harness/facts/facts.ts';
import type { ServerExit } from '../../harness/interfaces/world.ts';
import { LOGGED_WITHIN_NS } from '../../harness/judge/server-errors.ts';
import { tracebacksIn } from '../../harness/output/python-traceback.ts';
import type { Recording } from '../../harness/recording/recording.ts';
import type { FinishedRun } from '../engine/run-context.ts';

export interface Trace {
  readonly frames: readonly string[];
  /** Nanoseconds on the world's clock at which the failure happened. */
  readonly time: number;
  /** Set if the finding does not name the error. */
  readonly error?: string;
}

/** The stack of a real node's crash is among its last lines. */
const LAST_LINES = 60;
/** Logs shorten long lines differently, so only so many characters of an exception are compared. */
const COMPARED_CHARACTERS = 100;
const ERROR_CHARACTERS = 200;
const TRACES_MAX = 10;

/** The most likely trace comes first. */
export function tracesOf({ result, recording }: FinishedRun): Trace[] {
  const anomaly = violationsIn(result.checks)[0]?.anomaly;
  if (anomaly === undefined)
    return result.verdict === 'harness-error' ? tracesOfFirstTry(recording) : [];
  const { time, kind, nodes = [], story, entries } = anomaly;
  const [node] = nodes;
  if (time === undefined) return [];
  if (node !== undefined && (kind.startsWith('stuck-') || kind === 'server-error')) {
    const since = recording.history[entries[0] ?? -1]?.time ?? time;
    return tracesOfErrors(printedBy(recording, node, since, time + LOGGED_WITHIN_NS), time);
  }
  if (story !== undefined) return [{ frames: story, time }];
  const isExit = kind === 'server-crashed' || kind === 'server-ended';
  const exit = recording.exits.find((one) => one.node === node && one.time === time);
  return isExit && exit !== undefined ? tracesOfExit(recording, exit) : [];
}

/** A node that cannot start, or an operation that never succeeds, ends the run before its first fault. */
function tracesOfFirstTry(recording: Recording): Trace[] {
  const [exit] = recording.exits;
  if (exit !== undefined) {
    // The first line of a harness error has only the exit code.
    const error = exit.lastWords && { error: shortened(exit.lastWords, ERROR_CHARACTERS) };
    return tracesOfExit(recording, exit).map((trace) => ({ ...trace, ...error }));
  }
  const [mistake] = factsOf(recording).notes('mistake');
  if (mistake === undefined) return [];
  const failed = recording.history.findLast(
    ({ type, node }) => type !== 'ok' && node !== undefined,
  );
  if (failed?.node === undefined) return [];
  return tracesOfErrors(printedBy(recording, failed.node, 0, mistake.time), mistake.time);
}

function printedBy({ output = [] }: Recording, node: number, from: number, to: number): string[] {
  return output
    .filter((line) => line.node === node && line.time >= from && line.time <= to)
    .map(({ text }) => text);
}

/** A server of Python also prints the exceptions that it survives, so a traceback counts only if it has the reason of the exit. */
function tracesOfExit(recording: Recording, exit: ServerExit): Trace[] {
  const { node, time, reason, isCrash } = exit;
  const printed = printedBy(recording, node, 0, time);
  const traceback = tracebacksIn(printed).findLast(({ exception }) =>
    reason.includes(exception.slice(0, COMPARED_CHARACTERS)),
  );
  if (traceback !== undefined) return [{ frames: traceback.frames, time }];
  const stack = isCrash ? stacksIn(printed.slice(-LAST_LINES)).at(-1) : undefined;
  return stack === undefined ? [] : [{ frames: stack.frames, time }];
}

/** The latest errors that a node printed while its requests failed. */
function tracesOfErrors(printed: readonly string[], time: number): Trace[] {
  return [...stacksIn(printed), ...tracebacksIn(printed)]
    .slice(-TRACES_MAX)
    .reverse()
    .map(({ frames, exception }) => ({
      frames,
      time,
      error: shortened(exception, ERROR_CHARACTERS),
    }));
}

/** A stack of JavaScript is a block of indented lines with a frame among them, below the line of its error. */
function stacksIn(lines: readonly string[]): { exception: string; frames: string[] }[] {
  const blocks: { exception: string; frames: string[] }[] = [{ exception: '', frames: [] }];
  for (const line of lines) {
    if (!/^\s/.test(line)) blocks.push({ exception: line, frames: [] });
    else if (/^\s+at /.test(line)) blocks.at(-1)?.frames.push(line);
  }
  return blocks.filter(({ frames }) => frames.length > 0);
}
