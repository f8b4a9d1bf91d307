/** Whole runs whose nodes, services and clients are Python programs. */
import { spawnSync } from 'node:child_process';
import { cpSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { simulate } from '../../src/harness/world/programs/simulate.ts';
import { runUmpire } from '../support/cli/command-line.ts';
import { commandLineArguments } from '../support/cli/programs.ts';
import { newFolder, runStack } from '../support/stacks/run.ts';

const TICKETS = join(import.meta.dirname, '../support/stepped/tickets.mjs');
const SIMULATED = '--world simulation --nodes 1 --concurrency 2';
const FAULTS =
  'kill,sigterm,pause,power-loss,clock-bump,counter-power-loss,counter-pause,counter-cut';

test('they get the faults of processes, disks and clocks, and repeat exactly', async () => {
  const options = `${SIMULATED} --nemesis ${FAULTS} --nemesis-interval 500ms --time-limit 12s`;
  const { output, folder, verified } = await runStack(TICKETS, options);
  expect(output).toContain('✓ PASS');
  expect(new Set(verified().map(({ kind }) => kind))).toEqual(new Set(FAULTS.split(',')));
  const replayed = await runUmpire(folder, ['replay', 'store/latest']);
  expect(replayed.output).toContain('REPLAYED bit by bit');
});

test('an assertion is a violation, and a replay stops in pdb while time stands still', async () => {
  const options = `${SIMULATED} --nemesis none --shrink-budget 0`;
  const { output, folder } = await runStack(TICKETS, options, { MOST: '5' });
  expect(output).toContain('always("the number is small") is false');

  const words = ['replay', 'store/latest', '--break-at', '0.3s', '--node', '1'];
  const { stdout, status } = spawnSync(process.execPath, [...commandLineArguments, ...words], {
    cwd: folder,
    env: { ...process.env, MOST: '5' },
    input: 'p os.environ["ROLE"]\np __import__("time").time() - 1767225600 < 1\nquit\n',
    encoding: 'utf8',
  });
  expect(stdout).toMatch(
    /stopped in node 1.*\n> .*tickets\.py\(\d+\).*\n.*\n\(Pdb\) 'node'\n\(Pdb\) True/,
  );
  expect(status).toBe(1);
});

test('--twice without a batch is refused, because nothing would be repeated', async () => {
  const { output } = await runUmpire(newFolder(), [
    'test',
    TICKETS,
    '--twice',
    '100',
    ...SIMULATED.split(' '),
  ]);
  expect(output).toContain('Add --runs 1.');
});

test('a replay says that the project has other files than it had', async () => {
  const project = newFolder();
  cpSync(dirname(TICKETS), project, { recursive: true });
  const { folder } = await runStack(join(project, 'tickets.mjs'), `${SIMULATED} --nemesis none`);
  writeFileSync(join(project, 'notes.txt'), '');
  const { output } = await runUmpire(folder, ['replay', 'store/latest']);
  expect(output).toContain('not as in the stored run: the path or the file names of the project');
});

/** A test of one node that responds with `expression`. `command` starts `app.mjs`. */
function application(command, expression, system = '') {
  const project = newFolder();
  writeFileSync(
    join(project, 'app.mjs'),
    `import { createServer } from 'node:http';
    import { createRequire } from 'node:module';
    const require = createRequire(import.meta.url);
    createServer(async (_, response) => response.end(String(await (${expression}))))
      .listen(process.env.PORT, process.env.HOST);`,
  );
  writeFileSync(
    join(project, 'test.mjs'),
    `import { checkUniqueIds } from 'umpire/checker';
    import { defineSystem, defineWorkload } from 'umpire/harness';
    const system = defineSystem({ command: '${command}', ${system} });
    export const workload = defineWorkload(system, {
      name: 'ids', pauseMs: 100, requests: { generate: { path: '/' } }, check: checkUniqueIds,
    });`,
  );
  return join(project, 'test.mjs');
}

const BRIEF = `${SIMULATED} --nemesis none --time-limit 1s`;
const FROM_WORKER = `globalThis.answer ??= new Promise((done) => {
  new (require('node:worker_threads').Worker)('require("node:worker_threads").parentPort.postMessage(7)', { eval: true }).on('message', done);
})`;

test('a Node.js program with a worker thread moves to a stepped machine, also in a replay', async () => {
  const file = application('node app.mjs', FROM_WORKER);
  const { output, folder } = await runStack(file, `${BRIEF} --shrink-budget 0`);
  expect(output).toContain('the id "7" was returned');
  expect(output).toMatch(/run as a real program .* node 1 uses .*Worker/);
  const replayed = await runUmpire(folder, ['replay', 'store/latest']);
  expect(replayed.output).toContain('REPLAYED bit by bit');
  expect(output).not.toContain('--break-at');
  const stopped = await runUmpire(folder, ['replay', 'store/latest', '--break-at', '0.1s']);
  expect(stopped.output).toContain('--break-at cannot stop');
});

test('it is refused instead if a real process would ignore `simulatedModules`', async () => {
  const file = application('node app.mjs', FROM_WORKER, "simulatedModules: { x: './app.mjs' }");
  expect((await runStack(file, BRIEF)).output).toMatch(/HARNESS ERROR[^]*node 1 uses .*Worker/);
});

test('when two runs of a seed differ, the first system call that differs is shown', async () => {
  // The number of a pipe is that of the host's kernel.
  const leaked = "crypto.randomUUID() + require('node:fs').readlinkSync('/proc/self/fd/0')";
  const file = application('node --title x app.mjs', leaked);
  const { output } = await runStack(file, `${BRIEF} --runs 1 --twice 100`);
  expect(output.replace(/\s+/g, ' ')).toMatch(
    /first system call that differs is in thread \d+ of node 1: writev?\(".*pipe:\[\d+\].*"\) = \d+ in one run/,
  );
});

// It is here because the lane of the other simulations may get no processor for a long time.
test('a program that loads its modules for longer than the limit is no endless loop', async () => {
  const folder = newFolder();
  const names = Array.from({ length: 20 }, (_, index) => `./${index}.cjs`);
  const slow = 'let sum = 0; for (let step = 0; step < 4e7; step++) sum += step % 7;';
  for (const name of names) writeFileSync(join(folder, name), slow);
  writeFileSync(
    join(folder, 'main.cjs'),
    `${JSON.stringify(names)}.forEach((name) => require(name));`,
  );
  const [{ value }] = await simulate({ callbackLimitMs: 600 }, async (sim) => {
    const program = sim.spawn(join(folder, 'main.cjs'));
    await sim.until(() => program.exit);
    return program.exit.code;
  });
  expect(value).toBe(0);
});
