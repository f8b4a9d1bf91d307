/** The built-in faults, aimed at the servers of a service or at the links that lead to them, as in `db-kill`. */

import { required } from '../../base/assert.ts';
import type { Prng } from '../../base/prng.ts';
import { sleep, type Task } from '../../base/task.ts';
import type { BreakOrder } from '../interfaces/breaks.ts';
import {
  type Aim,
  conditionOf,
  type FaultContext,
  type FaultEffect,
  type FaultKind,
  type FaultParams,
  MIN_DELAY_MS,
} from '../interfaces/fault-kind.ts';
import { clockSetting, diskSetting } from '../interfaces/group.ts';
import { gapIn, isServerOfService, rowOf } from '../interfaces/primitives.ts';
import type { ServerRoles } from '../interfaces/running-service.ts';
import type { UsedServices } from '../interfaces/used-services.ts';
import type { World } from '../interfaces/world.ts';
import { disturbances, disturbing } from './connection-faults.ts';
import { builtIn, GRACE_MS, SIGTERM_GRACE_MS } from './faults.ts';

/** A fault of a service, before it has the name of one. */
export interface ServiceFaultRow
  extends Pick<FaultKind, 'title' | 'occasion' | 'series' | 'tags' | 'params'> {
  /**
   * - `links`: the victims are nodes of the system, and `nodes` adds the servers.
   * - `servers`: the victim is a server, and `nodes` has its peers. It is the leader, unless the parameter `server` says `follower`.
   */
  readonly on: 'links' | 'servers';
  /** Default: no parameters. */
  readonly draw?: FaultKind['draw'];
  /** Only some worlds can do that to some services. */
  readonly movesClock?: true;
  needs?(service: string): FaultKind['needs'];
  /** Returns a reason if the running service is unfit for it. */
  whyUnfit?(service: string): string | undefined;
  effect(context: FaultContext, service: string): FaultEffect;
}

/** A fault waits so long for traffic. */
const TRAFFIC_MS = 6000;
const USERS_POLL_MS = 100;

export const DELAY_MS = { least: MIN_DELAY_MS, most: 10_000 } as const;
export const ANY = { pick: 'any' } as const;

const oneNode = (prng: Prng) => ({ pick: prng.pick(['leader', 'any'] as const) });
const entranceIn = ({ nodes }: FaultContext): number =>
  required(nodes.find(isServerOfService), 'the server to which the nodes connect');

/** Only the links that the nodes use can be probed, and a probe passes both of their directions. */
function betweenNodesAndServers(name: string): ServiceFaultRow['effect'] {
  return (context) => {
    const { injections, expectations } = builtIn(name).effect(context);
    return {
      nodes: context.victims,
      injections,
      expectations: expectations.filter((one) => 'to' in one && one.to === entranceIn(context)),
    };
  };
}

/** It disturbs the server's connections with its clients, which are the victims. */
function breaking(how: BreakOrder['how'], occasion: 'always' | 'phases'): ServiceFaultRow {
  const { tags, needs, params, drawParams } = disturbing(how);
  return {
    on: 'links',
    title: `the connections of the nodes with the service ${disturbances[how].effect}`,
    occasion,
    tags: [...tags, 'slow-steps'],
    needs: () => needs,
    params,
    draw: (prng) => ({ target: { pick: 'all' }, params: drawParams(prng) }),
    effect(context) {
      const { victims: sides } = context;
      const effect = builtIn(how).effect({ ...context, victims: [entranceIn(context)] });
      const injections = effect.injections.map((injection) => ({ ...injection, sides }));
      return { ...effect, nodes: sides, injections, verifyMs: TRAFFIC_MS };
    },
  };
}

function ofServer(name: string, title: string): ServiceFaultRow {
  const { params = {}, draw, effect } = builtIn(name);
  return {
    on: 'servers',
    title,
    occasion: 'by-name',
    tags: ['slow-steps'],
    params,
    draw: (prng, context) => ({ target: ANY, params: draw(prng, context).params }),
    effect,
  };
}

function stopping(name: string, title: string): ServiceFaultRow {
  const { effect } = builtIn(name);
  return { on: 'servers', title, occasion: 'always', tags: ['stops', 'slow-steps'], effect };
}

