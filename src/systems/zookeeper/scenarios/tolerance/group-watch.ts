/**
 * Observes one group of servers that can reach each other while a fault holds: its client, which connects
 * only to this group, and the modes that its servers report.
 */
import type { Program, ProgramOutcome } from '../../../../client/core/program.ts';
import { toBytes, toText, zk } from '../../../../client/core/zk.ts';
import type { ClusterSpec } from '../../../../harness/plan/plan.ts';
import type { GroupObservation, Outcome } from '../../../../harness/tolerance/observation.ts';
import { describeModes } from '../../../../harness/world/ensemble.ts';
import type { Mode, World, WorldClient } from '../../../../harness/world/world.ts';

export interface ObserveOptions {
  readonly cluster: ClusterSpec;
  readonly sessionTimeoutMs: number;
  readonly seed: string;
  /** Unique in the world; used in the names of nodes and client streams. */
  readonly label: string;
  /** Every server of a group must report for this long that it is not serving. */
  readonly patienceMs: number;
}

const RETRY_MS = 100;
const CLOSE_MS = 2000;

export class GroupWatch {
  readonly name: string;
  readonly members: readonly number[];
  readonly #world: World;
  readonly #options: ObserveOptions;
  readonly #hadLeader: boolean;
  readonly #path: string;
  readonly #label: string;
  #client: WorldClient;
  #sessions = 0;
  #writes = 0;
  readonly #refusals = new Map<number, number>();
  #modes: ReadonlyMap<number, Mode> = new Map();
  #beganNs = 0;
  #refusedSinceNs: number | undefined;
  #refusedForMs = 0;
  #watchedMs = 0;
  #servedAfterMs: number | null = null;
  #asking: { cancel(): void } | undefined;
  #isWatching = false;
  isServedAgain = false;
  lastError = 'nothing was answered';

  constructor(
    world: World,
    options: ObserveOptions,
    members: readonly number[],
    index: number,
    leader: number,
  ) {
    this.#world = world;
    this.#options = options;
    this.members = members;
    this.name = `the client of ${members.join(' ')}`;
    this.#hadLeader = members.includes(leader);
    this.#label = `tolerance/${options.label}/${index}`;
    this.#path = `/tolerance-${options.label}-${index}`;
    this.#client = this.#open();
  }

  get outcome(): Outcome {
    if (this.#servedAfterMs !== null) return 'served';
    return this.#refusedForMs >= this.#options.patienceMs ? 'refused' : 'unclear';
  }

  #open(): WorldClient {
    return this.#world.openClient({
      id: 1,
      servers: this.members,
      sessionTimeoutMs: this.#options.sessionTimeoutMs,
      label: `${this.#label}/${this.#sessions++}`,
    });
  }

  /** Writes and reads back until the client has been served once. */
  serve(timeoutMs: number, done: (isServed: boolean) => void): void {
    const timeout = this.#world.schedule(timeoutMs, () => {
      asking.cancel();
      done(false);
    });
    const asking = this.#ask(() => {
      timeout.cancel();
      done(true);
    });
  }

  /** The fault holds now. From here on every acknowledged write counts. */
  begin(): void {
    this.#beganNs = this.#world.nowNs();
    this.#isWatching = true;
    this.#asking = this.#ask(() => {
      this.#servedAfterMs ??= Math.round((this.#world.nowNs() - this.#beganNs) / 1e6);
    });
  }

  saw(modes: ReadonlyMap<number, Mode>): void {
    if (!this.#isWatching) return;
    this.#modes = new Map(
      this.members.map((sid) => [sid, modes.get(sid) ?? 'unreachable'] as const),
    );
    for (const [sid, mode] of this.#modes) {
      if (mode === 'not-serving') this.#refusals.set(sid, (this.#refusals.get(sid) ?? 0) + 1);
    }
    const nowNs = this.#world.nowNs();
    if ([...this.#modes.values()].every((mode) => mode === 'not-serving')) {
      this.#refusedSinceNs ??= nowNs;
      this.#refusedForMs = Math.round((nowNs - this.#refusedSinceNs) / 1e6);
    } else {
      this.#refusedSinceNs = undefined;
      this.#refusedForMs = 0;
    }
  }

  end(): void {
    this.#isWatching = false;
    this.#watchedMs = Math.round((this.#world.nowNs() - this.#beganNs) / 1e6);
    this.#asking?.cancel();
  }

  /**
   * An acknowledged write, and a read of the same session that returns it. Both are retried until they
   * succeed.
   */
  #ask(served: () => void): { cancel(): void } {
    let isOver = false;
    let running: { cancel(): void } | undefined;
    const attempt = (): void => {
      if (isOver) return;
      const text = `${++this.#writes}`;
      running = this.#client.run(writeAndRead(this.#path, text), (outcome) => {
        if (isOver) return;
        if (outcome.ok && outcome.value === text) {
          isOver = true;
          served();
          return;
        }
        this.lastError = errorOf(outcome);
        // If the session expired while its group was cut off, the same client asks for a new one.
        if (this.#client.session().state === 'lost') {
          this.#client.drop();
          this.#client = this.#open();
        }
        this.#world.schedule(RETRY_MS, attempt);
      });
    };
    attempt();
    return {
      cancel: () => {
        isOver = true;
        running?.cancel();
      },
    };
  }

  close(done: (isDone: boolean) => void): void {
    let isOver = false;
    const finish = (): void => {
      if (isOver) return;
      isOver = true;
      timeout.cancel();
      this.#client.drop();
      done(true);
    };
    const timeout = this.#world.schedule(CLOSE_MS, finish);
    this.#client.run(closeSession(), finish);
  }

  observation(): GroupObservation {
    const outcome = this.outcome === 'refused' && !this.isServedAgain ? 'unclear' : this.outcome;
    return {
      members: this.members,
      outcome,
      hadLeader: this.#hadLeader,
      servedAfterMs: this.#servedAfterMs,
      refusedForMs: this.#refusedForMs,
      watchedMs: this.#watchedMs,
      refusals: Object.fromEntries(this.#refusals),
      isServedAgain: this.isServedAgain,
      evidence: this.#evidence(outcome),
    };
  }

  #evidence(outcome: Outcome): string {
    const again = this.isServedAgain ? 'served again after the heal' : 'NOT served after the heal';
    if (outcome === 'served') {
      return `a write was acknowledged and read back ${this.#servedAfterMs} ms into the fault; ${again}`;
    }
    const counts = this.members.map((sid) => `${sid} ${this.#refusals.get(sid) ?? 0}×`).join(', ');
    if (outcome === 'refused') {
      return `not serving for ${this.#refusedForMs} ms, answered by ${counts}; ${again}`;
    }
    return (
      `last seen ${describeModes(this.#modes)}; not serving answered by ${counts}; ` +
      `the client last heard ${this.lastError}; ${again}`
    );
  }
}

function* writeAndRead(path: string, text: string): Program<string | null> {
  yield { call: 'connected' };
  if ((yield* zk.exists(path)).stat === null) yield* zk.create(path, toBytes(text));
  yield* zk.setData(path, toBytes(text));
  const { data } = yield* zk.getData(path);
  return toText(data);
}

function* closeSession(): Program<unknown> {
  return yield { call: 'request', request: { op: 'close' } };
}

function errorOf(outcome: ProgramOutcome): string {
  if (outcome.ok) return `another value than it had written: ${String(outcome.value)}`;
  return outcome.error instanceof Error ? outcome.error.message : String(outcome.error);
}
