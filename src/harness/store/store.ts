/**
 * Run directories: `<root>/<name>/<time>/` with plan, history, events and result, and `<root>/latest` that
 * points at the newest. Files appear whole or not at all, the plan first: a run that dies leaves what is
 * needed to run it again.
 */

import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { exactText } from '../../base/exact-text.ts';
import { umpireVersion } from '../../build/umpire-version.ts';
import type { HistoryEntry } from '../../checker/history.ts';
import type { Evidence, TimedEvent } from '../interfaces/evidence.ts';
import { RESULT_FORMAT, type RunResult, type StoredResult } from '../interfaces/result.ts';
import type { WireEvent } from '../messages/wire-tap/wire-tap.ts';
import type { Plan } from '../plan/plan.ts';
import { toJson } from '../plan/plan-hash.ts';
import { HarnessError } from '../support/harness-error.ts';
import { parseStored, parseStoredLines, type StoredFormat } from '../support/stored-format.ts';
import { readArchived } from './evidence-archive.ts';
import { followLatest, pointLatest } from './latest-run.ts';
import { upgradeResult } from './migrations/result.ts';
import { formatPlan, readPlan } from './plan-file.ts';
import { ORIGIN_FILE, originOf, reachesOutside } from './plan-origin.ts';
import { markInUse } from './run-in-use.ts';
import { formatHistory, parseExactLines, parseHistory } from './stored-history.ts';

/** These folders of a run hold no other runs, whatever their files are called: the nodes' files, and the plan that `shrink` saves. */
export const partsOfRun: ReadonlySet<string> = new Set([
  'events',
  'servers',
  'nodes',
  'regression',
]);

export class RunDirectory {
  readonly path: string;

  constructor(path: string) {
    this.path = followLatest(path);
  }

  file(name: string): string {
    return join(this.path, name);
  }

  /** Writes to a temporary name first, so that a reader never sees half a file. */
  write(name: string, content: string | Uint8Array): string {
    const target = this.file(name);
    // `write-file-atomic` installs signal handlers, and `clean` would not recognize its temporary names.
    const temporary = `${target}.tmp`;
    guarded(target, () => {
      mkdirSync(resolve(target, '..'), { recursive: true });
      writeFileSync(temporary, content);
      renameSync(temporary, target);
    });
    return target;
  }

  /** `version`: of the code that runs the plan. */
  writePlan(plan: Plan, version: string | null = umpireVersion()): string {
    const file = this.write('plan.json', formatPlan(plan, version));
    if (reachesOutside(plan)) this.sign('plan.json');
    return file;
  }

  /** Marks a file that names commands or code as this user's own. A directory has one such file. */
  sign(name: string): void {
    const origin = originOf(this.file(name));
    if (origin !== undefined) this.write(ORIGIN_FILE, origin);
  }

  writeEvidence(evidence: Pick<Evidence, 'history' | 'events'>): void {
    this.write('history.ndjson', formatHistory(evidence.history));
    for (const [node, events] of evidence.events) {
      this.write(`events/${node}.ndjson`, lines(events));
    }
  }

  /** The journal of the sessions, as lines of the system's own format. */
  writeSessions(journal: readonly string[]): void {
    if (journal.length > 0) this.write('sessions.ndjson', `${journal.join('\n')}\n`);
  }

  /** Writes the messages that were seen on the wires. */
  writeTap(events: readonly WireEvent[]): void {
    // A body holds the values of a user. Other 64-bit fields are ids, which are written in hex.
    this.write(
      'tap.ndjson',
      lines(events, (event) => ('body' in event ? exactText(event) : toJson(event))),
    );
  }

