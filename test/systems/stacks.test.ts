/** Broken connections and services, with real processes. */
import { execFileSync, spawn } from 'node:child_process';
import { chmodSync, globSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runUmpire } from '../support/cli/command-line.ts';
import { commandLineArguments } from '../support/cli/programs.ts';
import { example, JOBS, LISTS, newFolder, runStack } from '../support/stacks/run.ts';

test.each([
  ['clients', 'process', 1],
  ['clients', 'namespace', 1],
  ['peers', 'process', 2],
  ['peers', 'namespace', 2],
])('connections with %s break in the world %s', async (workload, world, nodes) => {
  const { output, verified } = await runStack(
    LISTS,
    `--workload ${workload} --world ${world} --nodes ${nodes}`,
  );
  expect(output).toContain('took effect more than once');
  expect(verified().map(({ kind }) => kind)).toEqual(['reset', 'lose-reply']);
});

test('PostgreSQL loses the reply to a COMMIT, and shrinking that run keeps its budget', async () => {
  const { output, verified, run, folder } = await runStack(
    example('payments/double-charge.ts'),
    '--nodes 1 --nemesis db-lose-reply',
  );
  expect(output).toContain('took effect more than once');
  expect(verified()[0]?.evidence).toBe('node 1 lost the reply to COMMIT');
  const { messages } = JSON.parse(readFileSync(run.file('messages.json'), 'utf8'));
  expect(messages).toContainEqual(
    expect.objectContaining({ from: 'db', text: 'COMMIT', arrivedUs: null }),
  );
  const shrunk = await runUmpire(folder, ['shrink', 'store/latest', '--budget', '1s']);
  expect([shrunk.exitCode, shrunk.output]).toEqual([
    2,
    expect.stringContaining('Nothing was shrunk'),
  ]);
  const [, script] = /^open +sh (\S+)$/m.exec(output);
  const twice =
    'SELECT count(*) FROM (SELECT 1 FROM charges GROUP BY id HAVING count(*) > 1) AS twice';
  const count = execFileSync('sh', [script, '-Atc', twice], { cwd: folder, encoding: 'utf8' });
  expect(Number(count)).toBeGreaterThan(0);
});

test('kill -9 of a run with PostgreSQL leaves no folder and no shared memory', async () => {
  const [folder, temporary] = [newFolder(), newFolder()];
  chmodSync(temporary, 0o755);
  const words = ['test', example('payments/double-charge.ts'), '--world=process', '--nemesis=none'];
  const harness = spawn(process.execPath, [...commandLineArguments, ...words], {
    cwd: folder,
    env: { ...process.env, TMPDIR: temporary },
    stdio: 'ignore',
  });
  onTestFinished(() => void harness.kill('SIGKILL'));
  // The seventh line of this file names the segment, and the eighth the state of the server.
  const serverLines = () =>
    globSync(join(temporary, '*/*/db/data/main/postmaster.pid')).flatMap((file) =>
      readFileSync(file, 'utf8').split('\n'),
    );
  await expect.poll(() => serverLines()[7]).toContain('ready');
  const segment = serverLines()[6].trim().split(/ +/)[1];
  const segments = () => readFileSync('/proc/sysvipc/shm', 'utf8').split('\n');
  const isShared = () => segments().some((line) => line.trim().split(/ +/)[1] === segment);
  expect(isShared()).toBe(true);
  harness.kill('SIGKILL');
  const left = () => readdirSync(temporary).filter((name) => name.startsWith('umpire-'));
  await expect.poll(left, { timeout: 20_000 }).toEqual([]);
  await expect.poll(isShared, { timeout: 20_000 }).toBe(false);
});

test('payments/lost-update.ts shows its bug', async () => {
  const options = '--nodes 2 --nemesis none --concurrency 20';
  const { output, exitCode } = await runStack(example('payments/lost-update.ts'), options);
  expect(output).toMatch(/\blost\b/);
  expect(exitCode).toBe(1);
});

