/** The faults of a used ZooKeeper, through the nemesis, against one client on a simulated network. */
import { expect, test } from 'vitest';
import { zookeeper } from '../../src/api/services.ts';
import { RandomStreams } from '../../src/base/prng.ts';
import { now, perform } from '../../src/base/task.ts';
import { zk } from '../../src/client/core/zk.ts';
import { HistoryRecorder } from '../../src/harness/history/history.ts';
import { UsedServices } from '../../src/harness/interfaces/used-services.ts';
import type { World } from '../../src/harness/interfaces/world.ts';
import { Nemesis } from '../../src/harness/nemesis/nemesis.ts';
import type { Plan } from '../../src/harness/plan/plan.ts';
import { ClientHost } from '../../src/harness/world/simulation/client-host.ts';
import { EventQueue } from '../../src/harness/world/simulation/event-queue.ts';
import { Network } from '../../src/harness/world/simulation/network.ts';
import { SimulatedServiceSite } from '../../src/harness/world/simulation/service-site.ts';
import { TraceHash } from '../../src/harness/world/simulation/trace-hash.ts';
import type { Endpoint } from '../../src/server/link/link-core.ts';
import type { Deployment } from '../../src/systems/zookeeper/service/deployment.ts';
import { zookeeper as system } from '../../src/systems/zookeeper/system.ts';
import { timed } from '../support/harness/fault-timing.ts';

const SESSION_MS = 10_000;
const seed = '5eed';
const cluster = { nodes: 2, tickTimeMs: 100 };

/** Only node 1 has a client. `isInert`: its link ignores cuts and delays. */
function strike(kind: string, node = 1, isInert = false) {
  const queue = new EventQueue();
  const streams = new RandomStreams(seed);
  const network = new Network({ queue, streams, latencyUs: [200, 3000], splitPerMille: 200 });
  const stage = { queue, network, streams, hash: new TraceHash(), epochMs: 0 };
  const runUntil = (isDone: () => boolean): void => {
    while (!isDone() && queue.nowUs < 100e6) queue.take(Infinity)?.();
  };
  const [service, used, starts] = [zookeeper(), new UsedServices(), [] as unknown[]];
  const group = () => ({ place: { kind: 'simulated', cores: new SimulatedServiceSite(stage) } });
  perform(used.start({ zk: service }, {}, [1, 2], group), (result) => starts.push(result));
  runUntil(() => starts.length > 0);
  expect(starts).toEqual([undefined]);

  const link = (used.get('zk') as Deployment).linkOf(1);
  const { ask } = link;
  if (isInert)
    Object.assign(link, { ask: ((_, done) => ask({ do: 'count' }, done)) as typeof ask });
  const { host, port } = link.addresses[0] as Endpoint;
  const machine = { name: 'app', address: '127.0.1.1', isPowered: true, listeners: new Map() };
  network.addMachine(machine);
  const client = new ClientHost({
    stage,
    machine,
    system,
    cluster,
    hostId: 1,
    spec: { id: 0, servers: [1], sessionTimeoutMs: SESSION_MS, label: 'app' },
    addressOf: () => host,
    clientPort: port,
    wallOffsetMs: () => 0,
    services: new Map(),
    serviceLatencyUs: [1, 1],
    onCrash: (error) => expect.fail(String(error)),
  });
  client.run(zk.sync('/'), () => {});

  const world = {
    services: used,
    machines: { kind: 'programs' },
    nowNs: () => queue.nowUs * 1000,
    schedule: (ms: number, action: () => void) => queue.after(Math.round(ms * 1000), action),
    on() {},
    probe: () => now({ counts: new Map() }),
  } as unknown as World;
  const params = { delayMs: 200, mode: 'leader' };
  const fault = {
    id: 'f1',
    kind,
    target: { nodes: [node] },
    params,
    ...timed(2000, 500),
  };
  const plan = {
    seed,
    cluster,
    knobs: {},
    final: { timeoutMs: 60_000 },
    clients: [],
    faults: [fault],
  } as unknown as Plan;
  const nemesis = new Nemesis({
    plan,
    world,
    recorder: new HistoryRecorder(world, 0),
    system: { nodes: { kind: 'program' }, observers: [], faults: service.faults('zk') },
    spawn: (task) => perform(task, () => {}),
  });
  nemesis.start(function* () {});
  runUntil(() => nemesis.records.length > 0 && nemesis.open.length === 0);
  runUntil(() => ['connected', 'lost'].includes(client.session().state));
  return { ...nemesis.records[0], state: client.session().state, hash: stage.hash.hex() };
}

test.each([
  ['zk-cut', 'no server answers', 'connected'],
  ['zk-delay', '400 ms longer', 'connected'],
  ['zk-expire', 'the servers ended session 0x', 'lost'],
  ['zk-lose-reply', 'lost the reply to ping', 'connected'],
  ['zk-lose-renewal', 'it created no node', 'lost'],
  ['zk-kill', 'refuses connections', 'connected'],
  ['zk-outage', 'server 1, 2, 3', 'connected'],
])('%s is verified and healed', (kind, evidence, state) => {
  expect(strike(kind)).toMatchObject({
    evidence: expect.stringContaining(evidence),
    verified: expect.any(Number),
    healVerified: expect.any(Number),
    state,
  });
});

test('no session ends before its timeout, and a second run is the same', () => {
  const { applied = 0, verified = 0, hash } = strike('zk-expire');
  expect((verified - applied) / 1e6).toBeGreaterThan(SESSION_MS);
  expect(strike('zk-expire').hash).toBe(hash);
});

test.each(['zk-cut', 'zk-expire', 'zk-lose-reply'])(
  '%s of an unused link does not count',
  (kind) => {
    const { isMissed, verified } = strike(kind, 2);
    expect([isMissed, verified]).toEqual([true, undefined]);
  },
);

test.each(['zk-cut', 'zk-delay'])('%s is not verified if the link does nothing', (kind) => {
  const { isMissed, verified, applied } = strike(kind, 1, true);
  expect([isMissed, verified, applied]).toEqual([undefined, undefined, expect.any(Number)]);
});
