/** Chooses the scenarios of a system for a batch of random plans. They take turns, so that every seed tests each of them. */
import { prngStream } from '../../base/prng.ts';
import { usualFaults } from '../../harness/generate/phase-table.ts';
import { plainScenario, type Scenario } from '../../harness/interfaces/scenario.ts';
import type { System } from '../../harness/interfaces/system.ts';
import { faultKindsOf, laneOf } from '../../harness/nemesis/faults.ts';
import type { RunRequest } from './plan-run.ts';

/** A request that chooses its faults or its observers gets no scenarios. One that chooses a size or a time gets those that fit. */
export function scenariosOf(request: RunRequest, { planner }: System): readonly Scenario[] {
  const features = planner?.features ?? [];
  const { nemesis, nodes, observers } = request;
  if (observers !== undefined || !usualFaults.every((kind) => nemesis.includes(kind))) return [];
  const isTimed =
    (request.timeLimitMs ?? request.faultLengthMs ?? request.nemesisIntervalMs) !== undefined;
  return features
    .filter((scenario) => nodes === undefined || scenario.nodes.includes(nodes))
    .filter(({ timeLimitMs }) => !isTimed || timeLimitMs === undefined);
}

/** Each round has every scenario once, in an order of its own, so that a scenario meets many workloads. */
export function scenarioAt(scenarios: readonly Scenario[], seed: string, turn: number): Scenario {
  const round = Math.floor(turn / scenarios.length);
  const order = prngStream(seed, `portfolio/features/${round}`).shuffle(scenarios);
  return order[turn % scenarios.length] ?? plainScenario;
}

/** True if the scenario leaves this size and these faults as they are. */
export function fitsPlan(
  scenario: Scenario,
  nodes: number,
  nemesis: readonly string[],
  system: System,
): boolean {
  return (
    (scenario.faults ?? scenario.script ?? scenario.timeLimitMs) === undefined &&
    scenario.nodes.includes(nodes) &&
    admittedFaults(scenario, nemesis, system).length === nemesis.length
  );
}

export function admittedFaults(
  scenario: Scenario,
  names: readonly string[],
  system: System,
): string[] {
  const kinds = faultKindsOf(system);
  const taken = scenario.faults?.map((name) => laneOf(kinds.get(name))) ?? [];
  return names.filter((name) => {
    const kind = kinds.get(name);
    return (
      kind === undefined || (scenario.admits?.(kind) !== false && !taken.includes(laneOf(kind)))
    );
  });
}
