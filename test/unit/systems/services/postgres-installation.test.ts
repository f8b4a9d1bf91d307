import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { openScript } from '../../../../src/systems/services/postgres.ts';

test('a complete installation wins over a client package that is earlier in the PATH', () => {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-postgres-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  chmodSync(folder, 0o755);
  const client = ['initdb', 'pg_ctl', 'psql'];
  for (const [name, programs] of Object.entries({ client, whole: [...client, 'postgres'] })) {
    mkdirSync(join(folder, name));
    for (const program of programs)
      writeFileSync(join(folder, name, program), `#!/bin/sh\necho ${name}\n`, { mode: 0o755 });
  }
  mkdirSync(join(folder, 'data/main'), { recursive: true });
  writeFileSync(join(folder, 'open.sh'), openScript('postgres'));
  const PATH = `${folder}/client:${folder}/whole:${process.env.PATH}`;
  const output = execFileSync('sh', [join(folder, 'open.sh')], { env: { PATH }, encoding: 'utf8' });
  expect(output).toBe('whole\nwhole\n');
});
