/** A job packs its runs or leaves them out, and each run that it stores opens whole. */

import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { zipSync } from 'fflate';
import { expect, test } from 'vitest';
import { filesBelow } from '../../../../src/harness/store/evidence-archive.ts';
import { RunDirectory } from '../../../../src/harness/store/store.ts';
import { JobRuns } from '../../../../src/jobs/stored/job-runs.ts';
import { loadRun, withSystemRecords } from '../../../../src/jobs/stored/stored-run.ts';
import { traits } from '../../../../src/systems/zookeeper/traits.ts';
import { filesIn, scratchFolder, umpire, unpack } from '../../../support/cli/releases.ts';

const released = (name: string) =>
  withSystemRecords(loadRun(unpack('ca8249e8', `runs/${name}`)), traits);
const versionOf = (run: string) => JSON.parse(readFileSync(join(run, 'recording.json'), 'utf8')).v;

function stored(name: string, limits?) {
  const job = scratchFolder();
  const run = released(name);
  new JobRuns(new RunDirectory(job), traits, limits).save('one', run);
  return { path: join(job, 'one'), run };
}

test.each(['lock', 'process', 'maelstrom'])(
  'the passed run %s is packed, and opens whole',
  (name) => {
    const { path, run } = stored(name);
    const names = Object.keys(filesIn(path));
    expect(names).toEqual(expect.arrayContaining(['evidence.zip', 'history.ndjson', 'plan.json']));
    expect(names.filter((one) => /^(events|sessions|tap)|version-2/.test(one))).toEqual([]);
    expect(versionOf(path)).toBe(3);
    const { files, ...rest } = withSystemRecords(loadRun(path), traits).recording;
    const hex = (servers) =>
      [...servers].map(([sid, own]) => [
        sid,
        [...own].map(([file, bytes]) => `${file} ${Buffer.from(bytes).toString('hex')}`),
      ]);
    expect({ ...rest, files: hex(files) }).toEqual({
      ...run.recording,
      files: hex(run.recording.files),
    });
  },
);

test('a packed run is checked again, and RunDirectory reads it', async () => {
  const { path, run } = stored('lock');
  expect((await umpire('check', path)).exitCode).toBe(0);
  expect(new RunDirectory(path).readEvents(2)).toEqual(run.recording.events.get(2));
});

test('a failed run is plain and has the version of earlier releases, unless it is too large', () => {
  const { path } = stored('planted');
  expect(existsSync(join(path, 'sessions.ndjson'))).toBe(true);
  expect(versionOf(path)).toBe(2);
  expect(versionOf(stored('planted', { plain: 1_000, failed: 0, others: 0 }).path)).toBe(3);
});

test('runs are left out when the job is full, and failed runs have more room', () => {
  const job = scratchFolder();
  const store = new JobRuns(new RunDirectory(job), traits, { plain: 0, failed: 1e8, others: 1e6 });
  const run = released('lock');
  const fits = Array.from({ length: 8 }, (_, index) => store.offer(`${index}`, run, false));
  expect(fits[0]?.path).toBe('0');
  expect(fits.at(-1)).toBeUndefined();
  expect(existsSync(join(job, '7'))).toBe(false);
  expect(store.offer('failed', released('planted'), true)?.path).toBe('failed');
});

test.each([
  ['it is missing', (file: string) => rmSync(file)],
  ['hash', (file: string) => writeFileSync(file, readFileSync(file).fill(0, 100, 101))],
])('a damaged archive is refused: %s', async (why, damage) => {
  const { path } = stored('lock');
  damage(join(path, 'evidence.zip'));
  const refusal = { code: 'damaged-file', why: expect.stringContaining(why) };
  await expect(umpire('check', path)).rejects.toMatchObject(refusal);
});

test('an archive cannot name a file outside its run', () => {
  const run = scratchFolder();
  writeFileSync(join(run, 'evidence.zip'), zipSync({ 'servers/1/../../../x': new Uint8Array(1) }));
  expect(() => filesBelow(run, 'servers')).toThrow('evidence.zip is damaged');
});

test('a run has a report even if replay refuses its plan', () => {
  const job = new RunDirectory(scratchFolder());
  const run = released('lock');
  const clients = [{ id: 0, ops: [{ id: 'a', f: 'read', key: 7 }] }];
  new JobRuns(job, traits).save('one', { ...run, plan: { ...run.plan, clients } });
  expect(() => loadRun(job.file('one'))).toThrow('is not a plan');
  expect(existsSync(job.file('one/report.html'))).toBe(true);
});
