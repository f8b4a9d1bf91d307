/**
 * The table of all faults. Each kind defines how it is drawn into a plan, its primitives, and the answers
 * that a probe must give while it is active. Targets, verification and healing are common to all kinds.
 */

import { required } from '../../base/assert.ts';
import type { Prng } from '../../base/prng.ts';
import {
  actionsOf,
  conditionOf,
  type DrawContext,
  type Expectation,
  type FaultContext,
  type FaultEffect,
  type FaultKind,
  hasCondition,
  hasTag,
  MIN_DELAY_MS,
  minNodesOf,
  subfamilyOf,
} from '../interfaces/fault-kind.ts';
import { diskRulesOf } from '../interfaces/nodes.ts';
import { gapIn, type Party, type Primitive, primitivesWith } from '../interfaces/primitives.ts';
import type { System } from '../interfaces/system.ts';
import type { Abilities } from '../interfaces/world.ts';
import type { FaultTarget, Plan } from '../plan/plan.ts';
import type { FaultEnd } from '../plan/plan-fault.ts';
import { connectionFaults } from './connection-faults.ts';
import { diskFaults } from './disk-faults.ts';
import { whyNodesAreSilent } from './traffic.ts';

type Link = readonly [from: number, to: number];

const LINK_PRIMITIVES: readonly Primitive[] = ['cut', 'delay', 'lose-packets'];

function cutting(nodes: readonly number[], links: readonly Link[]): FaultEffect {
  return {
    nodes,
    injections: links.map(([from, to]) => ({ action: 'cut', from, to })),
    expectations: links.map(([from, to]) => ({ probe: 'link', from, to, state: 'blocked' })),
  };
}

/** Both directions of every pair between the two sides. */
export function linksBetween(a: readonly number[], b: readonly number[]): Link[] {
  return a.flatMap((from) =>
    b.flatMap((to): Link[] => [
      [from, to],
      [to, from],
    ]),
  );
}

function others(context: FaultContext): number[] {
  return context.nodes.filter((node) => !context.victims.includes(node));
}

function drawOne(prng: Prng): FaultTarget {
  return { pick: prng.pick(['leader', 'leader', 'follower', 'any'] as const) };
}

/**
 * Every node sees a majority, and no two see the same one. The nodes stand on a ring; the node in the middle
 * of each window of a majority hears only that window. (After Jepsen's majorities-ring.)
 */
function ringLinks(context: FaultContext): Link[] {
  const ring = context.prng.shuffle(context.nodes);
  const majority = Math.floor(ring.length / 2) + 1;
  return ring.flatMap((_, start) => {
    const window = ring.map((__, step) => ring[(start + step) % ring.length] as number);
    const heard = window.slice(0, majority);
    const node = heard[Math.floor(majority / 2)] as number;
    return window.slice(majority).map((deaf): Link => [deaf, node]);
  });
}

/** Sites of nearly equal size. The victims are one site, unless they are all servers. */
function sitesOf({ victims, nodes, params, prng }: FaultContext): readonly (readonly number[])[] {
  // A plan may name the sites: `1 2|3 4`. A server that is not named stays connected to all.
  if (typeof params.groups === 'string') {
    return params.groups.split('|').map((group) => group.split(' ').map(Number));
  }
  if (victims.length < nodes.length) {
    return [victims, nodes.filter((node) => !victims.includes(node))];
  }
  const count = Math.min(Number(params.sites), nodes.length);
  const sites = Array.from({ length: count }, (): number[] => []);
  for (const [place, node] of prng.shuffle(nodes).entries()) sites[place % count]?.push(node);
  return sites;
}

/** Every link between two sites is cut; with a period it is cut for one half of it and open for the other. */
function separatingSites(context: FaultContext): FaultEffect {
  const sites = sitesOf(context);
  const links = sites.flatMap((site, place) =>
    sites.slice(place + 1).flatMap((other) => linksBetween(site, other)),
  );
  const largest = sites.reduce((best, site) => (site.length > best.length ? site : best));
  const outside = context.nodes.filter((node) => !largest.includes(node));
  const effect = cutting(outside, links);
  const periodMs = Number(context.params.periodMs);
  if (periodMs <= 0) return effect;
  return {
    ...effect,
    expectations: [
      ...effect.expectations,
      ...links.map(([from, to]): Expectation => ({ probe: 'link', from, to, state: 'open' })),
    ],
    strobe: {
      everyMs: periodMs / 2,
      turn: (turn) => (turn % 2 === 0 ? effect.injections : []),
    },
  };
}

