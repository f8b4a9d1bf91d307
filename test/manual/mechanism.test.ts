/** The test of the manual notices a wrong page. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { projectRoot } from '../../src/build/installation.ts';
import { whyNoNamespaces } from '../../src/harness/world/namespace/enter.ts';
import { checkNames } from './names.ts';
import { runSteps } from './run-page.ts';
import { missingFrom, stepsIn } from './steps.ts';
import { openTerminal } from './terminal.ts';

const block = (language: string, code: string, ...marks: string[]): string =>
  `${marks.map((mark) => `<!-- ${mark} -->\n`).join('')}\`\`\`${language}\n${code}\n\`\`\`\n`;

test('commands are found in lists, with their continued lines and their marks', () => {
  const item = block('sh', 'one \\\n  more\n# A comment.\ntwo', 'exit 3 `two`: bad');
  expect(stepsIn('page', `1. Run:\n\n${item.replace(/^(?=.)/gm, '    ')}`)).toMatchObject([
    { place: 'page:5', text: 'one \\\n  more', exitCode: 0, prints: [] },
    { place: 'page:8', text: 'two', exitCode: 3, prints: ['bad'] },
  ]);
});

test('the arguments for the small size take the place of a comment', () => {
  const [step] = stepsIn('page', block('sh', 'run --fast    # quickly', 'shorter: --runs 1'));
  expect(step).toMatchObject({ shortText: 'run --fast --runs 1' });
});

test.each([
  [block('sh', 'true', 'not run:'), 'lacks its text'],
  [block('sh', 'true', 'skip: it is slow'), 'is unknown'],
  [block('sh', 'true', 'large `false`: it is slow'), 'applies to no command'],
  [block('sh', 'true', 'exit 0: a', 'exit 1: b'), 'two exit codes'],
  [`<!-- exit 1: a -->\n\n${block('sh', 'true')}`, 'directly above its block'],
  [block('text', 'words', 'exit 1: a'), 'has no command'],
  [block('console', 'npm test'), 'begins with'],
  [block('bash', 'ls'), 'needs the tag'],
  [block('', 'npm test'), 'needs the tag'],
  ['Run:\n\n    npm test\n', 'needs the tag'],
])('a page is refused: %j', (text, why) => {
  expect(() => stepsIn('page', text)).toThrow(why);
});

test.each([
  [['all 176 answered', 'PASS … 3.5 s'], false, undefined],
  [['PASS', 'all'], false, 'all'],
  [['all 17'], false, 'all 17'],
  [['all 1 234 answered', 'in 40 s'], true, undefined],
  [['all 1 refused'], true, 'all 1 refused'],
  [['all … PASS'], false, 'all … PASS'],
])('output is compared with %j', (prints, doNumbersVary, missing) => {
  const output = '  all   176 answered\n✓ PASS in 3.5 s\n';
  expect(missingFrom(output, { prints, doNumbersVary })).toBe(missing);
});

test.each([
  ['npm ci && npm run jepson', 'no script'],
  ['npm run jepsen --seed 1', 'must follow'],
  ['npm run zoo -- mutants --cont 1', 'unknown option'],
  ['npx umpire server begin', 'unknown command'],
  ['npx umpire run --nemesis earthquake', 'earthquake'],
  ['npm run fuzz -- --frame 1', 'no option'],
  ['npx tsx tools/bench/gone.ts', 'no file'],
  ['npm install PATH/umpire-0.0.1.tgz', 'Write umpire-VERSION.tgz'],
])('a wrong name is noticed: %s', async (line, why) => {
  await expect(checkNames(line)).rejects.toThrow(why);
});

describe.skipIf(whyNoNamespaces() !== undefined)('in a terminal', () => {
  function run(text: string): Promise<void> {
    const terminal = openTerminal();
    onTestFinished(terminal.close);
    return runSteps(stepsIn('page', text), terminal);
  }

  test.each([
    [block('sh', 'false | cat'), 'page:2: The command exits with 1, and not with 0.'],
    [block('sh', 'echo PASS', 'exit 1: PASS'), 'exits with 0, and not with 1'],
    [block('sh', 'echo PASS', 'exit 0: VIOLATION'), 'does not print: VIOLATION'],
    [block('console', '$ echo 177\n176'), 'does not print: 176'],
    [block('sh', 'true', 'given: false'), 'This preparation failed'],
    [block('sh', 'touch src/from-the-manual'), 'Read-only file system'],
  ])('a wrong command fails: %j', async (text, why) => {
    await expect(run(text)).rejects.toThrow(why);
  });

  test('files and folders last for the page, and do not reach the checkout', async () => {
    await run(
      block('sh', 'mkdir from-the-manual && cd from-the-manual') +
        block('js', "it's old", 'file: a') +
        block('diff', "-it's old\n+it's new", 'file: a') +
        block('console', "$ cat ../from-the-manual/a\nit's new"),
    );
    expect(existsSync(join(projectRoot, 'from-the-manual'))).toBe(false);
  });
});
