/** Requires that the nodes serve, at the start of a run and after its faults. */

import type { Task } from '../../base/task.ts';
import { usesLibrary } from '../interfaces/client-driver.ts';
import { observerOf } from '../interfaces/observer.ts';
import { nodeNameIn } from '../interfaces/processes.ts';
import type { ServerExit } from '../interfaces/world.ts';
import { awaitServing, isServingMode, type Modes, type Serving } from '../world/shared/ensemble.ts';
import { EarlyEnd, type Run } from './run.ts';

type Phase = 'start' | 'final';

/** Some nodes did not serve in time. The finding is recorded. */
export class NotServing extends EarlyEnd {
  readonly modes: Modes;

  constructor(modes: Modes) {
    super();
    this.modes = modes;
  }
}

/** Returns the modes of the nodes when they all serve. Throws NotServing if they do not in time. */
export function* requireServing(run: Run, phase: Phase, nodes = run.nodes): Task<Modes> {
  const { plan, world, word } = run;
  const { supervisor } = run.nemesis;
  const isHopeless = (): boolean => hopelessExit(run, phase) !== undefined;
  const hasBackgroundFailed = (): boolean =>
    phase === 'start' && (supervisor.finalExit?.node ?? 0) > plan.cluster.nodes;
  function* wait(): Task<Serving> {
    for (;;) {
      const sinceNs = world.nowNs();
      const serving = yield* awaitServing(world, nodes, plan.final.timeoutMs, isHopeless, word);
      if (serving.isServing || phase === 'final' || isHopeless()) return serving;
      // A node that has failed its first start gets the whole time for its second.
      if (!nodes.some((node) => supervisor.hasEndedSince({ node }, sinceNs))) return serving;
    }
  }
  const serving = yield* run.waitFor(`all ${word}s to serve`, wait());
  if (serving.isServing && !hasBackgroundFailed()) return serving.modes;
  run.noteUnavailable(phase, ...describeOutage(run, phase, nodes, serving));
  throw new NotServing(serving.modes);
}

/** The exit of a node that will not serve, however long the run waits. */
function hopelessExit({ nemesis }: Run, phase: Phase): ServerExit | undefined {
  const { finalExit } = nemesis.supervisor;
  return phase === 'start' || finalExit?.loopLength !== undefined ? finalExit : undefined;
}

/** Returns the clauses of the message. */
function describeOutage(
  run: Run,
  phase: Phase,
  nodes: readonly number[],
  { modes, seen }: Serving,
): string[] {
  const { plan } = run;
  const { system } = run.workload;
  // In a test file, "the ensemble" would read as a service that the nodes use.
  const isOfTestFile = usesLibrary(system);
  const who = isOfTestFile ? 'the nodes' : 'the ensemble';
  const exit = hopelessExit(run, phase);
  if (exit?.loopLength !== undefined)
    return [
      `${nodeNameIn(plan, exit.node)} did not serve after everything was healed`,
      ': it crashes in a loop',
    ];
  if (exit !== undefined)
    return [`${nodeNameIn(plan, exit.node)} exited during startup`, `: ${describeExit(exit)}`];

  const healed = nodes.length === run.nodes.length ? 'everything' : 'all but one server';
  const start = isOfTestFile ? 'their start' : 'its start';
  const when = phase === 'start' ? start : `${healed} was healed`;
  const down = nodes.filter((node) => !isServingMode(modes.get(node)));
  const leaders = [...modes.values()].filter((mode) => mode === 'leader');
  const advice =
    phase === 'start' && isOfTestFile && leaders.length > 1
      ? '. Only one node may lead, or one in each group if `role` returns { role, group }'
      : '';
  const causes = observerOf(system, 'events')?.explainOutage(run.events, down) ?? advice;
  const restarts = run.failedRestarts.map((text) => `; ${text}`);
  const outage = `${who} did not serve within ${plan.final.timeoutMs} ms after ${when}`;
  const ifSlow =
    isOfTestFile && down.length > 0
      ? '. If they only need longer, raise `progressMs` of the workload'
      : '';
  return [outage, `: ${seen}`, ...restarts, causes, ifSlow];
}

function describeExit({ node, reason, ending = reason, output = [] }: ServerExit): string {
  if (output.length === 0) return reason;
  return `${ending}. Its log is servers/${node}/server.log, next to the report. Its last output:\n${output.map((line) => `    ${line}`).join('\n')}`;
}
