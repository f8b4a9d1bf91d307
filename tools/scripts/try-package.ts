/**
 * `npm run try-package`: installs the package into two projects, from the file of `npm pack` and from git, and runs the short
 * job in the first and one simulation in the second. The first project has an old ioredis, and uses every export and more
 * commands. With `--quick` there is one build, and one version of TypeScript. npm stays offline, and uses the cache that `npm ci`
 * filled. The clone is only read.
 */
import { execFile, execFileSync, spawn, spawnSync } from 'node:child_process';
import {
  copyFileSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs, promisify } from 'node:util';
import manifest from '../../package.json' with { type: 'json' };
import { projectRoot } from '../../src/build/installation.ts';
import { sourcesSeed } from '../../src/build/umpire-version.ts';
import { ExitCode } from '../../src/harness/interfaces/result.ts';
import { entryPoints } from './entry-points.ts';

const PACKAGES_MAX = 20;
const MEGABYTES_MAX = 29;
/** A failure must come from the package, and not from the plan that was drawn. */
const SEED = ['--seed', '5eed'] as const;
/** The first two replace the same text, and the third changes two files. */
const BUGS: readonly string[] = ['half-is-enough', 'quorum-rounded-up', 'ack-before-flush'];

const { values: options } = parseArgs({ options: { quick: { type: 'boolean' } } });
const start = promisify(execFile);

const folder = mkdtempSync(join(tmpdir(), 'umpire-try-'));
const project = join(folder, 'project');
const gitProject = join(folder, 'git-project');
const tarball = join(folder, `umpire-${manifest.version}.tgz`);
const repository = join(folder, 'umpire.git');
/** npx takes longer to start than many commands, so only a few use it. */
const UMPIRE = 'node_modules/umpire/dist/umpire.js';

Object.assign(process.env, {
  npm_config_offline: 'true',
  // `npm run --silent` would pass its silence on, and hide why an install failed.
  npm_config_loglevel: 'error',
  npm_config_update_notifier: 'false',
  // An npm without `allowScripts` builds optional addons for the install from git. It must not download headers for them.
  npm_config_nodedir: folder,
});

/** Runs a program in the project, and returns its standard output. */
function run(program: string, ...args: readonly string[]): string {
  return execFileSync(program, args, { cwd: project, encoding: 'utf8', stdio: 'pipe' });
}

const umpire = (line: string): string => run('node', UMPIRE, ...line.split(' '));

/** For a command that may fail. */
const tryUmpire = (line: string) =>
  spawnSync('node', [UMPIRE, ...line.split(' ')], { cwd: project, encoding: 'utf8' });

function expect(condition: boolean, sentence: string, output = ''): void {
  if (!condition) throw new Error(`${sentence}\n${output}`);
  console.log(`✓ ${sentence}`);
}

async function install(cwd: string, ...sources: readonly string[]): Promise<void> {
  mkdirSync(cwd);
  writeFileSync(join(cwd, 'package.json'), '{ "private": true, "type": "module" }');
  await start('npm', ['install', '--no-audit', '--no-fund', ...sources], { cwd });
}

/** Both installs come from a repository of their own, so that changes count before they are committed. */
async function commitClone(): Promise<void> {
  const git = (...args: readonly string[]): Promise<unknown> =>
    start('git', ['--git-dir', repository, '--work-tree', '.', ...args], { cwd: projectRoot });
  await start('git', ['init', '--bare', repository]);
  await git('add', '--all');
  const author = ['-c', 'user.name=umpire', '-c', 'user.email=umpire@localhost'];
  await git(...author, 'commit', '--quiet', '--no-gpg-sign', '--message', 'Try the package');
}

async function packClone(): Promise<void> {
  const copy = join(folder, 'copy');
  await start('git', ['clone', '--quiet', repository, copy]);
  symlinkSync(join(projectRoot, 'node_modules'), join(copy, 'node_modules'), 'junction');
  await start('npm', ['pack', '--pack-destination', folder], { cwd: copy });
}

/** For the install from git, npm has packed the same files as `npm pack` does. This saves a second build. */
async function packInstalled(): Promise<void> {
  await start('tar', ['-czf', tarball, 'umpire'], { cwd: join(gitProject, 'node_modules') });
}

