/**
 * Compares service registries: each gets the same operations and the same fault at the same times, in a run of its own.
 *
 * There is one consumer and some providers on each node. One provider dies before the fault. During the fault a new
 * provider registers on each node, and another one leaves. Afterwards providers neither come nor go, so that it can be
 * seen when all nodes agree again.
 */

import { prngStream } from '../../src/base/prng.ts';
import { type DiscoveryNumbers, measureDiscovery } from '../../src/checker/discovery/measure.ts';
import type { HistoryEntry } from '../../src/checker/history.ts';
import { factsOf } from '../../src/harness/facts/facts.ts';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import { clusterFor } from '../../src/harness/interfaces/planner.ts';
import type { RunResult } from '../../src/harness/interfaces/result.ts';
import type { ScriptStep } from '../../src/harness/interfaces/script-step.ts';
import type { WorldName } from '../../src/harness/interfaces/world.ts';
import { faultKinds } from '../../src/harness/nemesis/faults.ts';
import type { Plan } from '../../src/harness/plan/plan.ts';
import { heartbeatMsOf } from '../../src/harness/plan/plan.ts';
import { type DiscoveryWorkload, discoveryClients, type Life, type Schedule } from './workload.ts';

export interface ComparisonRequest {
  /** Name of the fault; `none` for no fault. */
  readonly fault: string;
  readonly nodes: number;
  readonly seed: string;
  readonly timeLimitMs: number;
  readonly world: WorldName;
}

/** Shares of the time limit. */
const FAULT_FROM = 0.3;
const FAULT_UNTIL = 0.6;
/** Eureka removes no provider if too many are missing, so that there must be more of them than usual in a test. */
const PROVIDERS_PER_NODE = 6;
const MIN_STAY_MS = 500;
const OPERATION_TIMEOUT_MS = 2000;
/** Of a simulation, with the timings of production: the session timeout of many clients. */
const SESSION_TIMEOUT_MS = 10_000;

/** In simulation the systems have the timings that they have in production. */
export function comparisonPlan(workload: DiscoveryWorkload, request: ComparisonRequest): Plan {
  const { fault, nodes, seed, timeLimitMs, world } = request;
  const isSimulated = world === 'simulation';
  const concurrency = nodes * (1 + PROVIDERS_PER_NODE);
  const params = {
    concurrency,
    nodes,
    // The clients go on after the time limit, to show that they are served again.
    timeLimitMs: 1.5 * timeLimitMs,
    prng: (label: string) => prngStream(seed, label),
  };
  return generatePlan(
    { seed, workload, nemesis: [], nodes, concurrency, timeLimitMs, world },
    {
      name: 'comparison',
      why: 'Each registry gets the same operations and the same fault.',
      nodes: [nodes],
      timeLimitMs,
      isSteady: true,
      skipsTuning: true,
      settings: isSimulated ? { ...workload.timings } : {},
      knobs: {
        operationTimeoutMs: OPERATION_TIMEOUT_MS,
        ...(isSimulated && { sessionTimeoutMs: SESSION_TIMEOUT_MS }),
      },
      final: { settleMs: 2 * heartbeatMsOf(clusterFor(workload.system, nodes)) },
      script: fault === 'none' ? [] : [stepOf(request)],
      operations: () => ({ clients: discoveryClients(params, scheduleOf(request)) }),
    },
  );
}

function scheduleOf({ nodes, timeLimitMs }: ComparisonRequest): Schedule {
  const at = (share: number): number => Math.round(share * timeLimitMs);
  return {
    lookUpMs: at(1 / 300),
    // Soon after its client has lost its session, a provider registers again.
    stayMs: Math.max(MIN_STAY_MS, at(1 / 300)),
    lives(provider, random) {
      const between = (from: number, until: number): number => random.int(at(from), at(until));
      const whole: Life = { fromMs: between(0, 0.02), untilMs: at(1.5), end: 'leave' };
      if (provider < nodes) return [{ ...whole, fromMs: between(0.35, 0.45) }];
      switch (provider - nodes) {
        case 0:
          return [{ ...whole, untilMs: between(0.08, 0.12), end: 'die' }];
        case 1:
          return [{ ...whole, untilMs: between(0.45, 0.5) }];
        // After the time limit every kind of operation has to succeed once more.
        case 2:
          return [
            { ...whole, untilMs: at(1) },
            { fromMs: at(1), untilMs: at(1) + 1, end: 'die' },
          ];
        default:
          return [whole];
      }
    },
  };
}

/** A leader is not the same node in every system, so the victim is drawn. */
function stepOf({ fault, nodes, seed, timeLimitMs }: ComparisonRequest): ScriptStep {
  const kind = faultKinds.get(fault);
  if (kind === undefined) throw new Error(`no fault is called ${fault}`);
  const prng = prngStream(seed, 'comparison/fault');
  const { target, params } = kind.draw(prng, { nodes, sessionTimeoutMs: SESSION_TIMEOUT_MS });
  const victims =
    'nodes' in target ? target.nodes : target.pick === 'all' ? 'all' : prng.int(1, nodes);
  return {
    fault,
    // A fault of clients draws its victims from the seed, so they are the same in every system.
    ...(kind.family !== 'client' && { target: victims }),
    params,
    atMs: Math.round(FAULT_FROM * timeLimitMs),
    forMs: Math.round((FAULT_UNTIL - FAULT_FROM) * timeLimitMs),
  };
}

/** Undefined if the run did not reach its end. */
export function numbersOf(
  { faults }: Pick<RunResult, 'faults'>,
  history: readonly HistoryEntry[],
): DiscoveryNumbers | undefined {
  const facts = factsOf({ history, faults });
  const from = facts.startOf('workload');
  const until = facts.startOf('heal');
  if (from === undefined || until === undefined) return undefined;
  const [fault] = faults;
  const cut =
    fault?.applied === undefined || fault.healed === undefined
      ? undefined
      : { kind: fault.kind, nodes: fault.nodes, from: fault.applied, until: fault.healed };
  return measureDiscovery(facts.operations, { from, until }, cut);
}
