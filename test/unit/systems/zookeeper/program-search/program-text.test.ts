/** A printed program imports what its calls need. */
import { expect, test } from 'vitest';
import { programText } from '../../../../../src/systems/zookeeper/program-search/program-text.ts';

test.each([
  ['exists', ['/a'], 'ZooKeeper'],
  ['run', ['exists', '/a'], 'ZooKeeper, zk'],
])('a program that calls %s imports only the names that it uses', (method, args, names) => {
  const clients = [{ chroot: '', to: 'leader', options: {} }];
  const steps = [{ client: 0, call: { method, args, options: {} }, isAwaited: true }];
  expect(programText({ clients, steps }, ['leader'])).toContain(
    `import { ${names} } from 'umpire/client';`,
  );
});
