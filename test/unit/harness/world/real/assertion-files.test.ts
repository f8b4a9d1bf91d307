import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { AssertionFiles } from '../../../../../src/harness/world/real/assertion-files.ts';
import { newFolder } from '../../../../support/stacks/run.ts';

const lineOf = (name) => `{"antithesis_assert":"${name}"}`;

test('each whole line is passed on once, also after the file was emptied or overwritten', () => {
  const [files, path, seen] = [new AssertionFiles(), join(newFolder(), 'file'), []];
  const end = files.follow(path, (line) => seen.push(line));
  files.readAll();
  writeFileSync(path, `{"antithesis_sdk":{}}\n${lineOf('a')}\n${lineOf('b').slice(0, -3)}`);
  files.readAll();
  appendFileSync(path, `${lineOf('b').slice(-3)}\n`);
  files.readAll();
  writeFileSync(path, `{"antithesis_sdk":{}}\n${lineOf('c')}\n${lineOf('a')}\n`);
  files.readAll();
  writeFileSync(path, `\0\0${lineOf('a').slice(0, -2)}${lineOf('d')}\n`);
  appendFileSync(path, lineOf('e'));
  end();
  expect(seen).toEqual(['a', 'b', 'c', 'd', 'e'].map(lineOf));
});
