/**
 * Runs the default `umpire test` on buggy and fixed versions of libraries and applications, and prints how many of the bugs it finds.
 * It exits with 1 if a fixed version does not pass, or if a run proves nothing because the harness failed.
 */
import { type ChildProcess, execFile, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { aliasOf, type Bug, bugs, type Release, sets } from './bugs.ts';
import { companions } from './conda.ts';

const here = import.meta.dirname;
const root = join(here, '../../..');
const usage = `Usage: npx tsx tools/bench/published/main.ts [ID…] [options] [-- arguments of umpire test, such as --time-limit 20s]
  --set NAME        only the bugs of one set: ${sets.join(', ')}
  --versions WHICH  buggy, fixed or both; default: both
  --seeds LIST      hexadecimal seeds, with commas; default: 1
  --jobs N          runs at the same time; default: 1
  --out DIRECTORY   where runs and their output are stored; default: store/published
  --umpire FILE     the script of another Umpire, such as its dist/umpire.js; default: this clone
  --install         only installs the libraries from npm
The ids: ${bugs.map(({ id }) => id).join(', ')}`;

type Version = 'buggy' | 'fixed';

interface Run {
  readonly bug: Bug;
  readonly version: Version;
  readonly seed: string;
}

/** The verdicts of `umpire test`, by its exit code. Any other end is a harness error. */
const verdicts = ['pass', 'violation', 'unknown', 'not exercised'] as const;
type Verdict = (typeof verdicts)[number] | 'harness error';

function giveUp(message: string, code = 64): never {
  console.error(message);
  process.exit(code);
}

const words = process.argv.slice(2);
const dashes = words.includes('--') ? words.indexOf('--') : words.length;
const further = words.slice(dashes + 1);

function parse() {
  try {
    return parseArgs({
      args: words.slice(0, dashes),
      allowPositionals: true,
      options: {
        set: { type: 'string' },
        versions: { type: 'string', default: 'both' },
        seeds: { type: 'string', default: '1' },
        jobs: { type: 'string', default: '1' },
        out: { type: 'string', default: join(root, 'store/published') },
        umpire: { type: 'string', default: join(root, 'tools/scripts/start.js') },
        install: { type: 'boolean' },
        help: { type: 'boolean', short: 'h' },
      },
    });
  } catch (error) {
    return giveUp(`${(error as Error).message.split('. ')[0]}.\n${usage}`);
  }
}

const { values, positionals: ids } = parse();
if (values.help) {
  console.log(usage);
  process.exit(0);
}
const stranger = ids.find((id) => !bugs.some((bug) => bug.id === id));
if (stranger !== undefined) giveUp(`There is no bug "${stranger}".\n${usage}`);
if (values.set !== undefined && !sets.some((set) => set === values.set)) {
  giveUp(`--set is "${values.set}". Give ${sets.join(' or ')}.`);
}
const versions = (['buggy', 'fixed'] as const).filter((one) =>
  [one, 'both'].includes(values.versions),
);
if (versions.length === 0) giveUp(`--versions is "${values.versions}". Give buggy, fixed or both.`);
const seeds = [...new Set(values.seeds.split(','))];
if (!seeds.every((seed) => /^[\da-f]{1,16}$/i.test(seed))) {
  giveUp(`--seeds is "${values.seeds}". Give hexadecimal seeds with commas, such as 1,2,3.`);
}
if (!/^[1-9]\d*$/.test(values.jobs)) {
  giveUp(`--jobs is "${values.jobs}". Give a whole number above 0.`);
}
if (!existsSync(values.umpire)) giveUp(`--umpire is "${values.umpire}", which does not exist.`);
const taken = further.find((word) => /^--(seed|out)(=|$)/.test(word));
if (taken !== undefined) giveUp(`The benchmark sets ${taken}. Give --seeds or --out before "--".`);
const chosen = bugs.filter(
  ({ id, set }) => (ids.length === 0 || ids.includes(id)) && set === (values.set ?? set),
);
if (chosen.length === 0) giveUp(`The set ${values.set} has no such bugs.`);

/** The libraries lie outside of `bench`, whose files other tools read. programs/library.mjs knows the place too. */
const folder = join(root, 'node_modules/.cache/published');
const isConda = (release: Release): boolean => release.startsWith('conda:');
const needsPackages = (bug: Bug): boolean => !bug.buggy.startsWith('application@');

function install(): void {
  const manifest = readFileSync(join(here, 'package.json'), 'utf8');
  const { dependencies } = JSON.parse(manifest) as { dependencies: Record<string, string> };
  for (const release of bugs.filter(needsPackages).flatMap(({ buggy, fixed }) => [buggy, fixed])) {
    if (isConda(release) || dependencies[aliasOf(release)] === `npm:${release}`) continue;
    giveUp(`Add "${aliasOf(release)}": "npm:${release}" to tools/bench/published/package.json.`, 1);
  }
  const installed = join(folder, 'installed.json');
  if (existsSync(installed) && readFileSync(installed, 'utf8') === manifest) return;
  console.error(`installing the libraries in ${folder}`);
  mkdirSync(folder, { recursive: true });
  rmSync(installed, { force: true });
  writeFileSync(join(folder, 'package.json'), manifest);
  const flags = '--ignore-scripts --no-package-lock --legacy-peer-deps --no-audit --no-fund';
  const { status, error } = spawnSync('npm', ['install', '--loglevel=error', ...flags.split(' ')], {
    cwd: folder,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  if (status !== 0) giveUp(`npm could not install the libraries. ${error?.message ?? ''}`, 1);
  writeFileSync(installed, manifest);
}

/** Gives a release of conda-forge an environment of its own, with Python. */
function installConda(release: Release): void {
  const [, name = '', version] = release.split(/[:@]/);
  const packages = [`${name}==${version}`, ...(companions[name] ?? [])];
  const prefix = join(folder, aliasOf(release));
  const installed = join(prefix, 'installed.txt');
  if (existsSync(installed) && readFileSync(installed, 'utf8') === packages.join(' ')) return;
  console.error(`installing ${packages.join(' ')} in ${prefix}`);
  rmSync(prefix, { recursive: true, force: true });
  const flags = ['--yes', '--override-channels', '--channel', 'conda-forge', '--prefix', prefix];
  // With --quiet it would not say why it fails.
  const { status, error } = spawnSync('micromamba', ['create', ...flags, ...packages], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  if (error) {
    giveUp(
      `${release} needs micromamba on the PATH. Install it, or choose other bugs. ${error.message}`,
      1,
    );
  }
  if (status !== 0) giveUp(`micromamba could not install ${release}.`, 1);
  writeFileSync(installed, packages.join(' '));
}

const waiting = chosen.flatMap((bug) =>
  versions.flatMap((version) => seeds.map((seed): Run => ({ bug, version, seed }))),
);
const ended: (Run & { readonly verdict: Verdict })[] = [];
const children = new Set<ChildProcess>();
let isInterrupted = false;

/** The sentence of the verdict. Without one, the first line of the errors says what went wrong. */
function sentenceOf(stdout: string, stderr: string): string {
  try {
    return (JSON.parse(stdout) as { sentence: string }).sentence.split(/(?<=\.) |\n/)[0] ?? '';
  } catch {
    return stderr.trim().split('\n')[0] ?? '';
  }
}

async function perform(run: Run): Promise<void> {
  const { bug, version, seed } = run;
  const name = resolve(values.out, `${bug.id}-${version}-${seed}`);
  const file = join(here, 'tests', bug.test);
  const args = [values.umpire, 'test', file, '--seed', seed, '--out', name, '--json', ...further];
  const env = { ...process.env, NO_COLOR: '1', PUBLISHED_LIBRARY: aliasOf(bug[version]) };
  const start = performance.now();
  const [code, stdout, stderr] = await new Promise<[number | null, string, string]>((done) => {
    const child = execFile(process.execPath, args, { env, maxBuffer: 2 ** 28 }, (_, out, err) => {
      children.delete(child);
      done([child.exitCode, out, err]);
    });
    children.add(child);
  });
  writeFileSync(`${name}.log`, stderr + stdout);
  if (isInterrupted) return;
  // Node.js also ends with 1 if it cannot load Umpire, and then there is no JSON.
  const verdict = (stdout.startsWith('{') && verdicts[code ?? -1]) || 'harness error';
  ended.push({ ...run, verdict });
  const seconds = `${((performance.now() - start) / 1000).toFixed(0)} s`.padStart(5);
  const id = bug.id.padEnd(Math.max(...chosen.map((one) => one.id.length)));
  const cells = [id, version, `seed ${seed}`, verdict.padEnd(13), seconds];
  console.log([...cells, sentenceOf(stdout, stderr)].join('  '));
}

if (values.install || chosen.some(needsPackages)) install();
if (values.install) process.exit(0);
try {
  mkdirSync(values.out, { recursive: true });
} catch (error) {
  giveUp(`--out is "${values.out}", which cannot be made: ${(error as Error).message}`);
}
for (const { bug, version } of waiting) if (isConda(bug[version])) installConda(bug[version]);
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.on(signal, () => {
    isInterrupted = true;
    waiting.length = 0;
    for (const child of children) child.kill(signal);
  });
}
await Promise.all(
  Array.from({ length: Math.min(Number(values.jobs), waiting.length) }, async () => {
    for (let run = waiting.shift(); run !== undefined; run = waiting.shift()) await perform(run);
  }),
);

console.log();
for (const set of sets) {
  for (const version of versions) {
    const runs = ended.filter((run) => run.bug.set === set && run.version === version);
    if (runs.length === 0) continue;
    const [wanted, text] =
      version === 'buggy' ? ['violation', 'found a violation'] : ['pass', 'passed'];
    const count = runs.filter(({ verdict }) => verdict === wanted).length;
    const rate = Math.round((100 * count) / runs.length);
    console.log(
      `${set}: ${count} of ${runs.length} runs of ${version} versions ${text} (${rate} %)`,
    );
  }
}
const isWrong = ended.some(({ version, verdict }) =>
  version === 'fixed' ? verdict !== 'pass' : verdict === 'harness error',
);
process.exitCode = isInterrupted ? 130 : Number(isWrong);
