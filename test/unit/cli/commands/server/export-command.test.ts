import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ZooKeeper } from '../../../../../src/api/client.ts';
import { createServer } from '../../../../../src/api/server.ts';
import { serverExportCommand } from '../../../../../src/cli/commands/server/export-command.ts';

const dataDir = mkdtempSync(join(tmpdir(), 'umpire-export-'));
const exporting = (name: string) => () =>
  serverExportCommand(
    join(dataDir, name),
    { to: join(dataDir, `${name}.backup`) },
    { print() {}, printJson() {} },
  );
const because = (why: string) => expect.objectContaining({ why: expect.stringContaining(why) });

beforeAll(async () => {
  const server = await createServer({ dataDir });
  const client = await ZooKeeper.connect(server.connectString);
  for (const path of ['/first', '/second', '/third']) await client.create(path);
  await client.close();
  await server.close();
});
afterAll(() => rmSync(dataDir, { recursive: true }));

test.each([
  { name: 'middle', place: (log: Buffer) => log.indexOf('second'), says: 'cannot be exported' },
  { name: 'end', place: (log: Buffer) => log.length - 5, says: 'after 0x4' },
])('export fails for a changed byte at the $name of a log without a witness', (given) => {
  const aside = join(dataDir, given.name);
  cpSync(join(dataDir, 'version-2'), aside, { recursive: true });
  rmSync(join(aside, 'witness'));
  const log = readFileSync(join(aside, 'log.1'));
  const at = given.place(log);
  log.writeUInt8(log.readUInt8(at) ^ 1, at);
  writeFileSync(join(aside, 'log.1'), log);
  const message = expect.stringContaining(given.says);
  expect(exporting(given.name)).toThrow(expect.objectContaining({ exitCode: 1, message }));
  const backup = `${aside}.backup`;
  expect(existsSync(backup) && readFileSync(backup).includes('/first')).toBe(given.name === 'end');
});

test('export explains a wrong directory and a backup that exists', () => {
  expect(exporting('missing')).toThrow(because('does not exist'));
  expect(exporting('version-2/log.1')).toThrow(because('is not a directory'));
  expect(exporting('version-2')()).toBe(0);
  expect(exporting('version-2')).toThrow(because('overwrites no file'));
});

test('export says where the end of a diverged history may lie', () => {
  const aside = join(dataDir, 'aside.2.diverged');
  cpSync(join(dataDir, 'version-2'), aside, { recursive: true });
  const lines = [];
  serverExportCommand(
    aside,
    { to: `${aside}.backup` },
    { print: (line) => lines.push(line), printJson() {} },
  );
  expect(lines.at(-1)).toContain('aside.N.truncated');
});
