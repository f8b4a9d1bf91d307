/** Positions on a report's time axis, in nanoseconds since the run began. */

import type { Anomaly } from '../checker/verdict.ts';
import type { ReportInput } from './input.ts';
import { positionOf } from './positions.ts';
import { timeReader } from './server-spans.ts';

const NOTES_AFTER_IDLE_TIME = ['invariant', 'idle-finding'];

/**
 * The time of the last event of a client, the nemesis, a server or a checker. The result of an invariant counts only if a finding
 * refers to it: it may follow many minutes of idle time, which would leave no room for the operations.
 */
export function endOfRun({ history, result, events }: ReportInput): number {
  let end = 1_000_000;
  const note = (time = 0): void => {
    end = Math.max(end, time);
  };
  const anomalies = result.checks.flatMap((check) => check.anomalies);
  const cited = new Set(anomalies.flatMap(({ entries }) => entries));
  for (const { index, process, f, time } of history) {
    if (process !== 'nemesis' || !NOTES_AFTER_IDLE_TIME.includes(f) || cited.has(index)) note(time);
  }
  for (const fault of result.faults) {
    for (const time of [fault.requested, fault.healed, fault.healVerified]) note(time);
  }
  for (const { time } of anomalies) note(time);
  const timeOf = timeReader(events);
  for (const lines of events.values()) {
    const last = lines.at(-1);
    if (last !== undefined) note(timeOf(last));
  }
  return end;
}

/**
 * When an anomaly shows: its own time, else that of its last history entry, else the time at which a server
 * first reported its position. Anomalies that were found only in the servers' files are shown at the end of the
 * run.
 */
export function anomalyTimes(input: ReportInput): (anomaly: Anomaly) => number {
  const end = endOfRun(input);
  const times = new Map(input.history.map(({ index, time }) => [index, time] as const));
  const timeOf = timeReader(input.events);
  const firstOf = (position: string): number | undefined => {
    const found = [...input.events.values()].flatMap((lines) => {
      const first = lines.find(({ args }) => positionOf(args, input.protocol) === position);
      return first === undefined ? [] : [timeOf(first)];
    });
    return found.length === 0 ? undefined : Math.min(...found);
  };
  return (anomaly) => {
    const { time, entries } = anomaly;
    if (time !== undefined) return time;
    const ofEntries = entries.flatMap((index) => times.get(index) ?? []);
    if (ofEntries.length > 0) return Math.max(...ofEntries);
    const position = positionOf(anomaly, input.protocol);
    return (position === undefined ? undefined : firstOf(position)) ?? end;
  };
}
