/**
 * Runs a deterministic function with all combinations of its choices, or with a seeded sample of them. No state is copied: each
 * case runs from the beginning, so the list of its choices repeats it.
 */
import { prngStream } from '../../base/prng.ts';
import { messageOf } from '../../base/thrown.ts';

export interface Choices {
  pick<const T>(options: readonly T[]): T;
  /** A complete search takes both answers. A sample answers true with this chance. */
  chance(perMille: number): boolean;
  /** Returns a seed for all that has too many options to list. */
  seed(): number;
  /** Ends the case if a complete search has reached this state in another way. The key must determine the rest of the case. */
  visit(key: () => string): void;
  /** Adds a sentence to the story of the case. */
  note(sentence: string): void;
  /** The same for a fault. A summary of the case has only these sentences. */
  noteFault(sentence: string): void;
}

/** Runs one case, and throws if it fails. */
export type Subject = (choices: Choices) => void;

export function demand(condition: boolean, sentence: string): asserts condition {
  if (!condition) throw new Error(sentence);
}

/** A subject that plans can name. */
export interface Search {
  readonly subject: Subject;
  /** The property that a failed case breaks. */
  readonly property: string;
  /** One run of a job tries so many cases. Default: all. */
  readonly sample?: number;
  /** True if its cases run in a `CaseSite`. They watch for endless loops themselves, and are too many to try all. */
  readonly isOnSite?: boolean;
  /** The full job has so many runs of such a search. */
  readonly runs?: number;
  /** True if the story of a failed case is source code. */
  readonly isCode?: true;
}

/** The choices do not fit the subject, or the case cannot run here. That says nothing about the tested code. */
export class ChoiceError extends Error {
  override readonly name = 'ChoiceError';
}

export interface Case {
  /** The index of each chosen option, for `replayCase`. */
  readonly path: readonly number[];
  readonly story: readonly string[];
  readonly faults: readonly string[];
  readonly failure?: string;
  /** True if the case ended at a state that another one has continued. */
  readonly isMerged: boolean;
}

/** The last case of a run, and the number of all. */
export interface Searched extends Case, Pick<Search, 'property' | 'isCode'> {
  readonly cases: number;
}

/** Returns the index of an option, or why none fits. */
type Choose = (depth: number, count: number, perMille?: number) => number | string;

/** One instance serves all cases, because a stack trace is slow to make. */
const MERGED = new Error('Another case has continued this state.');

/** `seen` has the path by which each state was first reached. */
function runCase(subject: Subject, choose: Choose, seen?: Map<string, string>): Case {
  const path: number[] = [];
  const story: string[] = [];
  const faults: string[] = [];
  /** The tested code may catch the error of a choice that it has caused. */
  let mistake: ChoiceError | undefined;
  let failure: string | undefined;
  const next = (count: number, perMille?: number): number => {
    if (count === 0) throw new Error('A choice has no options.');
    const index = choose(path.length, count, perMille);
    if (typeof index === 'string') mistake ??= new ChoiceError(index);
    if (mistake !== undefined) throw mistake;
    path.push(index as number);
    return index as number;
  };
  try {
    subject({
      pick: <T>(options: readonly T[]): T => options[next(options.length)] as T,
      chance: (perMille) => next(2, perMille) === 1,
      seed: () => next(2 ** 31),
      note: (sentence) => void story.push(sentence),
      noteFault(sentence) {
        story.push(sentence);
        faults.push(sentence);
      },
      visit(keyOf) {
        if (seen === undefined) return;
        const [key, own] = [keyOf(), path.join()];
        if ((seen.get(key) ?? own) !== own) throw MERGED;
        seen.set(key, own);
      },
    });
  } catch (error) {
    if (error === MERGED) return { path, story, faults, isMerged: true };
    if (error instanceof ChoiceError) throw error;
    failure = messageOf(error);
  }
  if (mistake !== undefined) throw mistake;
  return { path, story, faults, isMerged: false, ...(failure !== undefined && { failure }) };
}

export function* everyCase(subject: Subject): Generator<Case, void> {
  const seen = new Map<string, string>();
  const stack: { index: number; readonly count: number }[] = [];
  const choose: Choose = (depth, count) => {
    stack[depth] ??= { index: 0, count };
    if (stack[depth].count !== count) return 'The same choices led to other options.';
    return stack[depth].index;
  };
  for (;;) {
    yield runCase(subject, choose, seen);
    stack.length = stack.findLastIndex(({ index, count }) => index + 1 < count) + 1;
    const last = stack.at(-1);
    if (last === undefined) return;
    last.index++;
  }
}

export function* sampleCases(subject: Subject, seed: string, size: number): Generator<Case, void> {
  const prng = prngStream(seed, 'search');
  const choose: Choose = (_, count, perMille) =>
    perMille === undefined ? prng.int(0, count - 1) : Number(prng.chance(perMille));
  for (let index = 0; index < size; index++) yield runCase(subject, choose);
}

/** After the end of `path`, every choice takes its first option. */
export function replayCase(subject: Subject, path: readonly number[]): Case {
  return runCase(subject, (depth, count) => {
    const index = path[depth] ?? 0;
    if (index < count) return index;
    return `Choice ${depth + 1} has no option ${index}: the path belongs to other code.`;
  });
}
