/** A project means in Umpire what it means under tsx or after tsc, on real nodes and in the simulation. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { projectRoot } from '../../src/build/installation.ts';
import { runUmpire } from '../support/cli/command-line.ts';
import { scratchFolder } from '../support/cli/releases.ts';
import { sized } from '../support/setup/size.ts';
import { forms } from '../support/typescript/forms.ts';

function written(files, folder = scratchFolder()) {
  for (const [name, content] of Object.entries(files)) {
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    if (typeof content === 'object') symlinkSync(content.link, path);
    else writeFileSync(path, content);
  }
  return folder;
}

const entryOf = ({ files }) => Object.keys(files)[0];
const ASK = `async (path) => {
  const all = await import(path);
  const owner = [all, all.default, all.default?.default].find((one) => one?.ping);
  await owner.start?.();
  return await owner.ping();
}`;

const testFile = (
  module,
  members = '',
) => `import { defineSystem, defineWorkload } from 'umpire/harness';
export const workload = defineWorkload(defineSystem({ module: '${module}', ${members} }), {
  name: 'ping', pauseMs: 200, draw: () => ({ f: 'ping' }), check() {},
});`;

async function run(folder, world) {
  const options = `--world ${world} --seed 1 --nodes 1 --concurrency 1 --nemesis none --time-limit 1s`;
  const ended = await runUmpire(folder, ['test', 'umpire.mjs', ...options.split(' ')]);
  const answer = () => {
    const lines = readFileSync(join(folder, 'store/latest/history.ndjson'), 'utf8');
    return JSON.parse(/^.*"type":"ok".*$/m.exec(lines)?.[0] ?? '{}').value;
  };
  return { ...ended, answer };
}

const WORLDS = ['process', 'simulation'];
let together: Promise<object> | undefined;

// One node loads all projects, because a run for each would take minutes. The large size runs each one alone too, and asks its tool for each.
async function answersOfAll() {
  const answers = {};
  const folder = scratchFolder();
  const paths = forms.map((form, at) =>
    join(written(form.files, join(folder, `${at}`)), entryOf(form)),
  );
  written(
    {
      'umpire.mjs': testFile('./all.mjs'),
      'all.mjs': `const answers = [];
      for (const path of ${JSON.stringify(paths)}) answers.push(await (${ASK})(path).catch((error) => error.stack));
      export const ping = () => answers;`,
    },
    folder,
  );
  for (const world of WORLDS) {
    const { output, exitCode, answer } = await run(folder, world);
    expect(exitCode, output).toBe(0);
    answers[world] = answer();
  }
  return answers;
}

function answerOfTool(form) {
  const folder = written({
    ...form.files,
    'ask.mjs': `console.log(JSON.stringify(await (${ASK})(process.argv[2])));`,
  });
  const node = (...args) =>
    execFileSync(process.execPath, args, {
      cwd: dirname(join(folder, entryOf(form))),
      encoding: 'utf8',
    });
  const [ask, entry] = [join(folder, 'ask.mjs'), join(folder, entryOf(form))];
  if (form.by === 'tsx') {
    const config = Object.keys(form.files).find((name) => /^(app\/)?tsconfig.json/.test(name));
    return JSON.parse(
      node(
        join(projectRoot, 'node_modules/tsx/dist/cli.mjs'),
        ...(config ? ['--tsconfig', join(folder, config)] : []),
        ask,
        entry,
      ),
    );
  }
  const config = Object.keys(form.files).findLast((name) => name.startsWith('tsconfig'));
  // It emits in spite of the options that it calls deprecated.
  spawnSync(process.execPath, [
    join(projectRoot, 'node_modules/typescript/bin/tsc'),
    '-p',
    join(folder, config),
    '--lib',
    'es2022',
  ]);
  return JSON.parse(node(ask, entry.replace(/ts$/, 'js')));
}

test.each(forms.map((form, at) => [form.name, form, at]))('%s', async (_, form, at) => {
  together ??= answersOfAll();
  const answers = await together;
  expect(WORLDS.map((world) => answers[world][at])).toEqual([form.answer, form.answer]);
  if (at % sized(12, 1) === 0) expect(answerOfTool(form)).toEqual(form.answer);
  for (const world of sized([], WORLDS)) {
    const alone = await run(
      written({ ...form.files, 'umpire.mjs': testFile(`./${entryOf(form)}`) }),
      world,
    );
    expect([alone.exitCode, alone.answer()], alone.output).toEqual([0, form.answer]);
  }
});

test.each([
  [
    { 'a.ts': 'export const ping = ;' },
    /a\.ts cannot be translated: Expression expected \(.*a\.ts:1\)/,
  ],
  [
    { 'a.ts': '', 'tsconfig.json': '{ "extends": "./none.json" }' },
    /tsconfig.json has a mistake: Cannot read file .*none.json/,
  ],
])('%j is refused before a node starts', async (files, sentence) => {
  const { exitCode, output } = await run(
    written({ ...files, 'umpire.mjs': testFile('./a.ts') }),
    'process',
  );
  expect([exitCode, output.replace(/\s+/g, ' ')]).toEqual([64, expect.stringMatching(sentence)]);
});

test.each(WORLDS)(
  'a file that cannot be translated is never a violation, in the world %s',
  async (world) => {
    const folder = written({
      'a.ts': "export const ping = () => import('./b');",
      'b.ts': 'export class B { constructor(@inject() c: string) {} }',
      'umpire.mjs': testFile('./a.ts'),
    });
    const { exitCode, output } = await run(folder, world);
    expect([exitCode, output]).toEqual([
      5,
      expect.stringContaining('needs experimentalDecorators'),
    ]);
  },
);

test.each(WORLDS)(
  'an uncaught error has only lines of the source, in the world %s',
  async (world) => {
    const folder = written({
      'a.ts': "export const ping = () => 1;\nthrow new Error('no address');",
      'tsconfig.json': '{}',
      'umpire.mjs': testFile('./a.ts'),
    });
    const { exitCode, output } = await run(folder, world);
    expect([exitCode, ...new Set(output.match(/a\.ts:\d+/g))], output).toEqual([5, 'a.ts:2']);
  },
);

test('both worlds give a module the same arguments and variables', async () => {
  const folder = written({
    'a.mjs': `const { OWN, PATH, TOKEN = 'hidden' } = process.env;
      export const ping = () => [OWN, PATH, TOKEN, process.features.typescript, process.argv.length, process.argv[1] === import.meta.filename];`,
    'umpire.mjs': testFile(
      './a.mjs',
      'environment: ({ id, nodes }) => ({ OWN: id + " of " + nodes.length })',
    ),
  });
  vi.stubEnv('TOKEN', 'secret');
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const world of WORLDS)
    expect((await run(folder, world)).answer()).toEqual([
      '1 of 1',
      process.env.PATH,
      'hidden',
      'transform',
      2,
      false,
    ]);
});

test('a module can fork workers, which run its start too', async () => {
  const folder = written({
    'a.ts': `import cluster from 'node:cluster';
      import { once } from 'node:events';
      let heard: unknown;
      export async function start({ id }: { id: number }) {
        if (cluster.isWorker) process.send!([id, process.argv.length]);
        else [heard] = await once(cluster.fork(), 'message');
      }
      export const ping = () => heard;`,
    'umpire.mjs': testFile('./a.ts'),
  });
  const { answer, output } = await run(folder, 'process');
  expect(answer(), output).toEqual([1, 2]);
});

const SOURCE = `import { always } from 'umpire/assert';
interface Unused {
  a: string;
}
enum Kind { A }

export function ping(): number {
  console.log(new Error('here').stack);
  always(Kind.A > 0, 'it holds');
  return 1;
}`;

test.each(
  WORLDS.flatMap((world) => [
    [world, 'a.mts'],
    [world, 'dist/a.mjs'],
  ]),
)('in the world %s, the places of %s are those of its source', async (world, module) => {
  const folder = join(scratchFolder(), 'a (b) [c]~%20#ü');
  written({ 'a.mts': SOURCE, 'umpire.mjs': testFile(`./${module}`) }, folder);
  const { outputText, sourceMapText } = (await import('typescript')).default.transpileModule(
    SOURCE,
    {
      fileName: 'a.mts',
      compilerOptions: { module: 'esnext', target: 'es2022', sourceMap: true, sourceRoot: '..' },
    },
  );
  written({ 'dist/a.mjs': outputText, 'dist/a.mjs.map': sourceMapText }, folder);
  const { output } = await run(folder, world);
  expect(output).toContain('(a.mts:9)');
  const stored = (name) => JSON.parse(readFileSync(join(folder, 'store/latest', name), 'utf8'));
  expect(stored('result.json').sources).toMatchObject([{ file: 'a.mts', line: 9 }]);
  const log = stored('recording.json').output.map(({ text }) => text);
  const frames = log.filter((text) => /^ +at .*\//.test(text) && !text.includes('node:'));
  expect(new Set(frames.map((frame) => /[^/]+:\d+(?=:\d+\)?$)/.exec(frame)?.[0]))).toEqual(
    new Set(['a.mts:8']),
  );
});

test("the manual's import of the assertions counts under test, and does nothing without Umpire", async () => {
  const page = readFileSync(join(projectRoot, 'docs/reference/test-file.md'), 'utf8');
  const folder = written({
    'a.mjs': `${/^.*await import\('umpire\/assert'\).*$/m.exec(page)?.[0]}
      export const ping = () => always(false, 'it holds');
      if (process.argv[2] === 'alone') console.log(ping() ?? 'nothing');`,
    'umpire.mjs': testFile('./a.mjs'),
  });
  const alone = execFileSync(process.execPath, ['a.mjs', 'alone'], { cwd: folder });
  expect(`${alone}`).toBe('nothing\n');
  for (const world of WORLDS)
    expect((await run(folder, world)).output).toMatch(/VIOLATION +Assertion broken.*it holds/);
});
