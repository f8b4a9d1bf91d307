/** The fault `reconfig`: an operator changes the members while the ensemble runs, and later changes them back. */
import type { Prng } from '../../../../base/prng.ts';
import type { Members } from '../../../../base/quorum-rule.ts';
import { type Task, until } from '../../../../base/task.ts';
import { type ConfigChange, ZkError } from '../../../../client/core/program.ts';
import { zk } from '../../../../client/core/zk.ts';
import type {
  FaultContext,
  FaultKind,
  FaultSite,
} from '../../../../harness/interfaces/fault-kind.ts';
import { operatorOf } from '../../../../harness/interfaces/machines.ts';
import type { Operator } from '../../../../harness/interfaces/operator.ts';
import type { World } from '../../../../harness/interfaces/world.ts';
import type { ClusterSpec } from '../../../../harness/plan/plan.ts';
import { quorumRuleOf } from '../../../../harness/plan/voters.ts';
import type { Program } from '../../../../program/program.ts';
import { groupLines, SUPER_PASSWORD } from '../cluster.ts';
import { drawWeights } from '../weights.ts';
import { inSession, insist, operatorFault, stepsOf } from './administration.ts';
import { strikeAtChange } from './change-strikes.ts';

interface Target extends Members {
  /** This server has other ports for its peers. */
  readonly moved?: number;
  /** It has another port for its clients too. */
  readonly movesClients?: boolean;
}

const ways = ['leave', 'leave', 'swap', 'observe', 'observe', 'weigh', 'move'] as const;

export function drawChange(prng: Prng): {
  readonly target: 'leader' | 'follower';
  readonly way: string;
  readonly isWhole: boolean;
} {
  const target = prng.pick(['leader', 'leader', 'follower'] as const);
  return { target, way: prng.pick(ways), isWhole: prng.chance(400) };
}

export const reconfig: FaultKind = {
  ...operatorFault,
  name: 'reconfig',
  family: 'members',
  title: 'servers leave, replace each other, become observers, or get other weights or ports',
  needs: [
    ...operatorFault.needs,
    { of: 'nodes', least: 3 },
    { of: 'setting', name: 'changesMembers' },
  ],
  params: {
    movesClients: { default: false },
    crashAfterMs: { default: 0, least: 0, most: 60_000 },
    restartedAtChange: { default: 0 },
    way: { oneOf: [...new Set(ways)] },
  },
  maxHoldMs: 1500,
  draw(prng) {
    const { target, ...params } = drawChange(prng);
    return { target: { pick: target }, params };
  },
  effect: (context) => ({
    nodes: context.victims,
    injections: [],
    expectations: [],
    steps(site) {
      const rule = quorumRuleOf(site.cluster);
      const first = { ...rule, observers: context.nodes.slice(rule.voters.length) };
      const targets = targetsOf(context, first, site.cluster);
      strikeAtChange(context, site);
      const evidence = `a server lists the voters ${targets.at(-1)?.voters.join(', ')} in a new configuration`;
      return stepsOf(evidence, changeTo(targets, context, site), changeTo([first], context, site));
    },
  }),
};

function targetsOf(
  { victims, params, prng }: FaultContext,
  first: Members,
  cluster: ClusterSpec,
): Target[] {
  const { voters, observers } = first;
  const victim = victims.find((node) => voters.includes(node)) ?? prng.pick(voters);
  const others = prng.shuffle(voters.filter((node) => node !== victim));
  const minority = Math.max(1, Math.floor(others.length / 2));
  // The model of ZAB cannot follow a voter that goes on as an observer behind a follower.
  if (params.way === 'observe' && cluster.observerMasterPort === undefined) {
    return [{ voters: others, observers: [...observers, victim] }];
  }
  if (params.way === 'move')
    return [{ ...first, moved: victim, movesClients: params.movesClients === true }];
  if (params.way === 'weigh') {
    return [{ ...quorumRuleOf({ ...cluster, ...drawWeights(prng, voters.length) }), observers }];
  }
  const smaller = { voters: others.slice(prng.int(0, minority - 1)), observers };
  if (params.way !== 'swap') return [smaller];
  return [smaller, { voters: [victim, ...others.slice(0, -minority)], observers }];
}

function* changeTo(
  targets: readonly Target[],
  { nodes, params, prng }: FaultContext,
  { world, cluster, complain }: FaultSite,
): Task<string | undefined> {
  for (const target of targets) {
    const lines = linesOf(target, operatorOf(world));
    const mistakes: string[] = [];
    const problem = yield* insist(world, () =>
      inSession(
        world,
        nodes,
        change(
          lines,
          { isWhole: params.isWhole === true, checksAcl: cluster.skipsAcl !== 1 },
          prng.shuffle(refusals).slice(0, 2),
          mistakes,
        ),
      ),
    );
    for (const mistake of mistakes) complain(mistake);
    if (problem !== undefined) return problem;
    const wrong = params.movesClients === true ? yield* wrongPort(target, world) : undefined;
    if (wrong !== undefined) complain(wrong);
  }
  return undefined;
}

/** No shifted port is another port of a server, such as the secure port 2281. */
const PORT_SHIFT = 50;
/** No port of a server takes this for the beginning of a message. */
const NONSENSE = new Uint8Array(8).fill(0xff);

