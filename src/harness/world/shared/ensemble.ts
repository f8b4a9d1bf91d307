/** Looks at the whole ensemble from outside: which servers serve, and in which mode. */
import type { NodeWord } from '../../../base/node-word.ts';
import type { GroupModes } from '../../interfaces/primitives.ts';
import type { Mode, ProbeResult, World } from '../../interfaces/world.ts';

export type Modes = ReadonlyMap<number, Mode>;

type ModeResult = Extract<ProbeResult, { probe: 'mode' }>;

export function modeResultOf(answer: Mode | GroupModes): ModeResult {
  if (typeof answer === 'string') return { probe: 'mode', mode: answer };
  const modes = Object.values(answer);
  const mode = (['leader', 'follower'] as const).find((one) => modes.includes(one)) ?? 'equal';
  return { probe: 'mode', mode, groups: answer };
}

/** A system without groups has one, whose name is empty. */
const groupsIn = ({ mode, groups = { '': mode } }: ModeResult): GroupModes => groups;

/** The names of the groups that the node leads. */
export const groupsLedIn = (result: ModeResult): readonly string[] =>
  Object.entries(groupsIn(result)).flatMap(([group, mode]) => (mode === 'leader' ? group : []));

function modesByGroup(answers: ReadonlyMap<number, ModeResult>): ReadonlyMap<string, Modes> {
  const groups = new Map<string, Map<number, Mode>>();
  for (const [node, answer] of answers)
    for (const [group, mode] of Object.entries(groupsIn(answer)))
      groups.set(group, (groups.get(group) ?? new Map<number, Mode>()).set(node, mode));
  return groups;
}

function askModes(
  world: World,
  nodes: readonly number[],
  done: (answers: ReadonlyMap<number, ModeResult>) => void,
): void {
  const found = new Map<number, ModeResult>();
  for (const node of nodes) {
    world.probe({ probe: 'mode', node }, (result) => {
      if (result.probe === 'mode') found.set(node, result);
      // The result is ordered by server id, not by the order of the answers.
      if (found.size === nodes.length) {
        done(new Map(nodes.map((sid) => [sid, found.get(sid) as ModeResult] as const)));
      }
    });
  }
}

export function probeModes(
  world: World,
  nodes: readonly number[],
  done: (modes: Modes, groupsLedBy: (node: number) => readonly string[]) => void,
): void {
  askModes(world, nodes, (answers) =>
    done(new Map([...answers].map(([sid, { mode }]) => [sid, mode] as const)), (node) =>
      groupsLedIn(answers.get(node) as ModeResult),
    ),
  );
}

/** True if all servers serve and, where some follow, exactly one leads. */
export function isWholeAndServing(modes: Modes): boolean {
  const count = (wanted: Mode): number =>
    [...modes.values()].filter((mode) => mode === wanted).length;
  const leaders = count('leader');
  const followers = count('follower') + count('observer');
  // Of several servers, one that believes to be alone has lost the others.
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
  whys: ReadonlyMap<number, string> = new Map(),
  word: NodeWord = 'server',
): string {
  const reason = (sid: number): string => (whys.has(sid) ? ` (${whys.get(sid)})` : '');
  return [...modes].map(([sid, mode]) => `${word} ${sid} ${mode}${reason(sid)}`).join(', ');
}

const POLL_MS = 200;

/**
 * Asks until all servers serve and agree on it, or `timeoutMs` has passed, or `isHopeless`. Calls back with the last
 * modes, also in words.
 */
export function awaitServing(
  world: World,
  nodes: readonly number[],
  timeoutMs: number,
  done: (isServing: boolean, modes: Modes, seen: string) => void,
  isHopeless: () => boolean = () => false,
  word?: NodeWord,
): void {
  const deadlineNs = world.nowNs() + timeoutMs * 1e6;
  const goOn = (modes: Modes, seen: string): void => {
    if (isHopeless() || world.nowNs() >= deadlineNs) done(false, modes, seen);
    else world.schedule(POLL_MS, ask);
  };
  const ask = (): void =>
    askModes(world, nodes, (answers) => {
      const modes = new Map([...answers].map(([sid, { mode }]) => [sid, mode] as const));
      const whys = [...answers].flatMap(([sid, { why }]) =>
        why === undefined ? [] : [[sid, why] as const],
      );
      const seen = describeModes(modes, new Map(whys), word);
      const [group, members] =
        [...modesByGroup(answers)].find(([, own]) => !isWholeAndServing(own)) ?? [];
      if (group)
        goOn(
          modes,
          `${seen}; the group ${group} needs one leader, and has ${describeModes(members as Modes, undefined, word)}`,
        );
      else if (group !== undefined) goOn(modes, seen);
      else if (world.agreement === undefined) done(true, modes, seen);
      else {
        world.agreement((missing) => {
          if (missing === undefined) done(true, modes, seen);
          else goOn(modes, `${seen}; ${missing}`);
        });
      }
    });
  ask();
}

/** Waits until all nodes accept connections, and lets the system form its cluster. Calls back once, with the reason of a failure. */
export function bootstrap(world: World, timeoutMs: number, done: (error?: string) => void): void {
  const late = `bootstrap() had not ended ${timeoutMs} ms after the start. It is called when each node accepts connections at one of its \`ports\``;
  const limit = world.schedule(timeoutMs, () => finish(late));
  let finish = (error?: string): void => {
    finish = () => {};
    limit.cancel();
    world.schedule(0, () => done(error));
  };
  const attempt = (): void =>
    world.bootstrap?.((answer) => {
      if (typeof answer === 'string') finish(`bootstrap() failed: ${answer}`);
      else if (answer || world.exits().length > 0) finish();
      else world.schedule(POLL_MS, attempt);
    });
  attempt();
}