/**
 * A probe waits half a second. With shorter periods it could not distinguish a flapping link from an open one.
 */
const MIN_FLAP_MS = 2500;

function drawSites(prng: Prng, { sessionTimeoutMs }: DrawContext): ReturnType<FaultKind['draw']> {
  const periodMs = prng.pick([0, 0, sessionTimeoutMs, 2 * sessionTimeoutMs]);
  const params = {
    sites: prng.pick([2, 2, 3]),
    periodMs: periodMs === 0 ? 0 : Math.max(MIN_FLAP_MS, periodMs),
  };
  return { target: { pick: 'all' }, params };
}

export const GRACE_MS = { least: 0, most: 60_000 } as const;
export const SIGTERM_GRACE_MS = 3000;
const CHANGES = { least: 0, most: 100 } as const;

function strikingProcesses(
  action: 'kill' | 'power-loss',
  { victims, params }: FaultContext,
  isForced = false,
): FaultEffect {
  const grace = params.graceMs === undefined ? {} : { graceMs: Number(params.graceMs) };
  const forced = isForced && { isForced };
  const exact = params.isAtOnce === true && { isAtOnce: true };
  const afterChanges = Number(params.afterChanges ?? 0);
  const inWrite = afterChanges > 0 && params.graceMs === undefined && { afterChanges };
  const refusal = params.refusesAfterMs !== undefined && {
    refusesAfterMs: Number(params.refusesAfterMs),
  };
  return {
    nodes: victims,
    injections: victims.map((node) => ({
      action,
      node,
      ...refusal,
      ...grace,
      ...forced,
      ...exact,
      ...inWrite,
    })),
    expectations: victims.map(
      (node): Expectation => ({ probe: 'process', node, state: 'dead', ...grace }),
    ),
  };
}

/** Servers that come back one by one form their first quorum without the last of them. */
function drawStagger(prng: Prng): { staggerMs: number } {
  return { staggerMs: prng.pick([0, 0, 400, 2000]) };
}

/** The faults that strike servers and clients alike. */
interface Struck {
  readonly prefix: '' | 'client-';
  readonly name: string;
  readonly target: (prng: Prng) => FaultTarget;
  /** How far their clocks jump. */
  readonly stepsMs: readonly number[];
  readonly parties: (context: FaultContext) => readonly Party[];
}

const servers: Struck = {
  prefix: '',
  name: 'one server',
  target: drawOne,
  stepsMs: [1000, 8000, 60_000, 600_000, 3_600_000],
  parties: ({ victims }) => victims.map((node) => ({ node })),
};

const clients: Struck = {
  prefix: 'client-',
  name: 'one client',
  target: () => ({ pick: 'client' }),
  // Mostly into the time of the run, which the client has lived through already or will meet again.
  stepsMs: [600, 1500, 3000, 3_600_000],
  parties: ({ victims }) => victims.map((client) => ({ client })),
};

const nodesOf = (parties: readonly Party[]): readonly number[] =>
  parties.flatMap((party) => ('client' in party ? [] : [party.node]));

function pausing({ prefix, name, target, parties }: Struck): FaultKind {
  return {
    name: `${prefix}pause`,
    ...(prefix === ''
      ? { family: 'process', tags: ['pause', 'silences'], isolating: () => ({}) }
      : { family: 'client' }),
    title: `${name} is paused${prefix === '' ? ' (SIGSTOP)' : ''} and later resumed`,
    needs: ['pause', 'resume'],
    maxHoldMs: 6000,
    draw: (prng) => ({ target: target(prng), params: {} }),
    effect: (context) => {
      const struck = parties(context);
      return {
        nodes: nodesOf(struck),
        injections: struck.map((party) => ({ action: 'pause', ...party })),
        expectations: struck.map((party) => ({ probe: 'process', state: 'paused', ...party })),
      };
    },
  };
}

