import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { processState } from '../../src/harness/world/real/process-state.ts';
import { commandLineArguments } from '../support/cli/programs.ts';

const folder = mkdtempSync(join(tmpdir(), 'umpire-cli-test-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

interface Finished {
  readonly exitCode: number | null;
  readonly lines: readonly string[];
  readonly errors: string;
}

function start(...argv: string[]): { child: ChildProcess; finished: Promise<Finished> } {
  const command = [...commandLineArguments, ...argv, '--out', folder];
  const child = spawn(process.execPath, command, { stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  let errors = '';
  child.stdout?.on('data', (chunk) => {
    output += String(chunk);
  });
  child.stderr?.on('data', (chunk) => {
    errors += String(chunk);
  });
  const finished = new Promise<Finished>((resolve) => {
    child.on('close', (exitCode) => {
      resolve({ exitCode, lines: output.trim().split('\n'), errors });
    });
  });
  return { child, finished };
}

/** Children of a process, if the kernel reports them. */
function childrenOf(pid: number): number[] {
  const file = `/proc/${pid}/task/${pid}/children`;
  if (!existsSync(file)) return [];
  return readFileSync(file, 'utf8').trim().split(' ').filter(Boolean).map(Number);
}

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((resolve) => setTimeout(resolve, 50));
}

describe('command line in processes of its own', () => {
  it('gives one trace for one seed, and ends with one line of JSON', async () => {
    const argv = ['run', '--workload', 'lock', '--nodes', '5', '--seed', '5eed'];
    const hashes: string[] = [];
    for (let turn = 0; turn < 2; turn++) {
      const { finished } = start(...argv, '--time-limit', '3s', '--json', '--quiet');
      const { exitCode, lines } = await finished;
      expect(lines).toHaveLength(1);
      const result = JSON.parse(lines[0] as string) as Record<string, unknown>;
      expect(result).toMatchObject({ seed: '5eed', verdict: 'pass', exitCode: 0 });
      expect(exitCode).toBe(0);
      hashes.push(result.traceHash as string);
      const paths = result.paths as Record<string, string>;
      for (const path of Object.values(paths)) expect(existsSync(path)).toBe(true);
    }
    expect(hashes[0]).toMatch(/^[0-9a-f]+$/);
    expect(hashes[1]).toBe(hashes[0]);
  });

  it('compares, and replays a run of the comparison bit by bit', async () => {
    const argv = ['compare', '--systems', 'registry', '--seed', '5eed', '--time-limit', '400s'];
    const compared = await start(...argv, '--json', '--quiet').finished;
    const result = JSON.parse(compared.lines[0] as string) as { paths: { directory: string } };
    expect(result).toMatchObject({ verdict: 'pass', exitCode: 0 });
    const { directory } = result.paths;
    const run = join(directory, 'runs/1-registry/result.json');
    const { traceHash } = JSON.parse(readFileSync(run, 'utf8')) as { traceHash: string };
    const replay = await start('replay', directory, '--json', '--quiet').finished;
    expect(JSON.parse(replay.lines[0] as string)).toMatchObject({ exitCode: 0, traceHash });
  });

  it('exits 0 when a planted bug is found, and 1 with the same trace when its run is replayed', async () => {
    const zoo = start('zoo', 'run', 'lock-ignores-predecessor', '--json', '--quiet');
    const caught = await zoo.finished;
    expect(caught.exitCode).toBe(0);
    const result = JSON.parse(caught.lines[0] as string) as {
      sentence: string;
      traceHash: string;
      paths: { plan: string };
    };
    expect(result.sentence).toMatch(/^The planted bug lock-ignores-predecessor was caught: /);
    const replay = await start('replay', result.paths.plan, '--json', '--quiet').finished;
    expect(replay.exitCode).toBe(1);
    expect(JSON.parse(replay.lines[0] as string)).toMatchObject({
      verdict: 'violation',
      sentence: expect.stringMatching(
        /^Mutual exclusion broken: .* \(with the planted bug lock-ignores-predecessor\)$/,
      ),
      traceHash: result.traceHash,
    });
  });

  it('leaves a partial report and nothing running after Ctrl-C', async () => {
    const { child, finished } = start('run', '--world', 'process', '--workload', 'lock', '--json');
    const pid = child.pid as number;
    const isOnLinux = existsSync(`/proc/${pid}/task/${pid}/children`);
    let errors = '';
    child.stderr?.on('data', (chunk) => {
      errors += String(chunk);
    });
    await until(() => (isOnLinux ? childrenOf(pid).length >= 4 : /processes {2}lock/.test(errors)));
    const servers = childrenOf(pid);
    child.kill('SIGINT');
    const { exitCode, lines } = await finished;
    expect(exitCode).toBe(130);
    const result = JSON.parse(lines.at(-1) as string) as { paths: { report: string } };
    expect(readFileSync(result.paths.report, 'utf8')).toContain('interrupted before it finished');
    await until(() => processState(...servers) === 'dead');
  });
});
