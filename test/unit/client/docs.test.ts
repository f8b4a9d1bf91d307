/** What docs/zookeeper/client.md shows compiles, and prints what it says. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { complaintsAbout, runSnippet, snippetsOf } from '../../support/cli/snippets.ts';

const all = snippetsOf('docs/zookeeper/client.md', 'umpire/client');
/** The first example makes the client that all others use. */
const [connect = '', ...others] = all.map(({ code }) => code);
const maker = connect.split('\n').find((line) => line.startsWith('const client')) ?? '';
const withClient = (code: string): string => {
  const fence = 'declare function stopNameNode(node: unknown): Promise<void>;\n';
  const own = code.includes('stopNameNode') ? fence + code : code;
  return code === connect ? code : `import { ZooKeeper } from 'umpire/client';\n${maker}\n${own}`;
};

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'umpire-snippets-'));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('all examples compile', () => {
  expect(others.length).toBeGreaterThan(4);
  const snippets = all.map((one) => ({ ...one, code: withClient(one.code) }));
  expect(complaintsAbout(snippets, folder)).toBe('');
});

test.each(all.filter(({ prints }) => prints !== undefined))(
  '$name prints what is said',
  async ({ code, prints }) => {
    const own = withClient(code).replace(/'127.0.0.1:\d+'/, 'server.connectString');
    const program = `import { createServer } from 'umpire/server';
const server = await createServer();
${own}
await client.close();
await server.close();`;
    expect(await runSnippet(program, folder)).toBe(prints);
  },
);
