/** The cases of a stored plan. */
import * as z from 'zod';
import { type PlanCases, spans, variants } from './plan-case.ts';

const count = z.number().int().positive();
const step = z.strictObject({
  service: z.string(),
  name: z.string(),
  nth: z.number().int().min(0),
});
const send = z.strictObject({
  do: z.literal('send'),
  f: z.string(),
  variant: z.enum(variants).optional(),
});
const move = z.discriminatedUnion('do', [
  send,
  z.strictObject({ do: z.literal('skip-time'), span: z.enum(spans) }),
  z.strictObject({ do: z.literal('idle') }),
  z.strictObject({ do: z.literal('restart'), node: count }),
]);
const moves = z.strictObject({ before: z.array(move), main: move, after: z.array(move) });
const planCase = z.discriminatedUnion('kind', [
  moves.extend({ kind: z.enum(['alone', 'stepwise']) }),
  moves.extend({ kind: z.literal('fault'), step, fault: z.enum(['error', 'lost-reply', 'kill']) }),
  moves.extend({
    kind: z.literal('service-fault'),
    step,
    fault: z.string(),
    other: send.exactOptional(),
  }),
  moves.extend({ kind: z.literal('pair'), step, other: send }),
  moves.extend({ kind: z.enum(['delay', 'time']), step }),
  moves.extend({ kind: z.literal('burst'), copies: count.max(1000), isSpread: z.boolean() }),
  moves.extend({
    kind: z.literal('serial'),
    other: send,
    order: z.array(z.enum(['main', 'other'])),
    isEager: z.boolean(),
  }),
]);

export const casesSchema = z.strictObject({
  limitMs: count,
  faults: z.array(z.string()),
  first: z.array(planCase).optional(),
}) as z.ZodType<PlanCases>;
