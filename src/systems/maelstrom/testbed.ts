/** A job's view of one test of Maelstrom: its workloads, and the worlds for its nodes. */

import { HarnessError } from '../../harness/support/harness-error.ts';
import { type Engine, makeEngine } from '../../jobs/engine/engine.ts';
import type { Testbed } from '../../jobs/engine/testbed.ts';
import { withNodeNames } from './names.ts';
import type { NodeDefinition } from './node/node.ts';
import type { TestParams } from './params.ts';
import type { MessageWatcher } from './protocol/router.ts';
import { statisticsOf } from './statistics.ts';
import { makeWorkloads, worldOptions } from './workloads/index.ts';
import { NodeProcessWorld } from './world/process-world.ts';

export interface MaelstromTest {
  readonly workload: string;
  readonly params: TestParams;
  /** Receives what nodes write to their standard error. */
  readonly onLine?: (node: string, line: string) => void;
  readonly onMessage?: MessageWatcher;
  /** Program and arguments that run `bin`, if it does not run by itself. */
  readonly launcher?: readonly string[];
  /** For simulations. */
  readonly node?: NodeDefinition;
}

export function maelstromTestbed({
  workload,
  params,
  onLine,
  onMessage,
  launcher = [],
  node,
}: MaelstromTest): Testbed {
  const known = makeEngine(makeWorkloads(params, node, onMessage));
  const engine: Engine = {
    ...known,
    runPlan(plan, world, one, settings, done) {
      return known.runPlan(plan, world, one, settings, (outcome) =>
        done({ ...outcome, result: withNodeNames(outcome.result, params) }),
      );
    },
    simulate(task) {
      const run = known.simulate(task);
      return { ...run, result: withNodeNames(run.result, params) };
    },
  };
  const whyNoContainers = 'nodes run as processes';
  return {
    async engineFile() {
      throw new HarnessError('not-simulated', 'These nodes cannot be simulated.', whyNoContainers);
    },
    traits: {
      isOfUser: true,
      mayRunAsProcesses: () => true,
      withNames: (result, plan) => withNodeNames(result, plan.workloadParams),
    },
    importEngine: async () => engine,
    describeRun: ({ recording }) => statisticsOf(recording),
    async makeWorld(name, { cluster, seed }) {
      if (name !== 'process') {
        throw new HarnessError(
          'no-such-world',
          `Maelstrom nodes cannot run in the ${name} world.`,
          'Use --world process or simulation.',
        );
      }
      return new NodeProcessWorld({
        ...worldOptions(workload, params, { cluster, seed }),
        onMessage,
        command: [...launcher, params.bin, ...(JSON.parse(params.args) as string[])],
        ...(onLine === undefined ? {} : { onLine }),
      });
    },
    whyNoContainers: async () => whyNoContainers,
  };
}
