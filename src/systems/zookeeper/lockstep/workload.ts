/** Runs plans that are behaviours of a model. They have no clients: the model says when a write comes. */

import { shrinkBehaviour } from '../../../../spec/kernel/behaviour.ts';
import { startOf } from '../../../../spec/schedule/grain.ts';
import { specOf, stepsOf } from '../../../../spec/schedule/scopes.ts';
import { messageOf } from '../../../base/thrown.ts';
import type { Lockstep } from '../../../harness/interfaces/runnable.ts';
import { lockstepChecker } from '../../../harness/judge/lockstep.ts';
import type { Behaviour } from '../../../harness/plan/behaviour.ts';
import type { Plan } from '../../../harness/plan/plan.ts';
import { Server } from '../../../server/core/server.ts';
import { paxos } from '../checkers/paxos.ts';
import { zookeeperNodes } from '../nodes/nodes.ts';
import { isApache, serversOf } from '../system.ts';
import { CoreWorld } from './core-world.ts';
import { Ensemble } from './ensemble.ts';
import { follow } from './follow.ts';

/** A behaviour may end before its first promise, and then has no step of Paxos. */
const optionalPaxos: typeof paxos = {
  ...paxos,
  check: (evidence) => paxos.check(evidence).filter(({ verdict }) => verdict !== 'not-exercised'),
};

export const lockstep: Lockstep = {
  kind: 'lockstep',
  name: 'lockstep',
  title: 'The servers take the steps of a model, one by one',
  system: {
    ...zookeeperNodes,
    nodes: {
      kind: 'own-world',
      clock: { kind: 'traced' },
      simulate: (plan) => new CoreWorld(plan, (config) => new Server(config)),
    },
    observers: [
      ...zookeeperNodes.observers,
      { kind: 'checks', causes: [lockstepChecker, optionalPaxos] },
    ],
  },
  mistakeIn,
  follow(plan, world) {
    const ensemble = new Ensemble(plan, world, (sid) => !isApache(serversOf(plan), sid));
    return follow(stepsOf(plan.behaviour as Behaviour), ensemble);
  },
  shorten,
};

function mistakeIn({ behaviour, cluster, clients, faults }: Plan): string | undefined {
  if (behaviour === undefined) return 'The workload lockstep needs the member `behaviour`.';
  if (behaviour.steps.length === 0) return 'It has no steps.';
  if (clients.length + faults.length > 0) return 'A behaviour cannot run beside clients or faults.';
  const { servers, window } = behaviour.scope;
  const needed = { nodes: servers, commitLogCount: window, holdsMessages: 1 };
  for (const [name, value] of Object.entries(needed)) {
    if (cluster[name] !== value)
      return `It needs cluster.${name} ${value}, but that is ${cluster[name]}.`;
  }
  try {
    stepsOf(behaviour);
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

function* shorten(failing: Behaviour): Generator<Behaviour, void, number | undefined> {
  // The model checker has found the shortest way to a forbidden step already.
  if (failing.steps.some(({ isForbidden }) => isForbidden)) return;
  const spec = specOf(failing);
  // The steps that are left are no longer those of a mutant, or of Paxos.
  const { mutant: _, ...common } = { ...failing, model: 'zab', title: 'a shrunk behaviour' };
  const search = shrinkBehaviour(spec, startOf(spec), failing.steps);
  for (let next = search.next(); next.done !== true;) {
    const steps = next.value.map(({ action, params }) => ({ action, params }));
    next = search.next(yield { ...common, steps });
  }
}
