/** The seed of a run as commands print it, such as `5eed-00ad@3fa2c1`. The digits after `@` identify the plan that it gave. */
import type { Plan } from './plan.ts';
import { planHash } from './plan-hash.ts';

const PRINTED_DIGITS = 6;

/** The members of a result from which the command that repeats its run is made. */
export interface RunName {
  readonly seed: string;
  readonly world: string;
  readonly workload: string;
  readonly planHash: string;
  /** Present if the plan has paths that differ between hosts or runs. This is its hash without them. */
  readonly portableHash?: string;
}

/** Returns the arguments with which `replay` and `shrink` draw the plan of a run again: its seed, and options. */
export type ArgumentsFor = (run: RunName) => string;

export function hashesOf(plan: Plan): Pick<RunName, 'planHash' | 'portableHash'> {
  const { systemFolder, running, workloadParams, ...rest } = plan;
  const { bin, ...params } = workloadParams;
  const own = { planHash: planHash(plan) };
  if ((systemFolder ?? running?.path ?? bin) === undefined) return own;
  const cluster = running && { running: { nodes: running.nodes, commands: running.commands } };
  return { ...own, portableHash: planHash({ ...rest, ...cluster, workloadParams: params }) };
}

export function nameOfPlan(plan: Plan, world: string): RunName {
  return { seed: plan.seed, world, workload: plan.workload, ...hashesOf(plan) };
}

export function printedSeed(run: Omit<RunName, 'world' | 'workload'>): string {
  return `${run.seed}@${(run.portableHash ?? run.planHash).slice(0, PRINTED_DIGITS)}`;
}

export interface ParsedSeed {
  readonly seed: string;
  /** The seed of the job, and the part after the last dash. */
  readonly root: string;
  readonly id: string | undefined;
  /** The first digits of the plan's hash. */
  readonly hash: string | undefined;
}

/** Returns undefined for a text that is not a seed, such as a path. */
export function parsePrintedSeed(text: string): ParsedSeed | undefined {
  const form =
    /^(?:0x)?(([\da-f]{1,16}(?:-[\da-f]{1,8})??)(?:-([\da-f]{1,8}))?)(?:@([\da-f]{4,40}))?$/;
  const [, seed, root = '', id, hash] = form.exec(text.trim().toLowerCase()) ?? [];
  return seed === undefined ? undefined : { seed, root, id, hash };
}

/** A bare seed fits every plan. */
export function fitsSeed(plan: Plan, { hash = '' }: ParsedSeed): boolean {
  const hashes = hashesOf(plan);
  return (hashes.portableHash ?? hashes.planHash).startsWith(hash);
}
