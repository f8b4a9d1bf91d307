/** Writes everything that a run recorded to its directory, and reads it back. */

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { formatCount } from '../../base/counted.ts';
import { TRACED_EVENT_VERSION } from '../../base/server-core.ts';
import { commandLine } from '../../build/installation.ts';
import type { TimedEvent } from '../../harness/interfaces/evidence.ts';
import { RESULT_FORMAT, type RunResult } from '../../harness/interfaces/result.ts';
import type { SessionFormat, SystemTraits } from '../../harness/interfaces/traits.ts';
import type { WireRecording } from '../../harness/messages/wire-tap/wire-tap.ts';
import { leftOutLine } from '../../harness/output/bounded-log.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import { toJson } from '../../harness/plan/plan-hash.ts';
import type { Recording } from '../../harness/recording/recording.ts';
import {
  ARCHIVE,
  archiveHash,
  checkArchive,
  filesBelow,
  type RunFiles,
} from '../../harness/store/evidence-archive.ts';
import { followLatest } from '../../harness/store/latest-run.ts';
import { readMessageTrace, saveMessageTrace } from '../../harness/store/message-trace-file.ts';
import { type OlderFields, upgradeRecording } from '../../harness/store/migrations/recording.ts';
import { readPlan, readShownPlan } from '../../harness/store/plan-file.ts';
import { RunDirectory } from '../../harness/store/store.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import {
  damaged,
  parseStored,
  parseStoredLines,
  type StoredFormat,
} from '../../harness/support/stored-format.ts';
import { type ReportInput, writeRunReports } from '../../report/index.ts';

/** The version of `recording.json` is also that of the history, the sessions and the tap beside it. */
const RECORDING: StoredFormat = { name: 'a recording', version: 3 };
/** Version 3 differs only by its archive. A run without one is stored as version 2. */
const PLAIN_VERSION = 2;
const EVENTS: StoredFormat = { name: 'a list of events', version: TRACED_EVENT_VERSION };

const AS_JSON: SessionFormat = {
  format: (record) => JSON.stringify(record),
  parse: (lines) => lines.filter((line) => line.trim() !== '').map((line) => JSON.parse(line)),
};

/** The rest of a recording, besides history, events and the servers' files. It is not upgraded yet. */
type RecordingMetadata = Omit<
  Recording,
  'history' | 'sessions' | 'events' | 'files' | 'logs' | 'wires' | keyof OlderFields
> &
  OlderFields & {
    readonly logs: readonly (readonly [number, readonly string[]])[];
    readonly wires?: Omit<WireRecording, 'events'>;
  };

/** Reports do not show the rest, which takes longest to read. */
type ShownRecording = Omit<Recording, 'sessions' | 'files' | 'wires'>;

export interface StoredRun {
  readonly directory: RunDirectory;
  readonly plan: Plan;
  readonly result: RunResult;
  readonly recording: Recording;
}

export function reportInput(plan: Plan, result: RunResult, recording: ShownRecording): ReportInput {
  const { history, events, messageTrace, output, logRecords } = recording;
  return { plan, result, history, events, messageTrace, output, logRecords };
}

/** Collects files in memory. */
class Unwritten extends RunDirectory {
  readonly files = new Map<string, Uint8Array>();

  override write(name: string, content: string | Uint8Array): string {
    this.files.set(name, typeof content === 'string' ? Buffer.from(content) : content);
    return name;
  }
}

/** The large files of a recording: its history, events, sessions and tap, and the files of the servers. */
export function evidenceOf(
  recording: Recording,
  { sessions = AS_JSON }: SystemTraits = {},
): RunFiles {
  const run = new Unwritten('.');
  run.writeEvidence(recording);
  run.writeSessions((recording.sessions ?? []).map((one) => sessions.format(one)));
  if (recording.wires !== undefined) run.writeTap(recording.wires.events);
  for (const [node, files] of recording.files) {
    for (const [name, bytes] of files) run.write(`servers/${node}/${name}`, bytes);
  }
  for (const [name, log] of recording.serviceLogs ?? []) run.write(`services/${name}.log`, log);
  return run.files;
}

/** Returns the path of the report, which shows the run as it was stored. `evidence` may be packed. */
export function saveRun(
  directory: RunDirectory,
  plan: Plan,
  result: RunResult,
  recording: Recording,
  evidence: RunFiles,
  { protocol }: SystemTraits = {},
): string {
  directory.writePlan(plan, result.umpireVersion);
  for (const [name, bytes] of evidence) directory.write(name, bytes);
  if (plan.file !== undefined && result.verdict !== 'pass') writeMissingLogs(directory, recording);
  const {
    history: _,
    sessions: __,
    events: ___,
    files: ____,
    serviceLogs: _____,
    logs,
    wires,
    ...rest
  } = saveMessageTrace(directory, recording);
  const archive = evidence.get(ARCHIVE);
  const stored = {
    ...(archive ? { v: RECORDING.version, archive: archiveHash(archive) } : { v: PLAIN_VERSION }),
    ...rest,
    logs: [...logs],
    wires: wires && { ...wires, events: undefined },
  };
  directory.write('recording.json', `${toJson(stored, 1)}\n`);
  directory.writeResult(result);
  return writeRunReports(directory.path, { ...readReportInput(directory), protocol });
}

