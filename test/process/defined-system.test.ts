/**
 * A system that its owner describes with async functions. What is wrong with the description is never reported as a
 * violation, but as a mistake that says what to correct.
 */

import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  checkSetFull,
  mutexModel,
  registerModel,
  transactionCheck,
} from '../../src/api/checker.ts';
import type { Prng } from '../../src/base/prng.ts';
import { defineSystem } from '../../src/harness/define/define-system.ts';
import { defineWorkload } from '../../src/harness/define/define-workload.ts';
import { Refused } from '../../src/harness/define/refused.ts';
import type { Node, SystemDefinition } from '../../src/harness/define/system-definition.ts';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import type { RunResult } from '../../src/harness/interfaces/result.ts';
import type { Workload } from '../../src/harness/interfaces/workload.ts';
import type { Plan } from '../../src/harness/plan/plan.ts';
import { runPlan } from '../../src/harness/run/one-run.ts';
import { HarnessError } from '../../src/harness/support/harness-error.ts';
import { ProcessWorld } from '../../src/harness/world/process/process-world.ts';
import { decidedResult } from '../support/harness/decided.ts';
import { timed } from '../support/harness/fault-timing.ts';

const server = join(import.meta.dirname, '../../examples/key-value-store/kv-server.mjs');
type KvNode = Node<'http'>;
const addressOf = ({ host, ports }: KvNode): string => `${host}:${ports.http}`;

async function request(node: KvNode, path: string, init?: RequestInit): Promise<string> {
  const response = await fetch(`http://${addressOf(node)}/${path}`, init);
  if (!response.ok) throw new Error(`status ${response.status}`);
  return await response.text();
}

const kv: SystemDefinition<KvNode, 'http'> = {
  name: 'kv',
  ports: { http: 7000 },
  program: (self, [first = self]) => ({
    command: ['node', server, addressOf(self), addressOf(first)],
  }),
  role: async (node) => ((await request(node, '?role')) === 'leader' ? 'leader' : 'follower'),
  open: (node) => node,
};

const read = async (node: KvNode, { key }: { readonly key: string }): Promise<unknown> =>
  JSON.parse(await request(node, key));
const write = async (
  node: KvNode,
  { key, value }: { readonly key: string; readonly value: unknown },
): Promise<void> => {
  await request(node, key, { method: 'PUT', body: JSON.stringify(value) });
};

interface Changes {
  readonly read?: (node: KvNode, operation: { readonly key: string }) => unknown;
  readonly write?: typeof write | (() => unknown);
  readonly setup?: () => unknown;
  readonly progressMs?: number;
}

function registerOn(system: Partial<typeof kv> = {}, changes: Changes = {}): Workload {
  const { setup, progressMs } = changes;
  return defineWorkload(defineSystem({ ...kv, ...system }), {
    name: 'register',
    draw: (random: Prng, id: number) =>
      random.chance(700) ? { f: 'read', key: 'x' } : { f: 'write', key: 'x', value: id },
    operations: { read: changes.read ?? read, write: changes.write ?? write },
    check: registerModel(),
    ...(setup === undefined ? {} : { setup }),
    ...(progressMs === undefined ? {} : { progressMs }),
  });
}

/** For nodes that will serve, on a busy host. */
const PATIENCE_MS = 20_000;
/** For what is never ready. */
const impatient = { final: { settleMs: 0, timeoutMs: 2500 } };

function run(workload: Workload, changes: Partial<Plan> = {}): Promise<RunResult> {
  const size = { nodes: 2, concurrency: 3, timeLimitMs: 1500 };
  const drawn = generatePlan({ seed: '5eed', workload, nemesis: [], world: 'process', ...size });
  const knobs = { ...drawn.knobs, operationTimeoutMs: 300 };
  const final = { settleMs: 0, timeoutMs: PATIENCE_MS };
  const plan = { ...drawn, knobs, final, ...changes };
  const world = new ProcessWorld({ system: workload.system, cluster: plan.cluster, seed: 'a' });
  const settings = { now: () => Date.now(), commit: null };
  return new Promise((done) => {
    runPlan(plan, world, workload, settings, ({ result }) => done(result));
  });
}

const UNCHECKED_LEADERS = expect.stringMatching(/^two leaders at the same time were not checked/);

test('passes, and its operations are recorded with the node that answered', async () => {
  const result = await decidedResult(() => run(registerOn()));
  expect(result.reasons).toEqual([UNCHECKED_LEADERS]);
  expect(result.verdict).toBe('pass');
  expect(result.notInjected['partition-one']).toContain('network namespaces');
  expect(result.notInjected['clock-bump']).toContain('`clock`');
});

