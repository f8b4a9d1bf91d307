/** What earlier releases stored opens with today's code. */

import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { ZooKeeper } from '../../../../src/api/client.ts';
import type { RunResult } from '../../../../src/api/harness.ts';
import { createServer } from '../../../../src/api/server.ts';
import { readEvidence, writeEvidence } from '../../../../src/cli/commands/claims/claims-files.ts';
import { readStored } from '../../../../src/cli/shared/stored/kill-matrix.ts';
import { planHash, toJson } from '../../../../src/harness/plan/plan-hash.ts';
import { RunDirectory } from '../../../../src/harness/store/store.ts';
import { findCampaign, readRuns } from '../../../../src/jobs/campaign/files.ts';
import { loadRun, withSystemRecords } from '../../../../src/jobs/stored/stored-run.ts';
import { Store } from '../../../../src/report/store-page/index.ts';
import { traits } from '../../../../src/systems/zookeeper/traits.ts';
import { runUmpire } from '../../../support/cli/command-line.ts';
import {
  filesIn,
  scratchFolder,
  setFields,
  umpire,
  unpack,
} from '../../../support/cli/releases.ts';

async function check(run: string): Promise<RunResult> {
  await umpire('check', run);
  const newest = readdirSync(join(run, 'checks')).sort().at(-1) ?? '';
  return new RunDirectory(join(run, 'checks', newest)).readResult();
}

const checkersWith = (verdict: string, { checks }: RunResult): string[] =>
  checks.filter((one) => one.verdict === verdict).map(({ checker }) => checker);

const WITH_TEST_FILES = ['d06119f5', '40c53982', '9bb913e7', '6c15fc84'];

describe.each(['5786800', 'ca8249e8', '1fb9cdb3', ...WITH_TEST_FILES])('release %s', (release) => {
  test.each([
    ['lock', 'pass'],
    ['process', 'pass'],
    ['planted', 'violation'],
  ])('the run %s is still a %s, and its files stay', async (name, verdict) => {
    const run = unpack(release, `runs/${name}`);
    const before = filesIn(run);
    const { plan, result } = loadRun(run);
    expect(planHash(plan)).toBe(result.planHash);
    expect(new Store(dirname(run)).read()).toMatchObject([{ verdict, isRun: true }]);
    const again = await check(run);
    expect(again.verdict).toBe(verdict);
    expect(checkersWith('pass', again)).toContain('conformance');
    expect((await umpire('report', run)).exitCode).toBe(0);
    expect(filesIn(run)).toMatchObject(before);
  });

  test('its recording has the fields that are required today', () => {
    const { recording } = withSystemRecords(loadRun(unpack(release, 'runs/lock')), traits);
    const { isSimulated, history, events, sessions } = recording;
    const ends = [
      ...[...events.values()].flat().filter(({ act }) => act === 'RoleEnded'),
      ...sessions.filter(({ type }) => type === 'disconnected'),
    ];
    expect(isSimulated).toBe(release !== '5786800');
    expect(ends).not.toEqual([]);
    expect(ends.filter(({ cause }) => cause === undefined)).toEqual([]);
    const failed = history.filter(({ type }) => type === 'fail');
    expect(failed.filter(({ isAnswered }) => isAnswered === undefined)).toEqual([]);
  });

  test('events that no order of NEWLEADER explains are a violation', async () => {
    const run = new RunDirectory(unpack(release, 'runs/lock'));
    const events = run.readEvents(1);
    const last = events.findLast(({ act }) => act === 'TxnApplied');
    const changed = events.map((one) =>
      one === last ? { ...one, args: { ...one.args, zxid: '0x900000001' } } : one,
    );
    run.write('events/1.ndjson', changed.map((one) => toJson(one)).join('\n'));
    const conformance = (await check(run.path)).checks.find((one) => one.checker === 'conformance');
    expect(conformance?.anomalies).toMatchObject([{ zxid: '0x900000001' }]);
  });

  test('a server starts from its data directory, with every node as it was', async () => {
    const tree = JSON.parse(readFileSync(unpack(release, 'tree.json'), 'utf8')) as object;
    const server = await createServer({ dataDir: unpack(release, 'data') });
    onTestFinished(() => server.close());
    const client = await ZooKeeper.connect(server.connectString);
    onTestFinished(() => client.close());
    expect(Object.keys(tree)).toHaveLength(23);
    for (const [path, node] of Object.entries(tree)) {
      const { data, stat } = await client.getData(path);
      const { acl } = await client.getAcl(path);
      const children = (await client.getChildren(path)).children.toSorted();
      const found = { data: Buffer.from(data ?? []).toString('hex'), stat, acl, children };
      expect(JSON.parse(toJson(found))).toEqual(node);
    }
  });

  test('its evidence is read, and kept when new evidence replaces it', () => {
    const folder = unpack(release, 'evidence');
    const text = readFileSync(join(folder, 'C3.simulation.json'), 'utf8');
    expect(readEvidence(folder)).toContainEqual(JSON.parse(text));
    const newer = { ...JSON.parse(text), seed: 'abc' };
    writeEvidence(folder, newer);
    expect(readEvidence(folder)).toContainEqual(newer);
    expect(Object.values(filesIn(join(folder, 'earlier')))).toEqual([text]);
  });
});