async function installTarball(): Promise<void> {
  // npm and Umpire read only the name and the version of this package.
  const ioredis = join(folder, 'ioredis');
  mkdirSync(ioredis);
  writeFileSync(join(ioredis, 'package.json'), '{ "name": "ioredis", "version": "5.8.0" }');
  writeFileSync(join(ioredis, 'index.js'), '');
  await install(project, ioredis, tarball);
}

function runToPass(cwd: string, source: string, ...command: readonly string[]): string {
  const args = ['umpire', ...command];
  const { status, stdout, stderr } = spawnSync('npx', ['--no', '--', ...args], {
    cwd,
    encoding: 'utf8',
  });
  const isGood = status === 0 && stdout.includes('PASS');
  expect(isGood, `${args.join(' ')}, installed from ${source}`, stderr + stdout);
  return stderr + stdout;
}

/** The project has no libraries for Docker, so the real servers are processes. `.ci/run` runs the full job in containers. */
function runFirstJob(): void {
  const output = runToPass(project, 'a tarball', 'run');
  const seed = `seed ${sourcesSeed()} (from the sources`;
  expect(output.includes(seed), 'the first job has the seed of the clone', output);
}

interface Installed {
  readonly hasInstallScript?: boolean;
}

function measure(): string {
  const lock = JSON.parse(
    readFileSync(join(gitProject, 'node_modules/.package-lock.json'), 'utf8'),
  ) as { readonly packages: Readonly<Record<string, Installed>> };
  const packages = Object.values(lock.packages);
  // The links in .bin take no space of their own.
  const sizes = readdirSync(join(gitProject, 'node_modules'), { recursive: true, encoding: 'utf8' })
    .map((name) => lstatSync(join(gitProject, 'node_modules', name)))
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
  const names = entryPoints.map(({ entry }) => entry);
  const program = `for (const name of ${JSON.stringify(names)}) {
    if (Object.keys(await import(name)).length === 0) throw new Error(name + ' exports nothing');
  }`;
  run('node', '--input-type=module', '--eval', program);
  run('node', '--input-type=commonjs', '--eval', "new (require('umpire').ZkError)('NoNode')");
  expect(true, `imports ${names.join(', ')}`);
}

/** The compiler and Node's types are those of the clone, so that nothing has to be downloaded. */
function compile(cwd: string, compiler: string, module: string, file: string): void {
  const tsc = join(projectRoot, 'node_modules', compiler, 'bin/tsc');
  const types = ['--types', 'node', '--typeRoots', join(projectRoot, 'node_modules/@types')];
  const target = ['--strict', '--module', module, '--target', 'es2023', '--lib', 'es2023'];
  const args = [tsc, ...target, ...types, '--skipLibCheck', 'false', file];
  const { status, stdout, stderr } = spawnSync('node', args, { cwd, encoding: 'utf8' });
  expect(status === 0, `${file} compiles with ${compiler} for ${module}`, stdout + stderr);
}

/** The project from git has none of the optional packages. */
function checkTypes(): void {
  const lines = entryPoints.map(({ entry }, index) => `export * as e${index} from '${entry}';\n`);
  writeFileSync(join(gitProject, 'every-export.ts'), lines.join(''));
  const compilers = options.quick === true ? ['typescript-7'] : ['typescript-7', 'typescript'];
  for (const compiler of compilers) {
    for (const module of ['nodenext', 'preserve']) {
      compile(gitProject, compiler, module, 'every-export.ts');
    }
  }
}

