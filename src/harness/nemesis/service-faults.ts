/** The faults of a service that is one program. */

import { required } from '../../base/assert.ts';
import type { Prng } from '../../base/prng.ts';
import { all, now, sleep, type Task, until, untilDone } from '../../base/task.ts';
import { type BreakOrder, Breaks } from '../interfaces/breaks.ts';
import {
  conditionOf,
  type FaultContext,
  type FaultKind,
  type FaultSteps,
  MIN_DELAY_MS,
} from '../interfaces/fault-kind.ts';
import { gapIn } from '../interfaces/primitives.ts';
import type {
  CommandsAt,
  Refusal,
  Refusals,
  ServiceChange,
  ServiceLink,
  ServiceTarget,
} from '../interfaces/service-program.ts';
import type { World } from '../interfaces/world.ts';
import type { FaultTarget } from '../plan/plan.ts';
import { disturbances, disturbing, orderOf } from './connection-faults.ts';
import { GRACE_MS, SIGTERM_GRACE_MS } from './faults.ts';
import { SERVICE_START_MS } from './own-steps.ts';
import { refusalSteps } from './refusal-steps.ts';
import {
  failoverSteps,
  lagSteps,
  promotionSteps,
  whyNoStandby,
  withCatchUp,
} from './replica-steps.ts';

interface Scene extends FaultContext {
  readonly name: string;
  readonly service: ServiceTarget;
  readonly world: World;
  readonly refusals: Refusals | undefined;
}

interface Row extends Pick<FaultKind, 'title' | 'draw' | 'tags' | 'params'> {
  readonly needs?: FaultKind['needs'];
  readonly isOfServer?: true;
  /** Present if it needs commands of the server. */
  readonly refusal?: Refusal;
  /** Present if it needs more than one server. A server that has commands for the fault needs no standby. */
  readonly servers?: 'standby' | 'replicas';
  steps(scene: Scene): FaultSteps;
}

const SILENCE_MS = 500;
/** A fault waits so long for traffic. For the first half, `lose-reply` waits for a write. */
const TRAFFIC_MS = 6000;
const USERS_POLL_MS = 100;

const oneNode = (prng: Prng): FaultTarget => ({ pick: prng.pick(['leader', 'any'] as const) });
const drawNothing: Row['draw'] = () => ({ target: { pick: 'any' }, params: {} });

function breaking(how: BreakOrder['how']): Row {
  const { tags, needs, params, drawParams } = disturbing(how);
  return {
    title: `the connections of the nodes with the service ${disturbances[how].effect}`,
    tags: [...tags, 'slow-steps'],
    needs,
    params,
    draw: (prng, { nodes }) => ({
      target: { nodes: Array.from({ length: nodes }, (_, index) => index + 1) },
      params: drawParams(prng),
    }),
    steps: (scene) => breakSteps(scene, how),
  };
}

const ofServer = {
  isOfServer: true,
  tags: ['stops', 'slow-steps'],
  draw: drawNothing,
} as const;

const ofReplicas = { isOfServer: true, servers: 'replicas', tags: ['slow-steps'] } as const;

function refusing(refusal: Refusal, title: string): Row {
  return {
    ...ofServer,
    title,
    refusal,
    tags: ['refuses', 'slow-steps'],
    steps: (scene) =>
      whenUsed(
        scene,
        scene.nodes,
        true,
        refusalSteps(scene, scene.refusals?.[refusal] as CommandsAt),
      ),
  };
}

const ofStandby = {
  ...ofServer,
  servers: 'standby',
  tags: ['refuses', 'slow-steps'],
  steps: (scene: Scene) => whenUsed(scene, scene.nodes, true, failoverSteps(scene)),
} as const;

const failoverByCommands = refusing(
  'failover',
  'the sessions end, and those that replace them reach a server that is no longer the primary',
);

