/** Behaviours of the ZAB model as scenarios: clients work, and each fault strikes after the same step as in the model. */
import { faultsOf, type ModelFault } from '../../../../spec/schedule/faults.ts';
import { startOf } from '../../../../spec/schedule/grain.ts';
import { specOf } from '../../../../spec/schedule/scopes.ts';
import { walk } from '../../../../spec/schedule/walk.ts';
import { cutBetween, type ScriptStep } from '../../../harness/generate/script.ts';
import type { ClusterSpec } from '../../../harness/plan/plan.ts';
import { ensembleOf } from '../nodes/cluster.ts';
import { type Draw, idOf, type JobScenario, seedOf } from './job-scenario.ts';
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
export function zabScenarios(draw: Draw, count: number): JobScenario[] {
  const { spec } = specOf(scope);
  const runs = new Map<string, JobScenario>();
  const taken = new Map<string, number>();
  for (let index = 0; runs.size < count; index++) {
    const id = idOf('zab', index);
    const seed = seedOf(draw, id);
    // The cluster serves before its first fault, so the model has to get that far too.
    const options = { seed, taken, faultPerMille: FAULT_PER_MILLE, calmUntil: 'ProposalSent' };
    const faults = faultsOf([...walk(spec, startOf(spec), options)]).slice(0, FAULTS_MAX);
    const [first] = faults;
    if (first === undefined || !isInBroadcast(first)) continue;
    if (runs.size === 0 && !strikesLeader(first)) continue;
    const key = JSON.stringify(faults.map(({ kind, servers, after }) => [kind, servers, after]));
    if (runs.has(key)) continue;
    const timed = (cluster: ClusterSpec): Timed => timedSteps(faults, cluster, draw);
    runs.set(key, {
      id,
      name: 'ZAB model',
      why: 'Each fault strikes after the same protocol step as in a behaviour of the model.',
      workloads: [runs.size % 2 === 0 ? 'register' : 'counter'],
      nodes: [SERVERS],
      concurrency: CONCURRENCY,
      timeLimitMs: ({ cluster }) => timed(cluster).endMs + REST_MS,
      skipsTuning: true,
      script: ({ cluster }) => timed(cluster).steps,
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

interface Timed {
  readonly steps: readonly ScriptStep[];
  readonly endMs: number;
}

function timedSteps(faults: readonly ModelFault[], cluster: ClusterSpec, { world }: Draw): Timed {
  const { syncLimit, tickTimeMs } = ensembleOf(cluster);
  // Real servers start at different times, so another one may lead than in the model.
  const isReal = world !== 'simulation';
  let atMs = FIRST_MS;
  let endMs = atMs;
  const steps = faults.map((fault, index): ScriptStep => {
    const { after } = fault;
    const forMs = holdMsOf(fault, (syncLimit + 2) * tickTimeMs);
    // The step may belong to the recovery from the fault before, so the wait lasts beyond its heal.
    const withinMs = Math.max(0, endMs - atMs) + PATIENCE_MS;
    const step: ScriptStep = {
      ...stepOf(fault),
      ...(isReal && index === 0 && strikesLeader(fault) && { target: 'leader' }),
      ...(after && { when: { act: after.act, node: after.server, nth: after.nth, withinMs } }),
      atMs,
      forMs,
    };
    const struckMs = atMs + (index === 0 || after === undefined ? 0 : withinMs);
    endMs = Math.max(endMs, struckMs) + forMs;
    atMs = struckMs + BETWEEN_MS;
    return step;
  });
  return { steps, endMs };
}

/** A step of the model stands for a few tens of milliseconds. A pause lasts until the others time out. */
function holdMsOf({ kind, steps }: ModelFault, timeoutMs: number): number {
  if (kind === 'timeout') return timeoutMs;
  return kind === 'crash' ? between(800, 50 * steps, 2500) : between(1500, 100 * steps, 4000);
}

const between = (low: number, value: number, high: number): number =>
  Math.min(Math.max(low, value), high);

function stepOf({ kind, servers }: ModelFault): ScriptStep {
  if (kind === 'cut') return cutBetween(servers.map((sid) => [sid]));
  return { fault: kind === 'crash' ? 'kill' : 'pause', target: servers };
}
