/** Mounts a disk, keeps a file of it open in a child, prints a line and waits to be killed. Argument: the world. */
import { spawn } from 'node:child_process';
import { makeTemporaryFolder } from '../../../src/harness/support/temporary-folder.ts';
import { MountedDisk } from '../../../src/harness/world/fuse/mounted-disk.ts';
import { enterNamespaces } from '../../../src/harness/world/namespace/enter.ts';

const [world, ...program] = process.argv.slice(2);
if (world === 'namespace') await enterNamespaces();
const { directory } = await MountedDisk.open(makeTemporaryFolder('umpire-'), 'ordered', program);
spawn(
  'sh',
  ['-c', 'exec 3>"$0/file"; echo mounted; while echo >&3; do sleep 0.1; done', directory],
  {
    stdio: ['ignore', 'inherit', 'ignore'],
  },
);