const rows = {
  reset: {
    ...breaking('reset'),
    params: { percent: { least: 1, most: 100 }, message: { default: 0, least: 1, most: 100 } },
  },
  'lose-reply': breaking('lose-reply'),
  cut: {
    title: 'nothing passes between one node and the service, and neither is notified',
    tags: ['silences', 'deposes'],
    draw: (prng) => ({ target: oneNode(prng), params: {} }),
    steps: (scene) => slowSteps(scene, Infinity, (link, isOn) => link.setCut(isOn)),
  },
  delay: {
    title: 'everything between one node and the service takes longer',
    params: { delayMs: { least: MIN_DELAY_MS, most: 10_000 } },
    draw: (prng) => ({ target: oneNode(prng), params: { delayMs: prng.int(150, 400) } }),
    steps(scene) {
      const delayMs = Number(scene.params.delayMs);
      return slowSteps(scene, 2 * delayMs, (link, isOn) => link.setDelay(isOn ? delayMs : 0));
    },
  },
  kill: {
    ...ofServer,
    title: 'kill -9 of the service',
    params: { refusesAfterMs: { default: 0 } },
    steps: (scene) => stopSteps(scene, { action: 'kill' }),
  },
  'power-loss': {
    ...ofServer,
    title: 'the machine of the service loses its power',
    steps: (scene) => stopSteps(scene, { action: 'power-loss' }),
  },
  close: breaking('close'),
  truncate: breaking('truncate'),
  fragment: breaking('fragment'),
  'half-open': breaking('half-open'),
  sigterm: {
    ...ofServer,
    title: 'the service gets SIGTERM, and is killed if it does not exit in time',
    params: { refusesAfterMs: { default: 0 }, graceMs: GRACE_MS },
    draw: () => ({ target: { pick: 'any' }, params: { graceMs: SIGTERM_GRACE_MS } }),
    steps: (scene) => stopSteps(scene, { action: 'kill', graceMs: Number(scene.params.graceMs) }),
  },
  pause: {
    ...ofServer,
    title: 'the service is paused (SIGSTOP) and later resumed',
    tags: ['silences', 'slow-steps'],
    steps: pauseSteps,
  },
  'late-reply': breaking('late-reply'),
  blackhole: breaking('blackhole'),
  'read-only': refusing('read-only', 'the service refuses writes for a while'),
  cancel: refusing('cancel', 'the service cancels the statements that wait'),
  terminate: refusing('terminate', 'the service ends all sessions'),
  full: refusing('full', 'the service has no connection or no memory left'),
  failover: {
    ...failoverByCommands,
    servers: 'standby',
    steps: (scene) => (scene.refusals?.failover ? failoverByCommands : ofStandby).steps(scene),
  },
  stall: {
    ...refusing('stall', 'a transaction stalls in its commit, while later ones overtake it'),
    tags: ['slow-steps'],
  },
  switchover: {
    ...ofStandby,
    title: 'the primary becomes a replica and keeps its sessions, as in a hosted service',
  },
  lag: {
    ...ofReplicas,
    title: 'the replicas of the service fall behind its primary',
    params: { delayMs: { least: MIN_DELAY_MS, most: 10_000 } },
    draw: (prng) => ({ target: { pick: 'any' }, params: { delayMs: prng.int(300, 1000) } }),
    steps: (scene) => whenUsed(scene, scene.nodes, true, lagSteps(scene)),
  },
  promote: {
    ...ofReplicas,
    title:
      'the primary of the service dies, and a replica that may lack its last writes is promoted',
    params: { lagMs: { least: 0, most: 10_000 } },
    draw: (prng) => ({ target: { pick: 'any' }, params: { lagMs: prng.int(400, 1000) } }),
    steps: (scene) => whenUsed(scene, scene.nodes, true, promotionSteps(scene)),
  },
} as const satisfies Record<ServiceFault, Row>;

/** A fault of a service, without the name of the service in front. */
export type ServiceFault =
  | 'reset'
  | 'lose-reply'
  | 'cut'
  | 'delay'
  | 'kill'
  | 'power-loss'
  | 'close'
  | 'truncate'
  | 'fragment'
  | 'half-open'
  | 'sigterm'
  | 'pause'
  | 'late-reply'
  | 'blackhole'
  | ('read-only' | 'cancel' | 'terminate' | 'full' | 'failover' | 'stall')
  | ('switchover' | 'lag' | 'promote');

/** What a database has beyond any program. */
export interface DatabaseAbilities {
  readonly refusals?: Refusals | undefined;
  /** The fault for which it can get a standby. */
  readonly standbyFor?: ServiceFault | undefined;
  readonly replicas?: boolean;
}

export const ALL_SERVICE_FAULTS = Object.keys(rows) as readonly ServiceFault[];

export function faultsWith(abilities: DatabaseAbilities): readonly ServiceFault[] {
  return ALL_SERVICE_FAULTS.filter((fault) => {
    const { refusal, servers }: Row = rows[fault];
    if (fault === abilities.standbyFor) return true;
    if (refusal !== undefined) return abilities.refusals?.[refusal] !== undefined;
    return servers === undefined || (servers === 'replicas' && abilities.replicas === true);
  });
}

