/** The servers refuse the counterexample of each mutant. The same sources with the mutant's mistake do not. */
import { expect, test } from 'vitest';
import { allowedSteps } from '../../spec/kernel/behaviour.ts';
import {
  counterexamples,
  scopeOfMutant,
  zabMutantSchedule,
} from '../../spec/schedule/counterexamples.ts';
import { startOf } from '../../spec/schedule/grain.ts';
import { paxosMutantSchedule } from '../../spec/schedule/paxos.ts';
import { specOf } from '../../spec/schedule/scopes.ts';
import { Ensemble } from '../../src/systems/zookeeper/lockstep/ensemble.ts';
import { follow } from '../../src/systems/zookeeper/lockstep/follow.ts';
import { lockstepWith, serverBugs } from '../support/schedule/bugs.ts';
import { planOfSchedule, runOnCores } from '../support/schedule/run.ts';
import { searchCounterexamples } from '../support/schedule/search.ts';

test('the stored counterexamples are those that the model checker finds; --update writes them', async () => {
  await expect(searchCounterexamples()).toMatchFileSnapshot(
    '../../spec/schedule/counterexamples.json',
  );
});

test('all mutants of ZAB but one are mistakes that the sources can have in one place', () => {
  const without = Object.keys(counterexamples.zab).filter((name) => !serverBugs[name]);
  expect(without).toEqual(['zk2845TailForgotten']);
});

test.each(Object.keys(serverBugs))(
  'a server with the mistake %s does what the mutant does',
  (name) => {
    const wrong = lockstepWith(serverBugs[name]);
    const plan = planOfSchedule(zabMutantSchedule(name));
    expect(runOnCores(plan).result.verdict).toBe('pass');
    expect(runOnCores(plan, wrong).result.sentence).toMatch(/^Differs from the model/);

    const spec = specOf(scopeOfMutant(name), name);
    const steps = allowedSteps(spec, startOf(spec), counterexamples.zab[name]);
    const followAll = (_, world) => follow(steps, new Ensemble(plan, world, () => true));
    const { history } = runOnCores(plan, { ...wrong, follow: followAll }).recording;
    const taken = history.filter(({ f }) => f === 'step').map(({ value }) => value);
    // This patch also drops the event of the COMMIT. The model cannot name a transaction that is applied and not logged.
    const unlike = {
      zk4394CommitForgotten: 'report CommitReceived',
      zk4785DiffNotLogged: 'lastApplied',
    }[name];
    if (unlike) expect(taken.at(-1).differences).toEqual([expect.stringContaining(unlike)]);
    else expect(taken.filter(({ isFollowed }) => isFollowed)).toHaveLength(steps.length);
  },
);

const withoutPromises = [
  {
    file: 'src/server/core/zab/leader.ts',
    find: 'if (!this.#membership.containsQuorum(this.#epochAcks)) return;',
    replacement: 'if (this.#epochAcks.size < 2) return;',
  },
];

test.each([
  ['one acceptor is a quorum', withoutPromises],
  ['propose anything', serverBugs.aheadLearnerKept],
  ['propose the oldest vote', serverBugs.aheadLearnerKept],
  ['two values in one ballot', serverBugs.knownEpochCounts],
])('a leader like the Paxos mutant “%s” takes its wrong step', (name, patches) => {
  const plan = planOfSchedule(paxosMutantSchedule(name));
  expect(runOnCores(plan, lockstepWith(patches)).result.sentence).toMatch(
    new RegExp(`^Differs from the model: at step ${plan.behaviour.steps.length}, .* currentEpoch`),
  );
});
