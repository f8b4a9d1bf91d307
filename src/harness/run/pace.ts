/** The pace of one client in the phases of a run. While the run waits for the system, every client works steadily. */
import type { World } from '../interfaces/world.ts';
import type { Nemesis } from '../nemesis/nemesis.ts';

/** In bursts, all clients begin at multiples of this time. */
const BURST_EVERY_MS = 250;
/** Long faults leave many operations without an answer, and each of those makes a check slower. */
const LIGHT_PAUSE_MS = 200;

export interface Pace {
  /** The shortest pause before the next operation. */
  minPauseMs(): number;
  /** Returns the pause that takes the place of a planned one. */
  pauseMs(plannedMs: number): number;
  isBurst(): boolean;
}

/** `awaitsProgress`: the run may wait for a long time after the last heal too. */
export function paceOf(
  world: World,
  nemesis: Nemesis,
  isHealing: () => boolean,
  awaitsProgress: boolean,
): Pace {
  const { clock } = nemesis;
  const phase = (): Nemesis['phase'] =>
    isHealing() || clock.waitingFor !== undefined ? undefined : nemesis.phase;
  const isBurst = (): boolean => phase()?.load === 'bursts';
  let savedMs = 0;
  return {
    isBurst,
    minPauseMs() {
      const { load, silentUntilNs = 0 } = phase() ?? {};
      if (load !== 'light') return isHealing() && !awaitsProgress ? 0 : clock.minPauseMs;
      return Math.max(LIGHT_PAUSE_MS, (silentUntilNs - clock.nowNs()) / 1e6);
    },
    pauseMs(plannedMs) {
      if (!isBurst()) return plannedMs;
      savedMs += plannedMs;
      const turns = Math.floor(savedMs / BURST_EVERY_MS);
      savedMs %= BURST_EVERY_MS;
      return turns === 0 ? 0 : turns * BURST_EVERY_MS - ((world.nowNs() / 1e6) % BURST_EVERY_MS);
    },
  };
}
