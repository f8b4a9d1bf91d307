/** The table of the faults that an application gets from its ZooKeeper. */

import type { Prng } from '../../../base/prng.ts';
import type { FaultKind, FaultParams, FaultSteps } from '../../../harness/interfaces/fault-kind.ts';
import type { FaultTarget } from '../../../harness/plan/plan.ts';
import type { Deployment } from './deployment.ts';
import {
  cutSteps,
  delaySteps,
  expireSteps,
  lostRenewalSteps,
  lostReplySteps,
  resetSteps,
  type Scene,
} from './link-steps.ts';
import { killSteps } from './server-steps.ts';

interface Row extends Pick<FaultKind, 'name' | 'title' | 'draw' | 'tags'> {
  readonly isOfServers?: true;
  steps(scene: Scene, params: FaultParams): FaultSteps;
}

const MAX_HOLD_MS = 6000;

const oneNode = (prng: Prng): FaultTarget => ({ pick: prng.pick(['leader', 'any'] as const) });
const drawOneNode: Row['draw'] = (prng) => ({ target: oneNode(prng), params: {} });

const rows: readonly Row[] = [
  {
    name: 'cut',
    title: 'nothing passes between one node and ZooKeeper, and neither is notified',
    tags: ['silences'],
    draw: drawOneNode,
    steps: (scene) => cutSteps(scene),
  },
  {
    name: 'delay',
    title: 'everything between one node and ZooKeeper takes longer',
    draw: (prng) => ({ target: oneNode(prng), params: { delayMs: prng.int(150, 400) } }),
    steps: (scene, { delayMs }) => delaySteps(scene, Number(delayMs)),
  },
  {
    name: 'expire',
    title: 'one node is cut off from ZooKeeper until its session has expired',
    tags: ['deposes', 'slow-steps'],
    draw: drawOneNode,
    steps: (scene) => expireSteps(scene),
  },
  {
    name: 'reset',
    title: 'the connections of one node with ZooKeeper end, and its session goes on',
    tags: ['slow-steps'],
    draw: drawOneNode,
    steps: resetSteps,
  },
  {
    name: 'lose-reply',
    title:
      'ZooKeeper carries out a request of each node, and the connection breaks before the reply',
    tags: ['slow-steps'],
    draw: () => ({ target: { pick: 'all' }, params: {} }),
    steps: lostReplySteps,
  },
  {
    name: 'lose-renewal',
    title: 'the session of one node expires, and the reply to its next successful create is lost',
    tags: ['slow-steps'],
    draw: drawOneNode,
    steps: lostRenewalSteps,
  },
  {
    name: 'kill',
    title: "one of ZooKeeper's servers is killed, mostly the leader",
    isOfServers: true,
    draw: (prng) => ({
      target: { pick: 'any' },
      params: { mode: prng.chance(700) ? 'leader' : 'follower' },
    }),
    steps: ({ deployment }, { mode }) => killSteps(deployment, String(mode)),
  },
  {
    name: 'outage',
    title: "all of ZooKeeper's servers are killed",
    tags: ['stops'],
    isOfServers: true,
    draw: () => ({ target: { pick: 'any' }, params: {} }),
    steps: ({ deployment }) => killSteps(deployment, 'all'),
  },
];

export function serviceFaults(service: string): readonly FaultKind[] {
  return rows.map((row) => kindOf(service, row));
}

/** All share one lane, because a fault of a link cannot be verified without servers. */
function kindOf(service: string, { steps, isOfServers, ...row }: Row): FaultKind {
  return {
    ...row,
    name: `${service}-${row.name}`,
    family: 'own',
    lane: 'client',
    needs: [],
    maxHoldMs: MAX_HOLD_MS,
    effect: ({ victims, params }) => ({
      nodes: isOfServers ? [] : victims,
      injections: [],
      expectations: [],
      steps: ({ world }) =>
        steps({ deployment: world.services?.get(service) as Deployment, world, victims }, params),
    }),
  };
}
