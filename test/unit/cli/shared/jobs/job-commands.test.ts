import { expect, it } from 'vitest';
import { builtInJob } from '../../../../../src/cli/shared/jobs/built-in-job.ts';
import { parseRunOptions } from '../../../../../src/cli/shared/run-options.ts';

const commandFor = (options, index) =>
  builtInJob(options, parseRunOptions(options)).commandFor(index);

it('names the command that repeats one run', () => {
  expect(commandFor({ seed: '5eed', runs: '1000', workload: 'lock' }, 17)).toBe(
    'npm run jepsen -- --workload lock --seed 5eed --runs 1000 --shard 18/1000',
  );
  expect(commandFor({ seed: '5eed', budget: '10m' }, 17)).not.toContain('--budget');
  expect(commandFor({ seed: '5eed' }, 17)).toContain('--seed 5eed --runs 18 --shard 18/18');
});
