/** The workload phase: the clients run their operations while the nemesis injects its faults. */

import { all, sleep, type Task } from '../../base/task.ts';
import { isAboutWrite } from '../../checker/findings.ts';
import { observerOf } from '../interfaces/observer.ts';
import { reportsRoles } from '../interfaces/roles.ts';
import { operationsOf } from '../interfaces/workload.ts';
import { headlineOf } from '../judge/finding-text.ts';
import type { PlanClient } from '../plan/plan.ts';
import { modesByNode, probeModes } from '../world/shared/ensemble.ts';
import { betweenPhases } from './between-phases.ts';
import { ClientRunner } from './client-runner.ts';
import { checkFirstCalls } from './first-calls.ts';
import { LeaderWatch } from './leader-watch.ts';
import { visitOldLeaders } from './old-leader.ts';
import { paceOf } from './pace.ts';
import type { Run } from './run.ts';

const MAX_OVERTIME_MS = 20_000;
const UNFINISHED_POLL_MS = 100;

export function* applyLoad(run: Run): Task {
  const { plan, world, nemesis, progress } = run;
  run.note('phase', 'workload');
  const startNs = world.nowNs();
  const endNs = startNs + plan.knobs.timeLimitMs * 1e6;
  run.workloadNs = [run.workloadNs[0] || startNs, endNs];

  const check = betweenPhases(run, run.clientNodes);
  nemesis.start(function* () {
    const finding = yield* check();
    if (finding === undefined) return;
    nemesis.decide(headlineOf(finding, run.word).sentence);
    run.hasWaitedForWrite ||= isAboutWrite(finding);
  });
  startWatches(run);
  run.spawn(checkFirstCalls(run));

  const isOver = (): boolean => {
    if (nemesis.isDecided) return true;
    const nowNs = nemesis.clock.nowNs();
    // A fault that had to wait for another fault, or for a slow client, must still overlap operations.
    const lastNs = Math.max(endNs, nemesis.bound.progressNs) + MAX_OVERTIME_MS * 1e6;
    return nowNs >= lastNs || (nowNs >= endNs && !nemesis.hasMore && !nemesis.hasUnfinished);
  };
  function* work(client: PlanClient, index: number): Task {
    const { id, node } = client;
    const runner = new ClientRunner(run, {
      id,
      servers: node === undefined ? run.clientNodes : [node],
      startNs,
      firstProcess: index,
      operations: operationsOf(plan, client, run.workload, run.idOffset),
      pace: paceOf(world, nemesis, () => run.isHealing, progress !== undefined),
    });
    run.runners.push(runner);
    yield* runner.work(isOver);
  }
  if (plan.clients.length === 0) yield* sleep(world, plan.knobs.timeLimitMs);
  else yield* all(plan.clients.map(work));
  // The clients of a shrunk plan may be done before the failover that loses their writes.
  while (nemesis.hasUnfinished && !isOver()) yield* sleep(world, UNFINISHED_POLL_MS);
}

/** Starts the tasks that observe the nodes beside the clients. */
function startWatches(run: Run): void {
  const { plan, world, recorder, nemesis, progress, spawn } = run;
  const { system } = run.workload;
  if (progress !== undefined) spawn(progress.watch());
  if (plan.modesEveryMs !== undefined) spawn(noteModes(run, plan.modesEveryMs));

  let leaders: LeaderWatch | undefined;
  if (reportsRoles(system)) {
    const hasSingleLeader = observerOf(system, 'leaders') !== undefined;
    leaders = new LeaderWatch({ world, recorder, hasSingleLeader, spawn });
    for (const node of run.nodes) spawn(leaders.follow(node));
  }
  if (plan.visitsOldLeaders === true) {
    const { clientNodes, runners } = run;
    spawn(visitOldLeaders(run, nemesis, { clientNodes, runners, ledNs: leaders?.ledNs, spawn }));
  }
}

function* noteModes(run: Run, everyMs: number): Task {
  while (!run.isHealing) {
    const responses = yield* probeModes(run.world, run.nodes);
    if (run.isHealing) return;
    run.note('modes', Object.fromEntries(modesByNode(responses)));
    yield* sleep(run.world, everyMs);
  }
}
