/** Runs a project's own migration on a temporary server, and keeps a dump of the result in the user's cache. */
import { spawn, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { copyFileSync, existsSync, utimesSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import process from 'node:process';
import { messageOf } from '../../base/thrown.ts';
import { clusterFor } from '../../harness/interfaces/planner.ts';
import { NO_SERVICE, type PreparationPlace } from '../../harness/interfaces/used-service.ts';
import type { ServiceRun } from '../../harness/interfaces/used-services.ts';
import { MessageRecorder } from '../../harness/messages/message-trace.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import { keptFile, keptPath, removeOldest } from '../../harness/support/kept-files.ts';
import { inheritedVariables } from '../../harness/support/node-variables.ts';
import type { ServiceDescription } from './description.ts';
import { dumpOf } from './postgres-dump.ts';
import { projectDigest } from './project-digest.ts';
import { startService } from './real-service.ts';

/** The temporary server on which `migrate` runs. User and database are `postgres`. */
export interface MigrationTarget {
  readonly url: string;
  readonly host: string;
  readonly port: number;
  readonly password: string;
}

/** A line of shell, a program with its arguments, or an async function. */
export type Migration = string | readonly string[] | ((target: MigrationTarget) => unknown);

const KEPT_NAME = 'migration';
/** Each change of a project adds a dump to the cache. */
const MAX_KEPT = 100;
const OUTPUT_CHARACTERS = 4000;
/** A timestamp with an optional offset, or milliseconds since 1970. */
const TIME = /\b(?:\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d(?:\.\d+)?(?:[+-]\d\d(?::\d\d)?)?|\d{13})/g;
const HAS_EFFECT = /^CREATE (?!ROLE postgres;)/m;

async function runCommand(
  command: string | readonly string[],
  { folder, variablesWith }: PreparationPlace,
  target: MigrationTarget,
): Promise<void> {
  const { url, host, port, password } = target;
  const { DATABASE_URL: nodeUrl = '', ...ofNode } = variablesWith({ ...target, readUrl: url });
  const [program = '', ...words] = typeof command === 'string' ? ['sh', '-c', command] : command;
  const child = spawn(program, words, {
    cwd: folder,
    stdio: ['ignore', 'pipe', 'pipe'],
    env: {
      ...inheritedVariables(),
      ...ofNode,
      // The nodes may have another form of this URL, or the URL of another server.
      DATABASE_URL: nodeUrl.includes(`${host}:${port}`) ? nodeUrl : url,
      PGHOST: host,
      PGPORT: `${port}`,
      PGUSER: 'postgres',
      PGPASSWORD: password,
      PGDATABASE: 'postgres',
    },
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      output = (output + text).slice(-OUTPUT_CHARACTERS);
    });
  }
  const kill = (): void => void child.kill();
  process.on('exit', kill);
  const [code, signal] = await once(child, 'close').finally(() => process.off('exit', kill));
  if (code === 0) return;
  const ending = signal === null ? `exit code ${code}` : `signal ${signal}`;
  throw new Error(`It failed with ${ending}.\n${output.trimEnd()}`);
}

async function migratedDump(
  migration: Migration,
  place: PreparationPlace,
  description: ServiceDescription,
): Promise<string> {
  const run: ServiceRun = {
    name: KEPT_NAME,
    seed: '0',
    cluster: clusterFor({}, 0),
    recorder: new MessageRecorder(),
    print(): void {},
    nowUs: () => 0,
    isOver: () => false,
  };
  const server = await startService(description, '127.0.0.1', run);
  try {
    const { host, port, password = '' } = server;
    const target = { url: description.urlOf(server), host, port, password };
    if (typeof migration === 'function') await migration(target);
    else await runCommand(migration, place, target);
    const dump = await dumpOf(server);
    if (HAS_EFFECT.test(dump)) return dump;
    throw new Error('It created nothing. It has to use the server of DATABASE_URL or `url`.');
  } finally {
    // A function may have left a pool open, which throws when its server stops.
    const ignore = (): void => {};
    process.on('uncaughtException', ignore);
    await server.stop?.().finally(() => process.off('uncaughtException', ignore));
  }
}

/** Replaces the times from `sinceMs` until now, such as those in a table of applied migrations. */
function withoutOwnTimes(dump: string, sinceMs: number): string {
  const untilMs = Date.now();
  return dump.replace(TIME, (text) => {
    const readings = [Number(text), Date.parse(text), Date.parse(`${text}Z`)];
    return readings.some((ms) => ms >= sinceMs && ms <= untilMs) ? 'now' : text;
  });
}

function inputsOf(
  migration: Migration,
  { folder, name, variablesWith }: PreparationPlace,
  description: ServiceDescription,
): readonly string[] {
  const { image, stepped, program } = description;
  const words =
    typeof migration === 'function'
      ? []
      : [migration]
          .flat()
          .join(' ')
          .split(/[\s='"]/);
  // A command may name files outside of the project.
  const paths = words
    .filter((word) => /^(\.\.)?\/./.test(word))
    .map((word) => resolve(folder, word));
  const version =
    image ?? spawnSync('sh', ['-c', stepped?.versionScript ?? ''], { encoding: 'utf8' }).stdout;
  return [
    name,
    folder,
    typeof migration === 'function'
      ? `${migration}`
      : JSON.stringify([migration, variablesWith(NO_SERVICE)]),
    version,
    // The command of the server has its settings.
    JSON.stringify(program({ host: '', port: 0 })),
    projectDigest(folder, paths) ?? randomUUID(),
  ];
}

/**
 * Returns the path of the dump. `description` is that of an empty server. The name of the place tells apart two functions with the same text.
 */
export async function keptMigration(
  migration: Migration,
  place: PreparationPlace,
  description: ServiceDescription,
): Promise<string> {
  const inputs = inputsOf(migration, place, description);
  const path = keptPath(KEPT_NAME, inputs);
  if (existsSync(path)) {
    utimesSync(path, new Date(), new Date());
    return path;
  }
  removeOldest(KEPT_NAME, MAX_KEPT);
  try {
    const startMs = Date.now();
    const dump = await migratedDump(migration, place, description);
    // Most changes of a project leave its migration alone. The earlier dump then stays, so that stored runs still repeat exactly.
    const first = keptFile(KEPT_NAME, [place.name, withoutOwnTimes(dump, startMs)], (draft) =>
      writeFileSync(draft, dump, { mode: 0o600 }),
    );
    utimesSync(first, new Date(), new Date());
    return keptFile(KEPT_NAME, inputs, (draft) => copyFileSync(first, draft));
  } catch (error) {
    throw new HarnessError(
      'migration-failed',
      '`migrate` of postgres() failed.',
      'Correct it, and run the command again.',
      messageOf(error),
    );
  }
}
