/**
 * `npm run try-package`: installs the package into two empty projects, from the file of `npm pack` and from git, and runs the
 * main job in both. The first project also uses examples/tour.ts, every export, and more commands. With `--quick` there is
 * one project, installed from git, for which npm packs the same file. Its main job has a small budget.
 * For the install from git, npm fetches the packages of the build that its cache lacks.
 */
import { execFile, execFileSync, spawn, spawnSync } from 'node:child_process';
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs, promisify } from 'node:util';
import manifest from '../package.json' with { type: 'json' };
import { projectRoot } from '../src/build/installation.ts';
import { ExitCode } from '../src/harness/result.ts';

const PACKAGES_MAX = 20;
const MEGABYTES_MAX = 20;
const QUICK_BUDGET = '3s';
/** A failure must come from the package, and not from the plan that was drawn. */
const SEED = ['--seed', '5eed'] as const;

const { values: options } = parseArgs({ options: { quick: { type: 'boolean' } } });
const start = promisify(execFile);

const folder = mkdtempSync(join(tmpdir(), 'umpire-try-'));
const project = join(folder, 'project');
const gitProject = options.quick === true ? project : join(folder, 'git-project');

/** Runs a program in the project, and returns its standard output. */
function run(program: string, ...args: readonly string[]): string {
  return execFileSync(program, args, { cwd: project, encoding: 'utf8', stdio: 'pipe' });
}

function expect(condition: boolean, sentence: string, output = ''): void {
  if (!condition) throw new Error(`${sentence}\n${output}`);
  console.log(`✓ ${sentence}`);
}

async function install(cwd: string, source: string): Promise<void> {
  mkdirSync(cwd);
  writeFileSync(join(cwd, 'package.json'), '{ "private": true, "type": "module" }');
  await start('npm', ['install', '--no-audit', '--no-fund', '--prefer-offline', source], { cwd });
}

async function installTarball(): Promise<void> {
  await start('npm', ['pack', '--pack-destination', folder], { cwd: projectRoot });
  await install(project, join(folder, `umpire-${manifest.version}.tgz`));
}

/** Installs from a repository of its own, so that changes count before they are committed. */
async function installFromGit(): Promise<void> {
  const repository = join(folder, 'umpire.git');
  const git = (...args: readonly string[]): Promise<unknown> =>
    start('git', ['--git-dir', repository, '--work-tree', '.', ...args], { cwd: projectRoot });
  await start('git', ['init', '--bare', repository]);
  await git('add', '--all');
  const author = ['-c', 'user.name=umpire', '-c', 'user.email=umpire@localhost'];
  await git(...author, 'commit', '--quiet', '--no-gpg-sign', '--message', 'Try the package');
  await install(gitProject, `git+${pathToFileURL(repository).href}`);
}

function runMainJob(cwd: string, source: string): void {
  const args = ['umpire', ...SEED, ...(options.quick === true ? ['--budget', QUICK_BUDGET] : [])];
  const { status, stdout, stderr } = spawnSync('npx', ['--no', '--', ...args], {
    cwd,
    encoding: 'utf8',
  });
  // The reasons follow the verdict. Earlier lines may name faults that this host leaves out.
  const isCut =
    options.quick === true &&
    status === ExitCode['not-exercised'] &&
    /NOT EXERCISED.*left out/s.test(stdout);
  const isGood = isCut || (status === 0 && stdout.includes('PASS'));
  expect(isGood, `${args.join(' ')}, installed from ${source}: exit ${status}`, stderr + stdout);
}

interface Installed {
  readonly hasInstallScript?: boolean;
}

function measure(): string {
  const lock = JSON.parse(
    readFileSync(join(project, 'node_modules/.package-lock.json'), 'utf8'),
  ) as { readonly packages: Readonly<Record<string, Installed>> };
  const packages = Object.values(lock.packages);
  const sizes = readdirSync(join(project, 'node_modules'), { recursive: true, encoding: 'utf8' })
    .map((name) => statSync(join(project, 'node_modules', name)))
    .filter((file) => file.isFile())
    .map(({ size }) => size);
  const megabytes = sizes.reduce((sum, size) => sum + size, 0) / 1e6;
  expect(!packages.some(({ hasInstallScript }) => hasInstallScript === true), 'no install scripts');
  expect(packages.length <= PACKAGES_MAX, `at most ${PACKAGES_MAX} packages`);
  expect(megabytes <= MEGABYTES_MAX, `at most ${MEGABYTES_MAX} MB`);
  const count = packages.length === 1 ? '1 package' : `${packages.length} packages`;
  return `${count}, ${sizes.length} files, ${megabytes.toFixed(1)} MB`;
}

