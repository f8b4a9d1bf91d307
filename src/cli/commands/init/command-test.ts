/** The test file that `umpire init` writes for an application that a command starts, in any language. */
import { inspect } from 'node:util';
import type { DatabaseKind } from '../../../systems/services/compose-recognition.ts';
import { applicationTest, type ProjectTest } from './application-test.ts';
import { DATABASES, type KnownDatabase } from './databases.ts';

const otherVariables = ({ key, variable, main }: KnownDatabase): string[] =>
  main === undefined
    ? []
    : [
        `// If the application or its migration reads other variables than ${variable}, set them. ${main.account}:`,
        `// environment: ({ ${key} }) => ({ DB_HOST: ${key}.host, DB_PORT: String(${key}.port), DB_PASSWORD: ${key}.password }),`,
      ];

export interface CommandProject {
  readonly command: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly databases: readonly DatabaseKind[];
  /** It is used for the first database that takes a migration. */
  readonly migrate: string | undefined;
  /** What else the user has to do before the first run. */
  readonly steps: readonly string[];
}

export function commandTest(project: CommandProject): ProjectTest {
  const { command, environment, databases, migrate } = project;
  const main = databases.find((kind) => DATABASES[kind].main !== undefined);
  const uses: string[] = [];
  const found = [`the nodes run \`${command}\``];
  const variables = command.includes('$PORT') ? [] : ['PORT'];
  for (const kind of databases) {
    const { title, key, variable } = DATABASES[kind];
    const options =
      kind === main && migrate !== undefined ? `{ migrate: ${inspect(migrate)} }` : '';
    const migration = migrate ? `\`${migrate}\`` : 'no migration script found';
    uses.push(`${key}: ${kind}(${options})`);
    found.push(kind === main ? `with ${title} (${migration})` : `with ${title}`);
    variables.push(variable);
  }
  const system = [`command: ${inspect(command)},`];
  if (Object.keys(environment).length > 0)
    system.push(`environment: ${inspect(environment, { breakLength: Infinity })},`);
  if (uses.length > 0) system.push(`uses: { ${uses.join(', ')} },`);
  if (main !== undefined) system.push(...otherVariables(DATABASES[main]));
  const reads =
    variables.length === 0 ? '' : `reads ${variables.join(', ')} from its environment, and `;
  return {
    text: applicationTest({ system, imports: databases, databases }),
    found: found.join(', '),
    steps: [`check that the application ${reads}uses no real service`, ...project.steps],
    hasDatabase: uses.length > 0,
  };
}
