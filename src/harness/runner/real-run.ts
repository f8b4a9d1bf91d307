/** Runs one plan on real servers, and shows how far it is. An interrupt ends the run early. */
import type { Plan } from '../plan/plan.ts';
import type { RunStatus } from '../run/interpreter.ts';
import { discardNodeFiles, holdNodeFiles } from '../store/node-files.ts';
import type { Workload } from '../workload.ts';
import {
  describeLeft,
  describeNodes,
  describeWorld,
  type FinishedRun,
  type RunContext,
} from './context.ts';
import type { RealWorldName } from './testbed.ts';

export async function runForReal(
  plan: Plan,
  name: RealWorldName,
  context: RunContext,
): Promise<FinishedRun> {
  const { testbed, signal, progress, commit } = context;
  const title = `${plan.workload}, ${describeNodes(plan.cluster)} in ${describeWorld(name)}`;
  progress.update(`starting ${title}`);
  let timer: NodeJS.Timeout | undefined;
  try {
    const engine = await testbed.importEngine(plan.zoo ?? []);
    const workload = engine.workloads.get(plan.workload) as Workload;
    const world = await testbed.makeWorld(name, plan, (line) => progress.line(line));
    const nodeFiles = plan.file === undefined ? undefined : holdNodeFiles();
    if (nodeFiles !== undefined) world.leaveFilesIn?.(nodeFiles);
    const run = await new Promise<FinishedRun>((resolve) => {
      const settings = { now: () => Date.now(), commit, signal };
      const status = engine.runPlan(plan, world, workload, settings, resolve);
      timer = setInterval(() => progress.update(`${describeStatus(status())} · ${title}`), 1_000);
    });
    if (nodeFiles === undefined) return run;
    if (run.result.verdict !== 'pass') return { ...run, nodeFiles };
    discardNodeFiles(nodeFiles);
    return run;
  } finally {
    clearInterval(timer);
  }
}

/** The time left comes first, because a narrow terminal cuts the line. */
function describeStatus({ waitingFor, operations, faults, leftMs }: RunStatus): string {
  const next = waitingFor === undefined ? describeLeft(leftMs) : `waiting for ${waitingFor}`;
  if (waitingFor !== undefined && operations === 0) return next;
  const fault = [...new Set(faults)].join(', ') || 'no fault now';
  return `${next} · ${operations} operations · ${fault}`;
}