function misdating({ prefix, name, target, stepsMs, parties }: Struck): readonly FaultKind[] {
  const family = prefix === '' ? 'clock' : 'client';
  const common = { family, needs: ['set-clock'], maxHoldMs: 5000 } as const;
  const drawOffset = (prng: Prng): { target: FaultTarget; params: { offsetMs: number } } => {
    const offsetMs = prng.pick(stepsMs) * prng.pick([-1, 1]);
    return { target: target(prng), params: { offsetMs } };
  };
  return [
    {
      ...common,
      name: `${prefix}clock-bump`,
      title: `the wall clock of ${name} jumps, and jumps back`,
      draw: drawOffset,
      effect: (context) => {
        const struck = parties(context);
        const offsetMs = Number(context.params.offsetMs);
        return {
          nodes: nodesOf(struck),
          injections: struck.map((party) => ({ action: 'set-clock', ...party, offsetMs })),
          expectations: struck.map((party) => ({ probe: 'clock', ...party, offsetMs })),
        };
      },
    },
    {
      ...common,
      name: `${prefix}clock-strobe`,
      title: `the wall clock of ${name} jumps back and forth rapidly`,
      params: { periodMs: { least: 20, most: 60_000 } },
      draw: (prng) => {
        const drawn = drawOffset(prng);
        return { ...drawn, params: { ...drawn.params, periodMs: prng.int(20, 300) } };
      },
      effect: (context) => {
        const struck = parties(context);
        const offsetMs = Number(context.params.offsetMs);
        const swing = (turn: number) =>
          struck.map((party) => ({
            action: 'set-clock' as const,
            ...party,
            offsetMs: turn % 2 === 0 ? offsetMs : -offsetMs,
          }));
        return {
          nodes: nodesOf(struck),
          injections: swing(0),
          expectations: struck.map((party) => ({ probe: 'clock-swing', ...party, offsetMs })),
          strobe: { everyMs: Number(context.params.periodMs), turn: swing },
        };
      },
    },
    {
      ...common,
      name: `${prefix}clock-rate`,
      title: `the wall clock of ${name} runs too fast or too slowly`,
      draw: (prng) => ({
        target: target(prng),
        params: { ratePerMille: prng.pick([100, 500, 1500, 2000, 10_000]) },
      }),
      effect: (context) => {
        const struck = parties(context);
        const ratePerMille = Number(context.params.ratePerMille);
        const clock = { action: 'set-clock', offsetMs: 0, ratePerMille } as const;
        return {
          nodes: nodesOf(struck),
          injections: struck.map((party) => ({ ...clock, ...party })),
          expectations: struck.map((party) => ({ probe: 'clock-rate', ...party, ratePerMille })),
        };
      },
    },
  ];
}

/**
 * A client notices a loss at once, and tries other servers. `everyMs` 0: it has no network for the whole time. Otherwise it
 * loses its connection for a moment behind one of its requests, again and again. All clients may have such a network, as
 * behind a load balancer that restarts.
 */
const cuttingClient: FaultKind = {
  name: 'client-cut',
  family: 'client',
  title: 'one client or all clients are disconnected, either continuously or repeatedly',
  needs: ['disconnect', 'connect'],
  maxHoldMs: 5000,
  draw: (prng) => {
    const everyMs = prng.pick([0, 400, 400, 1000]);
    const isForAll = everyMs > 0 && prng.chance(700);
    return { target: { pick: isForAll ? 'clients' : 'client' }, params: { everyMs } };
  },
  effect: ({ victims, params }) => {
    const everyMs = Number(params.everyMs);
    const state = everyMs > 0 ? 'unstable' : 'blocked';
    return {
      nodes: [],
      injections: victims.map((client) => ({ action: 'disconnect', client, everyMs })),
      expectations: victims.map((client) => ({ probe: 'network', client, state })),
    };
  },
};

