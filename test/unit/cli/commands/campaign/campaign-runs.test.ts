import { afterAll, expect, it } from 'vitest';
import { checkSpec, type RunResult } from '../../../../../spec/kernel/check.ts';
import { mutate } from '../../../../../spec/kernel/model.ts';
import { faultPatternsWithLeader } from '../../../../../spec/models/quorum.ts';
import { models } from '../../../../../src/api/spec.ts';
import {
  campaignCommandLine,
  campaignRuns,
} from '../../../../../src/cli/commands/campaign/campaign-runs.ts';
import { walkedRun, walkPlan } from '../../../../../src/cli/commands/campaign/walk-campaign.ts';
import { Shell } from '../../../../../src/cli/shared/shell.ts';
import { nameOfPlan } from '../../../../../src/harness/plan/printed-seed.ts';

const shell = new Shell({ out: 'store', json: false, quiet: true });
afterAll(() => shell.close());

it('makes the same numbered plans from the same options', async () => {
  const options = { seed: '5eed', runs: '1000', twice: '2' };
  const [one, other] = [await campaignRuns(options, shell), await campaignRuns(options, shell)];
  expect(one.plans.total).toBe(1000);
  expect(one.plans.planAt(999)).toEqual(other.plans.planAt(999));
  expect(one.plans.planAt(999)).not.toEqual(one.plans.planAt(998));
  const twice = Array.from({ length: 1000 }, (_, index) => one.plans.isTwice(index));
  expect(twice.filter((isTwice) => isTwice).length).toBeGreaterThan(5);
  expect(twice.filter((isTwice) => isTwice).length).toBeLessThan(50);
});

it('runs every pattern of the quorum model', async () => {
  const { plans, job } = await campaignRuns({ seed: '5eed', tolerance: '3' }, shell);
  expect(job.argumentsFor(nameOfPlan(plans.planAt(3), 'simulation'))).toMatch(
    /^5eed-3@\w{6} --tolerance 3 --plans$/,
  );
  expect(plans.total).toBe([...faultPatternsWithLeader(3)].length);
  expect(plans.planAt(plans.total - 1).cluster.nodes).toBe(3);
  const refused = [{ tolerance: '8' }, { tolerance: '3', runs: '5' }];
  for (const options of refused) {
    await expect(campaignRuns({ seed: '5eed', ...options }, shell)).rejects.toThrow('--tolerance');
  }
});

it('takes walks through a model, each run with a seed of its own that one command repeats', () => {
  const options = { model: 'paxos', seed: '5eed', runs: '20', steps: '50' };
  const plan = walkPlan(options);
  expect(plan.total).toBe(20);
  expect(plan.runAt(17).walks).toEqual({ walks: 1000, steps: 50, seed: '5eed-11' });
  expect(plan.commandFor(17)).toMatch(/spec -- paxos --simulate --seed 5eed-11 --steps 50$/);
  expect(campaignCommandLine(options)).toMatch(/campaign --model paxos --steps 50 --seed 5eed/);
  expect(() => walkPlan({ ...options, nodes: '5' } as never)).toThrow('nodes');
  expect(() => walkPlan({ ...options, model: 'paxoss' })).toThrow('paxoss');
});

it('reports the way to a property that a walk breaks', () => {
  const model = models.get('paxos');
  if (model === undefined) throw new Error('the model has another name now');
  const [mutant = ''] = Object.keys(model.define(model.scope).mutants ?? {});
  const spec = mutate(model.define(model.scope), mutant);
  const result = checkSpec(spec, { walks: { walks: 1000, steps: 30, seed: '1' } });
  const run = walkedRun(3, spec, { ...result, scope: model.scope } as unknown as RunResult);
  expect(run).toMatchObject({ index: 3, depth: result.depth, steps: result.generated });
  expect(run.violations.join()).toContain('violated:');
});
