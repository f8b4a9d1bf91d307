/** Gives the plans of a portfolio the features and the tuning of their system. */
import { prngStream } from '../../base/prng.ts';
import type { Feature } from '../feature.ts';
import { generatePlan, type PlanOptions } from '../generate/generator.ts';
import { faultKindsOf, laneOf, usualFaults } from '../nemesis/faults.ts';
import type { Plan } from '../plan/plan.ts';
import type { System } from '../system.ts';
import type { RunRequest } from './plan-run.ts';

const FAST_DISKS_MS = [0.5, 4] as const;

/** A request that chooses its faults or its observers gets no features. One that chooses a size or a time gets those that fit. */
export function featuresOf(request: RunRequest, { features = [] }: System): readonly Feature[] {
  const { nemesis, nodes, observers } = request;
  if (observers !== undefined || !usualFaults.every((kind) => nemesis.includes(kind))) return [];
  const isTimed =
    (request.timeLimitMs ?? request.faultLengthMs ?? request.nemesisIntervalMs) !== undefined;
  return features.filter(
    (feature) =>
      (nodes === undefined || feature.nodes.includes(nodes)) && !(isTimed && feature.script),
  );
}

/** Each round has every feature once, in an order of its own, so that a feature meets many workloads. */
export function featureAt(
  features: readonly Feature[],
  seed: string,
  turn: number,
): Feature | undefined {
  const round = Math.floor(turn / features.length);
  return prngStream(seed, `portfolio/features/${round}`).shuffle(features)[turn % features.length];
}

/** The features that leave the size and the faults of a plan as they are. */
export function fittingFeatures(
  request: RunRequest,
  { workload, nodes, nemesis }: PlanOptions,
): Feature[] {
  return featuresOf(request, workload.system).filter(
    (feature) =>
      (feature.faults ?? feature.script) === undefined &&
      feature.nodes.includes(nodes) &&
      admittedFaults(feature, nemesis, workload.system).length === nemesis.length,
  );
}

export function admittedFaults(
  feature: Feature | undefined,
  names: readonly string[],
  system: System,
): string[] {
  const kinds = faultKindsOf(system);
  const taken = feature?.faults?.map((name) => laneOf(kinds.get(name))) ?? [];
  return names.filter((name) => {
    const kind = kinds.get(name);
    return (
      kind === undefined || (feature?.admits?.(kind) !== false && !taken.includes(laneOf(kind)))
    );
  });
}

export function featuredPlan(options: PlanOptions, feature?: Feature): Plan {
  const { seed, nodes, workload } = options;
  const { script, faults = [] } = feature ?? {};
  const prng = prngStream(seed, 'feature');
  const drawn = generatePlan({
    ...options,
    ...(feature?.hasNoObservers && { observers: 0 }),
    settings: feature?.settings?.(prng, nodes),
    nemesis: [...options.nemesis, ...faults],
    ...(script && { nemesis: [], timeLimitMs: script.timeLimitMs, calm: 1 }),
  });
  const simulation = { ...drawn.knobs.simulation, diskLatencyMs: FAST_DISKS_MS };
  const plan = {
    ...drawn,
    ...(feature?.hasFastDisks && { knobs: { ...drawn.knobs, simulation } }),
    ...(script && { faults: script.faults(prng) }),
  };
  return workload.system.tune?.(plan) ?? plan;
}
