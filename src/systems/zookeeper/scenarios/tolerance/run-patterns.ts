/**
 * Observes patterns one after another. In simulation each pattern has an ensemble of its own, so it can be
 * repeated alone. Real processes and containers take seconds to start, so one ensemble runs all patterns.
 */

import type { MakeServer } from '../../../../harness/system.ts';
import type { Observation } from '../../../../harness/tolerance/observation.ts';
import { type Pattern, sidsOf } from '../../../../harness/tolerance/pattern.ts';
import { awaitServing, describeModes } from '../../../../harness/world/ensemble.ts';
import { SimulationWorld } from '../../../../harness/world/simulation/simulation-world.ts';
import type { World } from '../../../../harness/world/world.ts';
import { zookeeper } from '../../system.ts';
import type { ObserveOptions } from './group-watch.ts';
import { observe, settlingMs } from './observe.ts';
import { tolerancePlan } from './setting.ts';

const START_MS = 120_000;
const STARTS_WAITED = 2;

export function observeSimulated(
  wanted: Pattern,
  seed: string,
  label: string,
  makeServer?: MakeServer,
): Observation {
  const plan = tolerancePlan(wanted.size, `${seed}/${wanted.size}/${label}`);
  const world = new SimulationWorld({ plan, system: zookeeper, makeServer });
  let observation: Observation | undefined;
  world.start(() => {
    observe(world, wanted, optionsOf(wanted, seed, label, 0), (seen) => {
      observation = seen;
    });
  });
  const failure = world.drive(() => observation !== undefined);
  if (observation !== undefined) return observation;
  return brokenObservation(wanted, failure ?? 'the simulation did not end');
}

/**
 * All `wanted` patterns have the same size. This function starts the world and stops it at the end. If the
 * caller stops the world earlier, there are no more callbacks.
 */
export function observeAll(
  world: World,
  wanted: readonly Pattern[],
  seed: string,
  onObserved: (observation: Observation, index: number) => void,
  done: (error?: string) => void,
): void {
  let startMs = 0;
  const next = (index: number): void => {
    const pattern = wanted[index];
    if (pattern === undefined) {
      world.stop((_, error) => done(error));
      return;
    }
    observe(world, pattern, optionsOf(pattern, seed, `${index}`, startMs), (observation) => {
      onObserved(observation, index);
      next(index + 1);
    });
  };
  world.start((error) => {
    if (error !== undefined) {
      world.stop(() => done(error));
      return;
    }
    const size = wanted[0]?.size ?? 0;
    awaitServing(world, sidsOf(size), START_MS, (isServing, modes) => {
      startMs = world.nowNs() / 1e6;
      if (isServing) next(0);
      else world.stop(() => done(`the ensemble did not serve: ${describeModes(modes)}`));
    });
  });
}

/** On a slow host an election takes longer too, so a refusal must last for several start times. */
function optionsOf(wanted: Pattern, seed: string, label: string, startMs: number): ObserveOptions {
  const { cluster, knobs } = tolerancePlan(wanted.size, seed);
  const patienceMs = Math.max(settlingMs(cluster), STARTS_WAITED * startMs);
  return { cluster, sessionTimeoutMs: knobs.sessionTimeoutMs, seed, label, patienceMs };
}

function brokenObservation(pattern: Pattern, problem: string): Observation {
  return { pattern, leader: null, groups: [], problems: [problem] };
}
