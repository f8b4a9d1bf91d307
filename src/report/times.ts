/** Positions on a report's time axis, in nanoseconds since the run began. */

import { textField } from '../checker/report.ts';
import type { Anomaly } from '../checker/verdict.ts';
import type { ReportInput } from './input.ts';
import { timeReader } from './server-spans.ts';

/** The time of the last event of a client, the nemesis, a server or a checker. */
export function endOfRun({ history, result, events }: ReportInput): number {
  let end = 1_000_000;
  const note = (time = 0): void => {
    end = Math.max(end, time);
  };
  for (const { time } of history) note(time);
  for (const fault of result.faults) {
    for (const time of [fault.requested, fault.healed, fault.healVerified]) note(time);
  }
  for (const { anomalies } of result.checks) for (const { time } of anomalies) note(time);
  const timeOf = timeReader(events);
  for (const lines of events.values()) {
    const last = lines.at(-1);
    if (last !== undefined) note(timeOf(last));
  }
  return end;
}

/**
 * When an anomaly shows: its own time, else that of its last history entry, else the time at which a server
 * first reported its zxid. Anomalies that were found only in the servers' files are shown at the end of the
 * run.
 */
export function anomalyTimes(input: ReportInput): (anomaly: Anomaly) => number {
  const end = endOfRun(input);
  const times = new Map(input.history.map(({ index, time }) => [index, time] as const));
  const timeOf = timeReader(input.events);
  const firstOfZxid = (zxid: string): number | undefined => {
    const found = [...input.events.values()].flatMap((lines) => {
      const first = lines.find(({ args }) => textField(args, 'zxid') === zxid);
      return first === undefined ? [] : [timeOf(first)];
    });
    return found.length === 0 ? undefined : Math.min(...found);
  };
  return ({ time, entries, zxid }) => {
    if (time !== undefined) return time;
    const ofEntries = entries.flatMap((index) => times.get(index) ?? []);
    if (ofEntries.length > 0) return Math.max(...ofEntries);
    return (zxid === undefined ? undefined : firstOfZxid(zxid)) ?? end;
  };
}
