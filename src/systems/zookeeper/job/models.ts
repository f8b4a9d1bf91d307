/** Checks the small models anew, and says what each model contributed to a job. */

import { check, checkMutant } from '../../../../spec/kernel/check.ts';
import { surveyPolicies } from '../../../../spec/models/cap-register.ts';
import { paxos } from '../../../../spec/models/paxos/paxos.ts';
import { formatCount } from '../../../base/counted.ts';
import type { RunResult } from '../../../harness/index.ts';
import type { ModelContribution, ModelRun } from '../../../harness/judge/job-result.ts';
import type { WorldObservations } from '../../../harness/tolerance/compare.ts';
import { partlyFollowed } from '../checkers/modelled-events.ts';
import { placeOf } from './claims.ts';

export interface CheckedModel {
  readonly isSound: boolean;
  readonly sentence: string;
}

export type CheckedModels = Readonly<Record<'Paxos' | 'CAP', CheckedModel>>;

export function checkModels(): CheckedModels {
  const { verdict, distinct } = check(paxos);
  const { isKilled } = checkMutant(paxos, 'propose without a quorum');
  const policies = [...surveyPolicies(2)];
  const both = policies.filter(({ isConsistent, isAvailable }) => isConsistent && isAvailable);
  return {
    Paxos: {
      isSound: verdict === 'pass' && isKilled,
      sentence:
        `The model ${verdict === 'pass' ? 'chose at most one value in all' : 'failed its check after'} ${formatCount(distinct)} states, ` +
        `and a proposer without a quorum ${isKilled ? 'made it choose two' : 'did not break it'}.`,
    },
    CAP: {
      isSound: both.length === 0,
      sentence: `${both.length} of ${formatCount(policies.length)} policies were both consistent and available.`,
    },
  };
}

export function describeModels(
  checked: CheckedModels,
  results: readonly RunResult[],
  modelRuns: readonly ModelRun[],
  seen: readonly WorldObservations[],
): ModelContribution[] {
  const passed = (name: string, items: string): string => {
    const all = results.flatMap(({ checks }) => checks).filter(({ checker }) => checker === name);
    const good = all.filter(({ verdict }) => verdict === 'pass');
    const count = good.reduce((sum, { looked }) => sum + looked, 0);
    return `${formatCount(good.length)} of ${formatCount(all.length)} runs of ensembles (${formatCount(count)} ${items})`;
  };
  const drove = (name: string, outcome: string): string => {
    const own = modelRuns.filter(({ model }) => model === name);
    if (own.length === 0) return 'It drove no run.';
    const steps = own.flatMap((run) => run.steps).filter(({ isInjected }) => isInjected !== true);
    const followed = steps.filter(({ isFollowed }) => isFollowed).length;
    const plans = byWorld(own.map(({ world }) => world));
    return `It drove runs (${plans}), in which ${followed} of ${steps.length} ${outcome}.`;
  };
  const patterns = byWorld(
    seen.flatMap(({ world, observations }) => observations.map(() => world)),
  );
  return [
    {
      model: 'ZAB',
      sentence: `${drove('ZAB', 'faults that waited for a step of the model struck at it')} It explained ${passed('conformance', 'events')}${partlyFollowed(results)}.`,
    },
    {
      model: 'CAP',
      sentence: `${checked.CAP.sentence} ${drove('CAP', 'requests were answered or refused as it predicts')}`,
    },
    {
      model: 'Quorum',
      sentence: `It predicted which servers serve under patterns of crashes and cuts (${patterns}).`,
    },
    {
      model: 'Paxos',
      sentence:
        `${checked.Paxos.sentence} It drove no run, because the servers speak ZAB. ` +
        `Its rule that any two quorums share a server held in ${passed('one-leader-per-epoch', 'leaders')}.`,
    },
  ];
}

function byWorld(worlds: readonly string[]): string {
  const counts = [...new Set(worlds)].map(
    (world) => `${worlds.filter((one) => one === world).length} ${placeOf(world)}`,
  );
  return counts.join(', ') || 'none';
}