/** Nothing is lost, so no server notices. Others are far ahead, and what passes through this server comes late. */
const slowingLinks: FaultKind = {
  name: 'slow-links',
  family: 'latency',
  title: 'all network links of one server have extra latency',
  needs: ['delay', { of: 'nodes', least: 2 }],
  params: { delayMs: { least: MIN_DELAY_MS, most: 2000 } },
  maxHoldMs: 6000,
  draw: (prng) => ({
    target: { pick: prng.pick(['follower', 'follower', 'any'] as const) },
    params: { delayMs: prng.pick([MIN_DELAY_MS, 200, 400]) },
  }),
  effect: (context) => {
    const delayMs = Number(context.params.delayMs);
    const links = linksBetween(context.victims, others(context));
    return {
      // Each link has another end, which hears late from the victim.
      nodes: context.nodes,
      injections: links.map(([from, to]) => ({ action: 'delay', from, to, delayMs })),
      expectations: links.map(([from, to]) => ({ probe: 'delay', from, to, delayMs })),
    };
  },
};

const losingPackets: FaultKind = {
  name: 'lossy-links',
  family: 'links',
  lane: 'network',
  title: 'all network links of one server drop some of their packets',
  needs: ['lose-packets', { of: 'nodes', least: 2 }],
  params: { percent: { least: 5, most: 90 } },
  maxHoldMs: 6000,
  draw: (prng) => ({
    target: { pick: prng.pick(['leader', 'follower', 'any'] as const) },
    params: { percent: prng.pick([10, 30, 60]) },
  }),
  effect: (context) => {
    const percent = Number(context.params.percent);
    const links = linksBetween(context.victims, others(context));
    return {
      nodes: context.victims,
      injections: links.map(([from, to]) => ({ action: 'lose-packets', from, to, percent })),
      expectations: links.map(([from, to]) => ({ probe: 'loss', from, to, percent })),
    };
  },
};

const cuttingClients: FaultKind = {
  name: 'cut-clients',
  family: 'links',
  // The harness asks a node for its clock as a client does, and a node that is paused looks cut off.
  lane: 'process',
  title: 'one server is cut off from its clients, but not from its peers',
  needs: ['cut-clients', { of: 'setting', name: 'cutsClients' }],
  maxHoldMs: 6000,
  draw: (prng) => ({ target: { pick: prng.pick(['leader', 'any'] as const) }, params: {} }),
  effect: ({ victims }) => ({
    nodes: victims,
    injections: victims.map((node) => ({ action: 'cut-clients', node })),
    expectations: victims.map((node) => ({ probe: 'clients', node, state: 'blocked' })),
  }),
};

/** Transactions wait for the disk for long, so that other faults strike between the log and the flush. */
const slowingDisks: FaultKind = {
  name: 'slow-disk',
  family: 'latency',
  lane: 'disk',
  title: 'disk I/O is slow on one server or on all servers',
  needs: ['slow-disk'],
  params: { delayMs: { least: MIN_DELAY_MS, most: 10_000 } },
  maxHoldMs: 6000,
  draw: (prng) => ({
    target: prng.chance(500) ? { pick: 'all' } : drawOne(prng),
    params: { delayMs: prng.pick([MIN_DELAY_MS, 200]) },
  }),
  effect: ({ victims, params }) => {
    const delayMs = Number(params.delayMs);
    return {
      nodes: victims,
      injections: victims.map((node) => ({ action: 'slow-disk', node, delayMs })),
      expectations: victims.map((node) => ({ probe: 'disk', node, delayMs })),
    };
  },
};

/**
 * One at a time. Of an odd number of voters, a majority of the remaining ones is also a majority of all. So checks of
 * quorums need not know who is a member.
 */
const changingMembers: FaultKind = {
  name: 'members',
  family: 'members',
  title: 'one server is removed from the running ensemble and later added again',
  needs: [
    'leave',
    { of: 'nodes', least: 3 },
    { of: 'odd-nodes' },
    { of: 'setting', name: 'changesMembers' },
  ],
  maxHoldMs: 4000,
  draw: (prng) => ({ target: drawOne(prng), params: {} }),
  effect: ({ victims }) => ({
    nodes: victims,
    injections: victims.map((node) => ({ action: 'leave', node })),
    expectations: victims.map((node) => ({ probe: 'member', node, state: 'outside' })),
  }),
};

