/** Behaviours of the ZAB model as ordinary plans: clients work, and each fault strikes after the same step as in the model. */
import { faultsOf, type ModelFault } from '../../../../spec/schedule/faults.ts';
import { startOf } from '../../../../spec/schedule/grain.ts';
import { specOf } from '../../../../spec/schedule/scopes.ts';
import { walk } from '../../../../spec/schedule/walk.ts';
import { generatePlan, type Plan, type Workload } from '../../../harness/index.ts';
import type { PlanFault } from '../../../harness/plan/plan.ts';
import { ensembleOf } from '../nodes/cluster.ts';
import { type Draw, type ListedRun, seedOf } from './listed-run.ts';
import { compareZabSteps } from './zab-steps.ts';

const SERVERS = 3;
/** The server that takes the part of the model's first leader. */
const LEADER = SERVERS;
const CONCURRENCY = 4;
/** A behaviour that has more faults is cut short. */
const FAULTS_MAX = 3;
/** Faults are rare enough for the servers to make progress between them. */
const FAULT_PER_MILLE = 120;
const FIRST_MS = 800;
const BETWEEN_MS = 300;
const REST_MS = 1000;
/** If the protocol step that it waits for does not come, a fault strikes without it. */
const PATIENCE_MS = 1200;

const scope = {
  title: 'three servers, crashes, a cut and a timeout',
  scope: {
    servers: SERVERS,
    txns: 3,
    epochs: 4,
    crashes: 2,
    timeouts: 1,
    partitions: 1,
    window: 2,
  },
};

/** The plans have different faults. The first fault of the first plan strikes the leader. */
export function zabRuns(draw: Draw, count: number): ListedRun[] {
  const { spec } = specOf(scope);
  const runs = new Map<string, ListedRun>();
  const taken = new Map<string, number>();
  for (let index = 0; runs.size < count; index++) {
    const seed = seedOf(draw.seed, 'zab', index);
    // The cluster serves before its first fault, so the model has to get that far too.
    const options = { seed, taken, faultPerMille: FAULT_PER_MILLE, calmUntil: 'ProposalSent' };
    const faults = faultsOf([...walk(spec, startOf(spec), options)]).slice(0, FAULTS_MAX);
    const [first] = faults;
    if (first === undefined || !isInBroadcast(first)) continue;
    if (runs.size === 0 && !strikesLeader(first)) continue;
    const key = JSON.stringify(faults.map(({ kind, servers, after }) => [kind, servers, after]));
    if (runs.has(key)) continue;
    const workload = draw.workloads.get(runs.size % 2 === 0 ? 'register' : 'counter') as Workload;
    runs.set(key, {
      plan: planOf(faults, workload, { ...draw, seed }),
      model: { name: 'ZAB', compare: (run) => compareZabSteps(faults, run) },
    });
  }
  return [...runs.values()];
}

const BROADCAST = [
  'ProposalSent',
  'ProposalReceived',
  'TxnFlushed',
  'AckReceived',
  'CommitReceived',
];

const isInBroadcast = ({ after }: ModelFault): boolean => BROADCAST.includes(after?.act ?? '');

const strikesLeader = ({ kind, servers }: ModelFault): boolean =>
  kind !== 'cut' && servers.every((sid) => sid === LEADER);

function planOf(faults: readonly ModelFault[], workload: Workload, draw: Draw): Plan {
  const common = { ...draw, workload, nemesis: [], nodes: SERVERS, concurrency: CONCURRENCY };
  const { syncLimit, tickTimeMs } = ensembleOf(generatePlan({ ...common, timeLimitMs: 1 }).cluster);
  // Real servers start at different times, so another one may lead than in the model.
  const isReal = draw.world !== 'simulation';
  let at = FIRST_MS;
  let endMs = at;
  const planned = faults.map((fault, index): PlanFault => {
    const { after } = fault;
    const holdMs = holdMsOf(fault, (syncLimit + 2) * tickTimeMs);
    // The step may belong to the recovery from the fault before, so the wait lasts beyond its heal.
    const withinMs = Math.max(0, endMs - at) + PATIENCE_MS;
    const next: PlanFault = {
      id: `model-${index + 1}`,
      at,
      ...(after === undefined
        ? {}
        : { when: { act: after.act, node: after.server, nth: after.nth, withinMs } }),
      ...injectionOf(fault),
      ...(isReal && index === 0 && strikesLeader(fault) ? { target: { pick: 'leader' } } : {}),
      heal: { after: holdMs },
    };
    const struckMs = at + (index === 0 || after === undefined ? 0 : withinMs);
    endMs = Math.max(endMs, struckMs) + holdMs;
    at = struckMs + BETWEEN_MS;
    return next;
  });
  return { ...generatePlan({ ...common, timeLimitMs: endMs + REST_MS }), faults: planned };
}

/** A step of the model stands for a few tens of milliseconds. A pause lasts until the others time out. */
function holdMsOf({ kind, steps }: ModelFault, timeoutMs: number): number {
  if (kind === 'timeout') return timeoutMs;
  return kind === 'crash' ? between(800, 50 * steps, 2500) : between(1500, 100 * steps, 4000);
}

const between = (low: number, value: number, high: number): number =>
  Math.min(Math.max(low, value), high);

function injectionOf({ kind, servers }: ModelFault): Pick<PlanFault, 'kind' | 'target' | 'params'> {
  if (kind === 'cut') {
    const params = { groups: servers.join('|'), periodMs: 0 };
    return { kind: 'partition-datacenters', target: { pick: 'all' }, params };
  }
  return { kind: kind === 'crash' ? 'kill' : 'pause', target: { nodes: servers }, params: {} };
}
