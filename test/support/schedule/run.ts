/** A schedule of the model as a plan, and its run on server cores. */
import { zabSystem } from '../../../spec/models/zab/zab-system.ts';
import { runSimulated } from '../../../src/harness/run/one-run.ts';
import { lockstep } from '../../../src/systems/zookeeper/lockstep/workload.ts';
import { listBehaviours, scenarioOf } from '../../../src/systems/zookeeper/scenarios/behaviours.ts';
import { planOf } from '../../../src/systems/zookeeper/scenarios/job-scenario.ts';

const draw = { seed: '5eed', world: 'simulation', workloads: new Map([['lockstep', lockstep]]) };

export function planOfSchedule({ scope, steps, ...rest }) {
  const behaviour = {
    model: 'zab',
    title: 'a test',
    ...rest,
    scope: { ...zabSystem.scope, ...scope },
    steps,
  };
  return planOf(scenarioOf('00a0', behaviour), draw);
}

/** The behaviours of the main job in this world. */
export const jobBehaviours = (world, walks) =>
  listBehaviours({ ...draw, world }, walks).map((listed) => planOf(listed.draw(), draw));

export const runOnCores = (plan, workload = lockstep) =>
  runSimulated(plan, workload, { now: Date.now, commit: null });

export const failuresOf = (plans) =>
  plans.flatMap((plan, index) => {
    const { verdict, sentence } = runOnCores(plan).result;
    return verdict === 'pass' ? [] : `behaviour ${index}: ${sentence}`;
  });

export const step = (action, i, more = {}) => ({ action, params: { i, ...more } });

/** For real servers: s2 leads s1, and commits one transaction. */
export const oneCommit = planOfSchedule({
  scope: { servers: 3 },
  steps: [
    step('Elected', 's2', { leader: 's2' }),
    step('Elected', 's1', { leader: 's2' }),
    step('Connected', 's1'),
    step('FollowerInfoReceived', 's2', { j: 's1' }),
    step('AcceptedEpochSaved', 's1'),
    step('EpochAckReceived', 's2', { j: 's1' }),
    step('SyncReceived', 's1', { mode: 'DIFF' }),
    step('NewLeaderReceived', 's1'),
    step('NewLeaderAckReceived', 's2', { j: 's1' }),
    step('LearnerActivated', 's1'),
    step('ProposalSent', 's2'),
    step('ProposalReceived', 's1'),
    step('AckReceived', 's2', { j: 's1' }),
    step('CommitReceived', 's1'),
  ],
});
