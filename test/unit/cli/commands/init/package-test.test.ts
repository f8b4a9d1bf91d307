/** What `umpire init` takes from a package.json. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { initCommand } from '../../../../../src/cli/commands/init/init-command.ts';
import type { Shell } from '../../../../../src/cli/shared/shell.ts';
import { scratchFolder } from '../../../../support/cli/releases.ts';

const shell = { print() {}, printJson() {} } as unknown as Shell;

function project(files: Record<string, string>): string {
  const folder = scratchFolder();
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

async function written(manifest: object, files = {}): Promise<string> {
  const path = join(project({ 'package.json': JSON.stringify(manifest), ...files }), 'umpire.ts');
  await initCommand(path, shell);
  return readFileSync(path, 'utf8');
}

test.each([
  [{ start: 'node server.js' }, "command: 'node server.js',\n}"],
  [{ start: 'node .' }, "command: 'node lib/main.js'"],
  [{ start: 'npm run serve', serve: 'node dist/main' }, "command: 'node dist/main'"],
  [
    { start: 'cross-env NODE_ENV=production PORT=80 node a.js' },
    "command: 'node a.js',\n  environment: { NODE_ENV: 'production' },",
  ],
  [{ start: 'next start' }, "command: 'npm start'"],
  [{ start: 'node a.js && node b.js' }, "command: 'npm start'"],
  [{ start: 'node a.js', prestart: 'node keys.js' }, "command: 'npm start'"],
  [{ start: 'npm run start' }, "command: 'npm start'"],
])('the scripts %j give %s', async (scripts, expected) => {
  expect(await written({ main: 'lib/main.js', scripts })).toContain(expected);
});

test('a driver of MySQL gives mysql(), and a schema of Prisma decides between two drivers', async () => {
  const scripts = { start: 'node a.js', migrate: 'knex' };
  const text = await written({ scripts, dependencies: { mysql2: '3' } });
  expect(text).toContain("uses: { db: mysql({ migrate: 'npm run migrate' }) }");
  expect(text).toContain('invariants: {');
  const schema = { 'prisma/schema.prisma': 'datasource db { provider = "mysql" }' };
  const both = await written({ scripts, dependencies: { pg: '8', mysql2: '3' } }, schema);
  expect(both).toContain("import { mysql } from 'umpire/services'");
});

test('the dependencies give the services, and a script the migration', async () => {
  const scripts = { start: 'node a.js', 'migrate:down': 'undo', 'db:migrate': 'knex' };
  const text = await written({ scripts, dependencies: { pg: '8', bullmq: '5' } });
  expect(text).toContain("import { postgres, redis } from 'umpire/services'");
  expect(text).toContain("{ db: postgres({ migrate: 'npm run db:migrate' }), redis: redis() }");
});

test.each([
  ['.sequelizerc', 'npx sequelize-cli db:migrate'],
  ['knexfile.js', 'npx knex migrate:latest'],
])('without a script, %s gives the migration', async (file, command) => {
  const manifest = { scripts: { start: 'node a.js' }, dependencies: { pg: '8' } };
  const text = await written(manifest, { [file]: '' });
  expect(text).toContain(`migrate: '${command}'`);
  expect(text).toContain('// environment: ({ db }) => ({ DB_HOST: db.host,');
});

test("Prisma's schema names the database", async () => {
  const manifest = { scripts: { start: 'node a.js' } };
  const files = (provider: string) => ({
    'prisma/schema.prisma': `datasource db { provider = "${provider}" }`,
    'prisma/migrations/1/migration.sql': '',
  });
  expect(await written(manifest, files('postgresql'))).toContain("'npx prisma migrate deploy'");
  expect(await written(manifest, files('sqlite'))).not.toContain('postgres');
});

test('a package without a start script gets the example, unless it is named', async () => {
  const folder = project({ 'package.json': '{ "dependencies": { "pg": "8" } }' });
  await expect(initCommand(join(folder, 'package.json'), shell)).rejects.toThrow('no start script');
  await initCommand(join(folder, 'umpire.ts'), shell);
  expect(readdirSync(folder).sort()).toEqual(['ids.ts', 'package.json', 'umpire.ts']);
});

test.each(['{', '{ "scripts": { "start": 1 } }'])(
  'the package.json %s is refused',
  async (text) => {
    const folder = project({ 'package.json': text });
    await expect(initCommand(join(folder, 'umpire.ts'), shell)).rejects.toThrow('cannot be read');
  },
);
