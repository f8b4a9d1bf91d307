/** The search of generated programs. Each case is one program, which fast-check shrinks if it fails. */

import { type Arbitrary, Random, type Value } from 'fast-check';
import { xorshift128plus } from 'pure-rand/generator/xorshift128plus';
import { messageOf } from '../../../base/thrown.ts';
import type { Choices, Subject } from '../../../harness/interfaces/search.ts';
import { ChoiceError } from '../../../harness/interfaces/search.ts';
import { hostsOf, type Layout } from '../case-cluster/servers.ts';
import { programs } from './draw.ts';
import type { Program } from './program.ts';
import { programText } from './program-text.ts';
import { runProgram } from './run-program.ts';

/** Shrinking stops after so many runs. A limit of time would give one seed several results. */
const SHRINK_RUNS_MAX = 400;

function layoutText({
  isStandalone,
  hasObserverMaster,
  hasLowThresholds,
  hasRuntime,
  hasPeerAuth,
}: Layout): string {
  const observer = hasObserverMaster ? 'an observer of that follower' : 'an observer';
  return [
    isStandalone
      ? 'The leader is a standalone server.'
      : `The ensemble has a leader, a follower and ${observer}.`,
    ...(hasLowThresholds ? ['The thresholds of the servers are low.'] : []),
    ...(hasRuntime ? ['The shipped runtime drives the servers.'] : []),
    ...(hasPeerAuth ? ['They authenticate to each other.'] : []),
  ].join(' ');
}

function tryProgram(...args: Parameters<typeof runProgram>): string | undefined {
  try {
    runProgram(...args);
    return undefined;
  } catch (error) {
    if (error instanceof ChoiceError) throw error;
    return messageOf(error);
  }
}

/** Generates one value, and shrinks it if it fails. A case of a search is synchronous, and fast-check's own runner is not. */
function smallestFailing<T>(
  arbitrary: Arbitrary<T>,
  seed: number,
  fails: (value: T) => boolean,
): T | undefined {
  const generator = xorshift128plus(seed);
  generator.jump();
  let candidates: IteratorObject<Value<T>> = [
    arbitrary.generate(new Random(generator), undefined),
  ].values();
  let smallest: T | undefined;
  for (;;) {
    const failing = candidates.find(({ value }) => fails(value));
    if (failing === undefined) return smallest;
    smallest = failing.value;
    candidates = arbitrary.shrink(smallest, failing.context);
  }
}

export function programSearch(hasRuntime: boolean): Subject {
  return (choices: Choices): void => {
    const isStandalone = !choices.chance(600);
    const layout: Layout = {
      isStandalone,
      hasObserverMaster: !isStandalone && choices.chance(300),
      hasLowThresholds: choices.chance(300),
      hasRuntime,
      hasPeerAuth: hasRuntime && !isStandalone && choices.chance(500),
    };
    const seed = choices.seed();
    // Shrinking offers many programs more than once.
    const failures = new Map<string, string | undefined>();
    const failureOf = (program: Program): string | undefined => {
      const key = JSON.stringify(program);
      if (!failures.has(key) && failures.size < SHRINK_RUNS_MAX)
        failures.set(key, tryProgram(program, layout, `${seed}`));
      return failures.get(key);
    };
    const program = smallestFailing(programs(choices), seed, (p) => failureOf(p) !== undefined);
    if (program === undefined) return;
    choices.note(`// ${layoutText(layout)}`);
    for (const line of programText(program, hostsOf(layout))) choices.note(line);
    throw new Error(failureOf(program));
  };
}
