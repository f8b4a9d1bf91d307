/** What a coordinator has saved of its campaign. It goes on from these files, and needs nothing from Redis. */
import { appendFileSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { toJson } from '../../harness/plan/plan-hash.ts';
import { JOB_SHAPE, RUN_LINE } from '../../harness/store/run-lines.ts';
import { createRunDirectory, RunDirectory } from '../../harness/store/store.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import {
  checkVersion,
  parseStored,
  type StoredFormat,
} from '../../harness/support/stored-format.ts';
import { isDiskFull } from '../../harness/support/temporary-folder.ts';
import type { Campaign, Numbered } from './campaign.ts';

/** Version 2 may name a user's system. */
const FORMAT: StoredFormat = { name: 'a campaign', version: 2, shape: JOB_SHAPE };
const FOLDER = 'campaign';
const ABOUT = 'campaign.json';
const RUNS = 'runs.ndjson';

export interface CampaignFiles {
  readonly directory: RunDirectory;
  readonly campaign: Campaign;
}

export function createCampaign(store: string, campaign: Campaign): CampaignFiles {
  const directory = createRunDirectory(store, FOLDER, campaign.startedMs);
  directory.write(ABOUT, `${toJson({ v: FORMAT.version, ...campaign }, 1)}\n`);
  return { directory, campaign };
}

/** Undefined if the store has no campaign with this id. */
export function findCampaign(store: string, id: string): CampaignFiles | undefined {
  const folder = join(resolve(store), FOLDER);
  for (const name of existsSync(folder) ? readdirSync(folder) : []) {
    const directory = new RunDirectory(join(folder, name));
    const file = directory.file(ABOUT);
    if (!existsSync(file)) continue;
    const campaign = parseStored<Campaign>(readFileSync(file), file);
    if (campaign.id !== id) continue;
    checkVersion(campaign, file, FORMAT);
    return { directory, campaign };
  }
  return undefined;
}

export function appendRuns(directory: RunDirectory, runs: readonly Numbered[]): void {
  const file = directory.file(RUNS);
  try {
    // A line that kill -9 cut off stays alone on its line.
    appendFileSync(file, `\n${runs.map((run) => toJson(run)).join('\n')}\n`);
  } catch (error) {
    if (!isDiskFull(error)) throw error;
    throw new HarnessError(
      'disk-full',
      `The disk of ${file} is full.`,
      'Free some space there, and start the same command again. It continues from the saved results.',
    );
  }
}

/** `R`: what was appended. */
export function readRuns<R extends Numbered>(directory: RunDirectory): R[] {
  const file = directory.file(RUNS);
  if (!existsSync(file)) return [];
  const runs = new Map<number, R>();
  for (const line of readFileSync(file, 'utf8').split('\n')) {
    const run = line === '' ? undefined : parseWhole<R>(line);
    if (run === undefined) continue;
    checkVersion(run, file, RUN_LINE);
    runs.set(run.index, run);
  }
  return [...runs.values()];
}

/** Undefined for a line that was not written to its end. */
function parseWhole<R>(line: string): R | undefined {
  try {
    return JSON.parse(line) as R;
  } catch {
    return undefined;
  }
}
