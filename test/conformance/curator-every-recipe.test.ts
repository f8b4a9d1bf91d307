/** Two clients of Curator use each of its recipes on the server that `SERVER` names, or on one of ours. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { createServer } from '../../src/api/server.ts';
import { canRunCurator, curatorArguments } from '../support/foreign-clients/curator.ts';

const program = fileURLToPath(
  new URL('../support/foreign-clients/curator-every-recipe.java', import.meta.url),
);

test.skipIf(!canRunCurator())('every recipe works', async () => {
  const own = process.env.SERVER === undefined ? await createServer() : undefined;
  const words = curatorArguments(program, process.env.SERVER ?? `${own?.connectString}`);
  const { stdout } = await promisify(execFile)('java', words);
  await own?.close();
  const lines = stdout.trim().split('\n');
  expect(lines.filter((line) => !line.endsWith(' works'))).toEqual([]);
  expect(lines).toHaveLength(28);
});