describe.each(WITH_TEST_FILES)('a test file of release %s', (release) => {
  test.each([
    ['random', 0],
    ['counted', 1],
    ['process', 1],
  ])('its run %s is checked again with exit code %i, and its files stay', async (name, code) => {
    const project = unpack(release, 'project');
    const run = join('runs', name);
    const before = filesIn(join(project, run));
    const checked = await runUmpire(project, ['check', run, '--trust']);
    expect(checked.exitCode, checked.output).toBe(code);
    expect((await umpire('report', join(project, run))).exitCode).toBe(0);
    expect(filesIn(join(project, run))).toMatchObject(before);
  });

  test('its simulated violation is found again by a replay', async () => {
    const { exitCode, output } = await runUmpire(unpack(release, 'project'), [
      'replay',
      'runs/counted',
      '--trust',
    ]);
    expect(output).toContain('Duplicate');
    expect(exitCode).toBe(1);
  });
});

test.each([
  ['once', 0],
  ['twice', 1],
])('release 6c15fc84: the invariant of the run %s is checked again', async (name, code) => {
  const project = unpack('6c15fc84', 'project');
  const { exitCode, output } = await runUmpire(project, ['check', `runs/${name}`, '--trust']);
  expect(exitCode, output).toBe(code);
});

describe('release 5786800', () => {
  test('its order of NEWLEADER is a violation in events of version 2', async () => {
    const run = unpack('5786800', 'runs/lock');
    for (const sid of [1, 2, 3]) setFields(join(run, `events/${sid}.ndjson`), { v: 2 });
    expect(checkersWith('violation', await check(run))).toEqual(['conformance']);
  });

  test('the bug of its queue is found, and the stored pass stays', async () => {
    const run = unpack('5786800', 'runs/queue');
    const again = await check(run);
    expect(again.checks.flatMap(({ anomalies }) => anomalies)[0]?.kind).toBe('false-empty');
    expect(checkersWith('violation', again)).toEqual(['queue']);
    expect(new RunDirectory(run).readResult().verdict).toBe('pass');
  });

  test.each([
    ['election', 'operation act-late'],
    ['registration', 'checker kept-registration'],
  ])('%s is judged without the newer %s, which is named', async (name, newer) => {
    const again = await check(unpack('5786800', `runs/${name}`));
    expect(again.verdict).toBe('pass');
    expect(again.sentence).toMatch(new RegExp(`Not checked: .*${newer}`));
    expect(checkersWith('pass', again)).toContain('final-reads');
  });
});

describe('release ca8249e8', () => {
  test.each(['lock', 'maelstrom'])('every checker of the run %s judges it again', async (name) => {
    const run = unpack('ca8249e8', `runs/${name}`);
    const successors = { 'timely-flushes': 'timely-service', 'accepted-clients': 'timely-service' };
    const then = checkersWith('pass', new RunDirectory(run).readResult()).map(
      (one) => successors[one] ?? one,
    );
    expect(then.length).toBeGreaterThan(1);
    expect(checkersWith('pass', await check(run))).toEqual(expect.arrayContaining(then));
  });

  test('a shard is merged, and its runs do not get the version of this code', async () => {
    const store = scratchFolder();
    const { exitCode, text } = await umpire('merge', unpack('ca8249e8', 'shard'), '--out', store);
    expect(text).toMatch(/^Stored by another version/);
    expect(exitCode).toBe(0);
    const { directory, result } = loadRun(join(store, 'latest'));
    expect(result.umpireVersion).toBeNull();
    expect(readFileSync(directory.file('plan.json'), 'utf8')).toContain('"umpireVersion": null');
  });

  test('a campaign is read', () => {
    const found = findCampaign(dirname(unpack('ca8249e8', 'campaign')), 'old');
    expect(found && readRuns(found.directory)).toMatchObject([{ index: 0 }, { index: 1 }]);
  });

  test('a kill matrix is read', () => {
    const { rows } = readStored(unpack('ca8249e8', 'kill-matrix.json'));
    expect(rows['lock-ignores-predecessor']?.outcome).toBe('violation');
  });
});
