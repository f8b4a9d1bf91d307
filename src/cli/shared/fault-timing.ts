/** The options for the length and the spacing of faults. */

import type { RunRequest } from '../../jobs/plans/plan-run.ts';
import { UsageError } from '../../jobs/summary/errors.ts';
import { parseDuration } from './arguments.ts';

export const timingOptions = {
  failoverTime: {
    flags: '--failover-time <duration>',
    about:
      'for a test file: longest time to elect a new leader, or "never"; some faults wait up to twice as long; default: 45s',
  },
  faultLength: {
    flags: '--fault-length <duration>',
    about: 'length of every fault; faults then do not wait for a failover; default: random',
  },
  nemesisInterval: {
    flags: '--nemesis-interval <duration>',
    about:
      'average time between faults; without --fault-length, also their average length; default: random',
  },
};

export type TimingOptions = { readonly [Name in keyof typeof timingOptions]?: string };
type Timing = Pick<
  RunRequest,
  'failoverMs' | 'faultLengthMs' | 'nemesisIntervalMs' | 'timeLimitMs'
>;

/** The first fault begins within this time. */
const LEAD_MS = 2000;

/** Without `timeLimitMs`, a run with set lengths gets the time for about two faults. */
export function parseTiming(
  { failoverTime, faultLength, nemesisInterval }: TimingOptions,
  timeLimitMs: number | undefined,
): Timing {
  const timing: { -readonly [Name in keyof Timing]: Timing[Name] } = {};
  if (failoverTime !== undefined) {
    timing.failoverMs =
      failoverTime === 'never' ? 'never' : parseDuration(failoverTime, '--failover-time');
  }
  if (faultLength !== undefined)
    timing.faultLengthMs = parseDuration(faultLength, '--fault-length');
  if (nemesisInterval !== undefined) {
    // Jepsen and Maelstrom take seconds without a unit.
    timing.nemesisIntervalMs = parseDuration(
      nemesisInterval.replace(/^[\d.]+$/, '$&s'),
      '--nemesis-interval',
    );
  }
  const lengthMs = timing.faultLengthMs ?? timing.nemesisIntervalMs;
  if (lengthMs === undefined) return timing;
  const enoughMs = Math.max(
    10_000,
    LEAD_MS + 2 * lengthMs + (timing.nemesisIntervalMs ?? lengthMs),
  );
  if (timeLimitMs === undefined) return { ...timing, timeLimitMs: enoughMs };
  if (timeLimitMs >= LEAD_MS + lengthMs) return timing;
  throw new UsageError({
    code: 'fault-too-long',
    what: `A fault of ${lengthMs / 1000} s does not fit into the time limit of ${timeLimitMs / 1000} s.`,
    why: 'All faults are healed when the time is over.',
    next: `Use --time-limit ${Math.ceil(enoughMs / 1000)}s.`,
  });
}
