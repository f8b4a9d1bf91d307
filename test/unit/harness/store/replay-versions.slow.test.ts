/** Only the same plan with the same code can show nondeterminism. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { hashCode, umpireVersion } from '../../../../src/build/umpire-version.ts';
import { ExitCode } from '../../../../src/harness/interfaces/result.ts';
import { planHash } from '../../../../src/harness/plan/plan-hash.ts';
import { readPlan } from '../../../../src/harness/store/plan-file.ts';
import { RunDirectory } from '../../../../src/harness/store/store.ts';
import { scratchFolder, setFields, umpire, unpack } from '../../../support/cli/releases.ts';

const NOTE = /^Stored by another version of Umpire/;
const OTHER = '0.1.0+0123456789abcdef';

test.each([
  ['this code', { umpireVersion: umpireVersion() }, 'two traces with the same sources', true],
  ['other code', { umpireVersion: OTHER }, 'the sources changed', false],
  ['a package that stored no version', {}, 'the sources changed', false],
  ['another plan', { umpireVersion: umpireVersion(), planHash: '0' }, 'the plan changed', false],
])('another trace than that of %s', async (_, fields, reason, isNondeterministic) => {
  const run = unpack('ca8249e8', 'runs/lock');
  setFields(join(run, 'result.json'), { traceHash: '0', ...fields });
  const { exitCode, text } = await umpire('replay', run);
  expect(text).toContain(reason);
  expect(text).toMatch(/NOT the same trace: 0 then, /);
  expect(text.includes('as expected')).toBe(!isNondeterministic);
  expect(NOTE.test(text)).toBe(reason === 'the sources changed');
  expect(exitCode === ExitCode.nondeterministic).toBe(isNondeterministic);
});

test('an old plan alone is announced, and is stored with this version and its old hash', async () => {
  const plan = unpack('5786800', 'runs/election/plan.json');
  const store = scratchFolder();
  expect((await umpire('replay', plan, '--out', store)).text).toMatch(NOTE);
  const run = new RunDirectory(join(store, 'latest'));
  const stored = JSON.parse(readFileSync(run.file('plan.json'), 'utf8'));
  expect(stored.umpireVersion).toMatch(/^\d+\.\d+\.\d+.*\+[0-9a-f]{16}$/);
  expect(run.readPlan()).toEqual(readPlan(plan));
  expect(run.readResult()).toMatchObject({
    umpireVersion: stored.umpireVersion,
    planHash: planHash(stored),
  });
});

test('a plan with parts that this version lacks is refused with advice', async () => {
  const plan = unpack('ca8249e8', 'runs/lock/plan.json');
  setFields(plan, { v: 2, umpireVersion: OTHER, workload: 'later' });
  await expect(umpire('replay', plan)).rejects.toThrow('needs the workload later');
  setFields(plan, { laterField: 1 });
  await expect(umpire('replay', plan)).rejects.toMatchObject({
    advice: `use Umpire ${OTHER}, which wrote it`,
  });
});

test('a link of another build is announced', async () => {
  const link = '#build=00000000&nodes=3&seed=5eed&until=3000000&hash=0123456789abcdef&acts=';
  const { exitCode, text } = await umpire('replay', link);
  expect(text).toMatch(/^The link was made by another version/);
  expect(exitCode).toBe(0);
});

test('the hash of the code depends on its names and contents, and not on its place', () => {
  const hashOf = (files: Readonly<Record<string, string>>): string => {
    const root = new RunDirectory(scratchFolder());
    for (const [name, text] of Object.entries(files)) root.write(name, text);
    return hashCode(root.path, ['src/']);
  };
  const first = hashOf({ 'src/a/b.ts': '1' });
  expect(hashOf({ 'src/a/b.ts': '1', 'src/notes.md': '' })).toBe(first);
  expect(hashOf({ 'src/a/b.ts': '2' })).not.toBe(first);
  expect(hashOf({ 'src/a/c.ts': '1' })).not.toBe(first);
});
