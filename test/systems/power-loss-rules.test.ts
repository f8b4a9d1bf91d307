/** The simulated disks follow one table of what a power loss leaves of a file's data. */
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { powerLossCases } from '../support/disk/power-loss-cases.ts';
import { PYTHON, runStepped } from '../support/stepped/run.ts';

const PROGRAM = join(import.meta.dirname, '../support/disk/power-loss');
const ROUNDS = 100;

describe.each([
  ['a stepped machine', [PYTHON, '-u', `${PROGRAM}.py`], powerLossCases],
  ['simulated Node.js', ['node', `${PROGRAM}.mjs`], powerLossCases.filter((one) => !one.isOfLinux)],
])('on %s', (_, program, cases) => {
  let rounds;
  beforeAll(async () => {
    const command = [...program, JSON.stringify(cases.map(({ steps }) => steps)), `${ROUNDS}`];
    const onLine = (line, { host, restart }) => line === 'written' && host.losePower(restart);
    const { lines, exit, failure } = await runStepped({ command }, { onLine });
    expect([failure, exit?.code], lines.slice(-10).join('\n')).toEqual([undefined, 0]);
    rounds = lines.filter((line) => line !== 'written').map((line) => JSON.parse(line));
  });

  test.each(cases)('$title leaves $left', (one) => {
    const left = new Set(rounds.map((contents) => contents[cases.indexOf(one)]));
    expect([...left].sort()).toEqual(one.left);
  });
});
