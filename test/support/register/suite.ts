/** The register as it must behave in every world: it passes under faults, and its planted bug is found. */

import { describe, expect, test } from 'vitest';
import { generatePlan } from '../../../src/harness/generate/generator.ts';
import type { Workload } from '../../../src/harness/interfaces/workload.ts';
import type { World, WorldName } from '../../../src/harness/interfaces/world.ts';
import type { Plan, PlanFault } from '../../../src/harness/plan/plan.ts';
import type { RunOutcome } from '../../../src/harness/run/one-run.ts';
import { runPlan } from '../../../src/harness/run/one-run.ts';
import type { RealWorldOptions } from '../../../src/harness/world/real/real-world.ts';
import { decidedResult } from '../harness/decided.ts';
import { timed } from '../harness/fault-timing.ts';

export const settings = { now: () => Date.now(), commit: null };

const fault = (id: string, at: number, kind: string, node: number): PlanFault => {
  return { id, kind, target: { nodes: [node] }, params: {}, ...timed(at, 400) };
};

/** One of the others is cut off from the keeper, which is killed twice. */
export function planFor(workload: Workload, world: WorldName): Plan {
  const size = { nodes: 3, concurrency: 3, timeLimitMs: 8000 };
  const plan = generatePlan({ seed: '5eed', workload, nemesis: [], world, ...size });
  return {
    ...plan,
    knobs: { ...plan.knobs, operationTimeoutMs: 1500 },
    faults: [
      fault('f1', 300, 'partition-one', 3),
      fault('f2', 1500, 'kill', 1),
      fault('f3', 3000, 'kill', 1),
    ],
  };
}

export function runForReal(
  workload: Workload,
  world: WorldName,
  open: (options: RealWorldOptions) => World,
): Promise<RunOutcome> {
  const plan = planFor(workload, world);
  const { cluster, seed } = plan;
  const opened = open({ system: workload.system, cluster, seed });
  return new Promise((done) => runPlan(plan, opened, workload, settings, done));
}

/** `isHasty`: with the planted bug. */
export function describeRegister(
  world: WorldName,
  run: (isHasty: boolean) => Promise<RunOutcome> | RunOutcome,
): void {
  const resultOf = (isHasty: boolean) => decidedResult(async () => (await run(isHasty)).result);
  describe(`a register in the ${world} world`, () => {
    test('passes under verified faults', async () => {
      const result = await resultOf(false);
      expect(result.reasons).toEqual([]);
      expect(result.verdict).toBe('pass');
      const healed = result.faults.filter(({ healVerified }) => healVerified !== undefined);
      expect(healed).toHaveLength(3);
      expect(result.checks.map(({ checker }) => checker)).toEqual([
        'linearizability',
        'answers',
        'servers-lived',
        'availability',
      ]);
    });

    test('is found to lose writes that it acknowledges too early', async () => {
      const result = await resultOf(true);
      expect(result.verdict).toBe('violation');
      expect(result.sentence).toContain('no order of the operations explains what clients read');
    });
  });
}
