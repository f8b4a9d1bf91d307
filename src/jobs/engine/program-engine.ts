/**
 * The engine that simulates the workloads of a test file. A plan runs once. If it runs again, for its message trace or for
 * `--twice`, an audit compares the runs.
 */

import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { simulatedModulesOf } from '../../harness/interfaces/nodes.ts';
import type { System } from '../../harness/interfaces/system.ts';
import type { Workload } from '../../harness/interfaces/workload.ts';
import { derivedGoals } from '../../harness/interfaces/workload-goals.ts';
import type { MessageRecorder } from '../../harness/messages/message-trace.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import { SERVICES } from '../../harness/support/service-files.ts';
import { makeTemporaryFolder } from '../../harness/support/temporary-folder.ts';
import { Adjustments } from '../../harness/world/programs/adjustments.ts';
import { Audit } from '../../harness/world/programs/audit.ts';
import type { Aliases } from '../../harness/world/programs/guest.ts';
import { importModule } from '../../harness/world/programs/loader.ts';
import { ProgramWorld } from '../../harness/world/programs/program-world.ts';
import { replacements } from '../../harness/world/programs/resolve.ts';
import type { Say } from './debugging.ts';
import { type Engine, makeEngine, type SimulationRun, type SimulationTask } from './engine.ts';

/** `file` is the absolute path of the module that exports `described`. The engine must not be called in a promise reaction. */
export function programEngine(
  file: string,
  described: Iterable<Workload>,
  aliases: Aliases,
): Engine {
  /** The workloads of which one run has shown that their programs create no real resources. */
  const watched = new Set<string>();
  let audit: Audit | undefined;
  let world: ProgramWorld | undefined;
  let adjustments = new Adjustments();
  let refusesLack = false;
  /** The run that records the messages of a violation also keeps the data of its services. */
  let nodeFiles: string | undefined;
  const servicesFolder = (): string => {
    nodeFiles ??= makeTemporaryFolder('umpire-files-');
    return join(nodeFiles, SERVICES);
  };

  function simulated(outer: Workload): Workload {
    // Each run evaluates the file anew. Operations and checkers may share its variables, so both come from that instance.
    let own = outer;
    const loadSystem = async (): Promise<System> => {
      const { workload, workloads = [workload] } = await importModule(file);
      own = Object.values(workloads as object).findLast(({ name }) => name === outer.name);
      return own.system;
    };
    const { system } = outer;
    const simulate = (plan: Plan, recorder?: MessageRecorder): ProgramWorld => {
      world = new ProgramWorld({
        plan,
        audit,
        adjustments,
        refusesLack,
        system,
        loadSystem,
        folder: dirname(file),
        aliases: new Map([...aliases, ...replacements(simulatedModulesOf(system), dirname(file))]),
        ...(recorder && { recorder, servicesFolder }),
      });
      return world;
    };
    return {
      ...outer,
      system: {
        ...system,
        nodes: { ...system.nodes, simulate },
        client: { ...system.client, errorOf: (error) => own.system.client.errorOf(error) },
      },
      *setup(params) {
        yield* own.setup?.(params) ?? [];
      },
      operation: (operation, context) => own.operation(operation, context),
      goals: [
        ...outer.goals.filter(({ kind }) => kind !== 'derived'),
        { kind: 'derived', goalsIn: (evidence) => derivedGoals(own, evidence) },
      ],
      checkers: outer.checkers.map((checker, index) => ({
        ...checker,
        check: (evidence) => (own.checkers[index] ?? checker).check(evidence),
      })),
    };
  }

  const engine = makeEngine(new Map(Array.from(described, (one) => [one.name, simulated(one)])));

  function simulate(task: SimulationTask, say?: Say): SimulationRun {
    const { workload } = task.plan;
    const watchesResources = !watched.has(workload) && task.debugging === undefined;
    const own = new Audit({ watchesResources, adjustments });
    audit = own;
    try {
      const run = engine.simulate(task, say);
      if (run.result.verdict === 'harness-error') return run;
      if (task.debugging === undefined) watched.add(workload);
      if (own.failure === undefined) return run;
      audit = own.withCallLogs();
      if (audit === undefined) return asUnrepeated(run, own.failure);
      engine.simulate({ ...task, isTwice: true, keep: 'never' });
      return asUnrepeated(run, [own.failure, audit.differentCall].join(' ').trim());
    } finally {
      audit = undefined;
    }
  }

  /** The verdict of the first run stands. The data of the services is from the second run, so it would mislead. */
  function asUnrepeated(run: SimulationRun, why: string): SimulationRun {
    if (nodeFiles !== undefined) rmSync(nodeFiles, { recursive: true, force: true });
    nodeFiles = undefined;
    const reasons = [`a replay may differ from this run: ${why}`, ...run.result.reasons];
    return { ...run, difference: why, result: { ...run.result, reasons } };
  }

  /**
   * A run that fails after a program did not get its native addon says nothing about the system. It is repeated to be refused there,
   * which moves the program to a stepped machine if possible.
   * A pass is one of the program's fallback, and says so.
   */
  function withoutBlame(run: SimulationRun, task: SimulationTask, say?: Say): SimulationRun {
    const { result } = run;
    const lack = world?.lack;
    if (lack === undefined || result.verdict === 'unknown') return run;
    if (result.verdict === 'pass') {
      const reason = `not tested: ${lack}. To test the addon, use --world process`;
      const sentence = `${result.sentence} The program ran without its native addon.`;
      return { ...run, result: { ...result, sentence, reasons: [reason, ...result.reasons] } };
    }
    return refusingLack(() => simulate(task, say));
  }

  function refusingLack<T>(work: () => T): T {
    refusesLack = true;
    try {
      return work();
    } finally {
      refusesLack = false;
    }
  }

  function withMovedPrograms(run: SimulationRun): SimulationRun {
    const notes = Array.from(
      adjustments.stepped.values(),
      (refusal) => `run as a real program on the simulated clock, which is slower: ${refusal}`,
    );
    return { ...run, result: { ...run.result, reasons: [...run.result.reasons, ...notes] } };
  }

  return {
    ...engine,
    simulate(task, say) {
      nodeFiles = undefined;
      adjustments = new Adjustments();
      const run = withMovedPrograms(withoutBlame(simulate(task, say), task, say));
      return nodeFiles === undefined ? run : { ...run, nodeFiles };
    },
    shrink(task, report) {
      adjustments = new Adjustments();
      // A violation is never that of a program without its addon.
      return refusingLack(() => engine.shrink(task, report));
    },
  };
}