function importEverything(): void {
  const names = Object.keys(manifest.exports)
    .filter((name) => name !== './package.json')
    .map((name) => name.replace('.', 'umpire'));
  const program = `for (const name of ${JSON.stringify(names)}) {
    if (Object.keys(await import(name)).length === 0) throw new Error(name + ' exports nothing');
  }`;
  run('node', '--input-type=module', '--eval', program);
  run('node', '--input-type=commonjs', '--eval', "new (require('umpire').ZkError)('NoNode')");
  expect(true, `imports ${names.join(', ')}`);
}

/** The compiler and Node's types are those of the clone, so that nothing has to be downloaded. */
function takeTheTour(): void {
  copyFileSync(join(projectRoot, 'examples/tour.ts'), join(project, 'tour.ts'));
  const tsc = createRequire(import.meta.url).resolve('typescript/bin/tsc');
  const types = ['--types', 'node', '--typeRoots', join(projectRoot, 'node_modules/@types')];
  const target = ['--strict', '--module', 'nodenext', '--target', 'es2023'];
  run('node', tsc, ...target, ...types, 'tour.ts');
  const output = run('node', 'tour.js');
  const isRight = output.endsWith('client: hello\nchecker: non-linearizable\nharness: pass\n');
  expect(isRight, 'examples/tour.ts compiles, and runs as JavaScript', output);
}

function useCommands(): void {
  const umpire = (line: string): string => run('npx', 'umpire', ...line.split(' '));
  expect(umpire('list').includes('half-is-enough'), 'umpire list');
  const simulated = umpire('run --world simulation --workload lock --seed 5eed --time-limit 2s');
  const [, replay = ''] = /npx umpire (replay \S+)/.exec(simulated) ?? [];
  expect(replay !== '' && !simulated.includes('npm run'), 'umpire run, with hints that work here');
  expect(umpire(replay).includes('PASS'), 'umpire replay');
  const real = 'run --world process --workload register --nemesis kill --time-limit 2s --seed 5eed';
  expect(umpire(real).includes('PASS'), 'umpire run --world process');
  expect(umpire('check store/latest').includes('PASS'), 'umpire check');
  expect(umpire('report store/latest').includes('report.html'), 'umpire report');
}

/** As docs/guides/test-your-system.md begins, with Node.js as it is: no loader of TypeScript. */
function testOwnSystem(): void {
  run('npx', 'umpire', 'init');
  const test = ['umpire', 'test', '--time-limit', '5s', ...SEED];
  expect(run('npx', ...test).includes('PASS'), 'umpire init, umpire test');
  const file = join(project, 'umpire.ts');
  writeFileSync(file, readFileSync(file, 'utf8').replace('hasBug = false', 'hasBug = true'));
  const { stdout } = spawnSync(
    'npx',
    [
      'umpire',
      'test',
      '--time-limit',
      '10s',
      '--nemesis',
      'kill-all',
      '--world',
      'simulation',
      ...SEED,
    ],
    {
      cwd: project,
      encoding: 'utf8',
    },
  );
  expect(
    stdout.includes('VIOLATION'),
    'umpire test finds the bug that its file offers, in simulation',
    stdout,
  );
}

/** A bug of the zoo is put into a program that was built without it. */
function catchBug(): void {
  // The first two replace the same text, and the third changes two files.
  const bugs = ['half-is-enough', 'quorum-rounded-up', 'ack-before-flush'];
  const { status, stdout } = spawnSync('npx', ['umpire', 'zoo', 'run', ...bugs], {
    cwd: project,
    encoding: 'utf8',
  });
  expect(status === 0 && stdout.includes('3 of 3'), 'umpire zoo run', stdout);
}

async function serveStore(): Promise<void> {
  const server = spawn('node', ['node_modules/umpire/dist/umpire.js', 'serve', '--port', '0'], {
    cwd: project,
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  try {
    let output = '';
    for await (const chunk of server.stdout) {
      output += String(chunk);
      const address = /http:\/\/\S+/.exec(output)?.[0];
      if (address === undefined) continue;
      const page = await (await fetch(address)).text();
      expect(page.includes('simulation-lock'), 'umpire serve');
      return;
    }
    throw new Error(`umpire serve ended: ${output}`);
  } finally {
    server.kill();
  }
}

try {
  const installs = [installFromGit(), ...(options.quick === true ? [] : [installTarball()])];
  // Both must have ended before a failure removes the folder.
  await Promise.allSettled(installs);
  await Promise.all(installs);
  const size = measure();
  importEverything();
  takeTheTour();
  useCommands();
  testOwnSystem();
  catchBug();
  await serveStore();
  if (options.quick !== true) runMainJob(project, 'a tarball');
  runMainJob(gitProject, 'git');
  console.log(`\nnpm install umpire: ${size}`);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
