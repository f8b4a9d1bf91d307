/** The behaviours of ZAB and Paxos that the main job carries out in lockstep. */
import type { Step } from '../../../../spec/kernel/model.ts';
import { type Sid, type State, sidsOf } from '../../../../spec/models/zab/system-state.ts';
import { counterexamples, zabMutantSchedule } from '../../../../spec/schedule/counterexamples.ts';
import { startOf } from '../../../../spec/schedule/grain.ts';
import { duelSchedule, paxosMutantSchedule } from '../../../../spec/schedule/paxos.ts';
import { type ScheduleScope, specOf } from '../../../../spec/schedule/scopes.ts';
import { walk } from '../../../../spec/schedule/walk.ts';
import type { Behaviour } from '../../../harness/plan/behaviour.ts';
import { type Draw, idOf, type JobScenario, seedOf } from './job-scenario.ts';

/** A behaviour is drawn when it is called for. */
export interface ListedBehaviour {
  readonly id: string;
  readonly draw: () => JobScenario;
}

const SIMULATED_WALKS = 100;
const STEPS_MAX = 200;
const REAL_STEPS_MAX = 80;
const LAPS = { simulated: 4, real: 2 };
/** A real server reports its state at each tick. Its timeouts last ten minutes, so that none fires unasked. */
const REAL_TIMES = { tickTimeMs: 25, initLimit: 24_000, syncLimit: 24_000 };
const PATIENCE_MS = 20_000;

export function scenarioOf(id: string, behaviour: Behaviour): JobScenario {
  const { scope, holdsDisks, title } = behaviour;
  return {
    id,
    name: title,
    why: 'The servers have to take each step as the model does.',
    workloads: ['lockstep'],
    nodes: [Number(scope.servers)],
    timeLimitMs: PATIENCE_MS,
    settings: {
      ...(holdsDisks !== true && REAL_TIMES),
      holdsMessages: 1,
      commitLogCount: Number(scope.window),
      // The model's leader sends only transactions that it has in memory.
      snapshotSizeFactor: -1,
    },
    knobs: { operationTimeoutMs: PATIENCE_MS },
    isSteady: true,
    skipsTuning: true,
    script: [],
    behaviour,
  };
}

/** `walks` replaces the usual number of random walks of ZAB. */
export function listBehaviours(draw: Draw, walks?: number): ListedBehaviour[] {
  const listed = (id: string, make: (seed: string) => Behaviour): ListedBehaviour => ({
    id,
    draw: () => scenarioOf(id, make(seedOf(draw, id))),
  });
  const isReal = draw.world !== 'simulation';
  const title = 'a duel of two Paxos proposers';
  const laps = isReal ? LAPS.real : LAPS.simulated;
  const length = walks ?? (isReal ? aims.length : SIMULATED_WALKS);
  const followed = [
    ...Array.from({ length }, (_, index) =>
      listed(idOf('zab', index), (seed) => (isReal ? aimedWalk : randomWalk)(seed, index)),
    ),
    listed(idOf('duel', 0), () => ({ model: 'paxos', title, ...duelSchedule(laps) })),
  ];
  if (isReal) return followed;
  const schedules = { zab: zabMutantSchedule, paxos: paxosMutantSchedule };
  const refused = (['zab', 'paxos'] as const)
    .flatMap((model) => Object.keys(counterexamples[model]).map((mutant) => ({ model, mutant })))
    .map(({ model, mutant }, index) =>
      listed(idOf('mutant', index), () => ({
        model,
        mutant,
        title: `the counterexample of the mutant “${mutant}”`,
        ...schedules[model](mutant),
      })),
    );
  return [...followed, ...refused];
}

const STARTS = [undefined, 'oneBehind', 'canBeCutBack', 'onlySnapshots', 'deposedLeader'];
const FAULTS_PER_MILLE = [40, 120, 400];

/** The lists have lengths without a common divisor, so that all their combinations take turns. */
function randomWalk(seed: string, index: number): Behaviour {
  const start = STARTS[index % STARTS.length];
  const budgets = { txns: 7, epochs: 7, crashes: 4, timeouts: 5, partitions: 2 };
  const setting: ScheduleScope = {
    scope: { servers: 3 + (index % 2), ...budgets, window: 2 },
    ...(start !== undefined && { start }),
    holdsDisks: index % 7 !== 6,
  };
  const faultPerMille = FAULTS_PER_MILLE[index % FAULTS_PER_MILLE.length] as number;
  const steps = walked(setting, { seed, faultPerMille }, STEPS_MAX);
  return { model: 'zab', title: 'a random walk of ZAB', ...setting, steps: withoutStates(steps) };
}

interface Aim extends ScheduleScope {
  readonly title: string;
  /** True for the fault that the walk must have. */
  isFault(step: Step<State>): boolean;
}

const isEstablished = ({ servers }: State, i: unknown): boolean =>
  servers[i as Sid].role === 'leading' && servers[i as Sid].phase === 'broadcast';
const small = { servers: 3, txns: 4, epochs: 4, crashes: 0, window: 2 };

const aims: readonly Aim[] = [
  {
    title: 'a crash of the leader in ZAB',
    scope: { ...small, crashes: 1 },
    isFault: ({ action, params, before }) => action === 'Crash' && isEstablished(before, params.i),
  },
  {
    title: 'a partition that deposes the leader in ZAB',
    scope: { ...small, partitions: 2 },
    isFault: ({ action, before, after }) =>
      action === 'Partitioned' &&
      sidsOf(before).some((i) => isEstablished(before, i) && !isEstablished(after, i)),
  },
  {
    title: 'a timeout of the leader of four servers in ZAB',
    scope: { ...small, servers: 4, timeouts: 1 },
    isFault: ({ action, params, before }) =>
      action === 'RoleEnded' && isEstablished(before, params.i),
  },
];

/** The first walk in which the fault follows a proposal, and a later epoch commits a new transaction. It ends with that commit. */
function aimedWalk(seed: string, index: number): Behaviour {
  const { isFault, ...setting } = aims[index % aims.length] as Aim;
  for (let attempt = 0; ; attempt++) {
    const options = { seed: `${seed}/${attempt}`, faultPerMille: 300, calmUntil: 'ProposalSent' };
    const steps = walked(setting, options, REAL_STEPS_MAX);
    const written = steps.find(isFault)?.before.used.txns ?? 0;
    const end = steps.findIndex(({ after }) =>
      after.delivered.some(({ value }) => value >= written),
    );
    if (written > 0 && end >= 0)
      return { model: 'zab', ...setting, steps: withoutStates(steps.slice(0, end + 1)) };
  }
}

function walked(
  setting: ScheduleScope,
  options: Parameters<typeof walk>[2],
  max: number,
): Step<State>[] {
  const spec = specOf(setting);
  const steps: Step<State>[] = [];
  for (const step of walk(spec, startOf(spec), options)) if (steps.push(step) === max) break;
  return steps;
}

const withoutStates = (steps: readonly Step<State>[]): Behaviour['steps'] =>
  steps.map(({ action, params }) => ({ action, params }));
