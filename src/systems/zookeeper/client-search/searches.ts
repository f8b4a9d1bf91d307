/** The searches of the client and its recipes. docs/internals/job.md has their promises and bounds. */
import type { Subject } from '../../../harness/interfaces/search.ts';
import { Bench, type Play } from './bench.ts';
import * as exclusion from './exclusion.ts';
import * as values from './values.ts';
import * as views from './views.ts';

const plays: Readonly<Record<string, Play>> = {
  'one-shot-watch': views.oneShotWatch,
  'watched-node': views.watchedNode,
  providers: views.providers,
  group: views.group,
  registration: views.registration,
  'kept-registration': views.keptRegistration,
  lock: exclusion.lock,
  'read-write-lock': exclusion.readWriteLock,
  semaphore: exclusion.semaphore,
  election: exclusion.election,
  failover: exclusion.failover,
  barrier: exclusion.plainBarrier,
  'double-barrier': exclusion.doubleBarrier,
  counter: values.counter,
  queue: values.queue,
  'sequential-ids': values.sequentialIds,
  segments: values.segments,
  snowflake: values.snowflake,
  'large-watches': views.largeWatches,
};

/** Each case has at most `faultCount` faults. */
export function clientSearches(faultCount: 1 | 2): ReadonlyMap<string, Subject> {
  return new Map(
    Object.entries(plays).map(([name, play]): [string, Subject] => [
      name,
      (choices) => play(new Bench(choices, faultCount)),
    ]),
  );
}
