/** Weights and groups whose quorums differ from majorities. */
import type { Prng } from '../../../base/prng.ts';

/** By the number of voters: layouts, each with the weights in each group. */
const layouts: Readonly<Record<number, readonly (readonly (readonly number[])[])[]>> = {
  3: [[[2, 1, 1]], [[3, 1, 1]], [[1, 1, 0]], [[2, 1], [1]]],
  4: [[[2, 1, 1, 1]], [[1, 1, 1], [0]], [[1, 1], [1], [1]]],
  5: [[[3, 2, 1, 1, 0]], [[1, 1, 1], [1], [1]], [[2, 1], [1, 1], [1]]],
};

/** Returns parameters of a cluster: see `quorumRuleOf`. There are none for other sizes. */
export function drawWeights(prng: Prng, voters: number): Record<string, number> {
  const places = prng
    .pick(layouts[voters] ?? [[]])
    .flatMap((weights, index) => weights.map((weight) => ({ weight, group: index + 1 })));
  return Object.fromEntries(
    prng.shuffle(places).flatMap(({ weight, group }, index) => [
      [`weight${index + 1}`, weight],
      [`group${index + 1}`, group],
    ]),
  );
}
