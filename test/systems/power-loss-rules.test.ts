/** All disks for the programs of users follow the same tables of what a power loss leaves of data and of names. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { beforeAll, describe, expect, test } from 'vitest';
import { hash32 } from '../../src/base/prng.ts';
import { MountedDisk } from '../../src/harness/world/fuse/mounted-disk.ts';
import { bundledDisk, cannotMount } from '../support/disk/disks.ts';
import { nameCases, powerLossCases } from '../support/disk/power-loss-cases.ts';
import { PYTHON, runStepped } from '../support/stepped/run.ts';

const PROGRAM = join(import.meta.dirname, '../support/disk/power-loss');
const ROUNDS = 8;
/** Each round has so many files for each case. */
const COPIES = 20;

async function simulated(command, disk) {
  const onLine = (line, { host, restart }) => line === 'written' && host.losePower(restart);
  const { lines, exit, failure } = await runStepped({ command }, { onLine, disk });
  expect([failure, exit?.code], lines.slice(-10).join('\n')).toEqual([undefined, 0]);
  return lines;
}

async function onMountedDisk([program, ...words], rules = 'ordered') {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'umpire-rules-'));
  mkdirSync(join(folder.path, 'data'));
  const disk = await MountedDisk.open(join(folder.path, 'data'), rules, await bundledDisk());
  const lines = [];
  try {
    for (let seed = 0; seed === 0 || lines.at(-1) === 'written'; seed++) {
      const child = spawn(program, words, { cwd: folder.path, stdio: ['ignore', 'pipe', 2] });
      createInterface(child.stdout).on('line', (line) => {
        lines.push(line);
        if (line === 'written') child.kill('SIGKILL');
      });
      await once(child, 'close');
      await disk.ask('losePower', hash32(`${seed}`));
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

const NAME_ROUNDS = 4;

describe.for(['ordered', 'strict'])('with the rules `%s`', (rules) => {
  test.for([
    ['a stepped machine', simulated, ['env', 'node']],
    ['simulated Node.js', simulated, ['node']],
    ['a mounted disk', onMountedDisk, ['node']],
  ])(
    '%s leaves only the possible names, and at times the fewest',
    async ([, run, node], { skip }) => {
      skip(run === onMountedDisk && cannotMount);
      const steps = JSON.stringify(nameCases.map((one) => one.steps));
      const lines = await run([...node, `${PROGRAM}-names.mjs`, steps, `${NAME_ROUNDS}`], rules);
      const outcomes = lines.filter((line) => line !== 'written').map((line) => JSON.parse(line));
      expect(outcomes).toHaveLength(NAME_ROUNDS * nameCases.length);
      for (const [index, one] of nameCases.entries()) {
        const possible = one[rules] ?? one.ordered;
        const left = outcomes.filter((_, round) => round % nameCases.length === index);
        expect.soft(possible, `${one.steps}`).toEqual(expect.arrayContaining(left));
        expect.soft(left, `${one.steps}`).toContain(possible[0]);
      }
    },
  );
});
