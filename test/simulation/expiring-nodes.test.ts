/** Simulated ensembles delete containers and nodes with a TTL when they are due, and never earlier. */
import { expect, test } from 'vitest';
import { zk } from '../../src/api/client.ts';
import type { Checker } from '../../src/checker/checker.ts';
import { Findings } from '../../src/checker/report.ts';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import { onEveryNode, type Workload } from '../../src/harness/interfaces/workload.ts';
import { mustSucceed } from '../../src/harness/interfaces/workload-goals.ts';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import type { Evidence } from '../../src/systems/zookeeper/facts/evidence.ts';
import { zookeeper } from '../../src/systems/zookeeper/system.ts';
import { formatHex } from '../../src/wire/zxid.ts';
import {
  ensureNode,
  finalReads,
  operationsOf,
  planClients,
} from '../../workloads/shared/operations.ts';

const TTL_MS = 1500;
const CHECK_MS = 1000;

/** Compares the times at which the leaders decided the last write and the deletion of each node. */
const dueDates: Checker<Evidence> = {
  name: 'due-dates',
  promise: 'a server deletes a node with a TTL only when it was not written for that long',
  layer: 'contract',
  check({ events, disks }) {
    const findings = new Findings();
    const decided = new Map<string, number>();
    for (const sequence of events.values()) {
      for (const { act, args, wallMs } of sequence) {
        if (act === 'ProposalSent') decided.set(args.zxid, wallMs);
      }
    }
    const written = new Map<string, number>();
    const [disk] = [...disks.values()].sort((a, b) => b.log.length - a.log.length);
    for (const { zxid, op, paths } of disk?.log ?? []) {
      const [path = ''] = paths;
      const wallMs = decided.get(`0x${zxid.toString(16)}`);
      if (wallMs === undefined || !path.startsWith('/x/t')) continue;
      if (op !== 'deleteContainer') written.set(path, wallMs);
      else {
        findings.looked++;
        const ageMs = wallMs - (written.get(path) ?? 0);
        if (ageMs <= TTL_MS) {
          const message = `${path} was deleted ${ageMs} ms after its last write`;
          findings.add({ kind: 'deleted-early', message, entries: [] });
        }
      }
    }
    return [findings.result('due-dates', 'deletions', 'All were due')];
  },
};

const gone: Checker<Evidence> = {
  name: 'gone',
  promise: 'nodes that are due are deleted',
  layer: 'contract',
  check({ history }) {
    const findings = new Findings();
    // A container that has a child, or never had one, is not due.
    const unfinished = new Set(
      history
        .filter(({ f, type }) => f === 'container' && type === 'info')
        .map(({ op }) => `c-${op}`),
    );
    for (const { type, f, value, index } of history) {
      if (f !== 'final-children' || type !== 'ok') continue;
      findings.looked++;
      const all = (value as { readonly children: readonly string[] }).children;
      const children = all.filter((name) => !unfinished.has(name));
      if (children.length === 0) continue;
      findings.add({ kind: 'stays', message: `${children.join()} stay`, entries: [index] });
    }
    return [findings.result('gone', 'final reads', 'Nothing stays')];
  },
};

const expiring: Workload = {
  name: 'expiring',
  title: 'Containers and nodes with a TTL',
  system: zookeeper,
  plan: (params) => ({
    clients: planClients(params, { paceMs: 150, gapMs: 100 }, ({ push, more, prng }) => {
      while (more()) {
        const f = prng.pick(['ttl', 'refresh', 'container', 'look', 'setData']);
        push(f === 'setData' ? { f, key: '/kept' } : { f });
      }
    }),
    workloadParams: {},
  }),
  *setup() {
    yield* ensureNode('/x');
    yield* ensureNode('/kept');
  },
  operation: operationsOf('expiring', {
    *ttl({ id }) {
      yield* zk.create(`/x/t-${id}`, id, { ttlMs: TTL_MS });
      return { type: 'ok' };
    },
    /** Writes to whatever is still there. */
    *refresh({ id }) {
      const { children } = yield* zk.getChildren('/x');
      for (const name of children.filter((one) => one.startsWith('t-')).slice(0, 3)) {
        yield* zk.setData(`/x/${name}`, id);
      }
      return { type: 'ok' };
    },
    *container({ id }) {
      yield* zk.create(`/x/c-${id}`, null, { mode: 'container' });
      yield* zk.create(`/x/c-${id}/child`, id);
      yield* zk.delete(`/x/c-${id}/child`);
      return { type: 'ok' };
    },
    /** Its place in the logs can be checked. */
    *setData({ id }) {
      const { stat } = yield* zk.setData('/kept', id);
      return { type: 'ok', value: id, zxid: formatHex(stat.mzxid) };
    },
    *look() {
      for (const name of (yield* zk.getChildren('/x')).children) yield* zk.exists(`/x/${name}`);
      return { type: 'ok' };
    },
  }),
  final: onEveryNode(() => finalReads(['/x'], 'final-children'), 20_000),
  goals: [mustSucceed('ttl', 'container')],
  checkers: [dueDates, gone],
};

test.each([
  ['none', '5eed'],
  ['kill', '5eed'],
  ['partition-one', 'a1'],
])('under %s', (nemesis, seed) => {
  const plan = generatePlan({
    ...{ seed, workload: expiring, nemesis: [nemesis], nodes: 3, concurrency: 3 },
    ...{ timeLimitMs: 8000, world: 'simulation' },
  });
  const { result } = runSimulated(
    { ...plan, cluster: { ...plan.cluster, containerCheckMs: CHECK_MS } },
    expiring,
    { now: () => Date.now(), commit: null },
  );
  expect([result.verdict, ...result.reasons].join('\n')).toBe('pass');
  expect(result.checks.find(({ checker }) => checker === 'due-dates')?.looked).toBeGreaterThan(3);
});