const table: readonly FaultKind[] = [
  {
    name: 'none',
    family: 'none',
    title: 'no fault at all',
    needs: [],
    maxHoldMs: 0,
    draw: () => ({ target: { nodes: [] }, params: {} }),
    effect: () => ({ nodes: [], injections: [], expectations: [] }),
  },
  {
    name: 'partition-one',
    family: 'partition',
    title: 'one server is cut off from all others, both ways',
    needs: ['cut', { of: 'nodes', least: 2 }],
    tags: ['two-sided'],
    isolating: () => ({}),
    maxHoldMs: 6000,
    draw: (prng) => ({ target: drawOne(prng), params: {} }),
    effect: (context) => cutting(context.victims, linksBetween(context.victims, others(context))),
  },
  {
    name: 'partition-halves',
    family: 'partition',
    title: 'a random half of the servers, rounded down, is cut off from the rest',
    needs: ['cut', { of: 'nodes', least: 2 }],
    tags: ['two-sided', 'own-target'],
    isolating: (nodes) => (nodes % 2 === 1 ? { hasVictim: true } : undefined),
    maxHoldMs: 6000,
    draw: () => ({ target: { pick: 'all' }, params: {} }),
    effect: (context) => {
      const shuffled =
        context.params.hasVictim === true
          ? [...context.victims, ...context.prng.shuffle(others(context))]
          : context.prng.shuffle(context.nodes);
      const half = Math.floor(shuffled.length / 2);
      const { exposed = shuffled } = context;
      const minority = shuffled
        .filter((node) => exposed.includes(node) || context.victims.includes(node))
        .slice(0, half)
        .sort((a, b) => a - b);
      return cutting(
        minority,
        linksBetween(
          minority,
          shuffled.filter((node) => !minority.includes(node)),
        ),
      );
    },
  },
  {
    name: 'partition-one-way',
    family: 'partition',
    title: 'one server can no longer send to the others, or no longer receive from them',
    needs: ['cut', { of: 'nodes', least: 2 }],
    params: { direction: { oneOf: ['from', 'to'] } },
    maxHoldMs: 6000,
    draw: (prng) => ({
      target: drawOne(prng),
      params: { direction: prng.pick(['from', 'to']) },
    }),
    effect: (context) => {
      const links = context.victims.flatMap((victim) =>
        others(context).map(
          (other): Link => (context.params.direction === 'to' ? [other, victim] : [victim, other]),
        ),
      );
      return cutting(context.victims, links);
    },
  },
  {
    name: 'partition-majorities-ring',
    family: 'partition',
    title: 'every server can reach a majority, but no two servers reach the same majority',
    needs: ['cut', { of: 'exposed-nodes', least: 3 }],
    tags: ['own-target'],
    maxHoldMs: 6000,
    draw: () => ({ target: { pick: 'all' }, params: {} }),
    effect: (context) => cutting(context.nodes, ringLinks(context)),
  },
  {
    name: 'partition-datacenters',
    family: 'partition',
    title: 'two or three data centers are disconnected, either continuously or repeatedly',
    needs: ['cut', { of: 'exposed-nodes', least: 2 }],
    params: { groups: { default: '' }, sites: { least: 2, most: 9 } },
    maxHoldMs: 8000,
    draw: drawSites,
    effect: separatingSites,
  },
  slowingLinks,
  slowingDisks,
  {
    name: 'kill',
    family: 'process',
    title: 'kill -9 of one server; the operating system keeps what it has written',
    needs: ['kill', 'start'],
    tags: ['crash', 'stops'],
    params: { graceMs: { default: 0, ...GRACE_MS }, afterChanges: { default: 0, ...CHANGES } },
    isolating: () => ({}),
    maxHoldMs: 4000,
    draw: (prng) => ({ target: drawOne(prng), params: {} }),
    effect: (context) => strikingProcesses('kill', context),
  },
  {
    name: 'kill-all',
    family: 'process',
    title: 'kill -9 of every server at once',
    needs: ['kill', 'start'],
    tags: ['crash', 'stops', 'own-target'],
    params: { afterChanges: { default: 0, ...CHANGES } },
    maxHoldMs: 2500,
    draw: (prng) => ({ target: { pick: 'all' }, params: drawStagger(prng) }),
    effect: (context) => strikingProcesses('kill', context),
  },
  pausing(servers),
  {
    name: 'power-loss',
    family: 'disk',
    title:
      'machines lose power: unflushed writes and directory entries are lost, torn or reordered',
    needs: ['power-loss', 'start'],
    tags: ['stops'],
    params: { afterChanges: { default: 0, ...CHANGES } },
    maxHoldMs: 2500,
    draw: (prng) => ({
      target: prng.chance(600) ? { pick: 'all' } : drawOne(prng),
      params: drawStagger(prng),
    }),
    effect: (context) => strikingProcesses('power-loss', context),
  },
  {
    name: 'power-loss-all',
    family: 'disk',
    title: 'all machines lose power at once',
    needs: ['power-loss', 'start'],
    tags: ['own-target'],
    maxHoldMs: 2500,
    draw: (prng) => ({ target: { pick: 'all' }, params: drawStagger(prng) }),
    effect: (context) => strikingProcesses('power-loss', context),
  },
  ...diskFaults,
  changingMembers,
  ...misdating(servers),
  pausing(clients),
  cuttingClient,
  ...misdating(clients),
  losingPackets,
  cuttingClients,
  ...connectionFaults,
  {
    name: 'sigterm',
    family: 'shutdown',
    title: 'one server gets SIGTERM, is killed if it does not exit in time, and is restarted',
    needs: [
      'kill',
      'start',
      {
        of: 'world',
        whyNot: ({ name }) => (name === 'running' ? 'only a kill has a command here' : undefined),
      },
    ],
    tags: ['stops'],
    params: { graceMs: GRACE_MS },
    maxHoldMs: 2500,
    draw: (prng) => ({ target: drawOne(prng), params: { graceMs: SIGTERM_GRACE_MS } }),
    effect: (context) => strikingProcesses('kill', context, true),
  },
];

