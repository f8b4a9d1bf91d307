/**
 * Every engine against the definition: small histories of each object, some of them with
 * crashed callers and falsified answers, judged by the fast paths, both exact engines and the oracle.
 */

import { describe, expect, test } from 'vitest';
import { prngStream } from '../../src/base/prng.ts';
import { sized } from '../support/setup/size.ts';
import { fuzz } from '../unit/checker/linearizability/fuzz.ts';
import { subjects } from '../unit/checker/linearizability/objects.ts';

const seed = sized('engines', `engines ${process.env.UMPIRE_TEST_SEED}`);
const histories = sized(1500, 1_000_000);

describe('all engines agree with the definition', () => {
  test.each(subjects)('$name', (subject) => {
    const { good, bad, fast, disagreement } = fuzz(subject, prngStream(seed, subject.name), {
      histories,
    });
    expect(disagreement).toBeUndefined();
    // Both verdicts came up often, and where there is a fast path it was at work.
    expect(Math.min(good, bad)).toBeGreaterThan(0.03 * histories);
    if (subject.model.fastPaths !== undefined) expect(fast).toBeGreaterThan(0.03 * histories);
  });
});
