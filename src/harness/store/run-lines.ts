/** The format of `runs.ndjson`, in which shards and campaigns store one run in each line. */
import * as z from 'zod';
import { verdicts } from '../../checker/verdict.ts';
import type { StoredFormat } from '../support/stored-format.ts';

const count = z.int().nonnegative();
const list = z.array(z.object({}));

/** The members of a result that the verdict and the reports of a job rely on. */
export const RUN_RESULT = z.object({
  verdict: z.enum(verdicts),
  sentence: z.string(),
  reasons: z.array(z.string()),
  seed: z.string(),
  counts: z.record(z.string(), z.object({ ok: count, fail: count, info: count })),
  checks: list,
  faults: list,
  goals: z.array(z.object({ name: z.string(), count })),
});

/** The walks through a model have no result. */
export const RUN_LINE: StoredFormat = {
  name: 'a run',
  version: 1,
  shape: z.object({ index: count, operations: count.optional(), result: RUN_RESULT.optional() }),
};

/** The file beside it names the job by the options of its command. */
export const JOB_SHAPE = z.object({ code: z.string(), options: z.record(z.string(), z.string()) });