/** A host that can give the nodes a primitive of disks can give it to a service too. */
const needingDisk =
  (primitive: 'power-loss' | 'slow-disk' | 'fail-disk') =>
  (service: string): FaultKind['needs'] => [
    { of: 'setting', name: diskSetting(service) },
    { of: 'world', whyNot: (world) => gapIn(world.primitives, primitive) },
  ];

const misdating = (name: string, how: string): ServiceFaultRow => ({
  ...ofServer(name, `the wall clock of the service ${how}`),
  movesClock: true,
  needs: (service) => [{ of: 'setting', name: clockSetting(service) }],
});

/** The faults that any service with servers can have. */
export const serviceFaultRows = {
  reset: {
    ...breaking('reset', 'always'),
    params: { percent: { least: 1, most: 100 }, message: { default: 0, least: 1, most: 100 } },
  },
  'lose-reply': breaking('lose-reply', 'always'),
  cut: {
    on: 'links',
    title: 'nothing passes between one node and the service, and neither is notified',
    tags: ['silences', 'deposes'],
    draw: (prng) => ({ target: oneNode(prng), params: {} }),
    effect: betweenNodesAndServers('partition-one'),
  },
  delay: {
    on: 'links',
    title: 'everything between one node and the service takes longer',
    params: { delayMs: DELAY_MS },
    draw: (prng) => ({ target: oneNode(prng), params: { delayMs: prng.int(150, 400) } }),
    effect: betweenNodesAndServers('slow-links'),
  },
  kill: {
    ...stopping('kill', 'kill -9 of the service'),
    params: { refusesAfterMs: { default: 0 } },
  },
  'power-loss': {
    ...stopping('power-loss', 'the machine of the service loses its power'),
    needs: needingDisk('power-loss'),
  },
  close: breaking('close', 'phases'),
  truncate: breaking('truncate', 'phases'),
  fragment: breaking('fragment', 'phases'),
  'half-open': breaking('half-open', 'phases'),
  sigterm: {
    ...stopping('sigterm', 'the service gets SIGTERM, and is killed if it does not exit in time'),
    occasion: 'phases',
    params: { refusesAfterMs: { default: 0 }, graceMs: GRACE_MS },
    draw: () => ({ target: ANY, params: { graceMs: SIGTERM_GRACE_MS } }),
  },
  pause: {
    ...stopping('pause', 'the service is paused (SIGSTOP) and later resumed'),
    occasion: 'phases',
    tags: ['silences', 'slow-steps'],
  },
  'late-reply': breaking('late-reply', 'phases'),
  blackhole: breaking('blackhole', 'phases'),
  'clock-bump': misdating('clock-bump', 'jumps, and jumps back'),
  'clock-strobe': misdating('clock-strobe', 'jumps back and forth rapidly'),
  'clock-rate': misdating('clock-rate', 'runs too fast or too slowly'),
  'slow-disk': {
    ...ofServer('slow-disk', 'the disk of the service is slow'),
    needs: needingDisk('slow-disk'),
  },
  'disk-full': {
    ...ofServer('disk-full', 'the disk of the service is full'),
    needs: needingDisk('fail-disk'),
  },
  'disk-error': {
    ...ofServer('disk-error', 'every write or every flush of the service fails with an I/O error'),
    needs: needingDisk('fail-disk'),
  },
} as const satisfies Record<string, ServiceFaultRow>;

/** The fault of a service whose servers elect their leader. */
export const PARTITION_OF_SERVERS: ServiceFaultRow = {
  on: 'servers',
  title: 'one server of the service is cut off from its other servers, but not from the nodes',
  tags: ['silences'],
  effect: builtIn('partition-one').effect,
};

const servicesOf = (world: World): UsedServices => required(world.services, 'the services');
const serversOf = (world: World, service: string): ServerRoles =>
  required(servicesOf(world).get(service).servers, `the servers of ${service}`);

