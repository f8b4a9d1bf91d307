/** Writes everything that a run recorded to its directory, and reads it back. */

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { PROTOCOL_EVENT_VERSION } from '../../base/protocol-event.ts';
import { commandLine } from '../../build/installation.ts';
import { HarnessError } from '../../harness/harness-error.ts';
import type { Plan, RunResult } from '../../harness/index.ts';
import { toJson } from '../../harness/plan/plan-hash.ts';
import type { Recording } from '../../harness/recording.ts';
import { RESULT_FORMAT } from '../../harness/result.ts';
import { followLatest } from '../../harness/store/latest-run.ts';
import { readMessageTrace, saveMessageTrace } from '../../harness/store/message-trace-file.ts';
import { readPlan } from '../../harness/store/plan-file.ts';
import { RunDirectory } from '../../harness/store/store.ts';
import type { StoredFormat } from '../../harness/stored-format.ts';
import { damaged, parseStored } from '../../harness/stored-format.ts';
import type { WireRecording } from '../../harness/world/wire-tap/wire-tap.ts';
import { type ReportInput, writeRunReports } from '../../report/index.ts';
import type { JournalRecord } from '../../systems/zookeeper/contract/journal/journal.ts';
import {
  formatRecord,
  JournalFormatError,
  parseJournal,
} from '../../systems/zookeeper/contract/journal/journal-format.ts';

/** The version of `recording.json` is also that of the history, the sessions and the tap beside it. */
const RECORDING: StoredFormat = { name: 'a recording', version: 2 };
const EVENTS: StoredFormat = { name: 'a list of events', version: PROTOCOL_EVENT_VERSION };

/** The rest of a recording, besides history, events and the servers' files. */
type RecordingMetadata = Omit<
  Recording,
  'history' | 'sessions' | 'events' | 'files' | 'logs' | 'wires'
> & {
  readonly logs: readonly (readonly [number, readonly string[]])[];
  readonly wires?: Omit<WireRecording, 'events'>;
};

export interface StoredRun {
  readonly directory: RunDirectory;
  readonly plan: Plan;
  readonly result: RunResult;
  readonly recording: Recording;
}

export function reportInput(plan: Plan, result: RunResult, recording: Recording): ReportInput {
  const { history, events, messageTrace, output, logRecords } = recording;
  return { plan, result, history, events, messageTrace, output, logRecords };
}

/** Returns the path of the report. */
export function saveRun(
  directory: RunDirectory,
  plan: Plan,
  result: RunResult,
  recording: Recording,
): string {
  directory.writePlan(plan, result.umpireVersion);
  directory.writeEvidence(recording);
  directory.writeSessions(
    (recording.sessions ?? []).map((record) => formatRecord(record as JournalRecord)),
  );
  for (const [sid, files] of recording.files) {
    for (const [name, bytes] of files) directory.write(`servers/${sid}/${name}`, bytes);
  }
  const {
    history: _,
    sessions: __,
    events: ___,
    files: ____,
    logs,
    wires,
    ...rest
  } = saveMessageTrace(directory, recording);
  const stored: RecordingMetadata = { ...rest, logs: [...logs], ...saveTap(directory, wires) };
  directory.write('recording.json', `${toJson({ v: RECORDING.version, ...stored }, 1)}\n`);
  directory.writeResult(result);
  return writeRunReports(directory.path, reportInput(plan, result, recording));
}

function saveTap(
  directory: RunDirectory,
  wires: WireRecording | undefined,
): Pick<RecordingMetadata, 'wires'> {
  if (wires === undefined) return {};
  const { events, ...about } = wires;
  directory.writeTap(events);
  return { wires: about };
}

/**
 * `given`: a run directory, the directory of many runs (the only or the most important one is used), or a plan file.
 * Throws HarnessError with what is missing.
 */
