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
import { programSearch } from './program-search/search.ts';
import { filesCase } from './runtime-search/files.ts';
import { socketsCase } from './runtime-search/sockets.ts';
import { timersCase } from './runtime-search/timers.ts';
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

const onSite = (
  name: string,
  subject: Subject,
  property: Property,
  sample: number,
): [string, Search] => [name, { subject, property, sample, isOnSite: true }];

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
  searches: new Map<string, Search>([
    onSite('programs', programSearch(false), 'Wrong answer', 100),
    onSite('runtime/programs', programSearch(true), 'Wrong answer', 40),
    onSite('runtime/files', filesCase, 'Runtime broken', 400),
    onSite('runtime/sockets', socketsCase('server'), 'Runtime broken', 400),
    onSite('runtime/timers', timersCase('server'), 'Runtime broken', 400),
    onSite('client/sockets', socketsCase('client'), 'Client broken', 400),
    onSite('client/timers', timersCase('client'), 'Client broken', 200),
    ...named('client', clientSearches(1), 'Client broken'),
    ...named('client-pairs', clientSearches(2), 'Client broken', () => 60),
    ...named('storage', storageSearches, 'Recovery from disk broken', (name) =>
      name === 'damage' ? 700 : 250,
    ),
  ]),
};
