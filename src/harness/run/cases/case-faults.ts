/** The faults of cases. The nemesis records, verifies and heals them as it does those of the plan. */
import { required } from '../../../base/assert.ts';
import { now, sleep, type Task } from '../../../base/task.ts';
import type { FaultKind } from '../../interfaces/fault-kind.ts';
import { sparedNodes } from '../../interfaces/node-kinds.ts';
import { processOf } from '../../interfaces/processes.ts';
import { faultKindsOf } from '../../nemesis/faults.ts';
import { CASE_ID, type Span, type StepFault } from '../../plan/plan-case.ts';
import type { Run } from '../run.ts';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

/** Days and months are those of UTC. */
export function endOfSpan(span: Span, nowMs: number): number {
  if (span === 'minutes') return nowMs + 20 * MINUTE_MS;
  if (span === 'days') return nowMs + 3 * DAY_MS;
  // It is at least so long, so that it also outlasts the spans before it.
  const soonest = new Date(nowMs + (span === 'month' ? 8 * DAY_MS : 2 * HOUR_MS));
  soonest.setUTCHours(24, 0, 1, 0);
  if (span === 'month') soonest.setUTCMonth(soonest.getUTCMonth() + 1, 1);
  return soonest.getTime();
}

/** Ends the fault, and returns when that is verified. */
export type Heal = () => Task;

export class CaseFaults {
  readonly #run: Run;
  #count = 0;

  constructor(run: Run) {
    this.#run = run;
  }

  /** The fault of the plan's vocabulary that stands for a fault at a step. The test or `--without` may have excluded it. */
  nameOf(fault: StepFault | 'delay' | 'pause', service: string, node: number): string {
    const { workload, plan } = this.#run;
    if (fault !== 'kill' && fault !== 'pause') {
      const name = `${service}-${{ error: 'reset', 'lost-reply': 'lose-reply', delay: 'delay' }[fault]}`;
      // The faults of a service of a Compose file may have a prefix.
      const own = workload.system.faults?.filter((kind) => kind.service === service);
      return own?.find((kind) => kind.name.endsWith(name))?.name ?? name;
    }
    const process = processOf(workload.system, plan.cluster.nodes, node)?.name;
    return process === undefined ? fault : `${process}-${fault}`;
  }

  knows(name: string): boolean {
    return faultKindsOf(this.#run.workload.system).has(name);
  }

  allows(name: string, node: number): boolean {
    const { plan, workload } = this.#run;
    const isSpared = sparedNodes(workload.system, plan.cluster.nodes).includes(node);
    return !isSpared && plan.cases?.faults.includes(name) === true;
  }

  /** A test that has excluded wrong clocks gets no days that pass at once. */
  get maySkipTime(): boolean {
    const { plan, world } = this.#run;
    return world.name === 'simulation' && plan.cases?.faults.includes('clock-bump') === true;
  }

  /** Records what has been done to a call of this node. */
  record(name: string, node: number, evidence: string): Heal {
    let isOpen = true;
    const steps = {
      evidence,
      start: () => now(undefined),
      *heal(): Task {
        isOpen = false;
      },
      verify: () => now(isOpen),
    };
    const effect: FaultKind['effect'] = () => ({
      nodes: [node],
      injections: [],
      expectations: [],
      steps: () => steps,
    });
    return this.#launch({ ...this.#kindOf(name), effect }, node).heal;
  }

  /** Returns when the node is down. The heal starts it again. */
  *kill(node: number): Task<Heal> {
    // The kill must not run inside the delivery of a reply.
    yield* sleep(this.#run.world, 0);
    const { begun, heal } = this.#launch(this.#kindOf(this.nameOf('kill', '', node)), node);
    yield* begun;
    return heal;
  }

  /** The case has chosen the node already. */
  #kindOf(name: string): FaultKind {
    const known = required(faultKindsOf(this.#run.workload.system).get(name), `the fault ${name}`);
    const { aim: _, process: __, ...kind } = known;
    return kind;
  }

  #launch(kind: FaultKind, node: number): { readonly begun: Task; readonly heal: Heal } {
    const fault = this.#run.nemesis.launchUnplanned(`${CASE_ID}${++this.#count}`, kind, node);
    return {
      begun: fault.begun.wait(),
      *heal(): Task {
        fault.healRequest.fire();
        yield* fault.ended.wait();
      },
    };
  }
}
