/** `rows.ndjson.gz` has the result of each run of a job, as far as the job's reports need it. */
import { existsSync, readFileSync } from 'node:fs';
import { gunzipSync, gzipSync } from 'node:zlib';
import { messageOf } from '../../base/thrown.ts';
import { RESULT_FORMAT, type RunResult } from '../../harness/interfaces/result.ts';
import { toJson } from '../../harness/plan/plan-hash.ts';
import { RUN_RESULT } from '../../harness/store/run-lines.ts';
import type { RunDirectory } from '../../harness/store/store.ts';
import { damaged, parseStored, type StoredFormat } from '../../harness/support/stored-format.ts';

export const ROWS_FILE = 'rows.ndjson.gz';
const ROW: StoredFormat = { ...RESULT_FORMAT, shape: RUN_RESULT };
const NEWLINE = 0x0a;

/** The rows of a large campaign would not fit into one string, so they are written and read as bytes. */
export function writeRows(directory: RunDirectory, results: readonly RunResult[]): void {
  const lines = results.map((result) => Buffer.from(`${toJson(rowOf(result))}\n`));
  directory.write(ROWS_FILE, gzipSync(Buffer.concat(lines)));
}

function rowOf(whole: RunResult): RunResult {
  const { checkMs: _, environment: __, ...result } = whole;
  return { ...result, goals: [], checks: result.checks.map(({ details: ___, ...check }) => check) };
}

/** Returns undefined if the job has no such file. `count` is the number of its runs. */
export function readRows(directory: RunDirectory, count: number): RunResult[] | undefined {
  const file = directory.file(ROWS_FILE);
  if (!existsSync(file)) return undefined;
  let bytes: Buffer;
  try {
    bytes = gunzipSync(readFileSync(file));
  } catch (error) {
    throw damaged(file, messageOf(error));
  }
  const rows: RunResult[] = [];
  for (let from = 0, end = bytes.indexOf(NEWLINE); end >= 0; end = bytes.indexOf(NEWLINE, from)) {
    rows.push(parseStored(bytes.toString('utf8', from, end), file, ROW));
    from = end + 1;
  }
  if (rows.length !== count)
    throw damaged(file, `it has ${rows.length} runs, and result.json has ${count}`);
  return rows;
}
