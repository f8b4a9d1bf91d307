/** CI calls `npm test` and `npm run test:real`, so a test file that neither runs would decay unseen. */
import { expect, test } from 'vitest';
import manifest from '../../../package.json' with { type: 'json' };
import { readSources } from './imports.ts';

test('each test file is in one project that CI runs', () => {
  const { scripts } = manifest;
  const projects = [...`${scripts.test} ${scripts['test:real']}`.matchAll(/--project (\w+)/g)];
  const folders = readSources(['test', 'examples', 'src', 'spec', 'workloads', 'tools'])
    .filter(({ path }) => path.endsWith('.test.ts'))
    .map(({ path }) =>
      path.endsWith('.slow.test.ts') ? 'slow' : path.replace(/^test\//, '').split('/')[0],
    );
  // test/process/namespaces.test.ts runs the project `namespace`.
  const run = [...projects.map(([, name]) => name), 'namespace'];
  expect([...new Set(folders)].sort()).toEqual(run.sort());
});
