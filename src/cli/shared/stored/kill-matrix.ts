/** `kill-matrix.json`: which run found each planted bug. `zoo matrix` writes it, and `zoo shrink` starts from it. */
import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { workloads } from '../../../../workloads/index.ts';
import { usualFaults } from '../../../harness/generate/phase-table.ts';
import { parseStored, type StoredFormat } from '../../../harness/support/stored-format.ts';
import type { BugSearch } from '../../../jobs/runs/bug-search.ts';
import { needsRealServers, zooEntries } from '../../../systems/zookeeper/zoo.ts';
import type { Shell } from '../shell.ts';

/** The run without a bug. It must find nothing. */
export const CONTROL = 'no-bug';

export const FORMAT: StoredFormat = { name: 'a kill matrix', version: 1 };
const CONCURRENCY = 5;

export interface MatrixRow extends BugSearch {
  /** The options of the campaign that found the bug, if the plans of the default job did not. */
  readonly campaign?: string;
  /** Of the entry's patches. A row without it counts as up to date. */
  readonly patchHash?: string;
  readonly date: string;
  readonly commit: string | null;
}

export interface Stored {
  /** Processor time of all searches, and their runs. */
  readonly cost?: { readonly cpuSeconds: number; readonly runs: number };
  readonly rows: Readonly<Record<string, MatrixRow>>;
}

/** True for a bug that only real servers show. */
export function isReal(id: string): boolean {
  return id !== CONTROL && zooEntries([id]).some(needsRealServers);
}

/** The request of the default job. */
export const defaultRequest = (seed: string) => ({
  seed,
  workloads: [...workloads.keys()] as readonly string[],
  nemesis: usualFaults,
  concurrency: CONCURRENCY,
});

export const matrixFile = (shell: Shell): string => resolve(shell.options.out, 'kill-matrix.json');

export function readStored(file: string): Stored {
  return existsSync(file) ? parseStored(readFileSync(file), file, FORMAT) : { rows: {} };
}
