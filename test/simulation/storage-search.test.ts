import { expect, test } from 'vitest';
import { everyCase, sampleCases } from '../../src/harness/search/search.ts';
import { storageSearches } from '../../src/systems/zookeeper/storage-search/searches.ts';
import { sized } from '../support/setup/size.ts';

const sample = (subject) => sampleCases(subject, process.env.UMPIRE_TEST_SEED, 150);

test.each([...storageSearches])('the storage passes the search %s', (_, subject) => {
  let learners = 0;
  for (const { failure, story, path } of sized(sample, everyCase)(subject)) {
    if (failure !== undefined) expect.fail([failure, ...story, `Its path is ${path}.`].join('\n'));
    learners += story.filter((line) => line.startsWith('It serves a learner')).length;
  }
  // The oracle accepts a server that gives its learners nothing.
  expect(learners).toBeGreaterThan(0);
});
