/** The options `migrate` and `migrateInputs`, for any database that has a `Migrator`. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { UsedService } from '../../harness/interfaces/used-service.ts';
import type { Rule } from '../../harness/support/arguments.ts';
import type { Description, Login } from './description.ts';
import { type Migration, migratedDump } from './migration-result.ts';
import type { Migrator } from './migration-run.ts';
import { TEXT } from './service.ts';

/** The options with which a database runs your project's migrations. */
export interface MigrateOptions {
  /**
   * Your project's migrations: a command that reads the database's variable, such as `DATABASE_URL`, or an async function. Umpire runs them on a temporary server, and
   * starts each run from the resulting database. The result is reused until something that the migration has read changes.
   */
  readonly migrate?: Migration;
  /**
   * The files and folders on which the result of `migrate` depends, relative to the test file. Umpire then reuses the result until one of
   * them changes, also where it cannot observe the migration. Default: Umpire observes what the migration reads.
   */
  readonly migrateInputs?: readonly string[];
}

const MIGRATION: Rule = [
  'a line of shell, a list of strings or a function',
  (value) => {
    const words = [value].flat();
    const isCommand = Boolean(words[0]) && words.every((word) => typeof word === 'string');
    return isCommand || typeof value === 'function';
  },
];

export const migrateRules = ({ migrate }: MigrateOptions): Record<keyof MigrateOptions, Rule> => ({
  migrate: MIGRATION,
  migrateInputs: [
    'a list of paths, beside `migrate`',
    (value) => migrate !== undefined && Array.isArray(value) && value.every(TEXT[1]),
  ],
});

/** The result of one service's migration. Without `migrate`, its methods do nothing. */
export class MigratedData {
  readonly #options: MigrateOptions;
  readonly #migrator: Migrator;
  #dump: string | undefined;
  /** For `dataVersion` of a simulated server. */
  version: string | undefined;

  constructor(options: MigrateOptions, migrator: Migrator) {
    this.#options = options;
    this.#migrator = migrator;
  }

  /** Call it first in `setup`. */
  async load(at: Login): Promise<void> {
    if (this.#options.migrate === undefined) return;
    if (this.#dump === undefined)
      throw new Error(
        '`migrate` runs only for `uses` of a test file. In a script, give a `schema`',
      );
    await this.#migrator.load(at, this.#dump).catch((cause: Error) => {
      throw new Error(`the dump of its \`migrate\` failed ${cause.message}`, { cause });
    });
  }

  /** Makes the service run the migration before its first run. `description` is that of the temporary server, which starts empty. */
  addTo<Access, Controls>(
    service: UsedService<Access, Controls>,
    description: Description,
  ): UsedService<Access, Controls> {
    const { migrate: migration, migrateInputs: inputs } = this.#options;
    if (migration === undefined) return service;
    return {
      ...service,
      prepare: async (place, known) => {
        const task = { migration, inputs, place, description, migrator: this.#migrator };
        const path = known ?? (await migratedDump(task));
        this.#dump = readFileSync(path, 'utf8');
        const digest = createHash('sha256').update(this.#dump).digest('hex');
        this.version = `migrated data ${digest.slice(0, 12)}`;
        return path;
      },
      async runOwnCode(target) {
        if (typeof migration === 'function') await migration(JSON.parse(target));
      },
    };
  }
}