test('reports that it waits while a server does not serve', async () => {
  const role = async (): Promise<undefined> => {};
  const workload = registerOn({ role });
  const plan = generatePlan({
    ...{ seed: '5eed', workload, nemesis: [], world: 'process' as const },
    ...{ nodes: 1, concurrency: 1, timeLimitMs: 100 },
  });
  const world = new ProcessWorld({ system: workload.system, cluster: plan.cluster, seed: 'a' });
  const settings = { now: () => Date.now(), commit: null };
  const changed = { ...plan, ...impatient };
  await new Promise<void>((done) => {
    const status = runPlan(changed, world, workload, settings, () => done());
    expect(status().waitingFor).toBe('all servers to serve');
  });
});

/** Nodes of two processes each, which do nothing: the clients share an object of this process. */
const idle = { name: 'idle', ports: { none: 7000 }, role: async () => 'equal' as const };
const command = ['sh', '-c', 'sleep 1000 & exec sleep 1000'];

interface LockClient {
  isHolding: boolean;
}

/** A lock that every client gets at once if it is `broken`. */
function lockWorkload(isBroken: boolean): Workload {
  let holder: LockClient | undefined;
  const system = defineSystem({
    ...idle,
    program: () => ({ command }),
    open: (): LockClient => ({ isHolding: false }),
  });
  return defineWorkload(system, {
    name: 'lock',
    draw: (random) => ({ f: random.pick(['acquire', 'release']) }),
    operations: {
      acquire: async (client) => {
        if (client.isHolding || (holder !== undefined && !isBroken)) throw new Refused('held');
        holder = client;
        client.isHolding = true;
      },
      release: async (client) => {
        if (!client.isHolding) throw new Refused('not held');
        client.isHolding = false;
        holder = undefined;
      },
    },
    check: mutexModel(),
  });
}

type Micro = readonly [f: 'append' | 'r', key: string, value: unknown];

/** Transactions that read all lists first and write them later lose updates if they are `broken`. */
function transactionWorkload(isBroken: boolean): Workload {
  const lists = new Map<string, readonly unknown[]>();
  const system = defineSystem({ ...idle, program: () => ({ command }), open: () => lists });
  return defineWorkload(system, {
    name: 'transactions',
    draw: (random, id) => {
      const key = random.pick(['x', 'y']);
      const value: readonly Micro[] = [
        ['r', key, null],
        ['append', key, id],
      ];
      return { f: 'txn', value };
    },
    operations: {
      txn: async (store, { value }) => {
        const seen = new Map(store);
        if (isBroken) await new Promise((wake) => setTimeout(wake, 5));
        return value.map(([f, key, element]) => {
          const list = seen.get(key) ?? [];
          if (f === 'r') return [f, key, list];
          store.set(key, [...list, element]);
          return [f, key, element];
        });
      },
    },
    check: transactionCheck({ kind: 'list-append', level: 'serializable' }),
  });
}

describe.each([
  [
    'a lock',
    lockWorkload,
    /^Not linearizable: processes \d+ and \d+ held the lock at the same time/,
  ],
  ['transactions', transactionWorkload, /^(Isolation broken|Acknowledged write lost): /],
] as const)('%s', (_, workloadOf, sentence) => {
  test('passes, also when nodes of several processes are killed', async () => {
    const faults: Plan['faults'] = ['kill', 'pause'].map((kind, index) => ({
      ...{ id: `f${index}`, kind, target: { nodes: [1] }, params: {} },
      ...timed(300 + 500 * index, 200),
    }));
    const result = await decidedResult(() => run(workloadOf(false), { faults }));
    expect(result.reasons).toEqual([UNCHECKED_LEADERS]);
    expect(result.verdict).toBe('pass');
  });

  test('is found to be broken', async () => {
    const result = await decidedResult(() => run(workloadOf(true)));
    expect(result.sentence).toMatch(sentence);
    expect(result.verdict).toBe('violation');
  });
});

