/** The workload of plans that search the storage or the client. */
import type { Property } from '../../base/properties.ts';
import { searchChecker } from '../../harness/judge/search.ts';
import type { Search, Subject } from '../../harness/search/search.ts';
import { type Workload, withoutClients } from '../../harness/workload.ts';
import { clientSearches } from './client-search/searches.ts';
import { zookeeperNodes } from './nodes/nodes.ts';
import { storageSearches } from './storage-search/searches.ts';

function named(
  part: string,
  subjects: ReadonlyMap<string, Subject>,
  about: Omit<Search, 'subject'> & { readonly property: Property },
): [string, Search][] {
  return Array.from(subjects, ([name, subject]) => [`${part}/${name}`, { subject, ...about }]);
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
    ...named('client', clientSearches(1), { property: 'Client broken' }),
    ...named('client-pairs', clientSearches(2), { property: 'Client broken', sample: 60 }),
    ...named('storage', storageSearches, { property: 'Recovery from disk broken', sample: 250 }),
  ]),
};
