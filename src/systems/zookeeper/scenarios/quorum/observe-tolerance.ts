/**
 * Observes which clients are served under patterns of faults: in simulation on all cores, elsewhere one by
 * one.
 */

import { counted } from '../../../../base/counted.ts';
import { describeWorld, openPool, type RunContext } from '../../../../harness/runner/context.ts';
import type { RealWorldName } from '../../../../harness/runner/testbed.ts';
import type { WorldName } from '../../../../harness/world/world.ts';
import type { ZooKeeperEngine } from '../../engine.ts';
import {
  judgeTolerance,
  type Observation,
  type Pattern,
  type ToleranceJudgement,
  tolerancePlan,
  type WorldObservations,
} from '../tolerance/index.ts';
import { tolerancePatterns, wordOf } from './patterns.ts';

/** Number of patterns that one worker gets at a time. */
const BATCH = 8;
export const LARGEST_SIZE = 8;
/** Containers cost seconds to start. */
const CONTAINER_SIZES = [3, 4, 5, 6];

export interface ToleranceRequest {
  readonly worlds: readonly WorldName[];
  /** Numbers of servers; default: 1 to `LARGEST_SIZE`, and fewer in containers. */
  readonly sizes?: readonly number[] | undefined;
  readonly seed: string;
  readonly zoo: readonly string[];
}

export interface ObservedTolerance {
  readonly seen: readonly WorldObservations[];
  readonly judged: ToleranceJudgement;
}

/** Every pattern in every world, compared with the quorum model. Ends early when the context's signal aborts. */
export async function observeTolerance(
  { worlds, sizes, seed, zoo }: ToleranceRequest,
  context: RunContext<ZooKeeperEngine>,
): Promise<ObservedTolerance> {
  const all = Array.from({ length: LARGEST_SIZE }, (_, index) => index + 1);
  const seen: WorldObservations[] = [];
  const errors: string[] = [];
  for (const world of worlds) {
    const observations: Observation[] = [];
    seen.push({ world, observations });
    for (const size of sizes ?? (world === 'container' ? CONTAINER_SIZES : all)) {
      if (context.signal.aborted) break;
      const patterns = tolerancePatterns(world, size);
      const found = await observePatterns(patterns, world, seed, zoo, context);
      observations.push(...found.observations);
      if (found.error !== undefined) errors.push(found.error);
    }
  }
  return { seen, judged: judgeTolerance(seen, wordOf(), errors, context.signal.aborted) };
}

export interface Observed {
  readonly observations: readonly Observation[];
  /** Why not all patterns were observed. */
  readonly error?: string;
}

/** All patterns are of one size. */
function observePatterns(
  patterns: readonly Pattern[],
  world: WorldName,
  seed: string,
  zoo: readonly string[],
  context: RunContext<ZooKeeperEngine>,
): Promise<Observed> {
  return world === 'simulation'
    ? observeInSimulation(patterns, seed, zoo, context)
    : observeForReal(patterns, world, seed, zoo, context);
}

async function observeInSimulation(
  patterns: readonly Pattern[],
  seed: string,
  zoo: readonly string[],
  context: RunContext<ZooKeeperEngine>,
): Promise<Observed> {
  const pool = await openPool(context, zoo);
  const labelled = patterns.map((pattern, index) => ({ pattern, label: `${index}` }));
  const batches = Array.from({ length: Math.ceil(labelled.length / BATCH) }, (_, index) =>
    labelled.slice(BATCH * index, BATCH * (index + 1)),
  );
  let count = 0;
  try {
    const found = await Promise.all(
      batches.map(async (batch) => {
        const observations = await pool.call('observe', { patterns: batch, seed });
        count += observations.length;
        context.progress.update(progressText('simulation', patterns, count));
        return observations;
      }),
    );
    return { observations: found.flat() };
  } catch (error) {
    if (context.signal.aborted) return { observations: [] };
    throw error;
  } finally {
    await pool.close();
  }
}

export async function observeForReal(
  patterns: readonly Pattern[],
  name: RealWorldName,
  seed: string,
  zoo: readonly string[],
  { testbed, signal, progress }: RunContext<ZooKeeperEngine>,
): Promise<Observed> {
  const size = patterns[0]?.size ?? 0;
  const engine = await testbed.importEngine(zoo);
  const plan = { ...tolerancePlan(size, seed), seed, zoo };
  const world = await testbed.makeWorld(name, plan, (text) => progress.line(text));
  const where = describeWorld(name);
  const observations: Observation[] = [];
  progress.update(progressText(where, patterns, 0));
  const error = await new Promise<string | undefined>((done) => {
    // One pattern takes long, so an interrupt stops the world at once.
    const interrupt = (): void => world.stop(() => done(undefined));
    if (signal.aborted) {
      interrupt();
      return;
    }
    signal.addEventListener('abort', interrupt, { once: true });
    const onObserved = (observation: Observation): void => {
      observations.push(observation);
      progress.update(progressText(where, patterns, observations.length));
    };
    engine.observeAll(world, patterns, seed, onObserved, (failure) => {
      signal.removeEventListener('abort', interrupt);
      done(failure);
    });
  });
  if (error === undefined) return { observations };
  return { observations, error: `${counted(size, 'server')} in ${where}: ${error}` };
}

function progressText(where: string, patterns: readonly Pattern[], count: number): string {
  const size = patterns[0]?.size ?? 0;
  return `${where}  ${counted(size, 'server')}: ${count} of ${patterns.length} patterns`;
}
