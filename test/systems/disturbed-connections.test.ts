/** The faults of streams, of shutdowns and of progress, with real processes. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, test } from 'vitest';
import { commandLineArguments } from '../support/cli/programs.ts';
import { ECHOES, newFolder, runStack } from '../support/stacks/run.ts';

const WRONG = 'a reply is wrong';
const STUCK = 'node 1 stopped responding';

test.each([
  ['keeps-bytes', 'process', WRONG],
  ['keeps-bytes', 'namespace', WRONG],
  ['whole-chunks', 'namespace', WRONG],
  ['ignores-end', 'namespace', STUCK],
  ['deaf', 'process', STUCK],
  ['deaf', 'namespace', STUCK],
  ['takes-late-replies', 'namespace', WRONG],
  ['gives-up', 'namespace', STUCK],
])('a fault between peers shows the bug %s in the world %s', async (bug, world, text) => {
  const options = `--workload peers-${bug} --world ${world} --nodes 2 --concurrency 2`;
  const { run, verified } = await runStack(ECHOES, options);
  expect(run.readResult().reasons.join()).toContain(text);
  expect(verified()).toHaveLength(1);
});

test.each(['process', 'namespace'])(
  'a correct node survives them with its clients in the world %s',
  async (world) => {
    const { output, verified } = await runStack(
      ECHOES,
      `--workload clients --world ${world} --nodes 1`,
    );
    expect(output).toContain('✓ PASS');
    expect(verified()).toHaveLength(5);
  },
);

test.each(['simulation', 'namespace'])(
  'the heal of a long partition waits for a connection that is kept, in the world %s',
  async (world) => {
    const options = `--workload peers-none --world ${world} --nodes 2 --concurrency 1 --time-limit 15s`;
    const { output, verified } = await runStack(ECHOES, options);
    expect(output).toContain('✓ PASS');
    expect(verified()).toHaveLength(1);
  },
);

test('a partition between real nodes that never talk does not count', async () => {
  const { output, exitCode } = await runStack(
    ECHOES,
    '--workload none --nodes 2 --nemesis partition-one',
  );
  expect(output).toContain('there was no traffic between the nodes');
  expect(exitCode).toBe(3);
});

test('--without leaves faults out of the default run', async () => {
  const options = '--workload none --world simulation --without kill,kill-all,db-kill';
  const { output, verified } = await runStack(ECHOES, options);
  expect(output).toContain('this short run had no time for');
  const kinds = verified().map(({ kind }) => kind);
  expect(kinds).toContain('db-reset');
  expect(kinds.filter((kind) => kind.includes('kill'))).toEqual([]);
});

test('a harness that stands still for longer than the limit of progress blames no node', async () => {
  const options = '--workload stalled --world process --nodes 1 --nemesis none --time-limit 6s';
  const argv = [...commandLineArguments, 'test', ECHOES, ...options.split(' ')];
  const child = spawn(process.execPath, argv, { cwd: newFolder() });
  let output = '';
  child.stdout.on('data', (chunk) => {
    output += chunk;
  });
  child.stderr.on('data', (chunk) => {
    // The harness runs in a second process, which has a network namespace of its own.
    const [, pid] = /the clients work in (\d+)/.exec(String(chunk)) ?? [];
    if (pid === undefined) return;
    process.kill(Number(pid), 'SIGSTOP');
    setTimeout(() => process.kill(Number(pid), 'SIGCONT'), 3000);
  });
  const [code] = await once(child, 'close');
  expect({ code, output }).toEqual({ code: 0, output: expect.stringContaining('was stalled') });
});
