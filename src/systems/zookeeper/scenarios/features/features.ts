/** The features and rare situations that take turns in the default plans. `../../checkers/goals.ts` proves that they happened. */

import type { Feature } from '../../../../harness/feature.ts';
import type { FaultKind } from '../../../../harness/nemesis/fault-kind.ts';
import { OBSERVER_MASTER_PORT } from '../../nodes/cluster.ts';
import { drawWeights } from '../../nodes/weights.ts';
import {
  arrivalDuringChange,
  companions,
  interruptedChanges,
  interruptedHealing,
  longEnd,
  longerHistory,
  lostQuorum,
  movedPorts,
  stalledDisk,
  unheardEpochs,
} from './scripts.ts';

/** A fault that takes a server out of the ensemble, or damages its data, counts on a majority of the others. */
const sparesVoters = ({ family, needs }: FaultKind): boolean =>
  family !== 'members' && !needs.includes('damage');

const reconfiguration: Feature = {
  name: 'reconfiguration',
  nodes: [3, 3, 4, 5, 5],
  settings: companions,
  faults: ['reconfig'],
  admits: sparesVoters,
};

export const zookeeperFeatures: readonly Feature[] = [
  reconfiguration,
  reconfiguration,
  interruptedChanges,
  {
    name: 'observers behind followers',
    nodes: [4, 5],
    settings: (prng, nodes) => ({
      ...companions(prng),
      observers: nodes - 3,
      observerMasterPort: OBSERVER_MASTER_PORT,
    }),
  },
  {
    name: 'observers',
    nodes: [4, 5],
    settings: (prng, nodes) => ({ ...companions(prng), observers: nodes - 3 }),
    faults: ['wrong-learner'],
  },
  {
    name: 'weights and groups',
    nodes: [3, 4, 5],
    hasNoObservers: true,
    settings: (prng, nodes) => ({ ...companions(prng), ...drawWeights(prng, nodes) }),
    admits: sparesVoters,
  },
  { name: 'read-only mode', nodes: [3, 4, 5], settings: () => ({ readOnlyMode: 1 }) },
  { name: 'local sessions', nodes: [3, 4, 5], settings: () => ({ localSessions: 1 }) },
  {
    name: 'short epochs',
    nodes: [3],
    settings: (prng) => ({ txnsPerEpoch: prng.pick([30, 60, 100]) }),
  },
  {
    name: 'snapshot and restore',
    nodes: [1, 3, 3, 4, 5],
    settings: (prng) => ({ ...companions(prng), restores: 1 }),
    faults: ['snapshot'],
  },
  lostQuorum,
  unheardEpochs,
  longerHistory,
  {
    name: 'failing disks',
    nodes: [1, 3, 3, 3, 5],
    settings: companions,
    faults: ['disk-full', 'disk-error'],
  },
  {
    name: 'damaged files',
    nodes: [1, 3, 3, 3, 5],
    settings: companions,
    faults: ['damage-flip', 'damage-truncate'],
  },
  interruptedHealing,
  longEnd,
  stalledDisk,
  arrivalDuringChange,
  movedPorts,
];