/** Waits until each server listens on its ports, and on no others. Returns the port that stays wrong, if there is one. */
function wrongPort({ moved }: Target, world: World): Task<string | undefined> {
  const operator = operatorOf(world);
  return insist(world, function* () {
    for (const { node, ports } of operator.addresses) {
      for (const name of ['client', 'election']) {
        for (const shift of [0, PORT_SHIFT]) {
          const port = (ports[name] as number) + shift;
          const isOpen = yield* until<boolean>((done) => operator.send(node, port, NONSENSE, done));
          if (isOpen === (shift === (node === moved ? PORT_SHIFT : 0))) continue;
          return `after a change of the members, the ${name} port ${port} of server ${node} stayed ${isOpen ? 'open' : 'closed'}`;
        }
      }
    }
    return undefined;
  });
}

function linesOf(target: Target, { addresses }: Operator): string[] {
  const { voters, observers, moved, movesClients } = target;
  const servers = addresses
    .filter(({ node }) => voters.includes(node) || observers.includes(node))
    .map(({ node, host, clientHost, ports: { quorum = 0, election = 0, client = 0 } }) => {
      const shift = node === moved ? PORT_SHIFT : 0;
      const clientPort = client + (movesClients === true ? shift : 0);
      const role = voters.includes(node) ? 'participant' : 'observer';
      return `server.${node}=${host}:${quorum + shift}:${election + shift}:${role};${clientHost}:${clientPort}`;
    });
  return [...servers, ...groupLines(target).map(({ key, value }) => `${key}=${value}`)];
}

type Refusal = readonly [code: string, change: ConfigChange];

const ABSENT = 'server.9=10.0.0.9:2888:3888';
const refusals: readonly Refusal[] = [
  ['BadVersion', { leaving: '1', version: 1n }],
  ['NewConfigNoQuorum', { members: ABSENT }],
  ...[
    { leaving: 'first' },
    { joining: ABSENT },
    { joining: 'server.9=10.0.0.9;2181' },
    { members: `${ABSENT}:observer` },
    { members: `${ABSENT}:spectator` },
    { members: `${ABSENT},server.8=10.0.0.9:2888:3889` },
    { members: `${ABSENT},weight.9=1` },
    { members: `${ABSENT},group.1=9,group.2=9` },
  ].map((change): Refusal => ['BadArguments', change]),
];

/**
 * Asks for changes that must be refused, and then for the right one. That one names the version which it replaces, so the
 * request of an attempt that was given up cannot undo a later change. Wrong answers go to `mistakes`.
 */
function* change(
  lines: readonly string[],
  { isWhole, checksAcl }: { readonly isWhole: boolean; readonly checksAcl: boolean },
  wrong: readonly Refusal[],
  mistakes: string[],
): Program<undefined> {
  yield* zk.connected();
  const before = configIn((yield* zk.getConfig()).data);
  const { version } = before;
  if (checksAcl)
    mistakes.push(...(yield* refuse(['NoAuth', { members: before.lines.join(), version }])));
  yield* zk.addAuth('digest', `super:${SUPER_PASSWORD}`);
  for (const refusal of wrong) mistakes.push(...(yield* refuse(refusal)));
  const hasGroups = [...before.lines, ...lines].some((line) => line.startsWith('group'));
  const asked =
    isWhole || hasGroups ? { members: lines.join() } : differenceOf(before.lines, lines);
  const after = configIn((yield* zk.reconfig({ ...asked, version })).data);
  if (after.version <= version || after.lines.toSorted().join() !== lines.toSorted().join()) {
    mistakes.push(
      `a change to ${lines.join()} led to ${after.lines.join()}, version ${after.version.toString(16)}`,
    );
  }
  return undefined;
}

/** The state of the ensemble may be an earlier reason to refuse a request. */
const passing = [
  'ReconfigInProgress',
  'BadVersion',
  'NewConfigNoQuorum',
  'NotReadOnly',
  'SessionExpired',
  'SessionMoved',
  'ConnectionLoss',
  'ThrottledOp',
];

function* refuse([code, asked]: Refusal): Program<string[]> {
  const request = `the change ${Object.entries(asked).flat().join(' ')}`;
  try {
    yield* zk.reconfig(asked);
    return [`${request} was accepted, and not refused with ${code}`];
  } catch (error) {
    if (!(error instanceof ZkError)) throw error;
    if (error.code === code) return [];
    if (!error.definite || passing.includes(error.code)) throw error;
    return [`${request} was refused with ${error.code} instead of ${code}`];
  }
}

function configIn(data: Uint8Array | null): { lines: string[]; version: bigint } {
  const [text = '', version = '0'] = new TextDecoder()
    .decode(data ?? undefined)
    .split('\nversion=');
  return { lines: text.split('\n'), version: BigInt(`0x${version}`) };
}

function differenceOf(before: readonly string[], after: readonly string[]): ConfigChange {
  const idOf = (line: string): string => line.slice('server.'.length, line.indexOf('='));
  return {
    joining: after.filter((line) => !before.includes(line)).join(),
    leaving: before
      .map(idOf)
      .filter((id) => !after.map(idOf).includes(id))
      .join(),
  };
}
