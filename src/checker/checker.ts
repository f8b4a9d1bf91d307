/** A checker: its name, its promise, and its function. */
import { checkSafely } from './compose.ts';
import type { CheckResult, Layer } from './verdict.ts';

/** A kind of evidence that only some runs have. */
export interface Need<Evidence> {
  /** A stable id in kebab-case, such as `simulation`. */
  readonly name: string;
  /** It completes "the checker needs …". */
  readonly description: string;
  isMetBy(evidence: Evidence): boolean;
}

/** A named check of the evidence of a run, with the promise that it checks. */
export interface Checker<Evidence> {
  /** The name of its results. */
  readonly name: string;
  /** One sentence: what holds if the checker passes. */
  readonly promise: string;
  /** What is broken if it fails, such as `Order charged twice`. Default: `Checker NAME`. Its results may replace it. */
  readonly property?: string;
  /** Default: `application`. */
  readonly layer?: Layer;
  /** A run that lacks some of this evidence is not judged by the checker, and its result says so. */
  readonly needs?: readonly Need<Evidence>[];
  /**
   * Its pass holds although the harness stood still during the run, for example because it uses only the order of events. Without
   * this mark such a run is `unknown`.
   */
  readonly toleratesStalls?: boolean;
  /** Has several results only if a checker has no verdict and gives the reason under another name. */
  check(evidence: Evidence): readonly CheckResult[];
}

/** Returns the checkers with these further needs. They return no result if they are called without that evidence. */
export function needing<Evidence>(
  needs: readonly Need<NoInfer<Evidence>>[],
  checkers: readonly Checker<Evidence>[],
): readonly Checker<Evidence>[] {
  return checkers.map((checker) => ({
    ...checker,
    needs: [...(checker.needs ?? []), ...needs],
    check: (evidence) =>
      needs.every((need) => need.isMetBy(evidence)) ? checker.check(evidence) : [],
  }));
}

/**
 * Checkers that share one pass over the evidence. `promises` has each name with its promise, in the order of
 * the results. Results under other names belong to the first checker. `layers`: one for all, or
 * by name.
 */
export function checkersOf<Evidence extends object>(
  promises: Readonly<Record<string, string>>,
  checkAll: (evidence: Evidence) => readonly CheckResult[],
  layers: Layer | Readonly<Record<string, Layer>> = {},
): readonly Checker<Evidence>[] {
  const names = Object.keys(promises);
  const passes = new WeakMap<Evidence, readonly CheckResult[]>();
  const resultsOf = (evidence: Evidence): readonly CheckResult[] => {
    const results = passes.get(evidence) ?? checkSafely(names[0] ?? '', checkAll, evidence);
    passes.set(evidence, results);
    return results;
  };
  return names.map((name, index) => ({
    name,
    promise: promises[name] as string,
    layer: (typeof layers === 'string' ? layers : layers[name]) ?? 'application',
    check: (evidence) =>
      resultsOf(evidence).filter(({ checker }) => {
        return checker === name || (index === 0 && !names.includes(checker));
      }),
  }));
}
