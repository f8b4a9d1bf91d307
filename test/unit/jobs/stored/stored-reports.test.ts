/** `report` on the jobs of a release, and on damaged ones. `test/simulation/report-again.test.ts` has the jobs of this code. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import {
  filesIn,
  scratchFolder,
  setFields,
  umpire,
  unpack,
} from '../../../support/cli/releases.ts';

test('the job of a release says what it lacks, and keeps its first report', async () => {
  const job = unpack('ca8249e8', 'shard');
  writeFileSync(join(job, 'report.html'), 'the first');
  const { exitCode, text } = await umpire('report', job);
  expect(exitCode).toBe(0);
  const files = filesIn(job);
  for (const said of [text, files['report.html'], files['summary.md'], files['junit.xml']])
    expect(said).toContain('of only 1 of its 2 runs');
  const earlier = Object.keys(files).filter((name) => name.startsWith('earlier/'));
  expect(earlier.map((name) => files[name])).toEqual(['the first']);
});

test("the checks of a release get the properties of ZooKeeper's checkers", async () => {
  const job = unpack('ca8249e8', 'shard');
  await umpire('report', job);
  expect(filesIn(job)['junit.xml']).toContain('ZAB protocol broken');
});

test('the commands of a moved run name its present place', async () => {
  const run = unpack('ca8249e8', 'runs/planted');
  await umpire('report', join(run, 'plan.json'));
  expect(readFileSync(join(run, 'summary.md'), 'utf8')).toMatch(/replay -- \S+runs.planted'?\n/);
});

test('the regression plan inside a shrunk run gets no report', async () => {
  const run = unpack('ca8249e8', 'runs/planted');
  for (const name of ['plan.json', 'result.json'])
    cpSync(join(run, name), join(run, 'regression', name));
  expect((await umpire('report', run)).exitCode).toBe(0);
  expect(Object.keys(filesIn(join(run, 'regression'))).sort()).toEqual([
    'plan.json',
    'result.json',
  ]);
});

test.each([
  [{ date: 'yesterday' }, 'date'],
  [{ kind: 'survey' }, 'kind: "survey" is not known'],
  [{ selfCheck: null }, 'selfCheck'],
  [{ runs: undefined }, 'runs'],
  [{ focus: 'runs/../../elsewhere' }, 'focus: not a run of this job'],
  [{ failures: [{ verdict: 'violation' }] }, 'failures.0.property'],
])('a job with %j is refused', async (fields, why) => {
  const job = unpack('ca8249e8', 'shard');
  setFields(join(job, 'result.json'), fields);
  const refusal = { code: 'damaged-file', why: expect.stringContaining(why) };
  await expect(umpire('report', job)).rejects.toMatchObject(refusal);
});

test.each([
  ['incorrect header', Buffer.from('plain text')],
  ['it has 0 runs, and result.json has 2', gzipSync('')],
  ['verdict', gzipSync('{}\n')],
])('damaged rows are refused: %s', async (why, bytes) => {
  const job = unpack('ca8249e8', 'shard');
  writeFileSync(join(job, 'rows.ndjson.gz'), bytes);
  const refusal = { code: 'damaged-file', why: expect.stringContaining(why) };
  await expect(umpire('report', job)).rejects.toMatchObject(refusal);
});

test('a directory without results is refused', async () => {
  const folder = scratchFolder();
  await expect(umpire('report', folder)).rejects.toThrow('holds no result.json');
  await expect(umpire('report', join(folder, 'other'))).rejects.toThrow('does not exist');
});
