/** The workload of plans that search the storage or the client. */
import type { Property } from '../../base/properties.ts';
import {
  type Search,
  type Subject,
  type Workload,
  withoutClients,
} from '../../harness/doors/basics.ts';
import { searchChecker } from '../../harness/doors/judging.ts';
import { clientSearches } from './client-search/searches.ts';
import { zookeeperNodes } from './nodes/nodes.ts';
import { storageSearches } from './storage-search/searches.ts';

function named(
  part: string,
  subjects: ReadonlyMap<string, Subject>,
  property: Property,
  sampleOf?: (name: string) => number,
): [string, Search][] {
  return Array.from(subjects, ([name, subject]) => [
    `${part}/${name}`,
    { subject, property, ...(sampleOf && { sample: sampleOf(name) }) },
  ]);
}

export const search: Workload = {
  ...withoutClients,
  name: 'search',
  title: 'The storage or the client runs alone, and meets each fault at each step',
  system: {
    ...zookeeperNodes,
    causes: [searchChecker],
    checkers: [],
    goals: [],
    measure: (_, [check]) => ({ cases: check?.looked ?? 0 }),
  },
  searches: new Map([
    ...named('client', clientSearches(1), 'Client broken'),
    ...named('client-pairs', clientSearches(2), 'Client broken', () => 60),
    ...named('storage', storageSearches, 'Recovery from disk broken', (name) =>
      name === 'damage' ? 700 : 250,
    ),
  ]),
};