  readTap(): WireEvent[] {
    return parseExactLines(this.#read('tap.ndjson'), this.file('tap.ndjson'), 'body');
  }

  writeResult(result: RunResult, kind: 'run' | 'check' = 'run'): string {
    const { umpireVersion: version = umpireVersion() } = result;
    const stored: StoredResult = { ...result, kind, umpireVersion: version };
    return this.write('result.json', `${exactText(stored, 1)}\n`);
  }

  readPlan(): Plan {
    return readPlan(this.file('plan.json'));
  }

  readResult(): StoredResult {
    const text = this.#read('result.json');
    return upgradeResult(parseStored(text, this.file('result.json'), RESULT_FORMAT));
  }

  readHistory(): HistoryEntry[] {
    return parseHistory(this.#read('history.ndjson'), this.file('history.ndjson'));
  }

  /** Undefined if the run kept no journal of its sessions. */
  readSessions(): readonly string[] | undefined {
    const name = 'sessions.ndjson';
    return (existsSync(this.file(name)) ? this.#read(name) : this.#unpack(name))?.split('\n');
  }

  /** `format`: of the system's events, to check their version. */
  readEvents(node: number, format?: StoredFormat): TimedEvent[] {
    return this.#readLines(`events/${node}.ndjson`, format);
  }

  #readLines<T>(name: string, format?: StoredFormat): T[] {
    return parseStoredLines(this.#read(name), this.file(name), format);
  }

  #unpack(name: string): string | undefined {
    const bytes = readArchived(this.path, name);
    return bytes && new TextDecoder().decode(bytes);
  }

  #read(name: string): string {
    try {
      return new TextDecoder().decode(readFileSync(this.file(name)));
    } catch (error) {
      const archived = this.#unpack(name);
      if (archived !== undefined) return archived;
      const code = (error as NodeJS.ErrnoException).code ?? String(error);
      throw new HarnessError(
        'run-missing',
        `${this.file(name)} cannot be read: ${code}`,
        'name a run directory such as store/latest',
      );
    }
  }
}

/** Makes the directory of a new run and points `latest` at it. */
export function createRunDirectory(root: string, name: string, startedMs: number): RunDirectory {
  // Hash the code now, because it may be edited during a long job.
  umpireVersion();
  const directory = createDatedDirectory(root, name, startedMs);
  guarded(root, () => markInUse(directory.path));
  guarded(root, () => pointLatest(resolve(root), directory.path));
  return directory;
}

/** Makes the new directory `<root>/<name>/<time>`. */
export function createDatedDirectory(root: string, name: string, timeMs: number): RunDirectory {
  const stamp = new Date(timeMs).toISOString().replaceAll(':', '').replace('Z', '');
  const parent = join(resolve(root), fileName(name));
  const path = guarded(root, () => {
    mkdirSync(resolve(root), { recursive: true });
    // The default folder is inside the user's project. Results in another folder may be meant for a commit.
    if (basename(resolve(root)) === 'store' && readdirSync(root).length === 0)
      writeFileSync(join(root, '.gitignore'), '*\n');
    mkdirSync(parent, { recursive: true });
    // Two runs of one name may begin in the same millisecond.
    for (let count = 0; ; count++) {
      const candidate = join(parent, count === 0 ? stamp : `${stamp}-${count}`);
      try {
        mkdirSync(candidate);
        return candidate;
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
      }
    }
  });
  return new RunDirectory(path);
}

/** Copies a file that is about to be replaced to `earlier/<time of the file>/` beside it, if it exists. */
export function keepEarlier(file: string): void {
  const stats = statSync(file, { throwIfNoEntry: false });
  if (stats === undefined) return;
  const directory = createDatedDirectory(dirname(file), 'earlier', stats.mtimeMs);
  directory.write(basename(file), readFileSync(file));
}

function guarded<T>(path: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code ?? String(error);
    throw new HarnessError(
      'store-unwritable',
      `results cannot be written to ${path}: ${code}`,
      'choose another directory with --out',
    );
  }
}

/** Uses only characters that every file system accepts. */
function fileName(name: string): string {
  return name.replaceAll(/[^A-Za-z0-9._-]/g, '_').slice(0, 120);
}

function lines<T>(values: readonly T[], textOf: (value: T) => string = toJson): string {
  return values.map((value) => `${textOf(value)}\n`).join('');
}
