/** Files of the claims ledger: recorded evidence, and what the models answered. */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { type ModelFindings, parseRecorded, type Recorded } from '../../../../spec/claims/index.ts';
import { decodeText } from '../../../base/decode-text.ts';
import { messageOf } from '../../../base/thrown.ts';
import { commandLine, projectRoot } from '../../../build/installation.ts';
import { keepEarlier, RunDirectory } from '../../../harness/store/store.ts';
import {
  checkVersion,
  isObject,
  parseStored,
  type StoredFormat,
} from '../../../harness/support/stored-format.ts';
import { EnvironmentError } from '../../../jobs/summary/errors.ts';
import { shownPath } from '../../../jobs/summary/host.ts';

const EVIDENCE: StoredFormat = { name: 'evidence', version: 1 };
const FINDINGS: StoredFormat = { name: 'a list of findings', version: 1 };

/** The evidence that the project keeps. */
const keptDirectory = join(projectRoot, 'evidence');
const findingsDirectory = join(keptDirectory, 'models');

export function evidencePath(directory: string, claim: string, world: string): string {
  return join(directory, `${claim}.${world}.json`);
}

/** The records that the project keeps. A record in `newer` replaces the one of the same claim and world. */
export function readEvidence(newer: string | undefined): readonly Recorded[] {
  const kept = readRecords(keptDirectory);
  if (newer === undefined) return kept;
  const records = [...kept, ...readRecords(newer)];
  return [...new Map(records.map((one) => [`${one.claim}.${one.world}`, one])).values()];
}

/** Empty if the directory does not exist. */
function readRecords(directory: string): readonly Recorded[] {
  if (!existsSync(directory)) return [];
  const names = readdirSync(directory).filter((name) => name.endsWith('.json'));
  return names.sort().map((name) => readRecord(join(directory, name), name));
}

function readRecord(path: string, name: string): Recorded {
  const broken = (why: string) =>
    new EnvironmentError({
      code: 'bad-evidence',
      what: `${shownPath(path)} is not evidence.`,
      why,
      next: `Remove it, and write it again with: ${commandLine('evidence')}`,
    });
  let value: unknown;
  try {
    value = JSON.parse(decodeText(readFileSync(path)));
  } catch (error) {
    throw broken(messageOf(error));
  }
  if (isObject(value)) {
    checkVersion(value, shownPath(path), EVIDENCE);
    const { v: _, ...record } = value;
    value = record;
  }
  const parsed = parseRecorded(value);
  if (typeof parsed === 'string') throw broken(parsed);
  if (name !== `${parsed.claim}.${parsed.world}.json`) {
    throw broken(`its name does not say ${parsed.claim} and ${parsed.world}`);
  }
  return parsed;
}

export function writeEvidence(directory: string, recorded: Recorded): string {
  const path = evidencePath(directory, recorded.claim, recorded.world);
  // Git has the earlier records of the project.
  if (resolve(directory) !== keptDirectory) keepEarlier(path);
  const text = `${JSON.stringify({ v: EVIDENCE.version, ...recorded }, null, 2)}\n`;
  return new RunDirectory(directory).write(basename(path), text);
}

/** What the models answered for one claim, so that it can be judged without running them. */
export interface SavedFindings {
  /** Models that were asked. */
  readonly models: readonly string[];
  /** Hash of the sources that the answers depend on. */
  readonly sources: string;
  readonly findings: ModelFindings;
}

const savedPath = (claim: string): string => join(findingsDirectory, `${claim}.json`);

/** Undefined where nothing was saved. */
export function readFindings(claim: string): SavedFindings | undefined {
  const path = savedPath(claim);
  if (!existsSync(path)) return undefined;
  return parseStored(readFileSync(path), shownPath(path), FINDINGS);
}

export function writeFindings(claim: string, saved: SavedFindings): void {
  mkdirSync(findingsDirectory, { recursive: true });
  writeFileSync(
    savedPath(claim),
    `${JSON.stringify({ v: FINDINGS.version, ...saved }, null, 1)}\n`,
  );
}
