/**
 * Behaviours of the CAP model as ordinary plans. The model's two replicas are the sides of a partition, and each of its
 * requests has a client that reaches only one side. Of an odd ensemble the larger side answers. Of an even one neither does.
 */

import { CONSISTENT, ONE_SIDED, type Replica } from '../../../../spec/models/cap-register.ts';
import { type CapStep, capBehaviour } from '../../../../spec/schedule/cap.ts';
import { prngStream } from '../../../base/prng.ts';
import { formatTime, serversOf } from '../../../checker/report.ts';
import { generatePlan, type Workload } from '../../../harness/index.ts';
import type { ComparedStep } from '../../../harness/judge/job-result.ts';
import type { PlanClient, PlanFault } from '../../../harness/plan/plan.ts';
import type { FinishedRun } from '../../../harness/runner/context.ts';
import { sidsOf } from '../../../harness/tolerance/pattern.ts';
import { ensembleOf } from '../nodes/cluster.ts';
import { type Draw, type ListedRun, seedOf } from './listed-run.ts';

type Sides = Readonly<Record<Replica, readonly number[]>>;

const STEP_MS = 500;
/** A client gives up a request that the model refuses after this time, so that it ends before the heal. */
const REFUSED_MS = 1000;
/** The time for an election, after the servers have noticed the cut. */
const ELECTION_MS = 3000;
/** The first request after a fault may only find that its session has expired. */
const ATTEMPTS = 2;
const FAULT_ID = 'cut';

export function capRun(draw: Draw, nodes: number): ListedRun {
  const seed = seedOf(draw.seed, 'cap', nodes);
  const prng = prngStream(seed, 'cap');
  const steps = capBehaviour(nodes % 2 === 0 ? CONSISTENT : ONE_SIDED, prng);
  // The largest sid usually leads, so the smaller side begins with the leader.
  const larger = Math.ceil(nodes / 2);
  const sides = { a: sidsOf(nodes).slice(0, larger), b: sidsOf(nodes).slice(larger) };
  const workload = draw.workloads.get('register') as Workload;
  const common = { ...draw, seed, workload, nodes, concurrency: nodes, nemesis: [] };
  const { syncLimit, tickTimeMs } = ensembleOf(generatePlan({ ...common, timeLimitMs: 1 }).cluster);
  const times = timesOf(steps, (syncLimit + 1) * tickTimeMs + ELECTION_MS);
  const timeOf = (action: CapStep['action']): number =>
    times[steps.findIndex((step) => step.action === action)] as number;
  const plan = generatePlan({ ...common, timeLimitMs: Math.max(...times) + STEP_MS });
  const keys = Number(plan.workloadParams.keys);
  const asking = steps.flatMap((step, index): PlanClient[] => {
    if (!('at' in step)) return [];
    const ops = Array.from({ length: step.isAnswered ? ATTEMPTS : 1 }, (_, attempt) => {
      const id = `step${index}-${attempt}`;
      const value = step.action === 'write' ? { value: id } : {};
      const limit = step.isAnswered ? {} : { limitMs: REFUSED_MS };
      return {
        id,
        at: times[index] as number,
        f: step.action,
        key: `r${keys}`,
        ...value,
        ...limit,
      };
    });
    return [{ id: nodes + index, node: prng.pick(sides[step.at]), ops }];
  });
  const cut: PlanFault = {
    id: FAULT_ID,
    at: timeOf('cut'),
    kind: 'partition-datacenters',
    target: { pick: 'all' },
    params: { groups: `${sides.a.join(' ')}|${sides.b.join(' ')}`, periodMs: 0 },
    heal: { after: timeOf('heal') - timeOf('cut') },
  };
  const { settleMs, timeoutMs } = plan.final;
  return {
    plan: {
      ...plan,
      workloadParams: { keys: keys + 1, clients: nodes + steps.length },
      // Each server also has a client that works all the time.
      clients: [...plan.clients.map(({ id, ops }) => ({ id, node: id + 1, ops })), ...asking],
      faults: [cut],
      final: { settleMs, timeoutMs },
    },
    model: {
      name: 'CAP',
      compare: (run) => steps.map((step, index) => compare(step, nodes + index, sides, run)),
    },
  };
}

/** During the cut, an answer and the heal wait until the servers have had `settleMs` to react. */
function timesOf(steps: readonly CapStep[], settleMs: number): number[] {
  let nowMs = 0;
  let settledMs = 0;
  return steps.map((step) => {
    nowMs += step.action === 'heal' ? REFUSED_MS + STEP_MS : STEP_MS;
    if (step.action === 'cut') settledMs = nowMs + settleMs;
    else if (!('at' in step) || step.isAnswered) nowMs = Math.max(nowMs, settledMs);
    return nowMs;
  });
}

function compare(
  step: CapStep,
  client: number,
  sides: Sides,
  { result, recording }: FinishedRun,
): ComparedStep {
  const record = result.faults.find(({ id }) => id === FAULT_ID);
  if (!('at' in step)) {
    const [time, done] =
      step.action === 'cut'
        ? [record?.verified, `a (${serversOf(sides.a)}) cut off from b (${serversOf(sides.b)})`]
        : [record?.healVerified, 'all links joined'];
    const servers =
      time === undefined ? 'not verified' : `${done}, verified at ${formatTime(time)}`;
    return { model: step.action, servers, isFollowed: time !== undefined, isInjected: true };
  }
  const model = `${step.action} at ${step.at}: ${step.isAnswered ? 'answered' : 'refused'}`;
  const ends = recording.history.filter(
    (entry) => entry.client === client && entry.type !== 'invoke',
  );
  const end = ends.find(({ type }) => type === 'ok') ?? ends.at(-1);
  if (end === undefined) return { model, servers: 'not asked', isFollowed: false };
  const isAnswered = end.type === 'ok';
  const answer = isAnswered ? 'answered at' : 'had not answered by';
  const { applied = Infinity, healRequested = Infinity } = record ?? {};
  const isOutside = step.isCut && !(applied <= end.time && end.time <= healRequested);
  return {
    model,
    servers: `server ${end.node} ${answer} ${formatTime(end.time)}${isOutside ? ', not during the cut' : ''}`,
    isFollowed: isAnswered === step.isAnswered && !isOutside,
  };
}
