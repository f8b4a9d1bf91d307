/**
 * Draws programs from the whole public interface of the client with promises. The search first chooses a few paths and the methods
 * that are frequent, so that the calls of one program collide. fast-check draws the rest, and shrinks it.
 */
import {
  type Arbitrary,
  array,
  constant,
  constantFrom,
  nat,
  oneof,
  record,
  subarray,
  tuple,
} from 'fast-check';
import type { Choices } from '../../../harness/interfaces/search.ts';
import { type Acl, OPEN_ACL, Permission } from '../../../wire/client.ts';
import { formatQuota, limitsPath, statsPath } from '../../../wire/quota.ts';
import { ROLES, SASL_USER } from '../case-cluster/servers.ts';
import { digestId } from '../contract/acl.ts';
import {
  type Call,
  type ClientSetup,
  CONTROLLERS,
  LARGE,
  type Options,
  type Part,
  type Program,
  SIZE_LIMIT_BYTES,
  type Step,
} from './program.ts';

const STEPS_MAX = 60;
/** The root, a name that begins like another, the name of a sequential node, a name of several bytes, and paths that are not valid. */
const BOUNDARY_PATHS = [
  '/',
  '/',
  '/ab',
  '/a/b/c',
  '/a/c',
  '/b',
  '/a/b0000000001',
  '/a/é',
  '/a/',
  '',
  'b',
  '/a/.',
  '/zookeeper',
];

type Weighted<T> = readonly (readonly [weight: number, arbitrary: Arbitrary<T>])[];

/** The first entry is the simplest one. */
const weighted = <T>(...entries: Weighted<T>): Arbitrary<T> =>
  oneof(
    { withCrossShrink: true },
    ...entries.map(([weight, arbitrary]) => ({ weight, arbitrary })),
  );

/** Draws an object that has each member in one of so many cases. */
function some<T extends object>(
  members: Readonly<Record<string, readonly [oneIn: number, Arbitrary<unknown>]>>,
): Arbitrary<T> {
  const drawn = Object.entries(members).map(([name, [oneIn, value]]) =>
    weighted<object>([oneIn - 1, constant({})], [1, value.map((one) => ({ [name]: one }))]),
  );
  return tuple(...drawn).map((all) => Object.assign({}, ...all));
}

const aclFor = (perms: number, scheme = 'world', id = 'anyone'): Acl => ({
  perms,
  id: { scheme, id },
});
const { all, read, write, create, admin } = Permission;
const acl = constantFrom<readonly Acl[]>(
  OPEN_ACL,
  ...[read, write, create, admin, Permission.delete].map((bit) => [aclFor(all & ~bit)]),
  [aclFor(all, 'digest', digestId('ann:1')), aclFor(read)],
  [aclFor(all, 'auth', '')],
  [aclFor(all, 'sasl', SASL_USER.user)],
  [aclFor(all), aclFor(all)],
  [],
);
const data = constantFrom(null, 'x', 'x', 'yé', '', Uint8Array.of(0, 255), LARGE);
const version = constantFrom(0, 1, 2, -1);
const controller = constantFrom(...CONTROLLERS);
const watchType = constantFrom('any', 'data', 'children', 'persistent', 'persistentRecursive');
const createOptions = {
  mode: [
    2,
    constantFrom(
      'ephemeral',
      'container',
      'container',
      'persistentSequential',
      'ephemeralSequential',
      'persistent',
    ),
  ],
  ttlMs: [4, constantFrom(300, 300, 50, 1, 0, 2 ** 40 - 1, 2 ** 40)],
  acl: [8, acl],
} as const;

type Members = Parameters<typeof some>[0];

function partsAt(path: Arbitrary<string>): Arbitrary<readonly Part[]> {
  const one = weighted<Part>(
    [3, tuple(constant('create'), path, data, some(createOptions))],
    [2, tuple(constant('delete'), path)],
    [2, tuple(constant('setData'), path, data)],
    [1, tuple(constantFrom('check', 'delete'), path, version)],
    [1, tuple(constant('setData'), path, data, version)],
  );
  return array(one, { maxLength: 3 });
}

