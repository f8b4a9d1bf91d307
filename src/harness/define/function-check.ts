/** Runs a function of `check`. It either returns the results of checkers, or asserts and returns nothing. */

import { promiseHooks } from 'node:v8';
import { AssertionError } from '../../base/assert.ts';
import { withoutColours } from '../../base/plain-text.ts';
import type { Composed } from '../../checker/compose.ts';
import type { Operation } from '../../checker/history.ts';
import { type Produced, within } from '../../checker/produced.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import { inClauses, type Wording } from '../../checker/wording.ts';
import { anomalyOf } from '../judge/assertions.ts';
import type { Assertion } from '../output/assertion-line.ts';
import { forbidBroken, withAssertions } from './own-assertions.ts';

/** Node's `assert`, Chai and vitest throw the first kind, and Jest's `expect` the second. Our own assertions are about Umpire. */
export const isFailedAssertion = (error: unknown): error is Error =>
  error instanceof Error &&
  !(error instanceof AssertionError) &&
  (error.name === 'AssertionError' || 'matcherResult' in error);

export function runCheck(
  checker: string,
  check: (operations: readonly Operation[]) => unknown,
  operations: readonly Operation[],
  assertions: Assertion[] = [],
): readonly CheckResult[] {
  const common = { checker, looked: operations.length, items: 'operations' };
  const unseen = new Set<Produced>();
  let found: unknown;
  const before = assertions.length;
  const broken = (): Assertion[] =>
    assertions.slice(before).filter(({ state }) => state === 'broken');
  // An assertion in an async callback would reject a promise that the check may never look at.
  const promises: Promise<unknown>[] = [];
  const stopHook = promiseHooks.onInit((promise) => void promises.push(promise));
  try {
    found = withAssertions(assertions, () => within(unseen, () => check(operations)));
  } catch (error) {
    if (broken().length > 0) return [brokenIn(common, broken())];
    if (!isFailedAssertion(error)) throw error;
    const story = withoutColours(error.message).trim().split('\n');
    const wording = inOneLine(story);
    const anomalies = [
      { kind: 'assertion-failed', ...wording, entries: [], ...(story.length > 1 && { story }) },
    ];
    return [
      {
        ...common,
        verdict: 'violation',
        property: 'Assertion failed',
        summary: wording.message,
        anomalies,
      },
    ];
  } finally {
    stopHook();
    for (const promise of promises) promise.catch(() => {});
  }
  if (broken().length > 0) return [brokenIn(common, broken())];
  forbidBroken(assertions.slice(before));
  if (found instanceof Promise || promises.length > 0)
    throw new TypeError(
      'it must not be async, and neither must its callbacks: read the data in an operation of `final`',
    );
  const passed: CheckResult = {
    ...common,
    verdict: 'pass',
    summary: 'no assertion failed',
    anomalies: [],
  };
  // The copy reads each verdict, so a result that is returned counts as seen.
  const results = [found === undefined ? passed : found]
    .flat()
    .flatMap((one) => (one as Composed | undefined)?.results ?? (one as CheckResult))
    .map((one) => (typeof one === 'object' && one !== null ? { ...one } : one));
  if (results.some((one) => typeof one !== 'object'))
    throw new TypeError(
      '`check` must return the results of checkers, or assert and return nothing',
    );
  if (results.length === 0) throw new TypeError('it returned no result');
  const dropped = [...unseen].map(
    ({ verdict, summary = verdict }): CheckResult => ({
      ...passed,
      verdict: 'unknown',
      summary: `it calls a checker and drops the result (${verdict}: ${summary}): return the result, or a list of all results`,
    }),
  );
  return found === undefined && dropped.length > 0 ? dropped : [...results, ...dropped];
}

/** An assertion library prints what failed on the first line, often with a colon, and the values below it. */
function inOneLine(lines: readonly string[]): Wording {
  const [first = '', ...others] = lines.map((line) => line.trim().replace(/\s+/g, ' '));
  const values = others.filter((line) => line !== '').join(' ');
  if (values === '') return { message: first };
  if (first.endsWith(':')) return inClauses(first.slice(0, -1), `: ${values}`);
  return inClauses(first, ` ${values}`);
}

function brokenIn(
  common: Pick<CheckResult, 'checker' | 'looked' | 'items'>,
  broken: readonly Assertion[],
): CheckResult {
  const anomalies = broken.map((one) => anomalyOf(one, ' in the check'));
  const summary = anomalies[0]?.message ?? '';
  return { ...common, verdict: 'violation', property: 'Assertion broken', summary, anomalies };
}