test('jobs/done-twice.ts shows its bug, and so does the kept data of Redis', async () => {
  const options = '--nodes 2 --nemesis queue-lose-reply --time-limit 7s --fault-length 5s';
  const { output, exitCode, folder } = await runStack(example('jobs/done-twice.ts'), options);
  expect(output).toMatch(/more than once/);
  expect(exitCode).toBe(1);
  const [, script] = /^open +sh (\S+)$/m.exec(output);
  const done = execFileSync('sh', [script, 'LRANGE', 'done', '0', '-1'], { cwd: folder });
  const jobs = `${done}`.trim().split('\n');
  expect(jobs.length).toBeGreaterThan(new Set(jobs).size);
});

test.each([
  ['payments/double-charge.ts', 'db'],
  ['jobs/done-twice.ts', 'queue'],
])('the fixed %s passes under all faults of its service', async (file, service) => {
  const { output, run, verified } = await runStack(
    example(file),
    `--nodes 1 --nemesis ${service} --time-limit 6s --concurrency 2`,
    { FIXED: '1' },
  );
  expect(output).toContain('✓ PASS');
  // A cancel counts only if a statement happens to wait.
  const kinds = verified().flatMap(({ kind }) => (kind.endsWith('cancel') ? [] : kind));
  expect(new Set(kinds).size).toBe(18);
  // A note about a stall of the host may push this one out of the output.
  expect(run.readResult().reasons.join()).toContain(
    'blackhole (it needs `callLimitMs` in the workload)',
  );
});

test('real workers get their own faults, and a real service gets those of its clock', async () => {
  const faults = ['worker-kill', 'worker-power-loss', 'queue-clock-bump'];
  const options = `--workload correct --world process --nodes 1 --nemesis ${faults}`;
  const { output, verified } = await runStack(JOBS, options);
  expect(output).toContain('✓ PASS');
  expect(new Set(verified().map(({ kind }) => kind))).toEqual(new Set(faults));
});

test('a full disk shows a service that ignores its errors', async () => {
  const { output } = await runStack(
    JOBS,
    '--workload ignores-disk-errors --world process --nodes 1',
  );
  expect(output).toContain('Acknowledged write lost');
});

test.each([
  ['direct --world process --nemesis db-cut', 3, 'no node used db through the address'],
  ['needs-service --world process', 0, 'node 1 exited at startup during db-kill'],
  ['bootstrap --nemesis none', 0, '✓ PASS'],
  ['wrong-schema --nemesis none', 5, 'its `schema` failed at line 1 with ERROR 42601'],
  ['wrong-schema --world simulation', 5, 'its `schema` failed at line 1 with ERROR 42601'],
  ['images --world simulation', 5, 'an `image` cannot be simulated'],
  ['images --world namespace', 5, 'Use --world process'],
])('--workload %s exits with %i', async (options, code, text) => {
  const { output, exitCode } = await runStack(LISTS, `--nodes 1 --workload ${options}`);
  expect(output).toContain(text);
  expect(exitCode).toBe(code);
});

test.each([
  ['3.4.14', /ZooKeeper 3\.4\.14, and --jars needs 3\.5/],
  ['3.9.9', /HARNESS ERROR.*the Java of the PATH/s],
])('the jars of %s that do not start are no violation', async (version, text) => {
  const folder = newFolder();
  mkdirSync(join(folder, 'bin'));
  writeFileSync(join(folder, `zookeeper-${version}.jar`), '');
  writeFileSync(join(folder, 'bin/java'), '#!/bin/sh\necho the Java of the PATH; exit 1', {
    mode: 0o755,
  });
  const argv = 'run --system apache --jars . --workload register --nemesis none'.split(' ');
  const { output, exitCode } = await runUmpire(folder, argv, {
    PATH: `${folder}/bin:${process.env.PATH}`,
  });
  expect(output).toMatch(text);
  expect(exitCode).toBe(5);
});
