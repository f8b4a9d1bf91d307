/** A procedure on the disk that no search runs never meets a crash at each of its steps. */
import { expect, test, vi } from 'vitest';
import { readSources } from '../../src/build/mutation.ts';
import { sampleCases } from '../../src/harness/interfaces/search.ts';
import { Disk } from '../../src/server/core/storage/disk.ts';
import { storageSearches } from '../../src/systems/zookeeper/storage-search/searches.ts';

test('the storage search reaches each call of Disk.run', () => {
  const calls = readSources(['src/server/core/']).flatMap(({ file, text }) =>
    text.split('\n').flatMap((line, at) => (/disk\.run\(/i.test(line) ? `${file}:${at + 1}` : [])),
  );
  expect(calls.length).toBeGreaterThan(10);
  const reached = new Set();
  const { run } = Disk.prototype;
  vi.spyOn(Disk.prototype, 'run').mockImplementation(function (...args) {
    reached.add(/src\/server\/core\/[^:]+:\d+/.exec(new Error().stack)?.[0]);
    return run.apply(this, args);
  });
  for (const subject of storageSearches.values()) Array.from(sampleCases(subject, '1', 25));
  expect(calls.filter((call) => !reached.has(call))).toEqual([]);
});
