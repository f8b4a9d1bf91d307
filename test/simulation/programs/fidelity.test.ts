/** Small programs print the same, and end with the same code, on real Node and in the simulation. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { programNames, runInSimulation, runReal } from '../../support/programs/fidelity.ts';
import { sized } from '../../support/setup/size.ts';

test.each(programNames)('%s', async (name) => {
  const real = runReal(name);
  expect(real.output).not.toBe('');
  expect(await runInSimulation(name)).toEqual(real);
});

const support = (name) => join(import.meta.dirname, '../../support/programs', name);

test.each(['files', 'sockets', 'timers'])('random programs over %s', async (kind) => {
  const args = [`${kind} ${sized(30, 1000)}`, support('random.mjs')];
  const real = runReal(...args);
  expect(real).toEqual({ code: 0, output: expect.stringContaining('seed 30') });
  expect(await runInSimulation(...args)).toEqual(real);
});

test("each public member of Node's modules, globals and objects exists, if only to be refused", async () => {
  const args = ['', support('members.cjs')];
  const real = runReal(...args).output.split('\n');
  const simulated = new Set((await runInSimulation(...args)).output.split('\n'));
  expect(real).toContain('fs.realpath.native function');
  expect(real.filter((line) => !simulated.has(line))).toEqual([]);
});
