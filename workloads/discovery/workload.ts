/**
 * Service discovery: providers register with a service registry, leave or die, and consumers look them up. Each client
 * belongs to one node, as in a site that has one. `src/checker/discovery/read.ts` lists the operations.
 */

import { NOT_REGISTERED, REGISTERED } from '../../src/checker/discovery/read.ts';
import { ZkError } from '../../src/client/core/program.ts';
import { register, withdraw } from '../../src/client/core/recipes/registration.ts';
import { zk } from '../../src/client/core/zk.ts';
import { type OpaqueSystem, systemIn } from '../../src/harness/define/opaque.ts';
import {
  type OperationContext,
  type OperationResult,
  onEveryNode,
  type Workload,
  type WorkloadParams,
} from '../../src/harness/interfaces/workload.ts';
import { mustSucceed } from '../../src/harness/interfaces/workload-goals.ts';
import type { Plan, PlanClient, PlanOperation } from '../../src/harness/plan/plan.ts';
import type { Program } from '../../src/program/program.ts';
import { zookeeper } from '../../src/systems/zookeeper/system.ts';
import { formatHex } from '../../src/wire/zxid.ts';
import { ensureNode, meanings } from '../shared/operations.ts';
import { discoveryCheckers, type RegistryPromises } from './checks.ts';

/** A service registry, as its clients use it. An address is `host:port`. */
export interface ServiceRegistry {
  /** For comparisons; default: the name of the system. */
  readonly title?: string;
  readonly system: OpaqueSystem;
  readonly promises: RegistryPromises;
  /** Parameters of a cluster with the timings that it has in production, where the usual ones are shorter. */
  readonly timings?: Readonly<Record<string, number>>;
  /** The timings in a plan, such as `ticks of 2 s`. */
  describeTimings?(plan: Plan): string;
  setup?(service: string): Program<void>;
  /**
   * The provider stays listed while this client lives. An object that is returned contains further facts for the history
   * entry.
   */
  register(service: string, address: string): Program<unknown>;
  /**
   * Succeeds only if the provider has been listed since it was registered. Registries without this operation cannot
   * promise that lists are current.
   */
  confirm?(service: string, address: string): Program<void>;
  leave(service: string, address: string): Program<void>;
  lookUp(service: string): Program<readonly string[]>;
}

const SERVICE = 'orders';
const MEMORY = 'address';

/** From its registration to its end, in milliseconds after the start of the operations. */
export interface Life {
  readonly fromMs: number;
  readonly untilMs: number;
  readonly end: 'leave' | 'die';
}

type Random = ReturnType<WorkloadParams['prng']>;

export interface Schedule {
  /** Milliseconds from one look-up of a consumer to the next, on average. */
  readonly lookUpMs: number;
  /** Milliseconds from one `stay` of a provider to the next. */
  readonly stayMs: number;
  /** The lives of one provider, counted from 0, under a new address each time. */
  lives(provider: number, random: Random): readonly Life[];
}

const STAY_MS = 300;

const usualSchedule = (timeLimitMs: number): Schedule => ({
  lookUpMs: 60,
  stayMs: STAY_MS,
  lives(_, random) {
    const lives: Life[] = [];
    for (let fromMs = random.int(0, STAY_MS); fromMs < timeLimitMs;) {
      const untilMs = fromMs + random.int(300, random.pick([2000, 2000, 12_000]));
      lives.push({ fromMs, untilMs, end: random.pick(['leave', 'die']) });
      fromMs = untilMs + random.int(0, STAY_MS);
    }
    return lives;
  },
});

/**
 * There is one consumer on each node, and the other clients are providers. Providers come and go at fixed times, so that
 * all systems get the same changes at the same times.
 */
export function discoveryClients(
  { concurrency, nodes, timeLimitMs, prng }: WorkloadParams,
  schedule = usualSchedule(timeLimitMs),
): readonly PlanClient[] {
  const consumers = Math.min(nodes, Math.ceil(concurrency / 2));
  return Array.from({ length: concurrency }, (_, id): PlanClient => {
    const random = prng(`workload/client/${id}`);
    const provider = id - consumers;
    return provider < 0
      ? { id, node: id + 1, ops: lookUps(id, random, timeLimitMs, schedule) }
      : { id, node: (provider % nodes) + 1, ops: changes(id, provider, random, schedule) };
  });
}

function lookUps(
  client: number,
  random: Random,
  timeLimitMs: number,
  { lookUpMs }: Schedule,
): readonly PlanOperation[] {
  return Array.from({ length: Math.ceil(timeLimitMs / lookUpMs) }, (_, index) => {
    const after = random.int(Math.round(lookUpMs / 2), Math.round(1.5 * lookUpMs));
    return { id: `c${client}-${index}`, after, f: 'look-up', key: SERVICE };
  });
}

function changes(
  client: number,
  provider: number,
  random: Random,
  { stayMs, lives }: Schedule,
): readonly PlanOperation[] {
  const ops: PlanOperation[] = [];
  for (const [life, { fromMs, untilMs, end }] of lives(provider, random).entries()) {
    const value = `10.0.${client}.${life + 1}:8080`;
    const push = (f: string, at: number): void => {
      ops.push({ id: `c${client}-${ops.length}`, at, f, key: SERVICE, value });
    };
    push('register', fromMs);
    for (let at = fromMs + stayMs; at < untilMs; at += stayMs) push('stay', at);
    push(end, untilMs);
  }
  return ops;
}

function addressOf({ value }: PlanOperation): string {
  return String(value);
}

