/** Looks at the whole cluster from outside: which nodes serve, and in which mode. */

import type { NodeWord } from '../../../base/node-word.ts';
import { all, sleep, type Task } from '../../../base/task.ts';
import type { GroupModes } from '../../interfaces/primitives.ts';
import type { Mode, ProbeResult, World } from '../../interfaces/world.ts';

export type Modes = ReadonlyMap<number, Mode>;

export type ModeResult = Extract<ProbeResult, { probe: 'mode' }>;

export function modeResultOf(answer: Mode | GroupModes): ModeResult {
  if (typeof answer === 'string') return { probe: 'mode', mode: answer };
  const modes = Object.values(answer);
  const mode = (['leader', 'follower'] as const).find((one) => modes.includes(one)) ?? 'equal';
  return { probe: 'mode', mode, groups: answer };
}

export const isServingMode = (mode: Mode | undefined): boolean =>
  mode !== 'not-serving' && mode !== 'unreachable';

/** A system without groups has one, whose name is empty. */
const groupsIn = ({ mode, groups = { '': mode } }: ModeResult): GroupModes => groups;

/** The names of the groups that the node leads. */
export const groupsLedIn = (result: ModeResult): readonly string[] =>
  Object.entries(groupsIn(result)).flatMap(([group, mode]) => (mode === 'leader' ? group : []));

/** The response of one node to the question for its mode. */
export interface NodeMode extends ModeResult {
  readonly node: number;
}

export function* probeMode(world: Pick<World, 'probe'>, node: number): Task<NodeMode> {
  const result = yield* world.probe({ probe: 'mode', node });
  return { ...result, node };
}

/** Asks all these nodes at once. The responses are in the order of the nodes. */
export function probeModes(world: World, nodes: readonly number[]): Task<NodeMode[]> {
  return all(nodes.map((node) => probeMode(world, node)));
}

export const modesByNode = (responses: readonly NodeMode[]): Modes =>
  new Map(responses.map(({ node, mode }) => [node, mode]));

function modesByGroup(responses: readonly NodeMode[]): ReadonlyMap<string, Modes> {
  const groups = new Map<string, Map<number, Mode>>();
  for (const response of responses) {
    for (const [group, mode] of Object.entries(groupsIn(response))) {
      const members = groups.get(group) ?? new Map<number, Mode>();
      groups.set(group, members.set(response.node, mode));
    }
  }
  return groups;
}

/** True if all nodes serve and, where some follow, exactly one leads. */
export function isWholeAndServing(modes: Modes): boolean {
  const count = (wanted: Mode): number =>
    [...modes.values()].filter((mode) => mode === wanted).length;
  const leaders = count('leader');
  const followers = count('follower') + count('observer');
  // Of several nodes, one that believes to be alone has lost the others.
  const others = modes.size === 1 ? count('standalone') + count('equal') : count('equal');
  return (
    leaders + followers + others === modes.size &&
    leaders <= 1 &&
    (followers === 0 || leaders === 1)
  );
}

/** `whys`: the reasons of nodes that do not serve, as far as they are known. */
export function describeModes(
  modes: Modes,
  whys: ReadonlyMap<number, string | undefined> = new Map(),
  word: NodeWord = 'server',
): string {
  const reason = (node: number): string => (whys.get(node) ? ` (${whys.get(node)})` : '');
  return [...modes].map(([node, mode]) => `${word} ${node} ${mode}${reason(node)}`).join(', ');
}

export interface Serving {
  readonly isServing: boolean;
  readonly modes: Modes;
  /** The modes in words, and what is missing. */
  readonly seen: string;
}

export const SERVING_POLL_MS = 200;

/** Asks until all nodes serve and agree on it, or `timeoutMs` has passed, or `isHopeless`. Returns the last responses. */
export function* awaitServing(
  world: World,
  nodes: readonly number[],
  timeoutMs: number,
  isHopeless: () => boolean,
  word?: NodeWord,
): Task<Serving> {
  const deadlineNs = world.nowNs() + timeoutMs * 1e6;
  for (;;) {
    const serving = yield* askServing(world, nodes, word);
    if (serving.isServing || isHopeless() || world.nowNs() >= deadlineNs) return serving;
    yield* sleep(world, SERVING_POLL_MS);
  }
}

function* askServing(world: World, nodes: readonly number[], word?: NodeWord): Task<Serving> {
  const responses = yield* probeModes(world, nodes);
  const modes = modesByNode(responses);
  const whys = new Map(responses.map(({ node, why }) => [node, why]));
  const seen = describeModes(modes, whys, word);
  for (const [group, members] of modesByGroup(responses)) {
    if (isWholeAndServing(members)) continue;
    const ofGroup = `; the group ${group} needs one leader, and has ${describeModes(members, undefined, word)}`;
    return { isServing: false, modes, seen: group === '' ? seen : seen + ofGroup };
  }
  const { missing } = yield* world.probe({ probe: 'agreement' });
  if (missing === undefined) return { isServing: true, modes, seen };
  return { isServing: false, modes, seen: `${seen}; ${missing}` };
}
