/**
 * Asks all nodes for their roles throughout a run, and records each change. Two answers never belong to the same moment, so two
 * leaders are recorded only if both keep that answer while they are asked in turn.
 */
import type { HistoryRecorder } from '../history/history.ts';
import type { Mode, World } from '../interfaces/world.ts';
import type { LeadersSeen, RoleSeen } from '../recording/recording.ts';
import { groupsLedIn } from '../world/shared/ensemble.ts';

const POLL_MS = 400;
const TURN_MS = 30;
/** The leadership may really go back and forth, but not in step with so many questions. */
const MIN_ANSWERS = 8;
const MIN_OVERLAP_MS = 500;

export type LastLed = ReadonlyMap<string, ReadonlyMap<number, number>>;

/**
 * The watch ends with the world's timers. Only a system that promises a single leader has its leaders compared.
 * The result always has the time at which each node last claimed to lead, by group.
 */
export function watchLeaders(
  world: Pick<World, 'probe' | 'schedule' | 'nowNs'>,
  nodes: readonly number[],
  recorder: Pick<HistoryRecorder, 'add'>,
  hasSingleLeader: boolean,
): LastLed {
  const ledNs = new Map<string, Map<number, number>>();
  /** The groups that each node leads, by its last answer. */
  const leaders = new Map<number, readonly string[]>();
  const comparing = new Set<string>();
  const note = (value: LeadersSeen): void => {
    recorder.add({ process: 'nemesis', type: 'info', f: 'leaders', value });
  };
  const ask = (node: number, done: (mode: Mode, led: readonly string[]) => void): void =>
    world.probe({ probe: 'mode', node }, (result) => {
      world.schedule(0, () =>
        result.probe === 'mode' ? done(result.mode, groupsLedIn(result)) : done('unreachable', []),
      );
    });
  const compare = (pair: readonly number[], group: string): void => {
    if (comparing.has(pair.join())) return;
    comparing.add(pair.join());
    let sinceNs = Infinity;
    const turn = (answers: number, firstAskedNs = world.nowNs(), isRepeated = false): void =>
      ask(pair[answers % 2] as number, (mode, led) => {
        // A fault may break the connection of a question. That says nothing about the role.
        if (mode === 'unreachable' && world.nowNs() - firstAskedNs < POLL_MS * 1e6) {
          world.schedule(TURN_MS, () => turn(answers, firstAskedNs, true));
          return;
        }
        const isLeader = led.includes(group);
        if (answers === 2) sinceNs = world.nowNs();
        // The other node may have stepped down while a question was repeated.
        const isLong =
          !isRepeated && answers >= MIN_ANSWERS && world.nowNs() - sinceNs >= MIN_OVERLAP_MS * 1e6;
        if (isLeader && isLong) note({ nodes: pair, sinceNs, answers, ...(group && { group }) });
        if (isLeader && !isLong) world.schedule(TURN_MS, () => turn(answers + 1));
        else comparing.delete(pair.join());
      });
    turn(1);
  };
  // Each node has a loop of its own, so that a silent node does not delay the questions to the others.
  const poll = (node: number, previous?: RoleSeen['role']): void => {
    const askedNs = world.nowNs();
    ask(node, (mode, led) => {
      const role = mode === 'unreachable' ? 'not-serving' : mode;
      const before = leaders.get(node) ?? [];
      const leads = led.filter((group) => group !== '').sort();
      if (role !== previous || `${before.toSorted()}` !== `${leads}`) {
        // A missing answer is noticed only after a timeout, but the node was silent from the question on.
        const sinceNs = role === 'not-serving' ? askedNs : world.nowNs();
        const value: RoleSeen = { node, role, sinceNs, ...(leads.length > 0 && { leads }) };
        recorder.add({ process: 'nemesis', type: 'info', f: 'role', value });
      }
      for (const group of led)
        ledNs.set(group, (ledNs.get(group) ?? new Map<number, number>()).set(node, world.nowNs()));
      leaders.delete(node);
      if (hasSingleLeader && role === 'leader') {
        if (before.length === 0) note({ nodes: [node], sinceNs: world.nowNs(), answers: 1 });
        for (const [other, theirs] of leaders) {
          const shared = led.find((group) => theirs.includes(group));
          if (shared !== undefined) compare([Math.min(node, other), Math.max(node, other)], shared);
        }
      }
      leaders.set(node, led);
      world.schedule(POLL_MS, () => poll(node, role));
    });
  };
  for (const node of nodes) poll(node);
  return ledNs;
}
