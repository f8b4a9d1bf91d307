import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import { Screen } from '../../../../../src/cli/shared/output/screen.ts';
import { loadTerminalLibraries } from '../../../../../src/cli/shared/output/terminal-libraries.ts';
import { recordingStream } from '../../../../support/cli/terminal.ts';

await loadTerminalLibraries();

const ESC = '\u001b';
const rowsOf = (text, columns = 30) =>
  new Screen(recordingStream(columns), { NO_COLOR: '1' }).format(text).split('\n');

test.each([
  [80, {}, true],
  [80, { NO_COLOR: '' }, true],
  [80, { NO_COLOR: '1' }, false],
  [80, { NO_COLOR: '1', FORCE_COLOR: '1' }, false],
  [80, { TERM: 'dumb' }, false],
  [80, { FORCE_COLOR: '0' }, false],
  [undefined, {}, false],
  [undefined, { FORCE_COLOR: '1' }, true],
])('colours with %s columns and %j: %s', (columns, environment, hasColours) => {
  const text = new Screen(recordingStream(columns), environment).format('✓ PASS  Good.');
  expect(text.includes(`${ESC}[32m✓ PASS${ESC}[39m`)).toBe(hasColours);
  expect(text.includes(ESC)).toBe(hasColours);
  expect(stripVTControlCharacters(text)).toBe('✓ PASS  Good.');
});

test('escape sequences in a text are shown, and have no effect', () => {
  const text = new Screen(recordingStream(80), {}).format(`read ${ESC}[2J\r\u009b32m`);
  expect(text).toBe('read \\u001b[2J\\u000d\\u009b32m');
});

test('a line breaks between words, and goes on below the text after its label', () => {
  expect(rowsOf('✓ PASS  one two three four five six seven')).toEqual([
    '✓ PASS  one two three four',
    '        five six seven',
  ]);
  expect(rowsOf('  · one two three four five six seven')).toEqual([
    '  · one two three four five',
    '    six seven',
  ]);
  expect(rowsOf('one two three four five six seven')).toEqual([
    'one two three four five six',
    '  seven',
  ]);
});

test('a wide character takes two columns', () => {
  expect(rowsOf('脑裂脑裂脑裂 脑裂脑裂脑裂 脑裂脑裂脑裂')).toHaveLength(2);
});

test.each([
  'next    npm run replay -- 5eed-00ad@edf3d6 --zoo half-is-enough',
  '✕ npx umpire replay 5eed-00ad@edf3d6 --nodes 5  # Split brain',
  'report  my stored runs/default/2026-12-30T091837.658/report.html',
  'report  /a folder with a long name/and another one',
  `  npm run replay -- 1 --kill '${'stop it; '.repeat(1000)}'`,
])('a command or a path stays whole: %#', (line) => {
  expect(rowsOf(line)).toEqual([line]);
});

test('a command that does not fit behind its sentence gets a row of its own', () => {
  expect(rowsOf('  to go on after a stop: npx umpire campaign --id nightly')).toEqual([
    '  to go on after a stop:',
    '    npx umpire campaign --id nightly',
  ]);
});

test.each([undefined, 0])('a stream with %s columns gets each line whole', (columns) => {
  const text = `✕ VIOLATION  ${'word '.repeat(50)}end\n\n    more`;
  expect(new Screen(recordingStream(columns), { NO_COLOR: '1' }).format(text)).toBe(text);
});
