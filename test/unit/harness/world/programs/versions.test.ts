import { expect, test } from 'vitest';
import { changedVersions } from '../../../../../src/harness/world/programs/versions.ts';

test.each([
  [{ packages: 'none' }, { packages: 'a@1, b@1' }, 'packages (added a@1, b@1)'],
  [{ packages: 'a@1, b@1' }, { packages: 'a@1' }, 'packages (removed b@1)'],
  [{ packages: 'a@1, b@1' }, { packages: 'a@2, b@1' }, 'packages (was a@1, now a@2)'],
  [{ servers: 'Redis 7' }, {}, 'servers (removed Redis 7)'],
  [{}, { packages: 'none' }, 'packages (was not recorded, now none)'],
  [{}, { 'Node.js': 'v26.1.0' }, 'Node.js (was not recorded, now v26.1.0)'],
])('describes the change from %j to %j', (stored, current, text) => {
  const changes = changedVersions(stored, current);
  expect(changes.map(({ name, change }) => `${name} (${change})`)).toEqual([text]);
});
