/**
 * The fault patterns to try, from the quorum model's list, and the model's prediction for each. The code that
 * observes servers must not read the model. Otherwise the comparison would prove nothing.
 */

import {
  faultPatternsWithLeader,
  majority,
  type QuorumRule,
  servingGroups,
} from '../../../../spec/models/quorum.ts';
import type { WorldName } from '../../../harness/interfaces/world.ts';
import type { Word } from '../../../harness/tolerance/compare.ts';
import { crashPatterns, type Pattern } from '../../../harness/tolerance/pattern.ts';

/**
 * The groups that the model expects to serve under a rule. A rule other than ZooKeeper's is a mutant of the
 * model.
 */
export function wordOf(rule: (size: number) => QuorumRule = majority): Word {
  return ({ size, crashed, groups }) => servingGroups({ size, crashed, groups }, rule);
}

/** Three servers in one data centre and three or two in the other, with the leader in either. */
const dataCentres = ['3 3', '3 2'];

/**
 * Crashes: in simulation every subset of servers; in the other worlds every number of crashed servers, with and
 * without the leader. Then the cut between two data centres, if the ensemble has such a size. The pattern in which
 * all servers crash is left out: no server is left that could refuse a client.
 */
export function tolerancePatterns(world: WorldName, size: number): Pattern[] {
  const shapes = [...faultPatternsWithLeader(size)];
  const crashes =
    world === 'simulation'
      ? crashPatterns(size)
      : shapes.filter(({ groups }) => groups.length === 1);
  const cuts = shapes.filter(
    ({ crashed, groups }) =>
      crashed.length === 0 && dataCentres.includes(groups.map(({ length }) => length).join(' ')),
  );
  return [...crashes, ...cuts];
}
