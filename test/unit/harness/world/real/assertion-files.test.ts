/** The files of assertions, written in the way of each of Antithesis' SDKs. */
import { appendFileSync, closeSync, constants, openSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { AssertionFiles } from '../../../../../src/harness/world/real/assertion-files.ts';
import { newFolder } from '../../../../support/stacks/run.ts';

const lineOf = (message, condition = false) =>
  JSON.stringify({
    antithesis_assert: { assert_type: 'always', hit: true, must_hit: true, condition, message },
  });
const headOf = (name) => `${JSON.stringify({ antithesis_sdk: { language: { name } } })}\n`;
const [A, B] = [lineOf('a'), lineOf('b', true)];
const GUIDANCE = '{"antithesis_guidance":{"hit":true}}';

function followed() {
  const [path, seen] = [join(newFolder(), 'file'), []];
  const files = new AssertionFiles((_, { state, message }) =>
    seen.push(['broken', 'held'].includes(state) ? `${state} ${message}` : state),
  );
  const end = files.follow(path, 1);
  // A poll is skipped if the last one took long, so this waits until it has seen so many assertions.
  const poll = () => {
    files.poll();
    return seen.length;
  };
  const polled = (count) => expect.poll(poll).toBe(count);
  const open = (flags) => {
    const descriptor = openSync(path, flags);
    onTestFinished(() => closeSync(descriptor));
    return descriptor;
  };
  return { path, seen, files, end, polled, open };
}

const block = (start) => `${start.padEnd(4095)}\n`;

test.each([
  [
    'Rust writes line breaks separately',
    `${headOf('Rust')}${A}${GUIDANCE}${B}\n\n\n`,
    ['broken a', 'held b'],
  ],
  ['Rust is killed before a line break', headOf('Rust') + B, ['held b']],
  ['.NET ends its lines as Windows does', `\ufeff${A}\r\n${B}\r\n`, ['broken a', 'held b']],
  [
    "Java's threads mix the parts of long lines",
    `${A.slice(0, 40)}${B}\n${A.slice(40)}\n`,
    ['unreadable', 'held b', 'unreadable'],
  ],
  ['an empty list is false in Python', `${headOf('Python')}${lineOf('a', [])}\n`, ['broken a']],
  [
    'an empty list is true in JavaScript',
    `${headOf('JavaScript')}${lineOf('a', [])}\n`,
    ['held a'],
  ],
  ['C++ has all lines in its buffer', '', ['cut']],
  ['C++ has written a part of a line', `${headOf('C++')}${B}\n${A.slice(0, 9)}`, ['held b', 'cut']],
  ['C++ has written one block of whole lines', block(headOf('C++') + B), ['held b', 'cut']],
  ['C++ on musl has kept the line break', headOf('C++') + B, ['held b', 'cut']],
  ['C++ has flushed', `${headOf('C++')}${B}\n`, ['held b']],
  ['Go has filled a block by chance', block(headOf('Go') + B), ['held b']],
])('%s', (_, text, expected) => {
  const { path, seen, files } = followed();
  writeFileSync(path, text);
  files.endLife();
  expect(seen).toEqual(expected);
});

test('a line that still grows is passed on once, when it is whole', async () => {
  const { path, seen, end, polled } = followed();
  writeFileSync(path, `${B}\n${A.slice(0, -3)}`);
  await polled(1);
  appendFileSync(path, `${A.slice(-3)}\n`);
  await polled(2);
  end(false);
  expect(seen).toEqual(['held b', 'broken a']);
});

test('a restart may empty the file, and the SDK of Go may leave it empty', () => {
  const { path, seen, files } = followed();
  writeFileSync(path, `${headOf('Go')}${B}\n`);
  files.endLife(1);
  writeFileSync(path, '');
  files.endLife();
  expect(seen).toEqual(['held b']);
});

test('only the file of the restarted node is taken as final, and an exit flushes it', () => {
  const { path, seen, files, end } = followed();
  writeFileSync(path, '');
  files.endLife(2);
  end(true);
  expect(seen).toEqual([]);
});

test.skipIf(process.platform !== 'linux').each([
  ['Go', constants.O_RDWR | constants.O_CREAT, []],
  ['another writer', 'w', ['cut']],
])('an empty file is judged by how %s has opened it', (_, flags, expected) => {
  const { seen, files, open } = followed();
  open(flags);
  files.endLife();
  expect(seen).toEqual(expected);
});

test('a second process that empties the file is reported, and later lines of the first are read', async () => {
  const { seen, files, polled, open } = followed();
  const first = open('w');
  writeSync(first, `${headOf('Go')}${B}\n`);
  await polled(1);
  open('w');
  writeSync(first, `${A}\n`);
  files.endLife();
  expect(seen).toEqual(['held b', 'overwritten', 'broken a']);
});

test.each([
  [true, ['broken a', 'overwritten']],
  [false, ['unreadable']],
])(
  'the rest of an overwritten line is harmless only if it was read (%s)',
  async (isRead, expected) => {
    const { seen, files, polled, open } = followed();
    const [first, second] = [open('w'), open('w')];
    writeSync(first, `${A}\n`);
    if (isRead) await polled(1);
    writeSync(second, `${GUIDANCE}\n`);
    files.endLife();
    expect(seen).toEqual(expected);
  },
);
