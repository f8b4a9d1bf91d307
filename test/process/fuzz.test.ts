/** A short run of `npm run fuzz`. */
import { expect, test } from 'vitest';
import { portNames } from '../support/fuzz/attacks.ts';
import { fuzz, problemsOf } from '../support/fuzz/fuzz.ts';
import { sized } from '../support/setup/size.ts';

test('malformed frames at any port do not disturb a good client', async () => {
  const options = {
    ports: portNames,
    seed: 'f022',
    frames: sized(5000, 200_000),
    framesPerConnection: 500,
  };
  const results = await fuzz(options);
  expect(results.map(({ port }) => port)).toEqual(portNames);
  for (const result of results) {
    expect(result.frames).toBeGreaterThanOrEqual(5000);
    expect(result.served).toBeGreaterThan(1);
    expect(problemsOf(result)).toEqual([]);
  }
});
