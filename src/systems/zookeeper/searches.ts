/** The searches that plans can name: generated programs, the runtime, elections, the storage or the client. */

import type { Property } from '../../base/properties.ts';
import type { Searches } from '../../harness/interfaces/runnable.ts';
import type { Search, Subject } from '../../harness/interfaces/search.ts';
import { searchChecker } from '../../harness/judge/search.ts';
import { clientSearches } from './client-search/searches.ts';
import { electionSearch } from './election-search/search.ts';
import { zookeeperNodes } from './nodes/nodes.ts';
import { programSearch } from './program-search/search.ts';
import { recipeSearch } from './recipe-search/search.ts';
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

const programs = (isOnRuntime: boolean): Search => ({
  subject: programSearch(isOnRuntime),
  property: 'Wrong answer',
  isCode: true,
});
const ofRuntime = (subject: Subject): Search => ({ subject, property: 'Runtime broken' });
const ofClient = (subject: Subject): Search => ({ subject, property: 'Client broken' });

/** Each row has the cases of one run, and the runs of the full job. */
const onSite: readonly (readonly [string, Search, sample: number, runs: number])[] = [
  ['programs', programs(false), 50, 30],
  ['runtime/programs', programs(true), 15, 6],
  ['runtime/files', ofRuntime(filesCase), 80, 8],
  ['runtime/sockets', ofRuntime(socketsCase('server')), 200, 8],
  ['runtime/timers', ofRuntime(timersCase('server')), 150, 2],
  ['client/sockets', ofClient(socketsCase('client')), 100, 4],
  ['client/timers', ofClient(timersCase('client')), 100, 1],
  ['client/recipes', ofClient(recipeSearch), 60, 10],
  ['election', { subject: electionSearch, property: 'Leader election broken' }, 25, 6],
  // No job runs these. Stored plans name them, and generated programs cover their subjects.
  ...['client', 'client-pairs'].flatMap((part) =>
    ['requests', 'persistent-watch'].map(
      (name) => [`${part}/${name}`, programs(false), 50, 0] as const,
    ),
  ),
];

export const search: Searches = {
  kind: 'search',
  name: 'search',
  title:
    'Runs generated programs, or runs one component in isolation and injects each fault at each step',
  system: {
    ...zookeeperNodes,
    observers: [
      ...zookeeperNodes.observers,
      {
        kind: 'checks',
        causes: [searchChecker],
        measure: (_, [check]) => ({ cases: check?.looked ?? 0 }),
      },
    ],
  },
  searches: new Map<string, Search>([
    ...onSite.map(([name, one, sample, runs]): [string, Search] => [
      name,
      { ...one, sample, runs, isOnSite: true },
    ]),
    ...named('client', clientSearches(1), 'Client broken'),
    ...named('client-pairs', clientSearches(2), 'Client broken', () => 60),
    ...named('storage', storageSearches, 'Recovery from disk broken', (name) =>
      name === 'damage' ? 700 : 250,
    ),
  ]),
};