function* enter(
  registry: ServiceRegistry,
  op: PlanOperation,
  { memory }: OperationContext,
): Program<OperationResult> {
  const address = addressOf(op);
  const facts = yield* registry.register(SERVICE, address);
  memory.set(MEMORY, address);
  return { type: 'ok', value: { address, is: 'registered' }, ...(facts as object | undefined) };
}

/** Registers again after a restart of the client. */
function* stay(
  registry: ServiceRegistry,
  op: PlanOperation,
  context: OperationContext,
): Program<OperationResult> {
  const address = addressOf(op);
  if (context.memory.get(MEMORY) !== address) return yield* enter(registry, op, context);
  if (registry.confirm === undefined) return { type: 'fail', error: REGISTERED };
  yield* registry.confirm(SERVICE, address);
  return { type: 'ok', value: { address, is: 'confirmed' } };
}

/** The client ends after it, also if the registry did not answer. */
function* leave(
  registry: ServiceRegistry,
  op: PlanOperation,
  { memory }: OperationContext,
): Program<OperationResult> {
  const address = addressOf(op);
  if (memory.get(MEMORY) !== address) return { type: 'fail', error: NOT_REGISTERED };
  yield* registry.leave(SERVICE, address);
  return { type: 'ok' };
}

/** Without an answer a look-up certainly had no effect. */
function* lookUp({ system, lookUp: ask }: ServiceRegistry): Program<OperationResult> {
  try {
    const list = yield* ask(SERVICE);
    return { type: 'ok', value: [...list].sort() };
  } catch (thrown) {
    const known = systemIn(system).client.errorOf(thrown);
    if (known === undefined) throw thrown;
    return { type: 'fail', error: known.code };
  }
}

export interface DiscoveryWorkload extends Workload {
  readonly registryTitle: string;
  readonly promises: RegistryPromises;
  readonly timings: Readonly<Record<string, number>>;
  describeTimings(plan: Plan): string;
}

/** Makes the workload of service discovery for any service registry. */
export function discoveryOn(registry: ServiceRegistry, name = 'discovery'): DiscoveryWorkload {
  const system = systemIn(registry.system);
  const { title = system.name, promises, timings = {} } = registry;
  return {
    name,
    registryTitle: title,
    promises,
    timings,
    describeTimings: (plan) => registry.describeTimings?.(plan) ?? 'its own timings',
    title: 'Providers register with a service registry, leave or die, and consumers look them up',
    system,
    plan: (params) => ({ clients: discoveryClients(params), workloadParams: {} }),
    *setup() {
      yield* registry.setup?.(SERVICE) ?? [];
    },
    *operation(op, context) {
      switch (op.f) {
        case 'register':
          return yield* enter(registry, op, context);
        case 'stay':
          return yield* stay(registry, op, context);
        case 'leave':
          return yield* leave(registry, op, context);
        case 'die':
          return { type: 'ok' };
        case 'look-up':
        case 'final-look-up':
          return yield* lookUp(registry);
        default:
          throw new Error(`the discovery workload has no operation "${op.f}"`);
      }
    },
    clients: {
      // A client that ended after a timeout would look like a provider that died.
      endsAfter: ({ f }) => f === 'leave' || f === 'die',
      meaningOf: meanings({ [REGISTERED]: 'idle', [NOT_REGISTERED]: 'idle' }),
    },
    final: onEveryNode(() => [{ id: 'final-look-up', f: 'final-look-up', key: SERVICE }]),
    goals: [mustSucceed('register', 'leave', 'die', 'look-up')],
    checkers: discoveryCheckers(promises),
  };
}

const DIR = '/discovery';

/** Each process of a provider has a node of its own, because the node of an earlier process may still be there. */
function* pathOf(
  service: string,
  address: string,
): Program<{ readonly dir: string; readonly name: string }> {
  const { sessionId } = yield* zk.session();
  return { dir: `${DIR}/${service}`, name: `${address} ${sessionId.toString(16)}` };
}

/** Providers are ephemeral nodes. A look-up reads them after a write, so that only a quorum can answer it. */
export const zookeeperRegistry: ServiceRegistry = {
  title: 'ZooKeeper',
  system: zookeeper,
  promises: { lists: 'current' },
  timings: { tickTimeMs: 2000 },
  describeTimings: ({ cluster, knobs }) =>
    `ticks of ${cluster.tickTimeMs / 1000} s, sessions of ${knobs.sessionTimeoutMs / 1000} s`,
  *setup(service) {
    yield* ensureNode(DIR);
    yield* ensureNode(`${DIR}/${service}`);
  },
  *register(service, address) {
    // A session that began on a server without a leader gets another id on the next server, and the name contains it.
    yield* zk.connected();
    if ((yield* zk.session()).isReadOnly === true) throw new ZkError('NotReadOnly', true);
    const { dir, name } = yield* pathOf(service, address);
    const { zxid } = yield* register(zk, dir, name);
    return { zxid: formatHex(zxid) };
  },
  *confirm(service, address) {
    const { dir, name } = yield* pathOf(service, address);
    yield* zk.setData(`${dir}/${name}`, null);
  },
  *leave(service, address) {
    const { dir, name } = yield* pathOf(service, address);
    yield* withdraw(zk, { path: `${dir}/${name}` });
  },
  *lookUp(service) {
    yield* zk.setData(DIR, null);
    const { children } = yield* zk.getChildren(`${DIR}/${service}`);
    return [...new Set(children.map((name) => name.split(' ')[0] as string))];
  },
};

/** Providers register in ZooKeeper, leave or die, and consumers look them up. */
export const discovery = discoveryOn(zookeeperRegistry);
