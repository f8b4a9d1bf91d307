/**
 * Gathers the evidence for the claims, in addition to the models: runs of workloads (evidence-rules.ts), the
 * tolerance table, and experiments.
 */

import type { EvidenceWorld } from '../../spec/claims/index.ts';
import type { RunResult } from '../harness/interfaces/result.ts';
import type { WorldName } from '../harness/interfaces/world.ts';
import { faultKinds } from '../harness/nemesis/faults.ts';
import { toJson } from '../harness/plan/plan-hash.ts';
import type { RunContext } from '../jobs/engine/run-context.ts';
import { catchBug } from '../jobs/runs/known-bug.ts';
import { runMany } from '../jobs/runs/run-series.ts';
import { observeTolerance } from '../main-job/tolerance/ensembles.ts';
import type { ZooKeeperEngine } from '../systems/zookeeper/engine.ts';
import { aimedEntries } from '../systems/zookeeper/zoo.ts';
import {
  type EvidenceRule,
  evidenceRules,
  judgeRule,
  type RuleOutcome,
  toleranceClaims,
} from './evidence-rules.ts';
import { claimsTriedIn, type TrialOutcome, together, tryClaim } from './evidence-trials.ts';
import { otherSystemsIn, tryOtherSystem } from './other-systems.ts';

export interface EvidenceRequest {
  /** Ids of the claims. */
  readonly claims: readonly string[];
  readonly world: EvidenceWorld;
  readonly seed: string;
  readonly timeLimitMs: number;
  /** Repeat the runs of each workload for this long. */
  readonly budgetMs: number;
}

/** Measurements use their own ensembles. */
type InWorld = EvidenceRequest & { readonly world: WorldName };
type Context = RunContext<ZooKeeperEngine>;
type Add = (one: TrialOutcome) => void;

const CONCURRENCY = 6;
/** Faults that every real world can inject. Each run uses only those that this host supports. */
const REAL_NEMESIS = [
  'kill',
  'pause',
  'partition-one',
  'partition-halves',
  'kill-all',
  'client-pause',
  'client-clock-bump',
];

/** `found` is called once for each claim, when all evidence for it is complete. */
export async function gatherEvidence(
  request: EvidenceRequest,
  context: Context,
  found: (outcome: TrialOutcome) => void,
): Promise<void> {
  const { claims, world, seed } = request;
  const rules = evidenceRules.filter(
    (rule) => claims.includes(rule.claim) && rule.worlds.some((one) => one === world),
  );
  const asked = world === 'measure' ? [] : claims.filter((id) => toleranceClaims.includes(id));
  const tried = claimsTriedIn(world).filter((id) => claims.includes(id));
  const others = otherSystemsIn(world).filter(({ claim }) => claims.includes(claim));
  const sources = [...[...rules, ...others].map(({ claim }) => claim), ...asked, ...tried];
  const seen: TrialOutcome[] = [];
  const add: Add = (one) => {
    const { verdict = 'not shown', why } = one.outcome;
    context.progress.line(`${one.claim.padEnd(4)} ${verdict.padEnd(10)} ${why}`);
    seen.push(one);
    const own = seen.filter(({ claim }) => claim === one.claim);
    if (own.length < sources.filter((claim) => claim === one.claim).length) return;
    const outcome = own.map((other) => other.outcome).reduce(together);
    found({ ...one, outcome, parts: own.flatMap(({ parts }) => parts) });
  };
  if (world !== 'measure') {
    await gatherRuns(rules, { ...request, world }, context, add);
    if (asked.length > 0) await gatherTolerance(asked, { ...request, world }, context, add);
  }
  for (const claim of tried) {
    if (context.signal.aborted) return;
    add(await tryClaim(claim, world, seed, context));
  }
  for (const other of others) {
    if (context.signal.aborted) return;
    add(await tryOtherSystem(other, context));
  }
}

/** Rules of one workload share its runs. Rules that use the same known bug share the result of finding it. */
async function gatherRuns(
  rules: readonly EvidenceRule[],
  request: InWorld,
  context: Context,
  add: Add,
): Promise<void> {
  const caught = new Map<string, boolean>();
  for (const workload of new Set(rules.map((rule) => rule.workload))) {
    if (context.signal.aborted) return;
    const results = await runsOf(workload, request, context);
    for (const rule of rules.filter((one) => one.workload === workload)) {
      if (context.signal.aborted) return;
      const bug = rule.without?.zoo;
      if (bug !== undefined && !caught.has(bug)) {
        context.progress.update(`evidence  ${rule.claim}: ${bug}`);
        caught.set(bug, await isCaught(bug, context));
      }
      const outcome = judgeRule(rule, results, bug === undefined ? undefined : caught.get(bug));
      add({ claim: rule.claim, outcome, parts: results.map(({ planHash }) => planHash) });
    }
  }
}

/** In simulation one run for every fault; on real servers one run with several faults. */
async function runsOf(
  workload: string,
  { world, seed, timeLimitMs, budgetMs }: InWorld,
  context: Context,
): Promise<readonly RunResult[]> {
  const request = {
    workloads: [workload],
    seed,
    budgetMs,
    timeLimitMs,
    concurrency: CONCURRENCY,
  };
  const nemesis =
    world === 'simulation'
      ? [...faultKinds.keys()].filter((name) => faultKinds.get(name)?.family !== 'links')
      : REAL_NEMESIS;
  return (await runMany({ ...request, nemesis, twicePerMille: 0 }, world, context)).results;
}

async function isCaught(id: string, context: Context): Promise<boolean> {
  const bug = aimedEntries().find((entry) => entry.id === id);
  return bug !== undefined && (await catchBug(bug, 'simulation', context)).isCaught;
}

/** One table answers several claims. It compares the observations with the quorum model. */
async function gatherTolerance(
  claims: readonly string[],
  { world, seed }: InWorld,
  context: Context,
  add: Add,
): Promise<void> {
  if (context.signal.aborted) return;
  const { seen, judged } = await observeTolerance({ worlds: [world], seed, zoo: [] }, context);
  if (context.signal.aborted) return;
  const parts = seen.flatMap(({ observations }) =>
    observations.map((observation) => toJson({ world, ...observation })),
  );
  const caught = await isCaught('half-is-enough', context);
  const counts = { patterns: parts.length, 'caught half-is-enough': caught ? 1 : 0 };
  const verdict: RuleOutcome['verdict'] =
    judged.verdict === 'pass' && caught
      ? 'holds'
      : judged.verdict === 'violation'
        ? 'refuted'
        : undefined;
  const why = verdict === undefined ? 'the table was not finished' : `${parts.length} patterns`;
  for (const claim of claims) add({ claim, outcome: { verdict, why, counts }, parts });
}
