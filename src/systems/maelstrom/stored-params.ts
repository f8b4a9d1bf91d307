/** Checks the parameters in a stored plan, which may have been edited. */
import * as z from 'zod';
import type { Plan } from '../../harness/plan/plan.ts';
import { planMistake } from '../../harness/run/plan-mistakes.ts';
import { namesProblem, type TestParams } from './params.ts';
import { topologyNames } from './protocol/topology.ts';
import { consistencyModels } from './workloads/transactions.ts';

const amount = z.number().nonnegative();
const count = z.number().int().min(1).max(100_000);

const schema = z.strictObject({
  bin: z.string(),
  args: z.string().refine(isListOfTexts, 'expected a JSON list of texts'),
  nodeNames: z
    .string()
    .refine(
      (names) => namesProblem(names.split(',')) === undefined,
      'expected different names of nodes',
    )
    .optional(),
  rate: amount,
  latencyMs: amount,
  latencyDist: z.enum(['constant', 'uniform', 'exponential']),
  topology: z.enum(topologyNames),
  consistencyModels: z
    .string()
    .refine(
      (names) => names.split(',').every((name) => consistencyModels.has(name)),
      'expected names such as serializable',
    ),
  keyCount: count,
  maxTxnLength: count,
  maxWritesPerKey: count,
  availability: amount.max(1),
  quietMs: amount,
} satisfies Record<keyof TestParams, z.ZodType>);

/** Throws HarnessError. */
export function paramsIn({ workloadParams }: Plan): TestParams {
  const issue = schema.safeParse(workloadParams).error?.issues[0];
  if (issue === undefined) return workloadParams as TestParams;
  throw planMistake(['workloadParams', ...issue.path].join('.'), issue.message);
}

function isListOfTexts(text: string): boolean {
  try {
    return z.array(z.string()).safeParse(JSON.parse(text)).success;
  } catch {
    return false;
  }
}
