/** Stores the runs of a job below its directory, and decides which are packed or left out, so that the job stays small. */

import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isFailure } from '../../harness/judge/failure-groups.ts';
import type { ArgumentsFor } from '../../harness/plan/printed-seed.ts';
import { bytesOf, packed, type RunFiles } from '../../harness/store/evidence-archive.ts';
import { RunDirectory } from '../../harness/store/store.ts';
import type { FinishedRun } from '../engine/run-context.ts';
import type { Traits } from '../engine/testbed.ts';
import { saveFinished } from './save-run.ts';
import { evidenceOf } from './stored-run.ts';

/** Each limit is on the bytes of all runs that the job has stored until then, with the next one. */
export interface StoreLimits {
  /** Up to this size, failed runs are stored as plain files. All other runs are packed. */
  readonly plain: number;
  readonly failed: number;
  readonly others: number;
}

const LIMITS: StoreLimits = { plain: 32e6, failed: 80e6, others: 16e6 };
/** Packing makes the files of a run about this many times smaller at best. A run that cannot fit is not packed in vain. */
const BEST_RATIO = 8;

/** A run with its result as it was saved. */
export interface SavedRun extends FinishedRun {
  /** Below the directory of the job. */
  readonly path: string;
}

export class JobRuns {
  readonly #job: RunDirectory;
  readonly #traits: Traits | undefined;
  readonly #limits: StoreLimits;
  #bytes = 0;

  constructor(job: RunDirectory, traits: Traits | undefined, limits = LIMITS) {
    this.#job = job;
    this.#traits = traits;
    this.#limits = limits;
  }

  /** Stores a run of any size. */
  save(path: string, run: FinishedRun, argumentsFor?: ArgumentsFor): SavedRun {
    return this.#write(
      path,
      run,
      this.#fitted(run, evidenceOf(run.recording, this.#traits)),
      argumentsFor,
    );
  }

  /** Returns undefined if the run does not fit. `isFailed`: it stands against a pass of the job. */
  offer(
    path: string,
    run: FinishedRun,
    isFailed: boolean,
    argumentsFor?: ArgumentsFor,
  ): SavedRun | undefined {
    const room = this.#limits[isFailed ? 'failed' : 'others'] - this.#bytes;
    const plain = evidenceOf(run.recording, this.#traits);
    if (bytesOf(plain) > BEST_RATIO * room) return undefined;
    const files = isFailed ? this.#fitted(run, plain) : packed(plain);
    return bytesOf(files) > room ? undefined : this.#write(path, run, files, argumentsFor);
  }

  #fitted({ result }: FinishedRun, plain: RunFiles): RunFiles {
    const isPlain = isFailure(result) && this.#bytes + bytesOf(plain) <= this.#limits.plain;
    return isPlain ? plain : packed(plain);
  }

  #write(path: string, run: FinishedRun, files: RunFiles, argumentsFor?: ArgumentsFor): SavedRun {
    const directory = new RunDirectory(this.#job.file(path));
    const result = saveFinished(directory, run, { traits: this.#traits, argumentsFor }, files);
    const beside = readdirSync(directory.path, { withFileTypes: true })
      .filter((entry) => entry.isFile() && !files.has(entry.name))
      .map(({ name }) => statSync(join(directory.path, name)).size);
    this.#bytes += beside.reduce((sum, size) => sum + size, bytesOf(files));
    return { ...run, path, result };
  }
}
