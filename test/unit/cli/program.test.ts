import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { runProgram } from '../../../src/cli/program.ts';
import { HarnessError, InputError } from '../../../src/harness/support/harness-error.ts';
import { ownerOf } from '../../../src/harness/support/process-owner.ts';
import { CommandError } from '../../../src/jobs/summary/errors.ts';

const folder = mkdtempSync(join(tmpdir(), 'umpire-program-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function failure(...argv: string[]): Promise<{ code: string; exitCode: number }> {
  try {
    await runProgram(argv);
  } catch (error) {
    if (error instanceof CommandError) return { code: error.code, exitCode: error.exitCode };
    if (error instanceof InputError) return { code: error.code, exitCode: 64 };
    if (error instanceof HarnessError) return { code: error.code, exitCode: 5 };
    throw error;
  }
  return { code: 'nothing thrown', exitCode: 0 };
}

async function printed(...argv: string[]): Promise<{ text: string; exitCode: number }> {
  let text = '';
  const spy = vi.spyOn(process.stdout, 'write').mockImplementation((chunk) => {
    text += String(chunk);
    return true;
  });
  try {
    return { exitCode: await runProgram(argv), text };
  } finally {
    spy.mockRestore();
  }
}

describe('command line', () => {
  it('refuses what makes no sense with 64', async () => {
    expect(await failure('rnu')).toEqual({ code: 'unknown-command', exitCode: 64 });
    expect(await failure('run', '--worl', 'x')).toEqual({ code: 'wrong-usage', exitCode: 64 });
    expect(await failure('--nodes')).toEqual({ code: 'wrong-usage', exitCode: 64 });
    expect(await failure('list', 'nothing')).toEqual({ code: 'unknown-name', exitCode: 64 });
    expect(await failure('zoo', 'run', 'nobody')).toEqual({ code: 'unknown-name', exitCode: 64 });
    expect(await failure('replay', 'x', '--world', 'moon')).toEqual({
      code: 'unknown-name',
      exitCode: 64,
    });
  });

  it('gives test the options of run that fit a test file, and ignores none of them', async () => {
    const flags = async (name: string) =>
      (await printed(name, '--help')).text.match(/^ {2}--[\w-]+/gm);
    const ofServers = /--(job|full|from-model|observers|settings|system|jars|zoo)$/;
    expect(await flags('test')).toEqual((await flags('run')).filter((one) => !ofServers.test(one)));
    const codeOf = async (line: string) => (await failure(...line.split(' '))).code;
    expect(await codeOf('run --system apache --world simulation')).toBe('system-not-here');
    expect(await codeOf('run --system umpire --kill true')).toBe('options-apart');
    expect(await codeOf('run --system umpire --failover-time 3s')).toBe('bad-options');
    expect(await codeOf('run --system umpire --fault-length 9s --time-limit 3s')).toBe(
      'fault-too-long',
    );
    expect(await codeOf('run --connect 127.0.0.1:1 --zoo half-is-enough')).toBe('options-apart');
    expect(await codeOf('test --zoo half-is-enough')).toBe('wrong-usage');
  });

  it.each([
    [['serve', 'store'], /npm run serve -- --help/],
    [['server', 'start', '--server', '3'], /Did you mean --servers\?/],
    [['server', 'stop', '--when', 'now'], /npm run umpire -- server stop --help/],
    [['--nodes'], /npm run jepsen -- run --help/],
    [['run', '--what'], /npm run jepsen -- run --help/],
    [['xyzxyz'], /npm run jepsen -- --help/],
    [['zoo', 'run', 'xyzxyz'], /npm run list -- zoo/],
    [['run', '--nemesis', 'xyzxyz'], /npm run list -- nemeses/],
    [['spec', 'xyzxyz'], /npm run list -- models/],
    [['run', '--world', 'xyzxyz'], /Write one of these names/],
  ])('refers to the help or the list that has the answer: %j', async (argv, next) => {
    await expect(runProgram(argv)).rejects.toMatchObject({ next: expect.stringMatching(next) });
  });

  it('refuses comparisons that would mean nothing', async () => {
    const codeOf = async (...argv: string[]) => (await failure('compare', ...argv)).code;
    expect(await codeOf('--systems', 'umpire,eureka')).toBe('unknown-system');
    expect(await codeOf('--systems', 'umpire,apache', '--world', 'simulation')).toBe(
      'not-simulated',
    );
    expect(await codeOf('--nemesis', 'kill,pause')).toBe('one-fault');
    expect(await codeOf('--nodes', '1')).toBe('too-few-nodes');
    expect(await codeOf('--workload', 'lock')).toBe('unknown-name');
  });

  it('refuses a missing plan with 5, and a wrong one with 64', async () => {
    expect(await failure('replay', join(folder, 'none'))).toEqual({
      code: 'run-missing',
      exitCode: 5,
    });
    const foreign = join(folder, 'foreign.json');
    writeFileSync(foreign, '{"foo": 1}');
    expect(await failure('replay', foreign)).toEqual({ code: 'plan-foreign', exitCode: 64 });
    writeFileSync(foreign, 'not json');
    expect(await failure('replay', foreign)).toEqual({ code: 'plan-foreign', exitCode: 64 });
    expect(await failure('check', foreign)).toEqual({ code: 'no-model', exitCode: 64 });
  });

  it('refuses a directory that cannot be written before it runs anything', async () => {
    const file = join(folder, 'file');
    writeFileSync(file, '');
    expect(await failure('run', '--workload', 'lock', '--out', join(file, 'x'))).toEqual({
      code: 'store-unwritable',
      exitCode: 5,
    });
    expect(await failure('--job', '--world', 'simulation', '--out', join(file, 'x'))).toEqual({
      code: 'store-unwritable',
      exitCode: 5,
    });
  });

  it('ends --json with one line', async () => {
    const { text, exitCode } = await printed('list', '--json', '--quiet');
    expect(exitCode).toBe(0);
    expect(text.trim().split('\n')).toHaveLength(1);
    expect(Object.keys(JSON.parse(text) as object)).toEqual([
      'workloads',
      'nemeses',
      'checkers',
      'goals',
      'zoo',
      'models',
    ]);
  });

  it("lists ZooKeeper's own faults too", async () => {
    const { text } = await printed('list', 'nemeses');
    for (const name of ['reconfig', 'snapshot', 'wrong-learner', 'hold-back'])
      expect(text).toContain(`  ${name} `);
  });

  it('does not count a bug as missed if its search was interrupted', async () => {
    const spy = vi.spyOn(process.stderr, 'write').mockImplementation((chunk) => {
      if (String(chunk).includes('lock-ignores-predecessor: ')) process.emit('SIGINT');
      return true;
    });
    try {
      const { text, exitCode } = await printed(
        ...['zoo', 'run', 'lock-ignores-predecessor', '--json', '--out', join(folder, 'zoo')],
      );
      expect(exitCode).toBe(130);
      expect(JSON.parse(text)).toMatchObject({
        verdict: 'unknown',
        sentence: 'The search was interrupted. Until then 0 of 1 planted bugs were found.',
      });
    } finally {
      spy.mockRestore();
    }
  });

  it('cleans runs and leaves everything else', async () => {
    // No engine answers there: what is in this host's is no test's to remove.
    vi.stubEnv('DOCKER_HOST', `unix://${join(folder, 'no-engine.sock')}`);
    const store = join(folder, 'store');
    const run = '{ "workload": "lock", "verdict": "pass" }';
    for (const [path, file, text] of [
      ['a/2026-01-01T000000.000', 'plan.json', run],
      ['a/2026-01-02T000000.000', 'result.json', run],
      ['a/2026-01-03T000000.000', 'notes.txt', run],
      ['b/mine', 'plan.json', run],
      ['exports/2025-01-01T000000.000', 'result.json', '{ "rows": 3 }'],
      ['annotated/2025-01-01T000000.000', 'plan.json', run],
      ['annotated/2025-01-01T000000.000/events', 'notes.txt', ''],
      ['running/2025-01-01T000000.000', 'plan.json', run],
      ['running/2025-01-01T000000.000', '.in-use', ownerOf(process.ppid)],
    ] as const) {
      mkdirSync(join(store, path), { recursive: true });
      writeFileSync(join(store, path, file), text);
    }
    mkdirSync(join(store, 'uploads'));
    const dry = await printed('clean', '--out', store, '--json', '--quiet', '--dry-run');
    const { removed } = JSON.parse(dry.text) as { removed: string[] };
    expect(removed).toHaveLength(2);
    const kept = await printed('clean', '--out', store, '--json', '--quiet', '--keep', '1');
    expect(JSON.parse(kept.text)).toEqual({
      removed: [join(store, 'a/2026-01-01T000000.000')],
    });
    expect(existsSync(join(store, 'uploads'))).toBe(true);
    vi.unstubAllEnvs();
  });
});