/** Each method with its usual weight. One of `signalOneIn` calls has a signal. */
function callsAt(path: Arbitrary<string>, signalOneIn: number): Weighted<Call> {
  const callOf = (
    method: string,
    args: Arbitrary<readonly unknown[]>,
    options: Members = {},
  ): Arbitrary<Call> =>
    record({
      method: constant(method),
      args,
      options: some({ ...options, signal: [signalOneIn, controller] }),
    });
  const [at, none] = [tuple(path), tuple()];
  const watch = { watch: [2, constant(true)] } as const;
  const versioned = { version: [4, version] } as const;
  const identity = constantFrom(
    ['digest', 'ann:1'],
    ['digest', 'ann:1'],
    ['digest', 'bob:2'],
    ['unknown', ''],
  );
  return [
    [8, callOf('getData', at, watch)],
    [8, callOf('exists', at, watch)],
    [8, callOf('getChildren', at, watch)],
    [20, callOf('create', tuple(path, data), createOptions)],
    [12, callOf('delete', at, versioned)],
    [8, callOf('setData', tuple(path, data), versioned)],
    [6, callOf('addWatch', tuple(path, constantFrom('persistent', 'persistentRecursive')))],
    [4, callOf('removeWatches', at, { type: [2, watchType] })],
    [6, callOf('transaction', partsAt(path))],
    [2, callOf('multi', partsAt(path))],
    [2, callOf('setAcl', tuple(path, acl), versioned)],
    [2, callOf('addAuth', identity)],
    [2, callOf('renewSession', none)],
    [1, callOf('run', tuple(constant('getData'), path))],
    [1, callOf('run', constant(['external', 'echo', 1]))],
    ...['getAcl', 'getEphemerals', 'getAllChildrenNumber', 'sync'].map(
      (name) => [2, callOf(name, at)] as const,
    ),
    ...['whoAmI', 'getConfig'].map((name) => [1, callOf(name, none)] as const),
    [1, constant({ method: 'close', args: [], options: {} })],
  ];
}

const role = constantFrom(...ROLES);
const setupWith = (chroots: readonly string[]): Arbitrary<ClientSetup> =>
  record({
    chroot: constantFrom(...chroots),
    to: role,
    options: some<ClientSetup['options']>({
      sessionTimeoutMs: [2, constant(3000)],
      connectTimeoutMs: [4, constantFrom(5000, Infinity)],
      signal: [6, controller],
      maxRequestBytes: [6, constant(SIZE_LIMIT_BYTES)],
      maxReplyBytes: [6, constant(SIZE_LIMIT_BYTES)],
      sasl: [8, constant(SASL_USER)],
      canBeReadOnly: [6, constant(true)],
      externals: [2, constant(true)],
    }).map((options) => ({ seed: '1', ...options })),
  });

/** An operator sets a quota with these calls. */
function quotaSteps(quota: string): Step[] {
  const nodes = [
    ['/zookeeper/quota/a', null],
    [limitsPath('/a'), quota],
    [statsPath('/a'), 'count=0,bytes=0'],
  ];
  return nodes.map((args) => ({
    client: 0,
    call: { method: 'create', args, options: {} },
    isAwaited: true,
  }));
}

/** Most programs begin with a small tree, so that fewer calls only fail with NoNode. */
const firstNode = (path: string): Arbitrary<Step[]> =>
  some<Options>({
    mode: [3, constantFrom('container', 'ephemeral')],
    ttlMs: [6, constant(300)],
  }).map((options) => [
    { client: 0, call: { method: 'create', args: [path, null], options }, isAwaited: true },
  ]);

