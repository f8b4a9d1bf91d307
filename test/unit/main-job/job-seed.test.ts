import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { sourcesSeed } from '../../../src/build/umpire-version.ts';
import { unusedSourcesSeed } from '../../../src/main-job/job-seed.ts';
import { scratchFolder } from '../../support/cli/releases.ts';

const seed = sourcesSeed();
const result = (verdict: string, own = seed): string =>
  JSON.stringify({ v: 1, name: 'short main job', verdict, seed: own });

test.each([
  ['a job that passed', 'default/1/result.json', result('pass'), undefined],
  ['a job that found a violation', 'default/1/result.json', result('violation'), undefined],
  ['an interrupted job', 'default/1/result.json', result('unknown'), seed],
  ['a job that was killed', 'default/1/runs/1/plan.json', '{}', seed],
  ['a damaged result', 'default/1/result.json', result('pass').slice(0, -2), seed],
  ['a job of other sources', 'default/1/result.json', result('pass', '5eed'), seed],
  ['a single run', 'simulation-lock/1/result.json', result('pass'), seed],
])('the unused seed of the sources in a store with %s', (_, file, text, expected) => {
  const store = scratchFolder();
  mkdirSync(join(store, file, '..'), { recursive: true });
  writeFileSync(join(store, file), text);
  expect(unusedSourcesSeed(store)).toBe(expected);
});

test('a job uses up the seed only for jobs with the same planted bugs', () => {
  const store = scratchFolder();
  mkdirSync(join(store, 'default/1'), { recursive: true });
  const job = { ...JSON.parse(result('violation')), plantedBugs: ['a', 'b'] };
  writeFileSync(join(store, 'default/1/result.json'), JSON.stringify(job));
  const unused = [[], ['a'], ['b', 'a']].map((zoo) => unusedSourcesSeed(store, zoo));
  expect(unused).toEqual([seed, seed, undefined]);
});

test('a store that does not exist has not used the seed', () => {
  expect(unusedSourcesSeed(join(scratchFolder(), 'store'))).toMatch(/^[0-9a-f]{16}$/);
});
