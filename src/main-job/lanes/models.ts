/** Checks the small models anew, and says what each model contributed to a job. */

import { check, checkMutant } from '../../../spec/kernel/check.ts';
import { surveyPolicies } from '../../../spec/models/cap-register.ts';
import { paxos } from '../../../spec/models/paxos/paxos.ts';
import { counted, formatCount } from '../../base/counted.ts';
import { mergeVerdicts } from '../../checker/verdict.ts';
import type { Claim, RunResult } from '../../harness/interfaces/result.ts';
import type { ModelContribution, ModelRun } from '../../harness/judge/job-result.ts';
import { sumDriven } from '../../harness/judge/lockstep.ts';
import type { Driven } from '../../harness/plan/behaviour.ts';
import type { WorldObservations } from '../../harness/tolerance/compare.ts';
import { partlyFollowed } from '../../systems/zookeeper/checkers/modelled-events.ts';
import { paxosCounts } from '../../systems/zookeeper/checkers/paxos.ts';
import { placeOf } from '../../systems/zookeeper/claims.ts';
import { isOfGroup, modelTitles } from '../../systems/zookeeper/scenarios/job-scenario.ts';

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

/** Returns undefined if no model drove a run. */
export function judgeLockstep(results: readonly RunResult[]): Claim | undefined {
  const runs = results.filter(({ driven }) => driven !== undefined);
  if (runs.length === 0) return undefined;
  const sums = sumDriven(runs);
  const models = [...new Set(sums.map(({ model }) => modelTitles[model]))].join(' and ');
  const verdict = mergeVerdicts(runs.map((run) => run.verdict));
  return {
    id: 'lockstep',
    title: 'Models',
    verdict,
    sentence: `${models} ${describeDriven(sums)}`,
  };
}

function describeDriven(sums: readonly Driven[]): string {
  const total = (key: 'behaviours' | 'steps' | 'followed', some = sums): number =>
    some.reduce((sum, one) => sum + one[key], 0);
  const real = sums.filter(({ world }) => world !== 'simulation');
  const share =
    real[0] === undefined ? '' : `, ${total('behaviours', real)} ${placeOf(real[0].world)}`;
  return (
    `drove ${counted(total('behaviours'), 'behaviour')}${share}; ` +
    `the servers followed ${formatCount(total('followed'))} of ${counted(total('steps'), 'step')}.`
  );
}

function describeLockstep(model: string, results: readonly RunResult[]): string {
  const runs = results.filter(({ driven }) => driven?.[0]?.model === model);
  if (runs.length === 0) return 'It drove no run.';
  const mutants = runs.filter(({ seed }) => isOfGroup('mutant', seed));
  const refused = mutants.filter(({ verdict }) => verdict === 'pass').length;
  const more = ` They refused the counterexamples of ${refused} of ${counted(mutants.length, 'mutant')}.`;
  return `It ${describeDriven(sumDriven(runs))}${mutants.length === 0 ? '' : more}`;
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
  const logs = paxosCounts(results);
  const patterns = byWorld(
    seen.flatMap(({ world, observations }) => observations.map(() => world)),
  );
  return [
    {
      model: 'ZAB',
      sentence: `${describeLockstep('zab', results)} It explained ${passed('conformance', 'events')}${partlyFollowed(results)}.`,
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
        `${checked.Paxos.sentence} ${describeLockstep('paxos', results)} ` +
        `Paxos over whole logs explained ${formatCount(logs.passed)} of ${counted(logs.judged, 'run')} (${counted(logs.steps, 'step')}); not checked: ${counted(logs.notJudged, 'run')}.`,
    },
  ];
}

function byWorld(worlds: readonly string[]): string {
  const counts = [...new Set(worlds)].map(
    (world) => `${worlds.filter((one) => one === world).length} ${placeOf(world)}`,
  );
  return counts.join(', ') || 'none';
}
