/** A test file as a user runs it from vitest: its kinds of nodes, their user, and what a failure leaves behind. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { RunDirectory } from '../../src/harness/store/store.ts';
import { whyNoNamespaces } from '../../src/harness/world/namespace/enter.ts';
import {
  runTestFile,
  type TestFileOptions,
  type TestFileResult,
} from '../../src/jobs/test-file/run-test-file.ts';
import { decidedResult } from '../support/harness/decided.ts';

const file = new URL('../support/process/set-store.mjs', import.meta.url);
const out = mkdtempSync(join(tmpdir(), 'umpire-test-file-'));
afterAll(() => rmSync(out, { recursive: true, force: true }));

const outcomeOf = (options: TestFileOptions): Promise<TestFileResult & Partial<Error>> =>
  decidedResult(() => runTestFile(file, { out, ...options }).catch((error) => error));

test('a pass resolves, and clients and faults go only to the nodes that take them', async () => {
  const outcome = await outcomeOf({ world: 'process', failFast: true, verbose: false });
  expect(outcome).not.toBeInstanceOf(Error);
  const run = new RunDirectory(join(outcome.report, '..'));
  expect(run.readResult().faults.map(({ nodes }) => nodes)).toEqual([[1, 3]]);
  const answers = run.readHistory().filter(({ type }) => type === 'ok');
  expect(answers.filter(({ f }) => f === 'read').map(({ node }) => node)).toEqual([1, 2]);
  const drawnAndUsed = answers
    .filter(({ f }) => f === 'add')
    .map(({ value, node }) => `${(value as number[])[1]} ${node}`);
  expect(new Set(drawnAndUsed)).toEqual(new Set(['1 1', '2 2']));
  expect(existsSync(run.file('nodes'))).toBe(false);
});

test('a loss in namespaces rejects, and keeps the logs and the files of another user', async ({
  skip,
}) => {
  skip(whyNoNamespaces() !== undefined, whyNoNamespaces()?.why);
  const { message, sentence, report } = await outcomeOf({
    world: 'namespace',
    environment: { LOSES: '1', NODE_USER: '4321' },
  });
  expect(message).toContain(`VIOLATION  ${sentence}\n  · on node 1, element`);
  expect(message).toMatch(/(affected by|overlapped) kill-all/);
  expect(message).toContain(`\nreport  ${report}\nseed    1\nreplay  npm run replay -- 1@`);
  expect(sentence).toMatch(
    /^Acknowledged write lost: [\d,]+ of [\d,]+ acknowledged writes are lost$/,
  );
  const read = (name: string): string => readFileSync(join(report, '..', name), 'utf8').trim();
  expect(read('nodes/1/data/user')).toBe('4321');
  expect(read('nodes/1/conf/own.txt')).toContain('!');
  expect(JSON.parse(read('recording.json')).output).toContainEqual({
    node: 2,
    time: expect.any(Number),
    text: '<b>started</b>',
  });
});

test('a run without a verdict rejects with the error of the command', async () => {
  await expect(runTestFile(file, { out, world: 'container' })).rejects.toThrow(
    /without a verdict.*has no `image`/s,
  );
});
