import { expect, test } from 'vitest';
import manifest from '../../../package.json' with { type: 'json' };
import lock from '../../../package-lock.json' with { type: 'json' };
import { defaultConfig } from '../../../src/server/core/context/config.ts';

test('the lock file and the server, whose core reads no file, have the version of the package', () => {
  const copies = [
    lock.version,
    lock.packages[''].version,
    defaultConfig.version.split('-umpire-')[1],
  ];
  expect(new Set(copies)).toEqual(new Set([manifest.version]));
});
