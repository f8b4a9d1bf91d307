/** An operator's snapshots while clients work, and the drill that restores one after a run. */
import { prngStream } from '../../../../base/prng.ts';
import { hasWeight, isQuorum } from '../../../../base/quorum-rule.ts';
import type { CommandAnswer } from '../../../../base/server-core.ts';
import { type Task, until } from '../../../../base/task.ts';
import { ZkError } from '../../../../client/core/program.ts';
import { zk } from '../../../../client/core/zk.ts';
import type { FaultKind } from '../../../../harness/interfaces/fault-kind.ts';
import { operatorOf } from '../../../../harness/interfaces/machines.ts';
import type { World } from '../../../../harness/interfaces/world.ts';
import type { Plan } from '../../../../harness/plan/plan.ts';
import { quorumRuleOf } from '../../../../harness/plan/voters.ts';
import type { Program } from '../../../../program/program.ts';
import { inSession, insist, operatorFault, PATIENCE_MS, stepsOf } from './administration.ts';
import { Bystanders } from './bystanders.ts';

export const snapshot: FaultKind = {
  ...operatorFault,
  name: 'snapshot',
  family: 'own',
  title: 'an operator makes one server write a snapshot',
  maxHoldMs: 600,
  draw: () => ({ target: { pick: 'any' }, params: {} }),
  effect: ({ victims: [node = 1] }) => ({
    nodes: [node],
    injections: [],
    expectations: [],
    steps: ({ world }) =>
      stepsOf(`server ${node} has the file that it named`, backUp(world, node, [])),
  }),
};

function* command(
  world: World,
  node: number,
  name: string,
  upload?: Uint8Array,
): Task<CommandAnswer> {
  return yield* until<CommandAnswer>((done) => {
    let isOpen = true;
    const answer = (given: CommandAnswer): void => {
      if (!isOpen) return;
      isOpen = false;
      done(given);
    };
    world.schedule(PATIENCE_MS, () => answer({ ok: false, reason: 'it never answered' }));
    operatorOf(world).command(node, name, upload, answer);
  });
}

/** Adds the file to `backups`. */
function backUp(world: World, node: number, backups: Uint8Array[]): Task<string | undefined> {
  return insist(world, function* () {
    const answer = yield* command(world, node, 'snapshot');
    if (!answer.ok) return `server ${node} took no snapshot: ${answer.reason}`;
    const { path = '' } = answer.values;
    const file = operatorOf(world).files(node).get(path.replace('/data/', ''));
    if (file === undefined) return `server ${node} does not have its snapshot ${path}`;
    backups.push(file);
    return undefined;
  });
}

/**
 * A restore takes every server back to the snapshot, also if its server loses power right after the answer. The ensemble then takes
 * writes, and keeps both over a loss of power. Sessions that began after the snapshot end.
 */
export function* restore({ seed, cluster }: Plan, world: World): Task<string | undefined> {
  const prng = prngStream(seed, 'restore');
  const nodes = operatorOf(world).addresses.map(({ node }) => node);
  const rule = quorumRuleOf(cluster);
  const source = prng.pick(nodes);
  const candidates = rule.voters.filter((node) => hasWeight(rule, node));
  const target = prng.pick(candidates);
  const write = (name: string): Task<string | undefined> =>
    insist(world, () => inSession(world, [source], mark(name)));
  function* expectAll(names: string, when: string, asked = nodes): Task<string | undefined> {
    for (const node of asked) {
      const problem = yield* insist(world, () => inSession(world, [node], expectMarks(names)));
      if (problem !== undefined) return `server ${node}, ${when}: ${problem}`;
    }
    return undefined;
  }
  function* loseTarget(): Task<string | undefined> {
    const others = nodes.filter((node) => node !== target);
    yield* world.inject({ action: 'power-loss', node: target });
    const problem = isQuorum(rule, others)
      ? yield* expectAll('before', `after a restore on server ${target} and its crash`, others)
      : undefined;
    yield* world.inject({ action: 'start', node: target });
    return problem;
  }
  const backups: Uint8Array[] = [];
  const unprepared =
    (yield* write('before')) ??
    (yield* backUp(world, source, backups)) ??
    (yield* write('dropped'));
  const [file] = backups;
  if (unprepared !== undefined || file === undefined) return unprepared;
  if ((yield* command(world, target, 'restore', file.slice(0, file.length >> 1))).ok)
    return `server ${target} restored half of a snapshot`;
  for (const other of nodes.filter((node) => !candidates.includes(node))) {
    if ((yield* command(world, other, 'restore', file)).ok)
      return `server ${other} restored a snapshot, although it cannot lead`;
  }
  const bystanders = new Bystanders(world, `/${MARK}dropped`);
  // A single server has the restored data only for some milliseconds before it answers, and may then lose power.
  for (const node of nodes) bystanders.add(node, nodes.length === 1 ? 1 : 50);
  const problem =
    (yield* bystanders.ready()) ??
    (yield* restoreOn(world, target, file)) ??
    (prngStream(seed, 'restore/crash').chance(750) ? yield* loseTarget() : undefined) ??
    (yield* expectAll('before', `after a restore on server ${target}`)) ??
    (yield* bystanders.ended()) ??
    (yield* write('later'));
  if (problem !== undefined) return problem;
  for (const action of ['power-loss', 'start'] as const) {
    for (const node of nodes) yield* world.inject({ action, node });
  }
  return yield* expectAll('before, later', 'after a restore and a loss of power');
}

/** Only a refusal is tried again. All faults are healed, so a restore that has begun must reach a quorum. */
export function* restoreOn(world: World, node: number, file: Uint8Array): Task<string | undefined> {
  let problem: string | undefined;
  yield* insist(world, function* () {
    const answer = yield* command(world, node, 'restore', file);
    problem = answer.ok ? undefined : `server ${node} answered: ${answer.reason}`;
    return !answer.ok && answer.isIndefinite === true ? undefined : problem;
  });
  return problem;
}

const MARK = 'restore-';

function* mark(name: string): Program<undefined> {
  yield* zk.connected();
  try {
    yield* zk.create(`/${MARK}${name}`);
  } catch (error) {
    // An earlier attempt may have lost only its answer.
    if (!(error instanceof ZkError) || error.code !== 'NodeExists') throw error;
  }
  return undefined;
}

function* expectMarks(expected: string): Program<string | undefined> {
  yield* zk.connected();
  const { children } = yield* zk.getChildren('/');
  const marks = children
    .filter((name) => name.startsWith(MARK))
    .map((name) => name.slice(MARK.length))
    .sort()
    .join(', ');
  return marks === expected ? undefined : `it has the writes "${marks}" instead of "${expected}"`;
}