/** The changes that fire each kind of watch on a node. */
const CHANGES: readonly ((path: string) => readonly [method: string, ...args: unknown[]])[] = [
  (path) => ['create', path, null],
  (path) => ['setData', path, 'z'],
  (path) => ['create', childOf(path), null],
  (path) => ['setData', path, null],
  (path) => ['delete', childOf(path)],
  (path) => ['delete', path],
];
const childOf = (path: string): string => `${path === '/' ? '' : path}/z`;

/** A watch that was lost shows only when its node changes. So most programs end with changes of each node that they watch. */
function changesAfter(steps: readonly Step[], changes: typeof CHANGES): Step[] {
  const watched = new Map(
    steps.flatMap((step) =>
      'call' in step && (step.call.options.watch || step.call.method === 'addWatch')
        ? [[step.call.args[0] as string, step.client] as const]
        : [],
    ),
  );
  return [...watched].flatMap(([path, client]) =>
    changes.map((change) => {
      const [method, ...args] = change(path);
      return { client, call: { method, args, options: {} }, isAwaited: true };
    }),
  );
}

export function programs(choices: Choices): Arbitrary<Program> {
  const boundaries = Array.from({ length: choices.pick([0, 1, 1, 2]) }, () =>
    choices.pick(BOUNDARY_PATHS),
  );
  const path = constantFrom('/a', '/a/b', ...boundaries);
  const often = <T>(entries: Weighted<T>): Weighted<T> =>
    entries.map(([weight, arbitrary]) => [choices.chance(200) ? 5 * weight : weight, arbitrary]);
  const client = nat(2);
  // If all clients share a chroot, the first call creates its node.
  const isRooted = choices.chance(200);
  const abortsOften = choices.chance(200);
  const call = weighted(...often(callsAt(path, abortsOften ? 2 : 12)));
  const step = weighted<Step>(
    [
      80,
      record({
        client,
        call,
        isAwaited: constantFrom(true, ...choices.pick([[false], [false, false, false]])),
      }),
    ],
    ...often<Step>([
      [4, record({ sleepMs: constantFrom(1, 5, 60, 120, 400) })],
      [3, record({ slow: role, forMs: constantFrom(30, 150, 400) })],
      [
        3,
        record({
          client,
          outageMs: constantFrom(0, 0, 0, 0, 30, 30, 300, 3500, 7000),
          lateMs: constantFrom(0, 0, 20, 100),
          to: role,
        }),
      ],
      [1, record({ ownTransactionWithinMs: constantFrom(600, 6000) })],
    ]),
    [
      abortsOften ? 25 : 1,
      record({ abort: controller, isRenewed: constantFrom(true, true, true, true, true, false) }),
    ],
  );
  const quota = constantFrom({ countHardLimit: 2 }, { byteHardLimit: 3 })
    .map(formatQuota)
    .map(quotaSteps);
  const first = tuple<Step[][]>(
    isRooted
      ? constant([
          {
            client: 0,
            call: { method: 'create', args: ['/', null], options: {} },
            isAwaited: true,
          },
        ])
      : weighted<Step[]>([6, constant([])], [1, quota]),
    ...['/a', '/a/b'].map((node) => weighted<Step[]>([1, constant([])], [2, firstNode(node)])),
  );
  // fast-check shrinks the members in their order. So it leaves out steps before it makes the others simpler.
  return record({
    kept: subarray(Array.from({ length: STEPS_MAX }, (_, index) => index)),
    changes: weighted([1, subarray([...CHANGES])], [3, constant([...CHANGES])]),
    first,
    clients: array(setupWith(isRooted ? ['/r'] : ['', '', '', '', '', '/a']), {
      minLength: 2,
      maxLength: 3,
    }),
    all: tuple(...Array.from({ length: STEPS_MAX }, () => step)),
  }).map(({ kept, changes, first, clients, all }) => {
    const steps = kept.map((index) => all[index] as Step);
    return { clients, steps: [...first.flat(), ...steps, ...changesAfter(steps, changes)] };
  });
}