/** The faults that any program can have. */
export const SERVICE_FAULTS = faultsWith({});
/** These need commands of the server. */
export const REFUSALS = Object.values<Row>(rows).flatMap(({ refusal }) => refusal ?? []);

/** The parameter of a cluster for which this service gets a mounted disk. */
export const diskSetting = (name: string): string => `${name}LosesPower`;

/** All services share one lane, because a fault of a link cannot be verified without its server. */
export function serviceFault(name: string, fault: ServiceFault, refusals?: Refusals): FaultKind {
  const { steps, isOfServer, refusal, servers, needs = [], ...row }: Row = rows[fault];
  const serviceIn = (world: World): ServiceTarget => serviceOf(world, name);
  const needsStandby = servers === 'standby' && !(refusal && refusals?.[refusal]);
  function* whyNoTraffic(world: World): Task<string | undefined> {
    const why = needsStandby ? whyNoStandby(name, serviceIn(world)) : undefined;
    if (why !== undefined) return why;
    const { connected, others } = yield* usersOf(serviceIn(world));
    if (connected.length > 0 || (isOfServer && others.length > 0)) return undefined;
    return others.length > 0 ? undialled(name) : unused(name);
  }
  const ofDisk: FaultKind['needs'] = [
    { of: 'setting', name: diskSetting(name) },
    { of: 'world', whyNot: (world) => gapIn(world.primitives, 'power-loss') },
  ];
  return {
    params: {},
    ...row,
    name: `${name}-${fault}`,
    service: name,
    family: 'own',
    lane: 'client',
    needs: [
      { of: 'traffic', whyNot: whyNoTraffic },
      ...needs,
      ...(fault === 'power-loss' ? ofDisk : []),
    ],
    maxHoldMs: 6000,
    effect: (context) => ({
      nodes: isOfServer ? [] : context.victims,
      injections: [],
      expectations: [],
      steps({ world }) {
        const service = serviceIn(world);
        const own = steps({ ...context, name, world, refusals, service });
        return isOfServer ? withCatchUp(own, service) : own;
      },
    }),
  };
}

/** For a program that may keep its state only in memory, as a stub does. Its loss would be blamed on the nodes. */
export function onlyWithFiles(kind: FaultKind, name: string): FaultKind {
  const traffic = required(conditionOf(kind, 'traffic'), 'the condition of a service');
  function* whyNot(world: World): Task<string | undefined> {
    const why = yield* traffic.whyNot(world);
    if (why !== undefined || serviceOf(world, name).hasFiles?.() !== false) return why;
    return `${name} has no files in data, so it would lose its state. To inject them anyway, list them in its \`faults\``;
  }
  const needs = kind.needs.map((need) => (need === traffic ? { ...traffic, whyNot } : need));
  return { ...kind, needs, tags: [...(kind.tags ?? []), 'needs-files'] };
}

const serviceOf = (world: World, name: string): ServiceTarget =>
  world.services?.get(name) as unknown as ServiceTarget;

/** The nodes that have opened TCP connections to the service, and those that had only other traffic with it. */
function usersOf(
  service: ServiceTarget,
): Task<{ readonly connected: readonly number[]; readonly others: readonly number[] }> {
  return until((resume) =>
    service.users((connected, others = []) => resume({ connected, others })),
  );
}

function breakSteps(
  { name, service, world, victims, params, prng }: Scene,
  how: BreakOrder['how'],
): FaultSteps {
  const order = orderOf(how, params);
  const open = victims.map((node) => ({ node, breaks: new Breaks(order, prng) }));
  const startNs = world.nowNs();
  let ends: (() => void)[] = [];
  const describe = (node: number, request: string): string => {
    if (how === 'reset') return `node ${node} got a reset`;
    if (how !== 'lose-reply') return `a connection of node ${node} was ${disturbances[how].word}`;
    return `node ${node} lost ${request === '' ? 'a reply' : `the reply to ${request}`}`;
  };
  const isInEffect = (): boolean => {
    if (ends.length === 0) return false;
    const waitedMs = (world.nowNs() - startNs) / 1e6;
    const seen = open.flatMap(({ node, breaks }) =>
      breaks.broken.slice(0, 1).map((request) => describe(node, request)),
    );
    steps.isMissed = seen.length === 0;
    if (!steps.isMissed) steps.evidence = seen.join(', ');
    else for (const { breaks } of open) breaks.prefersWrites = waitedMs < TRAFFIC_MS / 2;
    return !steps.isMissed || waitedMs >= TRAFFIC_MS;
  };
  const steps: FaultSteps = {
    evidence: unused(name),
    *start() {
      const { connected } = yield* usersOf(service);
      if (connected.length > 0) steps.evidence = `no node had traffic with ${name} at that time`;
      ends = open.map(({ node, breaks }) => service.linkOf(node).breakConnections(breaks));
    },
    heal() {
      for (const end of ends.splice(0)) end();
      return now(undefined);
    },
    verify: () => now(isInEffect()),
  };
  return steps;
}

