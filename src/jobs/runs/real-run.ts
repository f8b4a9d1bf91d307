/** Runs one plan on real servers, and shows how far it is. An interrupt ends the run early. */

import { counted } from '../../base/counted.ts';
import { shortened } from '../../base/plain-text.ts';
import { hasOutput } from '../../harness/interfaces/machines.ts';
import type { Runnable } from '../../harness/interfaces/runnable.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import type { RunStatus } from '../../harness/run/run-status.ts';
import { selectMessages } from '../../harness/run/trace-violation.ts';
import { discardNodeFiles, holdNodeFiles } from '../../harness/store/node-files.ts';
import { readableOutput } from '../../harness/world/shared/listeners.ts';
import {
  describeNodes,
  describeWorld,
  type FinishedRun,
  type RunContext,
} from '../engine/run-context.ts';
import { withoutSecrets, withSecrets } from '../engine/run-secrets.ts';
import type { RealWorldName } from '../engine/testbed.ts';
import type { RunGroup } from './run-group.ts';

export async function runForReal(
  plan: Plan,
  name: RealWorldName,
  context: RunContext,
  group?: RunGroup,
): Promise<FinishedRun> {
  const { testbed, signal, progress, commit, debug } = context;
  const title = `${plan.workload}, ${describeNodes(plan)} in ${describeWorld(name)}`;
  progress.update(`starting ${title}`, { share: 0 });
  const startedMs = performance.now();
  let timer: NodeJS.Timeout | undefined;
  const member = group?.join();
  try {
    const engine = await testbed.importEngine(plan.zoo ?? []);
    const workload = engine.workloads.get(plan.workload) as Runnable;
    const world = await testbed.makeWorld(name, plan, (line) => progress.line(line));
    if (debug !== undefined) {
      if (!hasOutput(world)) progress.line('these nodes have no timed logs: use --verbose');
      readableOutput(world).onLine = (text, node, time) => debug.print({ node, time, text });
    }
    const nodeFiles = plan.file === undefined ? undefined : holdNodeFiles();
    let run = await new Promise<FinishedRun>((resolve) => {
      const settings = {
        now: () => Date.now(),
        commit,
        signal,
        filesFolder: nodeFiles,
        onStopped: member?.ended,
      };
      const status = engine.runPlan(
        withSecrets(plan, plan, workload),
        world,
        workload,
        settings,
        resolve,
      );
      const said = new Set<string>();
      const sayOnce = (words: string, text: string | undefined): void => {
        if (text === undefined || said.has(words)) return;
        said.add(words);
        progress.line(`${words}${shortened(text)}`);
      };
      timer = setInterval(() => {
        const now = status();
        if (now.operations > 0) member?.started();
        sayOnce('No operation has succeeded so far: ', now.errors);
        sayOnce('A violation is certain, so the run ends early. ', now.violation);
        const spentMs = performance.now() - startedMs;
        const share = spentMs / (spentMs + now.leftMs);
        progress.update(`${describeStatus(now)} · ${title}`, { share });
      }, 1_000);
    });
    const recorder = world.services?.recorder;
    if (run.result.verdict === 'violation' && recorder?.messages[0] !== undefined) {
      const messageTrace = selectMessages(recorder, run.result, run.recording);
      run = { ...run, recording: { ...run.recording, messageTrace } };
    }
    run = withoutSecrets({ plan, result: run.result, recording: run.recording }, plan);
    if (nodeFiles === undefined) return run;
    if (run.result.verdict !== 'pass') return { ...run, nodeFiles };
    discardNodeFiles(nodeFiles);
    return run;
  } finally {
    clearInterval(timer);
    member?.ended();
  }
}

function describeStatus({ waitingFor, operations, faults }: RunStatus): string {
  const waiting = waitingFor === undefined ? [] : [`waiting for ${waitingFor}`];
  if (waitingFor !== undefined && operations === 0) return waiting.join('');
  const fault = [...new Set(faults)].join(', ') || 'no fault now';
  return [...waiting, counted(operations, 'operation'), fault].join(' · ');
}
