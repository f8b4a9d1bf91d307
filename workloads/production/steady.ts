/**
 * Much traffic on connections that must last. `steadyScenario` lists the operations. Each has the value `{requests, depth}`, and sends
 * so many requests of about 1 kB, `depth` at a time. A client reads one node. It writes and watches another, whose path is that long.
 */
import { HIGH_WATER_BYTES } from '../../src/client/core/session-machine.ts';
import { toBytes, zk } from '../../src/client/core/zk.ts';
import type { Goal } from '../../src/harness/interfaces/result.ts';
import { onEveryNode, type Workload } from '../../src/harness/interfaces/workload.ts';
import { defaultConfig } from '../../src/server/core/context/config.ts';
import { defaultThresholds } from '../../src/server/core/context/thresholds.ts';
import type { Evidence } from '../../src/systems/zookeeper/facts/evidence.ts';
import type { Load } from '../../src/systems/zookeeper/scenarios/production-writes.ts';
import { zookeeper } from '../../src/systems/zookeeper/system.ts';
import { ensureNode, numberParam } from '../shared/operations.ts';
import { send } from './workload.ts';

const BYTES = 1000;
const TIMES = 3;
const READ_NODE = '/steady';
const ownNode = (client: number): string => `${READ_NODE}/${client}`.padEnd(BYTES, '.');

const { clientCreditBytes, peerCreditBytes, groupBytes, appliedChanges } = defaultThresholds;

/** Each default limit, with the operation that passes it, and the requests that this takes. */
const limits: readonly (readonly [name: string, f: string, requests: number])[] = [
  ['clientCreditBytes with small answers', 'reads', clientCreditBytes / BYTES],
  ['clientCreditBytes with watch events', 'writes', clientCreditBytes / BYTES],
  ['its own highWaterBytes', 'writes', HIGH_WATER_BYTES / BYTES],
  ['peerCreditBytes', 'writes', peerCreditBytes / BYTES],
  ['groupBytes', 'writes', groupBytes / BYTES],
  ['appliedChanges', 'writes', appliedChanges],
  ['globalOutstandingLimit', 'writes', defaultConfig.throttling.outstandingLimit],
  ['the window of commitLogCount', 'writes', 2 * defaultConfig.commitLogCount],
];

function goalsOf({ plan, history, setups = [] }: Evidence): Goal[] {
  const goal = (name: string, counts: readonly number[]): Goal => {
    const least = Math.floor(Math.min(...counts));
    return { name: `${name} ${TIMES} times`, isOwed: true, count: least < TIMES ? 0 : least };
  };
  const busy = plan.clients.filter(({ ops }) => ops.length > 0);
  const answered = (id: number, kind: string): number =>
    history
      .filter(({ type, client, f }) => type === 'ok' && client === id && f === kind)
      .reduce((sum, { value }) => sum + (value as Load).requests, 0);
  const passed = limits.map(([name, f, requests]) =>
    goal(
      `each busy client passed ${name}`,
      busy.map(({ id }) => answered(id, f) / requests),
    ),
  );
  // Each server begins with one log. A simulation has no `setups`.
  const rolled = setups.map(({ stored }) => stored.filter(({ kind }) => kind === 'log').length - 1);
  return rolled.length === 0 ? passed : [...passed, goal('each server passed snapCount', rolled)];
}

export const steady: Workload = {
  name: 'steady',
  title: 'Much traffic in small frames and in bursts, on connections that must last',
  system: zookeeper,
  plan: ({ nodes }) => ({ clients: [], workloadParams: { nodes } }),
  *setup(params) {
    yield* ensureNode(READ_NODE, 'value '.repeat(BYTES).slice(0, BYTES));
    for (let id = 0; id < numberParam(params, 'nodes'); id++) yield* ensureNode(ownNode(id));
  },
  *operation({ id, f, value }, { client, memory }) {
    // The first loss decides the run, and each further one would take most of a session timeout.
    if (memory.has('error')) return { type: 'fail', error: 'Skipped' };
    const { requests, depth } = value as Load;
    const path = ownNode(client);
    if (f === 'writes') yield* zk.addWatch(path, 'persistent');
    for (let sent = 0; sent < requests; sent += depth) {
      const result = yield* send(
        Array.from({ length: depth }, (_, index) =>
          f === 'writes'
            ? { op: 'setData', path, data: toBytes(`${id} ${sent + index}`), version: -1 }
            : { op: 'getData', path: READ_NODE, watch: false },
        ),
      );
      if (result.type === 'ok') continue;
      memory.set('error', result.error);
      return result;
    }
    return { type: 'ok' };
  },
  final: onEveryNode(() => []),
  goals: [{ kind: 'derived', goalsIn: (evidence) => goalsOf(evidence as Evidence) }],
  checkers: [],
};
