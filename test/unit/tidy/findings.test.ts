/** A finding is data. Code decides by its fields, and does not search its texts or cut them apart. */
import { expect, test } from 'vitest';
import { readSources, stripText } from './imports.ts';

const TEXT = '(?:sentence|summary|headline|statement|promise|message|reason)';
const CUTS_TEXT = new RegExp(
  `\\b${TEXT}\\s*\\??\\.(?:split|match|matchAll|search|indexOf|startsWith|replace)\\(`,
);
const MATCHES_TEXT = new RegExp(`\\.(?:test|exec)\\([\\w.?]*\\b${TEXT}\\)`);
const SEARCHES_WORDS = new RegExp(`\\b${TEXT}\\??\\.(?:includes|endsWith)\\((?:['\`]|[A-Z_]+\\))`);

const parsesText = (code: string): boolean =>
  [CUTS_TEXT, MATCHES_TEXT, SEARCHES_WORDS].some((pattern) => pattern.test(code));

/** The code that makes, stores or shows findings. The migrations are left out, because earlier releases stored only texts. */
const FOLDERS =
  /^(workloads|src\/(checker|report|jobs\/(check|runs|stored|summary)|cli\/shared\/output|harness\/(judge|facts|store(?!\/migrations))|systems\/(maelstrom\/checks|zookeeper\/(checkers|contract))))\//;

/** Each of these files has the reason why it may. */
const exceptions = {
  'src/checker/input/by-key.ts':
    "it replaces the count in one key's summary of a pass by the total",
  'src/checker/wording.ts': 'it tests whether the clauses of a message are still its beginning',
  'src/harness/judge/availability.ts': 'it splits the stack trace of a tested program into lines',
  'src/harness/judge/finding-text.ts': 'it tests whether a headline would show a long value',
  'src/report/markdown.ts': 'it leaves out a sentence that only repeats the first group',
  'workloads/production/checks/configuration.ts': 'it reads the log of a tested server',
};

test('no code parses the text of a finding', () => {
  const parsing = readSources(['src', 'workloads'])
    .filter(({ path, code }) => FOLDERS.test(path) && parsesText(code))
    .map(({ path }) => path);
  expect(parsing.sort()).toEqual(Object.keys(exceptions));
});

test.each([
  ["exit.reason.split(';')[0]", true],
  ["sentence.replace(/^Undecided: /, '')", true],
  ['summary.endsWith(NOT_FOLLOWED)', true],
  ["message.includes('lost')", true],
  ['ISSUE.exec(anomaly.message)', true],
  ["anomaly.kind === 'element-lost'", false],
  ['!sentence.includes(reason)', false],
])('`%s` parses a text: %s', (code, isParsing) => {
  expect(parsesText(stripText(code))).toBe(isParsing);
});
