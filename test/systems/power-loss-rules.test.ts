/** All disks for the programs of users follow one table of what a power loss leaves of a file's data. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { beforeAll, describe, expect, test } from 'vitest';
import { MountedDisk } from '../../src/harness/world/fuse/mounted-disk.ts';
import { bundledDisk, cannotMount } from '../support/disk/disks.ts';
import { powerLossCases } from '../support/disk/power-loss-cases.ts';
import { PYTHON, runStepped } from '../support/stepped/run.ts';

const PROGRAM = join(import.meta.dirname, '../support/disk/power-loss');
const ROUNDS = 8;
/** Each round has so many files for each case. */
const COPIES = 20;

async function simulated(command) {
  const onLine = (line, { host, restart }) => line === 'written' && host.losePower(restart);
  const { lines, exit, failure } = await runStepped({ command }, { onLine });
  expect([failure, exit?.code], lines.slice(-10).join('\n')).toEqual([undefined, 0]);
  return lines;
}

async function onMountedDisk([program, ...words]) {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'umpire-rules-'));
  mkdirSync(join(folder.path, 'data'));
  const disk = await MountedDisk.open(join(folder.path, 'data'), 'ordered', await bundledDisk());
  const lines = [];
  try {
    for (let seed = 0; seed <= ROUNDS; seed++) {
      const child = spawn(program, words, { cwd: folder.path, stdio: ['ignore', 'pipe', 2] });
      createInterface(child.stdout).on('line', (line) => {
        lines.push(line);
        if (line === 'written') child.kill('SIGKILL');
      });
      await once(child, 'close');
      await disk.ask('losePower', seed);
    }
  } finally {
    await disk.close();
  }
  return lines;
}

const ofNode = powerLossCases.filter(({ isOfLinux }) => !isOfLinux);
// A real program cannot tell when its flush has begun.
const ofRealNode = ofNode.filter(({ steps }) => steps.every(([name]) => name !== 'during'));

describe.for([
  ['a stepped machine', simulated, [PYTHON, '-u', `${PROGRAM}.py`], powerLossCases],
  ['simulated Node.js', simulated, ['node', `${PROGRAM}.mjs`], ofNode],
  ['a mounted disk', onMountedDisk, ['node', `${PROGRAM}.mjs`], ofRealNode],
])('on %s', ([, run, program, cases]) => {
  const isSkipped = run === onMountedDisk && cannotMount;
  const files = Array(COPIES).fill(cases).flat();
  let rounds;
  beforeAll(async () => {
    if (isSkipped) return;
    const lines = await run([
      ...program,
      JSON.stringify(files.map(({ steps }) => steps)),
      `${ROUNDS}`,
    ]);
    rounds = lines.filter((line) => line !== 'written').map((line) => JSON.parse(line));
    expect(rounds).toHaveLength(ROUNDS);
  });

  test.skipIf(isSkipped).each(cases)(
    '$title leaves all possible contents, and no others',
    (one) => {
      const left = rounds.flatMap((contents) =>
        contents.filter((_, index) => files[index] === one),
      );
      expect([...new Set(left)].sort()).toEqual(one.left);
    },
  );
});
