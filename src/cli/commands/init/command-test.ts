/** The test file that `umpire init` writes for an application that a command starts, in any language. */
import { inspect } from 'node:util';
import { applicationTest, type ProjectTest } from './application-test.ts';

const OTHER_VARIABLES = [
  '// If the application or its migration reads other variables than DATABASE_URL, set them. The user and the database are postgres:',
  '// environment: ({ db }) => ({ DB_HOST: db.host, DB_PORT: String(db.port), DB_PASSWORD: db.password }),',
];

export interface CommandProject {
  readonly command: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly hasPostgres: boolean;
  /** It is used only with PostgreSQL. */
  readonly migrate: string | undefined;
  readonly hasRedis: boolean;
  /** What else the user has to do before the first run. */
  readonly steps: readonly string[];
}

export function commandTest(project: CommandProject): ProjectTest {
  const { command, environment, hasPostgres, migrate, hasRedis } = project;
  const imports: string[] = [];
  const uses: string[] = [];
  const found = [`the nodes run \`${command}\``];
  const variables = command.includes('$PORT') ? [] : ['PORT'];
  if (hasPostgres) {
    imports.push('postgres');
    uses.push(`db: postgres(${migrate === undefined ? '' : `{ migrate: ${inspect(migrate)} }`})`);
    found.push(`with PostgreSQL (${migrate ? `\`${migrate}\`` : 'no migration script found'})`);
    variables.push('DATABASE_URL');
  }
  if (hasRedis) {
    imports.push('redis');
    uses.push('redis: redis()');
    found.push('with Redis');
    variables.push('REDIS_URL');
  }
  const system = [`command: ${inspect(command)},`];
  if (Object.keys(environment).length > 0)
    system.push(`environment: ${inspect(environment, { breakLength: Infinity })},`);
  if (uses.length > 0) system.push(`uses: { ${uses.join(', ')} },`);
  if (hasPostgres) system.push(...OTHER_VARIABLES);
  const reads =
    variables.length === 0 ? '' : `reads ${variables.join(', ')} from its environment, and `;
  return {
    text: applicationTest({ system, imports, hasPostgres }),
    found: found.join(', '),
    steps: [`check that the application ${reads}uses no real service`, ...project.steps],
    hasDatabase: uses.length > 0,
  };
}
