import { tmpdir } from 'node:os';
import { expect, test } from 'vitest';
import { requireDirectoryFlush } from '../../../../../src/server/runtime/disk/found-directory.ts';

test.runIf(process.platform === 'linux')(
  'a file system without fsync for directories is refused',
  () => {
    expect(() => requireDirectoryFlush('/proc')).toThrow('could lose acknowledged writes');
    expect(() => requireDirectoryFlush(tmpdir())).not.toThrow();
  },
);
