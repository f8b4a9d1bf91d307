/** Test files with PostgreSQL and Redis in the simulation, and what that needs of the host. */
import { spawn, spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { PRELOAD } from '../../src/harness/interfaces/group.ts';
import { startOrder, visiblePaths } from '../../src/harness/world/stepped/launch.ts';
import { Stepper } from '../../src/harness/world/stepped/stepper.ts';
import { buildOf, C_FOLDER, stepperTools } from '../../src/harness/world/stepped/stepper-tools.ts';
import { runUmpire } from '../support/cli/command-line.ts';
import { commandLineArguments } from '../support/cli/programs.ts';
import { example, newFolder, runStack } from '../support/stacks/run.ts';

const CHARGES = example('payments/double-charge.ts');
const SIMULATED = '--world simulation --nodes 1';

test('a double charge repeats exactly, and names its server', async () => {
  const { output, folder, run, verified } = await runStack(
    CHARGES,
    `${SIMULATED} --nemesis db-lose-reply,db-delay --time-limit 4s --shrink-budget 0`,
  );
  expect(output).toContain('took effect more than once');
  expect(output).toMatch(/^queries .*INSERT.*⇒ COMMIT \(REPLY LOST, connection reset\).*INSERT/ms);
  expect(verified().map(({ evidence }) => evidence)).toContain('node 1 lost the reply to COMMIT');
  const { messages } = JSON.parse(readFileSync(run.file('messages.json'), 'utf8'));
  expect(messages).toContainEqual(
    expect.objectContaining({ from: 'db', text: 'COMMIT', arrivedUs: null }),
  );

  const result = readFileSync(run.file('result.json'), 'utf8');
  writeFileSync(run.file('result.json'), result.replace(/\(PostgreSQL\) \d+/, '(PostgreSQL) 9'));
  const replayed = await runUmpire(folder, ['replay', 'store/latest', '--logs']);
  for (const text of [
    'REPLAYED bit by bit',
    'db: 2026-01-01 00:00:00',
    'servers (was postgres (PostgreSQL) 9',
  ])
    expect(replayed.output).toContain(text);
});

test.each([
  ['payments/double-charge.ts', 'db'],
  ['jobs/done-twice.ts', 'queue'],
])('the fixed %s passes under all faults of its service', async (file, service) => {
  const { output, verified } = await runStack(
    example(file),
    `${SIMULATED} --nemesis ${service} --time-limit 6s --concurrency 2`,
    { FIXED: '1' },
  );
  expect(output).toContain('✓ PASS');
  // A cancel counts only if a statement happens to wait.
  const kinds = verified().flatMap(({ kind }) => (kind.endsWith('cancel') ? [] : kind));
  expect(new Set(kinds).size).toBe(18);
  expect(output.includes('ran with appendonly yes and appendfsync always')).toBe(
    service === 'queue',
  );
  expect(output).toContain('blackhole (it needs `callLimitMs` in the workload)');
});

test('a power loss can undo all of a large overwrite', () => {
  const folder = newFolder();
  const source = `#include <fcntl.h>
    #include <string.h>
    #include <unistd.h>
    char bytes[3 << 20];
    int main(void) {
      int fd = open("data/file", O_RDWR | O_CREAT, 0600);
      pwrite(fd, bytes, sizeof bytes, 0);
      fsync(fd);
      pwrite(fd, memset(bytes, 1, sizeof bytes), sizeof bytes, 0);
    }`;
  spawnSync('cc', ['-xc', '-', '-o', join(folder, 'overwrite')], { input: source });
  const command = ['sh', '-c', `LD_PRELOAD=$${PRELOAD} exec ${folder}/overwrite`];
  const stepper = new Stepper({ visible: visiblePaths({ command }) });
  onTestFinished(() => stepper.close());
  mkdirSync(`${stepper.folder}/data`);
  stepper.exchange(0, [startOrder({ command })]);
  stepper.exchange(1e6, []);
  const { ino } = statSync(`${stepper.folder}/data/file`);
  expect(statSync(`${stepper.folder}/.umpire/undo/${ino}`).size).toBeGreaterThan(3 << 20);
});

test('the addresses that a server sees do not depend on PATH', () => {
  const folder = newFolder();
  const source = '#include <stdio.h>\nint main(void) { int local; printf("%p", (void *)&local); }';
  spawnSync('cc', ['-xc', '-', '-o', join(folder, 'address')], { input: source });
  const command = ['sh', '-c', `LD_PRELOAD=$${PRELOAD} exec ${folder}/address >address.txt`];
  const addresses = ['', `:/${'x'.repeat(300)}`].map((more) => {
    vi.stubEnv('PATH', `${process.env.PATH}${more}`);
    const stepper = new Stepper({ visible: visiblePaths({ command }) });
    onTestFinished(() => stepper.close());
    stepper.exchange(0, [startOrder({ command })]);
    vi.unstubAllEnvs();
    stepper.exchange(1e6, []);
    return readFileSync(`${stepper.folder}/address.txt`, 'utf8');
  });
  expect(addresses).toEqual([expect.stringMatching(/^0x/), addresses[0]]);
});

test('a scheduler that may not be executed is refused with the error of the system', () => {
  const tools = stepperTools();
  const { scheduler } = tools;
  onTestFinished(() => void Object.assign(tools, { scheduler }));
  Object.assign(tools, { scheduler: join(newFolder(), 'scheduler') });
  writeFileSync(tools.scheduler, readFileSync(scheduler), { mode: 0o600 });
  expect(() => new Stepper()).toThrow(/cannot be started: EACCES/);
});

test('the C files compile without a warning', () => {
  for (const words of ['scheduler', 'library', 'installer', 'fixed-clock'].map(buildOf)) {
    const { status, stderr } = spawnSync('cc', [...words, '-o', join(newFolder(), 'out')], {
      cwd: C_FOLDER,
      encoding: 'utf8',
    });
    expect([status, stderr]).toEqual([0, '']);
  }
});

test.each([
  ['sleep 60', 'waits in a call that Umpire does not know'],
  ["sh -c 'while :; do :; done'", 'computes for too long'],
])('`%s` never gives its turn back, and ends the step', (command, sentence) => {
  const stepper = new Stepper({ limitMs: 1000 });
  onTestFinished(() => stepper.close());
  const last = stepper
    .exchange(0, [startOrder({ command: ['sh', '-c', `exec ${command}`] })])
    .at(-1);
  expect([last.kind, `${last.bytes}`]).toEqual(['failed', sentence]);
});

test('a turn may take longer than its limit if it gets little processor time, as on a busy host', () => {
  const stepper = new Stepper({ limitMs: 1000 });
  onTestFinished(() => stepper.close());
  const command = ['sh', '-c', 'for step in $(seq 16); do sleep 0.1; done'];
  const records = stepper.exchange(0, [startOrder({ command })]);
  expect(records.map(({ kind }) => kind)).toEqual(['ended', 'idle']);
});

test.each([
  [{ CC: 'no-such-compiler' }, [], 'needs the C compiler no-such-compiler'],
  [
    {},
    ['unshare', '-Ur', 'sh', '-c', 'echo 0 >/proc/sys/user/max_user_namespaces; exec "$@"', 'sh'],
    'sudo sysctl user.max_user_namespaces=',
  ],
])('with %j %j the message says what is missing', (variables, prefix, sentence) => {
  const folder = newFolder();
  const [program, ...words] = [
    ...prefix,
    process.execPath,
    ...commandLineArguments,
    'test',
    CHARGES,
    ...SIMULATED.split(' '),
  ];
  // With a filled cache, no compiler would be needed.
  const env = {
    ...process.env,
    ...variables,
    ...('CC' in variables && { XDG_CACHE_HOME: folder }),
  };
  const { status, stdout, stderr } = spawnSync(program, words, {
    cwd: folder,
    env,
    encoding: 'utf8',
  });
  expect(status).toBe(5);
  expect((stdout + stderr).replace(/\s+/g, ' ')).toMatch(
    new RegExp(`${sentence}.*Use --world (namespace|process)`),
  );
});

/** The processes that have this folder in their environment, as a part of the PATH. */
const processesWith = (folder, more = '') =>
  readdirSync('/proc').filter((pid) => {
    try {
      const variables = readFileSync(`/proc/${pid}/environ`, 'latin1');
      return variables.includes(`:${folder}/marker`) && variables.includes(more);
    } catch {
      return false;
    }
  });

test('an ordinary user gets a private cache, and kill -9 leaves no process and no folder', async () => {
  const folder = newFolder();
  for (const name of ['', 'tmp', 'cache', 'cache/umpire']) {
    mkdirSync(join(folder, name), { recursive: true });
    chmodSync(join(folder, name), 0o777);
  }
  const user =
    process.getuid() === 0 ? ['setpriv', '--reuid=1234', '--regid=1234', '--clear-groups'] : [];
  const argv = ['test', CHARGES, ...SIMULATED.split(' '), '--seed', '1', '--nemesis', 'db-kill'];
  const [program, ...words] = [...user, process.execPath, ...commandLineArguments, ...argv];
  const env = {
    ...process.env,
    PATH: `${process.env.PATH}:${folder}/marker`,
    XDG_CACHE_HOME: `${folder}/cache`,
    TMPDIR: `${folder}/tmp`,
  };
  const short = spawnSync(program, [...words, '--time-limit', '2s'], {
    cwd: folder,
    env,
    encoding: 'utf8',
  });
  expect(short.stdout, short.stderr).toContain('✓ PASS');
  // Others may write the usual folder, so it is not used.
  const [cache, ...others] = readdirSync(`${folder}/tmp`).filter((name) =>
    name.startsWith('umpire-'),
  );
  expect([
    readdirSync(`${folder}/cache/umpire`),
    statSync(`${folder}/tmp/${cache}`).mode & 0o777,
    others,
  ]).toEqual([[], 0o700, []]);

  const child = spawn(program, [...words, '--time-limit', '5m'], {
    cwd: folder,
    env,
    stdio: 'ignore',
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  await expect.poll(() => processesWith(folder, 'UMPIRE_PRELOAD=').length).toBeGreaterThan(1);
  child.kill('SIGKILL');
  await expect.poll(() => processesWith(folder)).toEqual([]);
  expect(readdirSync(`${folder}/tmp`).filter((name) => name.startsWith('umpire-'))).toEqual([
    cache,
  ]);
});

test('in CI the log of PostgreSQL has no rows, and the run is the same', async () => {
  const file = join(newFolder(), 'umpire.mjs');
  const module = join(import.meta.dirname, '../support/controls/row-lock.mjs');
  writeFileSync(
    file,
    `import { defineSystem, defineWorkload } from 'umpire/harness';
    import { postgres } from 'umpire/services';
    const db = postgres({ schema: "CREATE TABLE ids (n INT CHECK (n < 2), name TEXT); INSERT INTO ids VALUES (0, 'private')" });
    const system = defineSystem({ module: ${JSON.stringify(module)}, uses: { db } });
    export const workload = defineWorkload(system, { name: 'ids', draw: () => ({ f: 'generate' }), check() {} });`,
  );
  const stored = async (CI) => {
    const options = `${SIMULATED} --concurrency 1 --nemesis none --time-limit 3s --shrink-budget 0`;
    const { run } = await runStack(file, options, { CI });
    const hasRow = readFileSync(run.file('recording.json'), 'utf8').includes('private');
    return { hasRow, traceHash: run.readResult().traceHash };
  };
  const { hasRow, traceHash } = await stored('');
  expect(hasRow).toBe(true);
  expect(await stored('true')).toEqual({ hasRow: false, traceHash });
});
