/** The checkers for a service registry, by what it promises. */

import type { Checker } from '../../src/checker/checker.ts';
import {
  type AvailabilityLimits,
  checkAgreement,
  checkCurrentLists,
  checkNodesAnswer,
  type FaultSpan,
} from '../../src/checker/discovery/check.ts';
import { factsOf } from '../../src/harness/facts/facts.ts';
import type { Evidence } from '../../src/harness/interfaces/evidence.ts';
import type { ClusterSpec } from '../../src/harness/plan/plan.ts';
import { withOperations } from '../shared/checks/with-operations.ts';

/** `current`: it answers only with current lists, and may refuse. `available`: every living node answers. */
export type RegistryPromises =
  | { readonly lists: 'current' }
  | { readonly lists: 'available'; limits(cluster: ClusterSpec): AvailabilityLimits };

export function discoveryCheckers(promises: RegistryPromises): readonly Checker<Evidence>[] {
  if (promises.lists === 'current') {
    return [
      {
        name: 'current-lists',
        promise: 'a list contains every live provider, and no provider that has left',
        check: (evidence) =>
          withOperations(evidence, (operations) => [checkCurrentLists(operations)]),
      },
    ];
  }
  const { limits } = promises;
  return [
    {
      name: 'nodes-answer',
      promise: 'every live node responds, even if it is cut off from the others',
      check: (evidence) =>
        withOperations(evidence, (operations) => [
          checkNodesAnswer(operations, faultSpans(evidence), limits(evidence.plan.cluster)),
        ]),
    },
    {
      name: 'agreement',
      promise: 'some time after a fault every node lists all living providers',
      check: (evidence) =>
        withOperations(evidence, (operations) => [
          checkAgreement(operations, faultSpans(evidence), limits(evidence.plan.cluster)),
        ]),
    },
  ];
}

function faultSpans(evidence: Evidence): readonly FaultSpan[] {
  return factsOf(evidence).timeline.faults.map(({ nodes, open, effects }) => ({
    ...open,
    nodes,
    stopsNodes: effects.some((effect) => effect !== 'cut' && effect !== 'clock'),
  }));
}
