/** The test file that `umpire init` writes for the application of a `package.json`. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { messageOf } from '../../../base/thrown.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import type { ProjectTest } from './application-test.ts';
import { commandTest } from './command-test.ts';
import { DATABASES, databasesOf } from './databases.ts';

const texts = z.record(z.string(), z.string()).default({});
const manifestSchema = z.object({
  main: z.string().catch('index.js'),
  scripts: texts,
  dependencies: texts,
  devDependencies: texts,
});
type Manifest = z.infer<typeof manifestSchema>;

/** Names that mean "apply all migrations", the most specific first. Other scripts may undo one, or name a real server. */
const MIGRATION_SCRIPTS = [
  'db:migrate:deploy',
  'migrate:deploy',
  'db:deploy',
  'migrate:latest',
  'migrate:up',
  'migration:run',
  'db:migrate',
  'migrate',
];
/** The usual command of a tool, by its configuration file. */
const MIGRATION_TOOLS: Readonly<Record<string, string>> = {
  '.sequelizerc': 'npx sequelize-cli db:migrate',
  'knexfile.js': 'npx knex migrate:latest',
  'knexfile.ts': 'npx knex migrate:latest',
};
/** Umpire sets these for each node, so the script's values must not replace them. */
const OWN_VARIABLES = ['HOST', 'PORT', ...Object.values(DATABASES).map(({ variable }) => variable)];
const PLAIN_WORDS = /^[\w\s./:=@,+-]+$/;

function readManifest(path: string): Manifest {
  try {
    return manifestSchema.parse(JSON.parse(new TextDecoder().decode(readFileSync(path))));
  } catch (error) {
    throw new UsageError({
      code: 'package-unreadable',
      what: `${path} cannot be read.`,
      why: error instanceof z.ZodError ? z.prettifyError(error) : messageOf(error),
      next: 'Correct it.',
    });
  }
}

interface Start {
  readonly command: string;
  readonly environment: Readonly<Record<string, string>>;
}

/** Returns the script as `node FILE` if it does nothing else, because only that can be simulated. */
function nodeCommandOf(
  manifest: Manifest,
  name: string,
  seen: readonly string[],
): Start | undefined {
  const { scripts, main } = manifest;
  const script = scripts[name] ?? '';
  if (seen.includes(name) || `pre${name}` in scripts || !PLAIN_WORDS.test(script)) return undefined;
  const words = script.trim().split(/\s+/);
  if (words[0] === 'cross-env') words.shift();
  const environment: Record<string, string> = {};
  while (/^\w+=/.test(words[0] ?? '')) {
    const [variable = '', ...value] = (words.shift() as string).split('=');
    if (!OWN_VARIABLES.includes(variable)) environment[variable] = value.join('=');
  }
  const command = words.join(' ');
  if (words[0] === 'node')
    return { command: /^node \.\/?$/.test(command) ? `node ${main}` : command, environment };
  const next = /^(?:npm run|pnpm(?: run)?|yarn(?: run)?) (\S+)$/.exec(command)?.[1];
  const start = next === undefined ? undefined : nodeCommandOf(manifest, next, [...seen, name]);
  return start && { ...start, environment: { ...environment, ...start.environment } };
}

/** Prisma brings its own driver, so only its schema names the database. */
function prismaSchemasOf(folder: string): string[] {
  const schema = join(folder, 'prisma/schema.prisma');
  return existsSync(schema) ? [readFileSync(schema, 'utf8')] : [];
}

function migrationOf({ scripts }: Manifest, folder: string): string | undefined {
  if (existsSync(join(folder, 'prisma/migrations'))) return 'npx prisma migrate deploy';
  const script = MIGRATION_SCRIPTS.find((name) => name in scripts);
  if (script !== undefined) return `npm run ${script}`;
  const file = Object.keys(MIGRATION_TOOLS).find((name) => existsSync(join(folder, name)));
  return file && MIGRATION_TOOLS[file];
}

/** Returns undefined if the package has no start script, and so is no application. */
export function packageTest(path: string): ProjectTest | undefined {
  const manifest = readManifest(path);
  if (manifest.scripts.start === undefined) return undefined;
  const folder = dirname(path);
  const { command = 'npm start', environment = {} } = nodeCommandOf(manifest, 'start', []) ?? {};
  const packages = Object.keys({ ...manifest.dependencies, ...manifest.devDependencies });
  return commandTest({
    command,
    environment,
    databases: databasesOf('npm', packages, prismaSchemasOf(folder)),
    migrate: migrationOf(manifest, folder),
    steps: 'build' in manifest.scripts ? ['npm run build'] : [],
  });
}