export function locateRun(given: string): {
  readonly directory?: string;
  readonly plan: string;
  /** The result of all runs together, if the run was chosen from many. */
  readonly job?: Pick<RunResult, 'verdict' | 'sentence' | 'replay'>;
} {
  const path = followLatest(given);
  if (!existsSync(path)) {
    throw new HarnessError(
      'run-missing',
      `${path} does not exist`,
      `name a run directory or a plan.json; ${commandLine('run')} makes a first run`,
    );
  }
  if (statSync(path).isFile()) {
    const parent = join(path, '..');
    const isInRun = existsSync(join(parent, 'result.json')) && path.endsWith('plan.json');
    return isInRun ? { directory: parent, plan: path } : { plan: path };
  }
  if (existsSync(join(path, 'plan.json'))) {
    return { directory: path, plan: join(path, 'plan.json') };
  }
  const focus = portfolioFocus(path);
  if (focus !== undefined) {
    return { ...locateRun(join(path, focus)), job: new RunDirectory(path).readResult() };
  }
  const runs = readdirSync(path).filter((name) => existsSync(join(path, name, 'plan.json')));
  const [first] = runs.sort();
  if (first === undefined) {
    throw new HarnessError(
      'run-missing',
      `${path} holds no run that can be repeated`,
      `name the directory of a run, or a plan.json; ${commandLine('serve')} shows all runs`,
    );
  }
  if (runs.length === 1) return locateRun(join(path, first));
  throw new HarnessError(
    'run-missing',
    `${path} holds ${runs.length} runs`,
    `name one of them, such as ${join(path, first)}`,
  );
}

function portfolioFocus(path: string): string | undefined {
  const file = join(path, 'result.json');
  if (!existsSync(file)) return undefined;
  const { focus } = parseStored<{ readonly focus?: unknown }>(
    readFileSync(file, 'utf8'),
    file,
    RESULT_FORMAT,
  );
  return typeof focus === 'string' && existsSync(join(path, focus)) ? focus : undefined;
}

export function loadRun(path: string): StoredRun {
  const located = locateRun(path);
  if (located.directory === undefined) {
    throw new HarnessError(
      'run-missing',
      `${path} is a plan, not a run`,
      'name the directory of a run; replay runs a plan',
    );
  }
  const directory = new RunDirectory(located.directory);
  const result = directory.readResult();
  const plan = readPlan(located.plan);
  const { wires, ...rest } = readMetadata(directory);
  const sessions = readJournal(directory);
  // The system of a user numbers the versions of its events itself.
  const format = plan.file === undefined ? EVENTS : undefined;
  const events = new Map(
    sidsIn(directory, 'events').map((sid) => [sid, directory.readEvents(sid, format)] as const),
  );
  const recording: Recording = {
    ...rest,
    logs: new Map(rest.logs),
    messageTrace: readMessageTrace(directory, rest, result.nodes),
    history: directory.readHistory(),
    ...(sessions === undefined ? {} : { sessions }),
    ...(wires === undefined ? {} : { wires: { ...wires, events: directory.readTap() } }),
    events,
    files: new Map(
      sidsIn(directory, 'servers').map((sid) => [sid, readFiles(directory, sid)] as const),
    ),
  };
  return { directory, plan, result, recording };
}

function readJournal(directory: RunDirectory): JournalRecord[] | undefined {
  const lines = directory.readSessions();
  if (lines === undefined) return undefined;
  const file = directory.file('sessions.ndjson');
  // A run without sessions has no such file. The checkers would skip an empty one in silence.
  if (lines.every((line) => line.trim() === '')) throw damaged(file, 'it is empty');
  try {
    return [...parseJournal(lines)];
  } catch (error) {
    throw error instanceof JournalFormatError ? damaged(file, error.message) : error;
  }
}

export function readMetadata(directory: RunDirectory): RecordingMetadata {
  const file = directory.file('recording.json');
  if (!existsSync(file)) {
    throw new HarnessError(
      'run-incomplete',
      `${file} is missing: the run was stopped before its end`,
      'replay its plan.json instead',
    );
  }
  const text = readFileSync(file, 'utf8');
  const { v: _, ...metadata } = parseStored<RecordingMetadata & { v?: number }>(
    text,
    file,
    RECORDING,
  );
  return metadata;
}

function sidsIn(directory: RunDirectory, folder: string): number[] {
  const path = directory.file(folder);
  if (!existsSync(path)) return [];
  return readdirSync(path)
    .map((name) => Number.parseInt(name, 10))
    .filter((sid) => Number.isInteger(sid))
    .sort((a, b) => a - b);
}

function readFiles(directory: RunDirectory, sid: number): Map<string, Uint8Array> {
  const root = directory.file(`servers/${sid}`);
  const files = readdirSync(root, { recursive: true, withFileTypes: true }).filter((entry) =>
    entry.isFile(),
  );
  return new Map(
    files
      .map((entry) => join(entry.parentPath, entry.name))
      .sort()
      .map((path) => [relative(root, path).split(sep).join('/'), readFileSync(path)] as const),
  );
}
