import { spawnSync } from 'node:child_process';

export const mongodMissing =
  spawnSync('mongod', ['--version']).status === 0 ? undefined : 'it needs mongod in the PATH';
