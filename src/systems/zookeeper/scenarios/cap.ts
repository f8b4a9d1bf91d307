/**
 * Behaviours of the CAP model as scenarios. The model's two replicas are the sides of a partition, and each of its
 * requests has a client that reaches only one side. Of an odd ensemble the larger side answers. Of an even one neither does.
 */

import { CONSISTENT, ONE_SIDED, type Replica } from '../../../../spec/models/cap-register.ts';
import { type CapStep, capBehaviour } from '../../../../spec/schedule/cap.ts';
import { prngStream } from '../../../base/prng.ts';
import { formatTime, serversOf } from '../../../checker/report.ts';
import { cutBetween } from '../../../harness/generate/script.ts';
import type { ComparedStep } from '../../../harness/plan/behaviour.ts';
import type { ClusterSpec, PlanClient } from '../../../harness/plan/plan.ts';
import { nodeIdsOf } from '../../../harness/tolerance/pattern.ts';
import type { FinishedRun } from '../../../jobs/engine/run-context.ts';
import { ensembleOf } from '../nodes/cluster.ts';
import { type Draw, idOf, type JobScenario, seedOf } from './job-scenario.ts';

type Sides = Readonly<Record<Replica, readonly number[]>>;

const STEP_MS = 500;
/** A client gives up a request that the model refuses after this time, so that it ends before the heal. */
const REFUSED_MS = 1000;
/** The time for an election, after the servers have noticed the cut. */
const ELECTION_MS = 3000;
/** The first request after a fault may only find that its session has expired. */
const ATTEMPTS = 2;

export function capScenario(draw: Draw, nodes: number): JobScenario {
  const id = idOf('cap', nodes);
  const prng = prngStream(seedOf(draw, id), 'cap');
  const steps = capBehaviour(nodes % 2 === 0 ? CONSISTENT : ONE_SIDED, prng);
  // The largest sid usually leads, so the smaller side begins with the leader.
  const larger = Math.ceil(nodes / 2);
  const sides = { a: nodeIdsOf(nodes).slice(0, larger), b: nodeIdsOf(nodes).slice(larger) };
  const requests = steps.flatMap((step, index) =>
    'at' in step ? [{ step, index, node: prng.pick(sides[step.at]) }] : [],
  );
  return {
    id,
    name: 'CAP model',
    why: 'Each side of a cut answers or refuses its requests as a consistent policy of the model does.',
    workloads: ['register'],
    nodes: [nodes],
    concurrency: nodes,
    timeLimitMs: ({ cluster }) => Math.max(...timesOf(steps, cluster)) + STEP_MS,
    final: { missing: undefined, crashes: undefined },
    skipsTuning: true,
    script({ cluster }) {
      const [atMs = 0, healMs = 0] = timesOf(steps, cluster).filter(
        (_, index) => !requests.some((request) => request.index === index),
      );
      return [{ ...cutBetween([sides.a, sides.b]), atMs, forMs: healMs - atMs }];
    },
    operations({ clients, workloadParams }, { cluster }) {
      const times = timesOf(steps, cluster);
      const keys = Number(workloadParams.keys);
      const asking = requests.map(({ step: { action, isAnswered }, index, node }): PlanClient => {
        const ops = Array.from({ length: isAnswered ? ATTEMPTS : 1 }, (_, attempt) => ({
          id: `step${index}-${attempt}`,
          at: times[index] as number,
          f: action,
          key: `r${keys}`,
          ...(action === 'write' && { value: `step${index}-${attempt}` }),
          ...(!isAnswered && { limitMs: REFUSED_MS }),
        }));
        return { id: nodes + index, node, ops };
      });
      return {
        workloadParams: { keys: keys + 1, clients: nodes + steps.length },
        // Each server also has a client that works all the time.
        clients: [...clients.map((client) => ({ ...client, node: client.id + 1 })), ...asking],
      };
    },
    model: {
      name: 'CAP',
      compare: (run) => steps.map((step, index) => compare(step, nodes + index, sides, run)),
    },
  };
}

/** During the cut, an answer and the heal wait until the servers have had time to react. */
function timesOf(steps: readonly CapStep[], cluster: ClusterSpec): number[] {
  const { syncLimit, tickTimeMs } = ensembleOf(cluster);
  const settleMs = (syncLimit + 1) * tickTimeMs + ELECTION_MS;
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
  const [record] = result.faults;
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