/** A verdict names these files. Cores and client programs have written none, and neither has a node that printed nothing. */
function writeMissingLogs(directory: RunDirectory, { logs, output = [] }: Recording): void {
  const nameOf = (node: number): string => `servers/${node}/server.log`;
  const files = new Map<string, string[]>();
  for (const { node, source, text, omitted } of output) {
    const isOfNode = logs.has(node);
    if (!isOfNode && !/^[\w.-]+$/.test(source ?? '')) continue;
    const name = isOfNode ? nameOf(node) : `services/${source}.log`;
    const lines = files.get(name) ?? [];
    files.set(name, lines);
    if (omitted !== undefined) lines.push(leftOutLine(omitted));
    lines.push(isOfNode ? text : text.slice(`${source}: `.length));
  }
  for (const [node, lines] of logs) {
    if (!files.has(nameOf(node))) files.set(nameOf(node), [...lines]);
  }
  for (const [name, lines] of files) {
    if (!existsSync(directory.file(name)))
      directory.write(name, lines.map((line) => `${line}\n`).join(''));
  }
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
      'name a run directory, such as store/latest, or a plan.json. If the run is from CI, download its results first',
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
    `${path} holds ${formatCount(runs.length)} runs`,
    `name one of them, such as ${join(path, first)}`,
  );
}

function portfolioFocus(path: string): string | undefined {
  const file = join(path, 'result.json');
  if (!existsSync(file)) return undefined;
  const { focus } = parseStored<{ readonly focus?: unknown }>(
    readFileSync(file),
    file,
    RESULT_FORMAT,
  );
  return typeof focus === 'string' && existsSync(join(path, focus)) ? focus : undefined;
}

/** Reads all but the sessions, which only the run's system can read: see `withSystemRecords`. */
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
  const { wires, ...metadata } = readMetadata(directory);
  const recording: Recording = {
    ...readShown(directory, plan, result, metadata),
    ...(wires === undefined ? {} : { wires: { ...wires, events: directory.readTap() } }),
    files: byNode(filesBelow(directory.path, 'servers')),
  };
  return { directory, plan, result, recording };
}

/** `judged` has the result. It is another directory if the run was checked again. */
export function readReportInput(run: RunDirectory, judged: RunDirectory = run): ReportInput {
  const [result, plan] = [judged.readResult(), readShownPlan(run.file('plan.json'))];
  const input = reportInput(plan, result, readShown(run, plan, result, readMetadata(run)));
  const shrunk = new RunDirectory(judged.file('shrunk'));
  return existsSync(shrunk.file('result.json')) ? { ...input, shrunk: shrunk.readResult() } : input;
}

function readShown(
  directory: RunDirectory,
  plan: Plan,
  { nodes }: RunResult,
  metadata: Omit<RecordingMetadata, 'wires'>,
): ShownRecording {
  // The system of a user numbers the versions of its events itself.
  const format = plan.file === undefined ? EVENTS : undefined;
  const events = [...filesBelow(directory.path, 'events')]
    .filter(([name]) => /^\d+\.ndjson$/.test(name))
    .map(([name, bytes]): [number, TimedEvent[]] => [
      Number.parseInt(name, 10),
      parseStoredLines(new TextDecoder().decode(bytes), directory.file(`events/${name}`), format),
    ]);
  const stored = {
    ...metadata,
    logs: new Map(metadata.logs),
    messageTrace: readMessageTrace(directory),
    history: directory.readHistory(),
    events: new Map(events.sort(([one], [other]) => one - other)),
  };
  return upgradeRecording(stored, nodes);
}

/** Completes a loaded run for its checkers: its system reads the sessions, and upgrades them and the events. */
export function withSystemRecords(run: StoredRun, traits: SystemTraits = {}): StoredRun {
  const sessions = readSessions(run.directory, traits);
  const recording = { ...run.recording, ...(sessions && { sessions }) };
  return { ...run, recording: { ...recording, ...traits.upgrade?.(recording) } };
}

function readSessions(
  directory: RunDirectory,
  { sessions = AS_JSON }: SystemTraits,
): Recording['sessions'] {
  const lines = directory.readSessions();
  if (lines === undefined) return undefined;
  const file = directory.file('sessions.ndjson');
  // A run without sessions has no such file. The checkers would skip an empty one in silence.
  if (lines.every((line) => line.trim() === '')) throw damaged(file, 'it is empty');
  try {
    return [...sessions.parse(lines)];
  } catch (error) {
    throw error instanceof SyntaxError ? damaged(file, error.message) : error;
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
  const bytes = readFileSync(file);
  type Stored = RecordingMetadata & { readonly v?: number; readonly archive?: string };
  const { v, archive = '', ...metadata } = parseStored<Stored>(bytes, file, RECORDING);
  if (v === RECORDING.version) checkArchive(directory.path, archive);
  return metadata;
}

/** Splits paths such as `2/version-2/log.1` at their first folder. */
function byNode(files: RunFiles): Map<number, Map<string, Uint8Array>> {
  const servers = new Map<number, Map<string, Uint8Array>>();
  for (const [path, bytes] of files) {
    const [, node, name] = /^(\d+)\/(.+)$/s.exec(path) ?? [];
    if (name === undefined) continue;
    servers.set(Number(node), (servers.get(Number(node)) ?? new Map()).set(name, bytes));
  }
  return new Map([...servers].sort(([one], [other]) => one - other));
}
