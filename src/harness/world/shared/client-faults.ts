/**
 * Faults of clients, for the worlds whose clients are programs of the harness. A fault belongs to the machine of a
 * client. So it also holds for the process that replaces a client which was given up.
 */
import type { Program } from '../../../program/program.ts';
import type { Done, Steps } from '../../interfaces/primitives.ts';
import type { ProbeResult, World, WorldClient } from '../../interfaces/world.ts';

/** A client that can stand still, as its process would after SIGSTOP. */
export interface PausableClient extends WorldClient {
  pause(): void;
  resume(): void;
}

/** A wall clock that was set at `sinceMs`, and has run at its own rate since then. */
interface WrongClock {
  readonly offsetMs: number;
  readonly ratePerMille: number;
  readonly sinceMs: number;
}

const ANSWER_MS = 500;

export class ClientFaults {
  readonly #world: Pick<World, 'nowNs' | 'schedule'>;
  readonly #clients = new Map<number, PausableClient>();
  readonly #paused = new Set<number>();
  readonly #clocks = new Map<number, WrongClock>();

  constructor(world: Pick<World, 'nowNs' | 'schedule'>) {
    this.#world = world;
  }

  /** The client replaces an earlier one with the same id. */
  opened(client: PausableClient): void {
    this.#clients.set(client.id, client);
    if (this.#paused.has(client.id)) client.pause();
  }

  /** The difference of a client's wall clock from the true one now, in whole milliseconds. */
  wallOffsetMs(client: number): number {
    const clock = this.#clocks.get(client);
    if (clock === undefined) return 0;
    const { offsetMs, ratePerMille, sinceMs } = clock;
    return Math.floor(offsetMs + ((this.#nowMs() - sinceMs) * (ratePerMille - 1000)) / 1000);
  }

  /** The steps of the primitives, for a world's list. */
  steps(trueWallMs: () => number): {
    readonly [Name in 'client-pause' | 'client-clock']: Steps<Name>;
  } {
    const soon = (done: Done): unknown => this.#world.schedule(0, done);
    return {
      'client-pause': {
        apply: ({ client }, done) => {
          this.#paused.add(client);
          this.#clients.get(client)?.pause();
          soon(done);
        },
        undo: ({ client }, done) => {
          this.#paused.delete(client);
          this.#clients.get(client)?.resume();
          soon(done);
        },
        probe: (probe, done) => this.#probe(probe, trueWallMs, done),
      },
      'client-clock': {
        apply: ({ client, offsetMs, ratePerMille = 1000 }, done) => {
          this.#clocks.set(client, { offsetMs, ratePerMille, sinceMs: this.#nowMs() });
          soon(done);
        },
        probe: (probe, done) => this.#probe(probe, trueWallMs, done),
      },
    };
  }

  /** Asks the client itself for its clock, by a program. A client that stands still does not answer. */
  #probe(
    { probe, client: id }: { readonly probe: 'process' | 'clock'; readonly client: number },
    trueWallMs: () => number,
    done: (result: ProbeResult) => void,
  ): void {
    const answer = (wallMs: number | undefined): void => {
      if (probe === 'process') {
        done({ probe, state: wallMs === undefined ? 'paused' : 'running' });
      } else {
        const wallOffsetMs = wallMs === undefined ? Number.NaN : wallMs - trueWallMs();
        done({ probe, wallOffsetMs, monotonicDriftMs: 0 });
      }
    };
    const running = this.#clients.get(id)?.run(readClock(), (outcome) => {
      timeout.cancel();
      answer(outcome.ok ? (outcome.value as number) : undefined);
    });
    const timeout = this.#world.schedule(ANSWER_MS, () => {
      running?.cancel();
      answer(undefined);
    });
  }

  #nowMs(): number {
    return this.#world.nowNs() / 1e6;
  }
}

function* readClock(): Program<unknown> {
  return yield { call: 'wall-clock' };
}
