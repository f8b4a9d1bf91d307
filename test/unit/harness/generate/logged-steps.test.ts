/** A fault that waits for a step which only the log of a server shows. */
import { expect, test } from 'vitest';
import { generatePlan } from '../../../../src/harness/generate/generator.ts';
import type { Workload } from '../../../../src/harness/interfaces/workload.ts';
import type { World } from '../../../../src/harness/interfaces/world.ts';
import type { Plan, PlanFault } from '../../../../src/harness/plan/plan.ts';
import { runSimulated } from '../../../../src/harness/run/one-run.ts';
import { workloads } from '../../../../workloads/index.ts';

test('strikes the server whose log shows the step, at that moment', () => {
  const workload = workloads.get('register') as Workload;
  const shape = { nemesis: [], nodes: 3, concurrency: 2, timeLimitMs: 3000 };
  const drawn = generatePlan({ ...shape, seed: '5eed', workload, world: 'simulation' });
  const fault: PlanFault = {
    ...{ id: 'f1', kind: 'kill', params: {}, end: { on: 'time', afterMs: 500 } },
    start: { on: 'event', atMs: 0, when: { act: 'Logged', nth: 1 } },
    target: { pick: 'reporter' },
  };
  const plan: Plan = { ...drawn, faults: [fault] };
  let loggedNs = 0;
  const wrap = (world: World): World => {
    world.schedule(4000, () => {
      loggedNs = world.nowNs();
      world.emit('logged-step', { node: 2, act: 'Logged' });
    });
    return world;
  };
  const { result } = runSimulated(plan, workload, { now: () => Date.now(), commit: null, wrap });
  expect(result.faults[0]).toMatchObject({ kind: 'kill', nodes: [2], requested: loggedNs });
});