function checkLicenses(): void {
  const dist = join(gitProject, 'node_modules/umpire/dist');
  const read = (file: string): string => readFileSync(join(dist, file), 'utf8');
  const { components } = JSON.parse(read('sbom.cdx.json')) as {
    readonly components: readonly Readonly<Record<'name' | 'version', string>>[];
  };
  const listed = components.map(({ name, version }) => `${name} ${version}`);
  const code = readdirSync(dist, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.js'))
    .map(read)
    .join('\n');
  // Every module stands below a comment with its path, except those that junit-report-builder has bundled itself.
  const comments = code.matchAll(/^\/\/ \S*node_modules\/((?:@[^/]+\/)?[^/]+)\/\S+$/gm);
  const names = new Set(Array.from(comments, ([, name]) => name));
  const unlisted = [...names, 'lodash', 'make-dir', 'semver', 'xmlbuilder'].filter(
    (name) => !components.some((one) => one.name === name),
  );
  expect(names.has('zod') && unlisted.length === 0, 'the SBOM is complete', unlisted.join(', '));
  const lodash = `lodash ${/var VERSION\d* = "([\d.]+)"/.exec(code)?.[1]}`;
  expect(listed.includes(lodash), `the SBOM has the version of the copy of ${lodash}`);
  for (const file of ['licenses.txt', 'server/licenses.txt']) {
    const lines = read(file).split('\n');
    const lacking = listed.filter((line) => !lines.includes(line));
    expect(lacking.length === 0, `${file} has all ${listed.length} libraries`, lacking.join(', '));
  }
}

function refuseOldIoredis(): void {
  const { status, stderr } = tryUmpire('worker --redis redis://127.0.0.1:1');
  const isRefused =
    status === ExitCode['harness-error'] && /ioredis 5\.8\.0.*ioredis@6/s.test(stderr);
  expect(isRefused, 'umpire worker says which ioredis it needs', stderr);
}

function takeTheTour(): void {
  copyFileSync(join(projectRoot, 'examples/tour.ts'), join(project, 'tour.ts'));
  compile(project, 'typescript-7', 'nodenext', 'tour.ts');
  const output = run('node', 'tour.js');
  const isRight = output.endsWith('client: hello\nchecker: non-linearizable\nharness: pass\n');
  expect(isRight, 'examples/tour.ts runs as JavaScript', output);
}

function useCommands(): void {
  expect(umpire('list').includes('half-is-enough'), 'umpire list');
  const line = 'umpire run --world simulation --workload lock --seed 5eed --time-limit 2s';
  const simulated = run('npx', ...line.split(' '));
  const [, replay = ''] = /npx umpire (replay .+)/.exec(simulated) ?? [];
  expect(replay !== '' && !simulated.includes('npm run'), 'umpire run, with hints that work here');
  expect(umpire(replay).includes('PASS'), 'umpire replay');
  const real = 'run --world process --workload register --nemesis kill --time-limit 2s --seed 5eed';
  expect(umpire(real).includes('PASS'), 'umpire run --world process');
  expect(umpire('check store/latest').includes('PASS'), 'umpire check');
  expect(umpire('report store/latest').includes('report.html'), 'umpire report');
}

/** As docs/start/first-test.md begins, with Node.js as it is: no loader of TypeScript. */
function testOwnSystem(): void {
  umpire('init');
  const passed = umpire('test --nemesis kill --time-limit 2s --seed 1');
  expect(passed.includes('PASS'), 'umpire init, umpire test');
  const file = join(project, 'umpire.ts');
  writeFileSync(file, readFileSync(file, 'utf8').replace('hasBug = false', 'hasBug = true'));
  const { stdout } = tryUmpire(
    'test --world simulation --nemesis kill --time-limit 4s --shrink-budget 0 --seed 1',
  );
  expect(
    stdout.includes('VIOLATION'),
    'umpire test finds the bug that its file offers, in simulation',
    stdout,
  );
}

/** The model is a file of the user, and must share the kernel of the package. */
function checkOwnModel(): void {
  copyFileSync(
    join(project, 'node_modules/umpire/examples/election/model.ts'),
    join(project, 'model.ts'),
  );
  expect(umpire('spec model.ts').includes('1/1 mutants killed  pass'), 'umpire spec model.ts');
}

/** A bug of the zoo is put into a program that was built without it. */
function catchBug(): void {
  const { status, stdout } = tryUmpire(`zoo run ${BUGS.join(' ')}`);
  expect(status === 0 && stdout.includes('3 of 3'), 'umpire zoo run', stdout);
}

async function serveStore(): Promise<void> {
  const server = spawn('node', [UMPIRE, 'serve', '--port', '0'], {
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
  await commitClone();
  await install(gitProject, `git+${pathToFileURL(repository).href}`);
  await (options.quick === true ? packInstalled() : packClone());
  await installTarball();
  const size = measure();
  checkTypes();
  checkLicenses();
  importEverything();
  refuseOldIoredis();
  takeTheTour();
  useCommands();
  testOwnSystem();
  checkOwnModel();
  catchBug();
  await serveStore();
  runFirstJob();
  const oneRun = 'run --world simulation --workload register --time-limit 1s'.split(' ');
  runToPass(gitProject, 'git', ...oneRun, ...SEED);
  console.log(`\nnpm install umpire: ${size}`);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
