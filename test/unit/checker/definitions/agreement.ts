/** Compares a checker with its plain definition on small random histories. A definition shares no code with its checker. */

import type { CheckResult, Operation } from '../../../../src/api/checker.ts';
import type { Prng } from '../../../../src/base/prng.ts';
import { pairOperations } from '../../../../src/checker/pairing.ts';
import { entriesOf, type Step } from '../jepsen/steps.ts';

export type Ops = readonly Operation[];
export type Answer = CheckResult['verdict'];

export interface Definition {
  readonly name: string;
  readonly draw: (prng: Prng) => readonly Step[];
  readonly check: (operations: Ops) => Pick<CheckResult, 'verdict' | 'summary' | 'anomalies'>;
  /** `pass` also agrees with `not-exercised`: most definitions do not say what makes a history worth judging. */
  readonly define: (operations: Ops) => Answer;
  /** Kinds of anomalies whose cited operations must be a violation without the others. */
  readonly selfContained?: RegExp;
}

export interface Agreement {
  readonly good: number;
  readonly bad: number;
  readonly disagreement?: string;
}

export function compare(definition: Definition, prng: Prng, histories: number): Agreement {
  const { draw, check, define, selfContained } = definition;
  let [good, bad] = [0, 0];
  for (let ordinal = 0; ordinal < histories; ordinal++) {
    const operations = pairOperations(entriesOf(draw(prng), prng));
    const expected = define(operations);
    const { verdict, summary, anomalies } = check(operations);
    if (verdict === 'pass') good++;
    if (expected !== 'pass') bad++;
    const unfounded = anomalies.find(({ kind, entries }) => {
      const cited = operations.filter((one) => entries.includes(start(one)));
      return selfContained?.test(kind) && define(cited) !== 'violation';
    });
    const agrees = verdict === expected || (verdict === 'not-exercised' && expected === 'pass');
    if (agrees && unfounded === undefined) continue;
    const what = agrees
      ? `too little is cited: ${unfounded?.message}`
      : `${verdict}, not ${expected}: ${summary}`;
    return { good, bad, disagreement: [what, ...operations.map(lineOf)].join('\n') };
  }
  return { good, bad };
}

function lineOf(one: Operation): string {
  const { process, f, key, invoke, completion } = one;
  const facts = [process, f, key, asked(one), completion?.type, answer(one), invoke.op];
  return `${start(one)} to ${end(one)}: ${JSON.stringify(facts)}`;
}

export const isOk = (one: Operation): boolean => one.completion?.type === 'ok';
export const mayHappen = (one: Operation): boolean => one.completion?.type !== 'fail';
export const isUnanswered = (one: Operation): boolean => mayHappen(one) && !isOk(one);
export const start = (one: Operation): number => one.invoke.index;
export const end = (one: Operation): number =>
  isUnanswered(one) ? Number.POSITIVE_INFINITY : (one.completion?.index as number);
export const isBefore = (a: Operation, b: Operation): boolean => end(a) < start(b);
export const asked = <T = number>(one: Operation): T => one.invoke.value as T;
export const answer = <T = number>(one: Operation): T => one.completion?.value as T;
export const named = (operations: Ops, f: string): Ops => operations.filter((one) => one.f === f);
export const holds = (isGood: boolean): Answer => (isGood ? 'pass' : 'violation');
export const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);

export const subsetsOf = <T>(items: readonly T[]): T[][] =>
  times(2 ** items.length, (bits) => items.filter((_, at) => (bits >> at) & 1));

export const times = <T>(length: number, draw: (at: number) => T): T[] =>
  Array.from({ length }, (_, at) => draw(at));

export const drawType = (prng: Prng): Step['type'] =>
  prng.chance(750) ? 'ok' : prng.pick(['fail', 'info', 'open'] as const);

/** The same definition for one or two objects, each under its own key. */
export function withKeys({ draw, define, ...rest }: Definition): Definition {
  return {
    ...rest,
    draw(prng) {
      const keys = ['a', 'b'].slice(0, prng.int(1, 2));
      const parts = keys.map((key) => draw(prng).map((step) => ({ ...step, key })));
      const turns = prng.shuffle(parts.flatMap((part) => part.map(() => part)));
      return turns.map((part) => part.shift() as Step);
    },
    define(operations) {
      const answers = ['a', 'b'].map((key) => define(operations.filter((one) => one.key === key)));
      return (['violation', 'unknown'] as const).find((one) => answers.includes(one)) ?? 'pass';
    },
  };
}
