import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import { afterAll, expect, test } from 'vitest';
import { projectRoot } from '../../../src/build/installation.ts';
import { entryPoints } from '../../../tools/scripts/entry-points.ts';
import { exportsOf, parseOnly } from '../../support/cli/exports.ts';
import { complaintsAbout, runSnippet, snippetsOf } from '../../support/cli/snippets.ts';

const program = parseOnly(entryPoints.map(({ file }) => file));
const exported = entryPoints.flatMap(({ entry, file }) =>
  exportsOf(program, file).map((one) => ({ ...one, name: `${entry} ${one.name}` })),
);
const parts = snippetsOf('docs/models/write-a-model.md', 'umpire/spec');
const tutorial = {
  name: 'the tutorial of models',
  code: parts.map(({ code }) => code).join(''),
  prints: parts.at(-1)?.prints,
};
/** The guide drives the tutorial's model. Steps that do not fit this model must not compile. */
const driving = {
  ...tutorial,
  code: `${tutorial.code}${snippetsOf('docs/models/test-with-a-model.md', 'umpire/harness')[0]?.code}
    const [ask, observe] = [() => {}, () => {}];
    drive(lock, {}, () => ({ observe, steps: { ask, acquire: ({ c }) => c.length, release: ask } }));
    // @ts-expect-error
    drive(lock, {}, () => ({ observe, steps: { ask, aquire: ask, release: ask } }));
    // @ts-expect-error
    drive(lock, {}, () => ({ observe, steps: { ask, acquire: ({ d }) => d, release: ask } }));`,
};

const folder = mkdtempSync(join(tmpdir(), 'umpire-examples-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('each export is documented', () => {
  expect(exported.filter(({ isDocumented }) => !isDocumented).map(({ name }) => name)).toEqual([]);
});

test('the manual and the examples import only documented names', () => {
  const files = ['docs', 'examples'].flatMap((top) =>
    readdirSync(join(projectRoot, top), { recursive: true, encoding: 'utf8' }).map((name) =>
      join(top, name),
    ),
  );
  const imported = ['README.md', ...files.filter((file) => /\.(md|ts)$/.test(file))]
    .flatMap((file) => [
      ...readFileSync(join(projectRoot, file), 'utf8').matchAll(
        /import (?:type )?\{([^}]*)\} from '(umpire[/\w]*)'/g,
      ),
    ])
    .flatMap(([, names = '', entry]) =>
      (names.replace(/\btype | as \w+/g, '').match(/\w+/g) ?? []).map((name) => `${entry} ${name}`),
    );
  expect(imported).toContain('umpire/harness defineSystem');
  expect(imported.filter((name) => !exported.some((one) => one.name === name))).toEqual([]);
});

test('the examples of the doc comments and the tutorial of models compile', () => {
  const examples = exported.flatMap(({ name, examples }) =>
    examples.map((code) => ({ name, code, prints: undefined })),
  );
  expect(examples.map(({ name }) => name)).toEqual(
    expect.arrayContaining([
      'umpire ZooKeeper',
      'umpire/checker check',
      'umpire/harness defineSystem',
      'umpire/harness defineWorkload',
    ]),
  );
  expect(complaintsAbout([...examples, driving], folder)).toBe('');
});

test('the tutorial of models prints what it says', async () => {
  expect(await runSnippet(tutorial.code, folder)).toBe(tutorial.prints);
});

test('umpire/checker and umpire/spec do not need Node.js', async () => {
  const { errors } = await build({
    entryPoints: ['src/api/checker.ts', 'src/api/spec.ts'],
    bundle: true,
    platform: 'browser',
    outdir: '.',
    write: false,
  });
  expect(errors).toEqual([]);
});
