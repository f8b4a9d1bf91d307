/** The storage search finds the model-planted bugs of the storage, and its own real finds when they are put back. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { bundleServer } from '../../src/build/bundle.ts';
import { everyCase, sampleCases } from '../../src/harness/search/search.ts';
import { patchesOf, readZoo } from '../../src/systems/zookeeper/zoo.ts';
import { scratchFolder } from '../support/cli/releases.ts';

const STORAGE = 'src/server/core/storage/';

async function searchesWith(patches) {
  const file = await bundleServer({
    entryPoint: 'src/systems/zookeeper/storage-search/searches.ts',
    outputFile: join(scratchFolder(), 'searches.mjs'),
    hasSourceMap: false,
    patches: patches.map((patch) => ({ ...patch, isOptional: !patch.file.startsWith(STORAGE) })),
  });
  return (await import(pathToFileURL(file).href)).storageSearches;
}

/** The lists take turns. */
function firstFailure(lists) {
  for (let round = 0; round < 1000; round++) {
    for (const cases of lists) {
      const failure = cases.next().value?.failure;
      if (failure !== undefined) return failure;
    }
  }
  return undefined;
}

const planted = [...readZoo().values()]
  .map((entry) => [entry.id, patchesOf([entry])])
  .filter(([, patches]) => patches.some(({ file }) => file.startsWith(STORAGE)));

test.each(planted)('the storage search finds %s', async (_, patches) => {
  const searches = await searchesWith(patches);
  const samples = Array.from(searches.values(), (one) => sampleCases(one, '5eed', Infinity));
  expect(firstFailure([everyCase(searches.get('crash')), ...samples])).toBeDefined();
});

test.each([
  {
    bug: 'a new single server has no witness',
    search: 'crash',
    file: `${STORAGE}recovery.ts`,
    find: 'config.servers.length > 0 ? before : reading.witness',
    replacement: 'before',
    sentence: 'whole transactions follow',
  },
  {
    bug: 'a purge counts damaged snapshots',
    search: 'damage-to-newest',
    file: `${STORAGE}snapshots.ts`,
    find: '!skipped.includes(file.name)',
    replacement: 'true',
    sentence: 'none of them loads',
  },
])('the search $search fails only if $bug', async ({ search, sentence, ...patch }) => {
  const failureWith = async (patches) =>
    firstFailure([everyCase((await searchesWith(patches)).get(search))]);
  expect(await failureWith([patch])).toContain(sentence);
  expect(await failureWith([])).toBeUndefined();
});
