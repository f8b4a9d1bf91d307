import { expect, test } from 'vitest';
import { printable, withoutCommands } from '../../../src/base/plain-text.ts';

test.each([
  ['a\n  ::notice::x', 'a\n  \\u003a:notice::x'],
  ['::stop-commands::x', '\\u003a:stop-commands::x'],
  ['::error file=a::x', '\\u003a:error file=a::x'],
  ['a\r::notice::x', 'a\\u000d::notice::x'],
  ['a ##[error]x', 'a \\u0023#[error]x'],
  ['::1 and std::map::at', '::1 and std::map::at'],
])('%j is printed as %j, which is no command of GitHub Actions', (text, printed) => {
  expect(printable(text)).toBe(printed);
});

test('JSON without commands has the same value', () => {
  expect(JSON.parse(withoutCommands('"##[error]"'))).toBe('##[error]');
});
