/** Before version 26, Node.js has Temporal behind a flag. */
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { commandLineArguments } from '../support/cli/programs.ts';
import { project } from '../support/programs/written.ts';

const OPTIONS = 'test umpire.mjs --world simulation --seed 1 --nodes 1 --time-limit 5s'.split(' ');

test('in the simulation, Temporal.Now shows the clock of Date, also during its faults', (context) => {
  const flags = 'Temporal' in globalThis ? [] : ['--harmony-temporal'];
  const node = (args: string[], cwd = '.'): string =>
    execFileSync(process.execPath, [...flags, ...args], { cwd, encoding: 'utf8' });
  if (node(['-p', 'typeof Temporal']) !== 'object\n') context.skip('this Node.js has no Temporal');
  const folder = project(`import { always } from 'umpire/assert';
    export function ping() {
      const { instant, zonedDateTimeISO, plainDateISO } = Temporal.Now;
      const times = [instant(), zonedDateTimeISO('Asia/Tokyo')].map((one) => one.epochMilliseconds);
      always(times.every((ms) => ms === Date.now()) && new Date().toISOString().startsWith(plainDateISO().toString()), 'one clock');
      return 1;
    }`);
  expect(node([...commandLineArguments, ...OPTIONS, '--nemesis', 'clock'], folder)).toContain(
    'PASS',
  );
});