const rows = table.map((kind): FaultKind => {
  const isOfLinks = primitivesOf(kind).some((one) => LINK_PRIMITIVES.includes(one));
  return isOfLinks
    ? { ...kind, needs: [...kind.needs, { of: 'traffic', whyNot: whyNodesAreSilent }] }
    : kind;
});

export const faultKinds: ReadonlyMap<string, FaultKind> = new Map(
  rows.map((kind) => [kind.name, kind] as const),
);

export const builtIn = (name: string): FaultKind =>
  required(faultKinds.get(name), `the fault ${name}`);

export type FaultKinds = ReadonlyMap<string, FaultKind>;

/** The table with the kinds that these systems bring. */
export function faultKindsOf(
  ...systems: readonly { readonly faults?: readonly FaultKind[] }[]
): FaultKinds {
  const own = systems.flatMap(({ faults = [] }) => faults);
  if (own.length === 0) return faultKinds;
  return new Map([...rows, ...own].map((kind) => [kind.name, kind] as const));
}

export const lanes = ['network', 'process', 'client', 'disk', 'connection'] as const;

/** Two faults of one lane never overlap. */
export function laneOf(kind: FaultKind | undefined): (typeof lanes)[number] {
  if (kind?.lane !== undefined) return kind.lane;
  if (kind?.family === 'client') return 'client';
  return kind?.family === 'partition' || kind?.family === 'latency' ? 'network' : 'process';
}

/** True if a generated fault has to wait for an active one. */
export function mustWaitFor(kind: FaultKind, active: FaultKind, end?: FaultEnd): boolean {
  return (
    laneOf(kind) === laneOf(active) ||
    kind.disturbs?.(active, end) === true ||
    active.disturbs?.(kind) === true
  );
}

/** False in the default run of a system without `disk`. Its nodes get power losses, although they may have no files. */
export function mustWrite(plan: Pick<Plan, 'phases'>, system: System): boolean {
  return plan.phases === undefined || diskRulesOf(system) !== undefined;
}

/** The family under which reports show a kind. A system's own kinds stand for themselves. */
export function familyOf(name: string): string {
  const kind = faultKinds.get(name);
  return subfamilyOf(kind) ?? kind?.family ?? name;
}

/** The kinds that a name selects: the name of a kind, a prefix of names, or a family. Undefined if there are none. */
export function faultKindsNamed(
  name: string,
  kinds: FaultKinds = faultKinds,
): readonly FaultKind[] | undefined {
  const all = [...kinds.values()];
  const exact = kinds.get(name);
  if (exact !== undefined) return [exact];
  const own = all.filter((kind) => kind.family === 'own' && belongsTo(kind, name));
  if (own.length > 0 && !isBuiltInName(name)) return own;
  // A system's own faults may have the name of a subfamily, or begin with it. They come first.
  return [
    all.filter((kind) => belongsTo(kind, name)),
    all.filter((kind) => subfamilyOf(kind) === name),
  ].find((found) => found.length > 0);
}