/** All services share one lane, because a fault of a link cannot be verified without its server. */
export function serviceFault(service: string, fault: string, row: ServiceFaultRow): FaultKind {
  const { on, movesClock: _, needs, whyUnfit, effect, params, ...properties } = row;
  function* whyNoTraffic(world: World): Task<string | undefined> {
    const why = whyUnfit?.(service);
    if (why !== undefined) return why;
    const { connected, others } = yield* servicesOf(world).groupOf(service).users();
    if (connected.length > 0 || (on === 'servers' && others.length > 0)) return undefined;
    return others.length > 0 ? undialled(service) : unused(service);
  }
  const isOfServers = on === 'servers';
  return {
    draw: () => ({ target: ANY, params: {} }),
    ...properties,
    name: `${service}-${fault}`,
    service,
    family: 'own',
    lane: 'client',
    params: {
      ...params,
      ...(isOfServers && { server: { default: 'leader', oneOf: ['leader', 'follower'] } }),
    },
    needs: [{ of: 'traffic', whyNot: whyNoTraffic }, ...(needs?.(service) ?? [])],
    maxHoldMs: 6000,
    aim: (chosen, world, given) =>
      isOfServers ? aimAtServer(service, world, given) : aimAtLinks(service, world, chosen),
    effect(context) {
      const own = effect(context, service);
      if (!isOfServers) return own;
      return { ...own, nodes: [], recover: (world) => recover(service, world, own) };
    },
  };
}

/** A fault tests nothing if the nodes do not use the service, so it waits for them first. */
function* awaitUsers(
  service: string,
  world: World,
  countsOthers: boolean,
): Task<readonly number[]> {
  const deadlineNs = world.nowNs() + TRAFFIC_MS * 1e6;
  for (;;) {
    const { connected, others } = yield* servicesOf(world).groupOf(service).users();
    const users = countsOthers ? [...connected, ...others] : connected;
    if (users.length > 0 || world.nowNs() >= deadlineNs) return users;
    yield* sleep(world, USERS_POLL_MS);
  }
}

function* aimAtLinks(service: string, world: World, chosen: Aim): Task<Aim> {
  const { victims } = chosen;
  const users = yield* awaitUsers(service, world, false);
  const aim = { ...chosen, nodes: [...victims, ...serversOf(world, service).all()] };
  if (victims.some((node) => users.includes(node))) return aim;
  const ofVictims = `node ${victims.join(', ')} had no traffic with ${service}`;
  return { ...aim, whyMissed: users.length === 0 ? unused(service) : ofVictims };
}

function* aimAtServer(service: string, world: World, { server }: FaultParams): Task<Aim> {
  const users = yield* awaitUsers(service, world, true);
  const servers = serversOf(world, service);
  const role = server === 'follower' ? 'follower' : 'leader';
  const found = yield* servers.find(role);
  const nodes = servers.peers();
  const aim = { victims: [found ?? (nodes[0] as number)], nodes };
  if (users.length === 0) return { ...aim, whyMissed: unused(service) };
  return found === undefined ? { ...aim, whyMissed: `no server of ${service} was a ${role}` } : aim;
}

/** A fault of a server is over when the service serves again, and its replicas are up to date. */
function* recover(service: string, world: World, { injections }: FaultEffect): Task {
  const restarted: number[] = [];
  for (const injection of injections) {
    const { effect } = rowOf(injection);
    if ((effect !== 'stop' && effect !== 'disk') || !('node' in injection)) continue;
    const node = injection.node as number;
    // Another fault of a script may keep the server down.
    const { state } = yield* world.probe({ probe: 'process', node });
    if (state !== 'running') continue;
    yield* servicesOf(world).awaitServer(node, world);
    restarted.push(node);
  }
  yield* serversOf(world, service).recover(restarted);
}

/** For a program that may keep its state only in memory, as a stub does. Its loss would be blamed on the nodes. */
export function onlyWithFiles(kind: FaultKind, service: string): FaultKind {
  const traffic = required(conditionOf(kind, 'traffic'), 'the condition of a service');
  function* whyNot(world: World): Task<string | undefined> {
    const why = yield* traffic.whyNot(world);
    const group = servicesOf(world).groupOf(service);
    const servers = serversOf(world, service).peers();
    if (why !== undefined || servers.some((one) => group.hasFiles?.(one) !== false)) return why;
    return `${service} has no files in data, so it would lose its state. To inject them anyway, list them in its \`faults\``;
  }
  const needs = kind.needs.map((need) => (need === traffic ? { ...traffic, whyNot } : need));
  return { ...kind, needs, tags: [...(kind.tags ?? []), 'needs-files'] };
}

const unused = (service: string): string =>
  `no node used ${service} through the address that it was given`;

const undialled = (service: string): string =>
  `link faults affect only TCP connections that a node has opened, and ${service} had only other traffic`;
