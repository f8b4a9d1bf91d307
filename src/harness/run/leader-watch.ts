/**
 * Asks all nodes for their roles throughout a run, and records each change. Two answers never belong to the same moment, so two
 * leaders are recorded only if both keep that answer while they are asked in turn.
 */
import { sleep, type Task } from '../../base/task.ts';
import type { HistoryRecorder } from '../history/history.ts';
import type { World } from '../interfaces/world.ts';
import type { LeadersSeen, RoleSeen } from '../recording/recording.ts';
import { groupsLedIn, type NodeMode, probeMode } from '../world/shared/ensemble.ts';

const POLL_MS = 400;
const TURN_MS = 30;
/** The leadership may really go back and forth, but not in step with so many questions. */
const MIN_ANSWERS = 8;
const MIN_OVERLAP_MS = 500;

export type LastLed = ReadonlyMap<string, ReadonlyMap<number, number>>;

interface Options {
  readonly world: Pick<World, 'probe' | 'schedule' | 'nowNs'>;
  readonly recorder: Pick<HistoryRecorder, 'add'>;
  /** Only a system that promises a single leader has its leaders compared. */
  readonly hasSingleLeader: boolean;
  spawn(task: Task): void;
}

export class LeaderWatch {
  readonly #options: Options;
  readonly #ledNs = new Map<string, Map<number, number>>();
  /** The groups that each node leads, by its last response. */
  readonly #leaders = new Map<number, readonly string[]>();
  readonly #comparing = new Set<string>();

  constructor(options: Options) {
    this.#options = options;
  }

  /** By group: the time at which each node last claimed to lead it. */
  get ledNs(): LastLed {
    return this.#ledNs;
  }

  /** Each node has a task of its own, so that a silent node does not delay the questions to the others. */
  *follow(node: number): Task<never> {
    const { world, recorder, hasSingleLeader } = this.#options;
    let previous: RoleSeen['role'] | undefined;
    for (;;) {
      const askedNs = world.nowNs();
      const response = yield* this.#ask(node);
      const role = response.mode === 'unreachable' ? 'not-serving' : response.mode;
      const led = groupsLedIn(response);
      const leads = led.filter((group) => group !== '').sort();
      const before = this.#leaders.get(node) ?? [];
      if (role !== previous || `${before.toSorted()}` !== `${leads}`) {
        // A missing response is noticed only after a timeout, but the node was silent from the question on.
        const sinceNs = role === 'not-serving' ? askedNs : world.nowNs();
        const value: RoleSeen = { node, role, sinceNs, ...(leads.length > 0 && { leads }) };
        recorder.add({ process: 'nemesis', type: 'info', f: 'role', value });
      }
      previous = role;
      for (const group of led) {
        const times = this.#ledNs.get(group) ?? new Map<number, number>();
        this.#ledNs.set(group, times.set(node, world.nowNs()));
      }
      this.#leaders.delete(node);
      if (hasSingleLeader && role === 'leader') {
        if (before.length === 0) this.#note({ nodes: [node], sinceNs: world.nowNs(), answers: 1 });
        this.#compareWithOthers(node, led);
      }
      this.#leaders.set(node, led);
      yield* sleep(world, POLL_MS);
    }
  }

  *#ask(node: number): Task<NodeMode> {
    const { world } = this.#options;
    const response = yield* probeMode(world, node);
    yield* sleep(world, 0);
    return response;
  }

  #note(value: LeadersSeen): void {
    this.#options.recorder.add({ process: 'nemesis', type: 'info', f: 'leaders', value });
  }

  #compareWithOthers(node: number, led: readonly string[]): void {
    for (const [other, theirs] of this.#leaders) {
      const group = led.find((one) => theirs.includes(one));
      const pair = [Math.min(node, other), Math.max(node, other)] as const;
      if (group !== undefined && !this.#comparing.has(pair.join()))
        this.#options.spawn(this.#compare(pair, group));
    }
  }

  /** Asks the two nodes in turn, as long as both claim to lead the group. */
  *#compare(pair: readonly [number, number], group: string): Task {
    const { world } = this.#options;
    this.#comparing.add(pair.join());
    let sinceNs = Infinity;
    let firstAskedNs = world.nowNs();
    let isRepeated = false;
    for (let answers = 1; ;) {
      const response = yield* this.#ask(answers % 2 === 0 ? pair[0] : pair[1]);
      // A fault may break the connection of a question. That says nothing about the role.
      if (response.mode === 'unreachable' && world.nowNs() - firstAskedNs < POLL_MS * 1e6) {
        isRepeated = true;
        yield* sleep(world, TURN_MS);
        continue;
      }
      if (!groupsLedIn(response).includes(group)) break;
      if (answers === 2) sinceNs = world.nowNs();
      // The other node may have stepped down while a question was repeated.
      const isLong = answers >= MIN_ANSWERS && world.nowNs() - sinceNs >= MIN_OVERLAP_MS * 1e6;
      if (isLong && !isRepeated) {
        this.#note({ nodes: pair, sinceNs, answers, ...(group && { group }) });
        break;
      }
      yield* sleep(world, TURN_MS);
      answers++;
      firstAskedNs = world.nowNs();
      isRepeated = false;
    }
    this.#comparing.delete(pair.join());
  }
}