const unused = (name: string): string =>
  `no node used ${name} through the address that it was given`;

const undialled = (name: string): string =>
  `link faults affect only TCP connections that a node has opened, and ${name} had only other traffic`;

/** Makes the round trips of the victims' links take so long. The greeting of a server that speaks first takes half of that. */
function slowSteps(
  scene: Scene,
  tripMs: number,
  set: (link: ServiceLink, isOn: boolean) => void,
): FaultSteps {
  const { name, service, victims } = scene;
  const links = victims.map((node) => service.linkOf(node));
  const isCut = tripMs === Infinity;
  const setAll = (isOn: boolean): Task => {
    for (const link of links) set(link, isOn);
    return now(undefined);
  };
  const limitMs = isCut ? SILENCE_MS : tripMs + 2 * SILENCE_MS;
  return whenUsed(scene, victims, false, {
    evidence: `${name} ${isCut ? 'does not respond' : `takes ${tripMs} ms to respond`} through the link of node ${victims.join(', ')}`,
    start: () => setAll(true),
    heal: () => setAll(false),
    *verify() {
      const times = yield* all(
        links.map((link) => until<number>((done) => link.roundTrip(limitMs, done))),
      );
      if (!isCut && times.includes(Infinity)) throw new Error('the link is silent');
      return Math.min(...times) >= tripMs / 2;
    },
  });
}

const changed = (service: ServiceTarget, change: ServiceChange): Task =>
  untilDone((done) => service.change(change, done));

function stopSteps(scene: Scene, change: ServiceChange): FaultSteps {
  const { name, service, nodes, world, params } = scene;
  let refusing: { cancel(): void } | undefined;
  const steps: FaultSteps = whenUsed(scene, nodes, true, {
    evidence: `${name} does not serve`,
    restartsService: true,
    timeoutMs: SERVICE_START_MS,
    *start() {
      yield* changed(service, change);
      const why = change.action === 'kill' ? undefined : service.whyUnmet?.();
      if (why !== undefined) {
        steps.isMissed = true;
        steps.evidence = why;
      }
      if (params.refusesAfterMs !== undefined)
        refusing = world.schedule(Number(params.refusesAfterMs), () => service.refuse?.());
    },
    heal() {
      refusing?.cancel();
      return changed(service, { action: 'start' });
    },
    *verify() {
      const isServing = yield* until<boolean>((done) => service.isServing(done));
      return !isServing;
    },
  });
  return steps;
}

function pauseSteps(scene: Scene): FaultSteps {
  const { name, service, nodes } = scene;
  return whenUsed(scene, nodes, true, {
    evidence: `${name} is paused`,
    start: () => changed(service, { action: 'pause' }),
    heal: () => changed(service, { action: 'resume' }),
    verify: () => until((done) => service.isPaused(done)),
  });
}

/** Lets the steps wait for traffic first. A fault tests nothing if none of the nodes that it concerns uses the service. */
function whenUsed(
  { name, service, world }: Scene,
  nodes: readonly number[],
  isOfServer: boolean,
  steps: FaultSteps,
): FaultSteps {
  const { start } = steps;
  const deadlineNs = world.nowNs() + TRAFFIC_MS * 1e6;
  function* awaitUsers(): Task<readonly number[]> {
    for (;;) {
      const { connected, others } = yield* usersOf(service);
      const users = isOfServer ? [...connected, ...others] : connected;
      if (users.length > 0 || world.nowNs() >= deadlineNs) return users;
      yield* sleep(world, USERS_POLL_MS);
    }
  }
  steps.start = function* () {
    const users = yield* awaitUsers();
    if (!nodes.some((node) => users.includes(node))) {
      steps.isMissed = true;
      steps.evidence =
        users.length === 0 ? unused(name) : `node ${nodes.join(', ')} had no traffic with ${name}`;
    }
    yield* start();
  };
  return steps;
}