describe('a mistake is a harness error that names it:', () => {
  const cases: Readonly<Record<string, readonly [Workload, RegExp, Partial<Plan>?]>> = {
    'a program that is not installed': [
      registerOn({ program: () => ({ command: ['no-such-program'] }) }),
      /the program no-such-program is not installed/,
    ],
    'a program that ends at once': [
      registerOn({
        program: () => ({ command: ['sh', '-c', 'echo starting; echo bad flag >&2; exit 3'] }),
      }),
      /server \d exited during startup: exit code 3[\s\S]*bad flag/,
    ],
    'a port on which no server listens': [
      registerOn({
        role: async ({ host }) => ((await fetch(`http://${host}:9`)) ? 'equal' : undefined),
      }),
      /the nodes did not serve within 2500 ms after their start: server 1 not-serving \(.+\), server 2 not-serving/,
      impatient,
    ],
    'a role that is never reported': [
      registerOn({ role: () => new Promise(() => {}) }),
      /1 not-serving \(no response within 2000 ms\)/,
      impatient,
    ],
    'a role that does not exist': [
      registerOn({ role: async () => 'master' as 'leader' }),
      /role\(\) returned "master", which is not one of leader, follower, equal/,
      impatient,
    ],
    'nodes that never agree': [
      registerOn({ isReady: async () => false }),
      /isReady\(\) is still false/,
      impatient,
    ],
    'a client that cannot connect': [
      registerOn({
        open: () => {
          throw new Error('wrong password');
        },
      }),
      /the setup failed 5 times, last with: .*could not connect: wrong password/,
    ],
    'a client that throws a TypeError': [
      registerOn(
        {},
        { write: (...[node]: readonly KvNode[]) => (node as unknown as { put(): void }).put() },
      ),
      /^the operation write failed: TypeError: .*put is not a function/,
    ],
    'a workload in which no operation succeeds': [
      registerOn(
        {},
        {
          read: () => Promise.reject(new Error('E1')),
          write: () => Promise.reject(new Error('E2')),
        },
      ),
      /none of [\d,]+ operations succeeded, so that nothing was tested: \d+ × read: E1/,
    ],
    'servers that end before any operation succeeds': [
      registerOn(
        {
          role: async () => 'equal',
          program: () => ({ command: ['sh', '-c', 'sleep 1; echo out of memory; exit 7'] }),
        },
        {
          read: () => Promise.reject(new Error('E1')),
          write: () => Promise.reject(new Error('E2')),
        },
      ),
      /^server \d exited by itself with code 7 at .*out of memory/,
      impatient,
    ],
    'a promise that is never settled': [
      registerOn({}, { write: () => new Promise(() => {}), progressMs: 5000 }),
      /none of the \d+ promises of write was settled in time/,
    ],
    'a setup that is never settled': [
      registerOn({}, { setup: () => new Promise(() => {}) }),
      /the setup failed 1 times, last with: a timeout/,
      impatient,
    ],
    'texts that are returned for numbers': [
      registerOn({}, { read: async (node, operation) => String(await read(node, operation)) }),
      /read returns the text "\d+" where the number \d+ was written/,
    ],
    'an answer that JSON does not show': [
      registerOn({}, { read: async () => new Date('never') }),
      /every result of read is Invalid Date/,
    ],
    'operations that the model does not know': [
      defineWorkload(defineSystem(kv), {
        name: 'register',
        draw: () => ({ f: 'get', key: 'x' }),
        operations: { get: read },
        check: registerModel(),
      }),
      /the register model has no operation get; it has read, write/,
    ],
  };

  test.each(Object.keys(cases))('%s', async (name) => {
    const [workload, sentence, changes] = cases[name] as (typeof cases)[string];
    const { verdict, reasons } = await decidedResult(() => run(workload, changes));
    expect(reasons.join('\n')).toMatch(sentence);
    expect(verdict).toBe('harness-error');
  });
});

describe('a plan is refused', () => {
  const plan = (draw: Parameters<typeof defineWorkload>[1]['draw']) => () =>
    generatePlan({
      seed: '5eed',
      nemesis: [],
      nodes: 1,
      concurrency: 1,
      timeLimitMs: 100,
      world: 'process',
      workload: defineWorkload(defineSystem(kv), {
        name: 'set',
        draw,
        operations: { add: write as () => unknown },
        check: checkSetFull,
      }),
    });

  test('where draw names an operation that does not exist', () => {
    const refused = plan(() => ({ f: 'append' }));
    expect(refused).toThrow(HarnessError);
    expect(refused).toThrow('names the operation "append", which does not exist');
  });

  test.each([
    ['Math.random', () => Math.random()],
    ['the clock', () => Date.now()],
  ])('where draw uses %s', (_, value) => {
    expect(plan(() => ({ f: 'add', value: value() }))).toThrow('returns different operations');
  });
});
