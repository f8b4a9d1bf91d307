/**
 * A counter with `add` of any amount and `read`. The lower bound of a read is the sum that had certainly been
 * added when it began. The upper bound is the sum that may have been added when it ended. For negative
 * amounts the bounds are the other way round. This check is necessary, not sufficient. Jepsen:
 * checker/counter.
 */

import { firstIndex } from '../../base/search.ts';
import { addNumbers, type Exact, isNumber } from '../history/numbers.ts';
import type { Operation } from '../history.ts';
import { admit } from '../input/admit.ts';
import { Findings } from '../report.ts';
import type { CheckResult } from '../verdict.ts';
import { inClauses } from '../wording.ts';
import { factsOf, isOk, isRefused, operationText } from './elements.ts';

/** Checks that each read of a counter lies within the bounds that the adds around it allow. */
export function checkCounterAdds(operations: readonly Operation[]): CheckResult {
  return admit('counter-bounds', operations, judgeCounterAdds);
}

function judgeCounterAdds(operations: readonly Operation[]): CheckResult {
  const findings = new Findings();
  const adds = operations.filter((operation) => operation.f === 'add' && !isRefused(operation));
  const reads = operations.filter((operation) => operation.f === 'read' && isOk(operation));
  const began = new Sums(adds.map((add) => [add.invoke.index, amountOf(add)]));
  const ended = new Sums(
    adds.filter(isOk).map((add) => [add.completion?.index ?? 0, amountOf(add)]),
  );
  for (const read of reads) {
    const value = read.completion?.value;
    if (!isNumber(value)) continue;
    findings.looked++;
    const from = read.invoke.index;
    const until = read.completion?.index ?? from;
    const low = addNumbers(ended.positiveAt(from), began.negativeAt(until));
    const high = addNumbers(began.positiveAt(until), ended.negativeAt(from));
    if (value >= low && value <= high) continue;
    const wording = inClauses(
      `${operationText(read)} got ${value}`,
      `, which is not between ${low} and ${high}`,
    );
    findings.add({ ...factsOf(read), kind: 'counter-out-of-bounds', ...wording });
  }
  return findings.result('counter', 'reads', 'Every read lies within its bounds');
}

function amountOf({ invoke }: Operation): Exact {
  return isNumber(invoke.value) ? invoke.value : 1;
}

/** Sums of the amounts up to a place in the history, by sign. */
class Sums {
  readonly #places: number[] = [];
  readonly #positive: Exact[] = [];
  readonly #negative: Exact[] = [];

  constructor(amounts: readonly (readonly [place: number, amount: Exact])[]) {
    let [positive, negative]: [Exact, Exact] = [0, 0];
    for (const [place, amount] of [...amounts].sort(([a], [b]) => a - b)) {
      if (amount > 0) positive = addNumbers(positive, amount);
      else negative = addNumbers(negative, amount);
      this.#places.push(place);
      this.#positive.push(positive);
      this.#negative.push(negative);
    }
  }

  positiveAt(place: number): Exact {
    return this.#positive[this.#countBefore(place) - 1] ?? 0;
  }
  negativeAt(place: number): Exact {
    return this.#negative[this.#countBefore(place) - 1] ?? 0;
  }

  #countBefore(place: number): number {
    return firstIndex(this.#places.length, (at) => (this.#places[at] as number) >= place);
  }
}