/** Damage goes beyond what many systems promise, so it comes only by its own name. */
function belongsTo(kind: FaultKind, group: string): boolean {
  if (kind.occasion === 'by-name' && [kind.service, kind.process, kind.family].includes(group))
    return false;
  return kind.name.startsWith(`${group}-`) || (kind.family === group && !hasTag(kind, 'damage'));
}

/** True if a system may not give this name to a fault or a service. Names such as `reset` and `sigterm` stay free. */
export function isBuiltInName(name: string): boolean {
  return rows
    .filter(({ family }) => family !== 'connection' && family !== 'shutdown')
    .some((kind) => kind.name === name || belongsTo(kind, name));
}

/** The names that select several kinds, for `list` and the manual. */
export function faultFamilies(kinds: FaultKinds = faultKinds): ReadonlyMap<string, string[]> {
  const names = [...kinds.values()].flatMap(({ name, family }) => [
    name.split('-')[0] as string,
    familyOf(name),
    family,
  ]);
  const families = names.map((name): [string, string[]] => [
    name,
    faultKindsNamed(name, kinds)?.map((kind) => kind.name) ?? [],
  ]);
  return new Map(families.filter(([, members]) => members.length > 1));
}

export function primitivesOf(kind: FaultKind | undefined): readonly Primitive[] {
  const isOfClient = kind?.family === 'client';
  return actionsOf(kind).flatMap((action) => primitivesWith('apply', action, isOfClient));
}

/** True if the built-in kind with this name uses one of these primitives. */
export function injects(name: string, ...primitives: readonly Primitive[]): boolean {
  return uses(faultKinds.get(name), ...primitives);
}

export function uses(kind: FaultKind | undefined, ...primitives: readonly Primitive[]): boolean {
  return primitivesOf(kind).some((one) => primitives.includes(one));
}

/** True if the kind can take one node away, and leave the others connected. */
export function isolatesOne(kind: FaultKind): boolean {
  return kind.isolating !== undefined || hasTag(kind, 'deposes');
}

/** True if a leader can lose its role under this kind, and not know it. */
export function leavesAlive(kind: FaultKind | undefined): boolean {
  return hasTag(kind, 'deposes') || uses(kind, 'pause', 'cut');
}

/** The calls of a module use no link, so some faults would have nothing to act on. */
export function whyNotWithModule(kind: FaultKind, { nodes, ports }: System): string | undefined {
  if (nodes.kind !== 'module') return undefined;
  const used = primitivesOf(kind);
  if (used.includes('cut-clients')) return 'no fault of a link touches the calls of a module';
  return used.includes('break') && Object.keys(ports).length === 0
    ? 'the nodes have no `ports`, and no fault of a link touches the calls of a module'
    : undefined;
}

/** Returns why a kind cannot be injected here, or undefined if it can. */
export function whyNotInjectable(
  kind: FaultKind,
  world: Abilities,
  nodes: number,
): string | undefined {
  return (
    whyNotWithNodes(kind, nodes) ??
    primitivesOf(kind)
      .map((name) => gapIn(world.primitives, name))
      .find((gap) => gap !== undefined) ??
    whyNoSteps(kind, world) ??
    conditionOf(kind, 'world')?.whyNot(world)
  );
}

export function whyNotWithNodes(kind: FaultKind, nodes: number): string | undefined {
  const least = minNodesOf(kind);
  if (nodes < least) return `it needs ${least} servers, as with --nodes ${least}`;
  if (!hasCondition(kind, 'odd-nodes') || nodes % 2 === 1) return undefined;
  return `it needs an odd number of servers, as with --nodes ${nodes + 1}`;
}

/** Returns why the world cannot run the steps of a kind, or undefined if it can. */
export function whyNoSteps(kind: FaultKind, world: Abilities): string | undefined {
  if (hasCondition(kind, 'operator') && world.machines.kind !== 'cores')
    return 'it exists only in simulation';
  if (hasCondition(kind, 'addresses') && world.machines.kind !== 'real')
    return 'it needs real servers';
  return undefined;
}
