/** Gets the database that a project's own migration creates, from the cache or by running the migration. */
import { spawnSync } from 'node:child_process';
import { lstatSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import process from 'node:process';
import { required } from '../../base/assert.ts';
import { messageOf } from '../../base/thrown.ts';
import { TRANSLATIONS } from '../../build/typescript-sources.ts';
import { umpireVersion } from '../../build/umpire-version.ts';
import { usualCacheFolder } from '../../build/user-cache.ts';
import type { PreparationSandbox, ProgramStart } from '../../harness/interfaces/sandbox.ts';
import { NO_SERVICE, type PreparationPlace } from '../../harness/interfaces/used-service.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import { inheritedVariables } from '../../harness/support/node-variables.ts';
import { makeTemporaryFolder } from '../../harness/support/temporary-folder.ts';
import { blockedNote, openNote } from '../../harness/world/shared/network-notes.ts';
import type { Description } from './description.ts';
import { cachedResult, cacheResult, type MigrationResult } from './migration-cache.ts';
import { listedStates, observedStates } from './migration-inputs.ts';
import { type MigrationTarget, type Migrator, runMigration } from './migration-run.ts';
import { canObserve } from './observed-reads.ts';

/** A line of shell, a program with its arguments, or an async function. */
export type Migration = string | readonly string[] | ((target: MigrationTarget) => unknown);

export interface MigrationTask {
  readonly migration: Migration;
  /** The option `migrateInputs`. */
  readonly inputs: readonly string[] | undefined;
  readonly place: PreparationPlace;
  /** That of an empty server. */
  readonly description: Description;
  readonly migrator: Migrator;
}

/** The real time is an input too. A migration may create this month's partition, or a token that expires. */
const REAL_CLOCK_MS = 3_600_000;
const MOST_NAMED_FILES = 5;
/** These have another value in each command of Umpire. */
const OWN_VARIABLE = /^UMPIRE_(SCRATCH|NETWORK|NAMESPACE)$/;
/** Python and npm would write files that make the next migration see a change. */
const WITHOUT_LEFTOVERS = {
  PYTHONDONTWRITEBYTECODE: '1',
  NODE_DISABLE_COMPILE_CACHE: '1',
  npm_config_logs_dir: '/dev/null',
  npm_config_update_notifier: 'false',
};

function startOf(task: MigrationTask, target: MigrationTarget): ProgramStart {
  const { migration, place, description, migrator } = task;
  if (typeof migration === 'function') {
    const own = Object.entries(process.env).filter(([name]) => !OWN_VARIABLE.test(name));
    const command = place.ownCodeCommand(JSON.stringify(target));
    return { command, cwd: process.cwd(), env: Object.fromEntries(own) };
  }
  const { url, host, port } = target;
  const variable = required(description.variable, 'the variable of a database');
  const { [variable]: nodeUrl = '', ...ofNode } = place.variablesWith({
    ...target,
    readUrl: url,
  });
  return {
    command: typeof migration === 'string' ? ['sh', '-c', migration] : migration,
    cwd: place.folder,
    env: {
      ...WITHOUT_LEFTOVERS,
      ...inheritedVariables(),
      ...ofNode,
      // The nodes may have another form of this URL, or the URL of another server.
      [variable]: nodeUrl.includes(`${host}:${port}`) ? nodeUrl : url,
      ...migrator.variablesOf(target),
    },
  };
}

const versionOf = ({ image, stepped }: Description): string =>
  image ?? spawnSync('sh', ['-c', stepped?.versionScript ?? ''], { encoding: 'utf8' }).stdout;

/** Everything but files on which the result depends. */
function keyOf(task: MigrationTask, { whyOpen, allowed }: PreparationSandbox): readonly string[] {
  const { migration, inputs, place, description } = task;
  const { cwd, env } = startOf(task, NO_SERVICE);
  const variables = Object.entries(env).filter(([name]) => name !== TRANSLATIONS);
  const code = typeof migration === 'function' ? `${migration}` : migration;
  // The command of the server has its settings.
  const server = [versionOf(description), description.program({ host: '', port: 0 }, [])];
  const parts = [
    place.name,
    place.isSimulated,
    code,
    inputs,
    cwd,
    variables.sort(),
    server,
    whyOpen,
    allowed,
  ];
  return [JSON.stringify(parts), `${umpireVersion()}`];
}

/** Undefined if the migration has removed a file or made a link, which the cache cannot repeat. */
async function writtenFiles(
  sandbox: PreparationSandbox,
): Promise<MigrationResult['files'] | undefined> {
  const { folder, paths } = await sandbox.changes();
  const files = paths.map((path) => ({ path, stats: lstatSync(join(folder, path)) }));
  if (files.some(({ stats }) => !stats.isFile())) return undefined;
  return files.map(({ path, stats: { mode } }) => ({
    path,
    mode,
    bytes: readFileSync(join(folder, path)),
  }));
}

function restore({ files }: MigrationResult, sandbox: PreparationSandbox): void {
  for (const { path, mode, bytes } of files) {
    const inner = sandbox.pathTo(join(sandbox.root, path));
    mkdirSync(dirname(inner), { recursive: true });
    rmSync(inner, { force: true });
    writeFileSync(inner, bytes, { mode });
  }
}

const warn = (text: string): void => void process.stderr.write(`Warning: \`migrate\`: ${text}.\n`);

const failure = ({ caller }: Migrator, ...why: readonly string[]): HarnessError =>
  new HarnessError(
    'migration-failed',
    `\`migrate\` of ${caller} failed.`,
    'Correct it, and run the command again.',
    why.join('\n'),
  );

async function migrate(
  task: MigrationTask,
  sandbox: PreparationSandbox,
  folder: string,
): Promise<string> {
  const { inputs, place, description, migrator } = task;
  const { isSimulated } = place;
  const key = keyOf(task, sandbox);
  // After another migration, the private project differs from the files whose state is compared.
  const isPristine = (await sandbox.changes()).paths.length === 0;
  const cached = isPristine ? cachedResult(key) : undefined;
  if (cached !== undefined) {
    restore(cached, sandbox);
    for (const note of cached.notes) warn(note);
    return cached.dump;
  }
  const { tcp, sockets } = sandbox.allowed;
  const isEnclosed = sandbox.whyOpen === undefined && tcp.length + sockets.length === 0;
  const isObserved =
    inputs === undefined && isEnclosed && description.image === undefined && canObserve();
  const notes = sandbox.whyOpen === undefined ? [] : [openNote(sandbox.whyOpen)];
  const takeNotes = async (): Promise<string[]> => {
    const blocked = await sandbox.takeBlocked(new Set());
    return blocked.length === 0 ? notes : [...notes, blockedNote(blocked)];
  };
  const startMs = Date.now();
  const listed = inputs && listedStates(place.folder, inputs, migrator.caller);
  const dump = await runMigration({
    description,
    migrator,
    sandbox,
    folder,
    isSimulated,
    isObserved,
    startOf: (target) => startOf(task, target),
    noteNetwork: (text) => notes.push(text),
  }).catch(async (error: unknown) => {
    // A tool that ignores the URL may have created a SQLite file instead.
    const written = (await sandbox.changes()).paths.slice(0, MOST_NAMED_FILES).join(', ');
    const files =
      written === '' ? [] : [`In its private copy of the project, it wrote ${written}.`];
    throw failure(migrator, messageOf(error), ...files, ...(await takeNotes()));
  });
  const taken = await takeNotes();
  for (const note of taken) warn(note);
  const { cwd } = startOf(task, NO_SERVICE);
  const states = isObserved ? observedStates(folder, { cwd, startMs }, sandbox) : listed;
  const files = states && isPristine ? await writtenFiles(sandbox) : undefined;
  if (states === undefined || files === undefined) return dump;
  try {
    const expiresMs = isSimulated ? Infinity : startMs + REAL_CLOCK_MS;
    cacheResult(key, { dump, files, notes: taken }, { states, expiresMs });
  } catch (error) {
    warn(`its result could not be stored in the cache ${usualCacheFolder()}: ${messageOf(error)}`);
  }
  return dump;
}

/** Returns the path of the dump, which lasts as long as this process. */
export async function migratedDump(task: MigrationTask): Promise<string> {
  const sandbox = await task.place.sandbox();
  const folder = makeTemporaryFolder('migration-');
  const path = join(folder, 'dump');
  writeFileSync(path, await migrate(task, sandbox, folder), { mode: 0o600 });
  return path;
}
