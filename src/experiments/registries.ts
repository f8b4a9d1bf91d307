/** Experiments on a service registry that always answers, after Netflix's Eureka (claims C4, B1). */
import { lookUp, register } from '../systems/registry/system.ts';
import type { Actor, Ensemble, Script } from './ensemble.ts';
import type { Experiment } from './experiment.ts';
import type { Observations } from './observations.ts';

const SERVICE = 'orders';
/** Netflix's timings are divided by it. A heartbeat comes every 5 s then. */
const SPEED = 6;
const [HEARTBEAT_MS, LEASE_MS, EVICTION_MS] = [30_000 / SPEED, 90_000 / SPEED, 60_000 / SPEED];
/** Long enough for one answer, also on a busy host. */
const ANSWER_MS = 2000;

/** The list of one server; undefined if it does not answer. */
function* listOf(registries: Ensemble, node: number): Script<readonly string[] | undefined> {
  const consumer = registries.client([node]);
  const answer = yield* consumer.attempt(lookUp(SERVICE), ANSWER_MS);
  consumer.drop();
  return answer.ok ? answer.value : undefined;
}

function* allList(
  registries: Ensemble,
  wanted: readonly string[],
  limitMs?: number,
): Script<boolean> {
  return yield* registries.until(function* (): Script<boolean> {
    for (const node of registries.nodes) {
      const list = yield* listOf(registries, node);
      if (list === undefined || [...list].sort().join() !== [...wanted].sort().join()) return false;
    }
    return true;
  }, limitMs);
}

interface Provider {
  readonly address: string;
  readonly client: Actor;
}

function* enter(registries: Ensemble, count: number): Script<readonly Provider[]> {
  const providers: Provider[] = [];
  for (let index = 0; index < count; index++) {
    const node = registries.nodes[index % registries.nodes.length] as number;
    const provider = { address: `10.0.0.${index + 1}:80`, client: registries.client([node]) };
    yield* provider.client.ask(register(SERVICE, provider.address));
    providers.push(provider);
  }
  const all = providers.map(({ address }) => address);
  yield* registries.must('every server lists all providers', () => allList(registries, all, 0));
  return providers;
}

const ATTEMPTS = 5;

/** All servers but one are killed. A provider dies with them, and a new one comes. */
function* lastServer(registries: Ensemble, see: Observations): Script<void> {
  const [first = 1, ...others] = registries.nodes;
  const last = others.at(-1) ?? first;
  const dying = registries.nodes.filter((node) => node !== last);
  const [dead, ...living] = yield* enter(registries, registries.nodes.length);
  if (dead === undefined) return;
  dead.client.drop();
  yield* registries.inject(...dying.map((node) => ({ action: 'kill', node }) as const));
  const late = { address: '10.0.1.1:80', client: registries.client([last]) };
  const entered = yield* late.client.attempt(register(SERVICE, late.address), ANSWER_MS);
  see.stated('the last server takes registrations', entered.ok);
  let old = 0;
  for (let count = 0; count < ATTEMPTS; count++) {
    const list = yield* listOf(registries, last);
    see.stated('the last server answers look-ups', list !== undefined);
    if (list?.includes(dead.address) === true) old++;
    yield* registries.sleep(HEARTBEAT_MS / ATTEMPTS);
  }
  see.stated('its list may be old', old > 0);
  yield* registries.inject({ action: 'start', node: first });
  yield* registries.must('the server is back', function* (): Script<boolean> {
    return (yield* registries.mode(first)) === 'equal';
  });
  // Less than a heartbeat, so that the providers cannot have registered again.
  yield* registries.sleep(HEARTBEAT_MS / 5);
  const copied = yield* listOf(registries, first);
  const isKnown = living.every(({ address }) => copied?.includes(address) === true);
  see.stated('a server that comes back takes over the list', isKnown);
}

/** Of so many providers one may be missing without a doubt about the network. */
const PROVIDERS = 9;

/** No server reaches another one. */
function* alone(registries: Ensemble, see: Observations): Script<void> {
  const [dead, ...living] = yield* enter(registries, PROVIDERS);
  if (dead === undefined) return;
  const { nodes } = registries;
  const pairs = nodes.flatMap((one) =>
    nodes.filter((other) => other > one).map((other) => [[one], [other]] as const),
  );
  for (const [one, other] of pairs) yield* registries.cut(one, other);
  dead.client.drop();
  const untilMs = registries.nowMs() + 2 * LEASE_MS + 2 * EVICTION_MS + HEARTBEAT_MS;
  while (registries.nowMs() < untilMs) {
    for (const node of nodes) {
      const list = yield* listOf(registries, node);
      see.stated('in trouble every server answers', list !== undefined);
      const hasAll = living.every(({ address }) => list?.includes(address) === true);
      see.stated('in trouble no living provider disappears', hasAll);
    }
    yield* registries.sleep(HEARTBEAT_MS);
  }
  const list = (yield* listOf(registries, nodes[0] as number)) ?? [];
  see.stated('one function is missing: dead providers stay', list.includes(dead.address));
  for (const [one, other] of pairs) yield* registries.join(one, other);
  const rest = living.map(({ address }) => address);
  see.stated(
    'afterwards it is back',
    yield* allList(registries, rest, 4 * (LEASE_MS + EVICTION_MS)),
  );
}

export const registryExperiments: readonly Experiment[] = [
  {
    claim: 'C4',
    title: 'a registry of which one server survives',
    system: 'registry',
    worlds: ['simulation', 'process'],
    nodes: 3,
    cluster: { speed: SPEED },
    script: lastServer,
    without: {
      title: 'a server that restarts begins with an empty list',
      file: 'src/registry/core/service.ts',
      find: '    this.#copyFrom(0);\n',
      replace: '',
    },
  },
  {
    claim: 'B1',
    title: 'a registry whose servers cannot reach each other',
    system: 'registry',
    worlds: ['simulation'],
    nodes: 3,
    cluster: { speed: SPEED },
    script: alone,
    without: {
      title: 'a server removes whatever it does not hear of',
      file: 'src/systems/registry/system.ts',
      find: 'isSelfPreserving: true',
      replace: 'isSelfPreserving: false',
    },
  },
];
