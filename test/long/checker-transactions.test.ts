/**
 * A million small histories of transactions against the definitions of all isolation levels, a seed for each piece of
 * them. One kind alone is `-t lists`.
 *
 *   UMPIRE_HISTORIES_PER_OBJECT   how many of all kinds together; default 1 000 000
 *   UMPIRE_SEED        other histories; default `long`
 */
import { expect, test } from 'vitest';
import { prngStream } from '../../src/base/prng.ts';
import { compare, shapes } from '../unit/checker/transactions/disagreement.ts';

const total = Number(process.env.UMPIRE_HISTORIES_PER_OBJECT ?? 1_000_000);
const seed = process.env.UMPIRE_SEED ?? 'long';
const PIECE = 10_000;

test.each(shapes)('%s', (name, shape) => {
  const histories = Math.ceil(total / shapes.length);
  const sums: Record<string, number> = {};
  for (let done = 0; done < histories; done += PIECE) {
    const label = `transactions/${name}/${done}`;
    const size = Math.min(PIECE, histories - done);
    const { counts, disagreement } = compare(prngStream(seed, label), shape, size);
    expect(disagreement, `seed ${seed}, stream ${label}`).toBeUndefined();
    for (const [level, { allowed }] of Object.entries(counts)) {
      sums[level] = (sums[level] ?? 0) + allowed;
    }
  }
  console.log(JSON.stringify({ kind: name, seed, histories, allowed: sums }));
});
