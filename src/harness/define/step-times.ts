/** Decides which orders of logged steps their times rule out, if the test has not set `maxDelayMs`. */
import { factsOf } from '../facts/facts.ts';
import { hasEffect } from '../facts/faults.ts';
import { overlaps } from '../facts/spans.ts';
import type { Evidence, Stall } from '../interfaces/evidence.ts';
import type { NodeStep } from '../judge/model-conformance.ts';

/** A line needs at most this time to reach the harness, in addition to the harness's own lag. */
const PIPE_MS = 50;
const ENGINE_MS = 1000;

/** A node prints a step before others can see its effect, so only the reading of the lines can swap them. */
export function defaultDelayMs({ isSimulated, isInContainers }: Evidence): number {
  if (isSimulated) return 0;
  return isInContainers === true ? ENGINE_MS : PIPE_MS;
}

/**
 * Marks the steps of one node that it could not print in time: those that a later line reports with its own step, and those of
 * the first line after a kill or a pause. They may have happened at any time since the node's previous step. It also marks the steps
 * that the harness may have read late because of a stall.
 */
export function withLateSteps(steps: readonly NodeStep[], evidence: Evidence): NodeStep[] {
  const stops = factsOf(evidence).timeline.faults.filter(
    (fault) => hasEffect(fault, ['stop', 'pause']) && fault.nodes.includes(steps[0]?.node ?? 0),
  );
  const lagAt = readingLag(evidence.stalls ?? []);
  let since = 0;
  return steps.map((step, index) => {
    const previous = steps[index - 1];
    if (previous !== undefined && previous.line !== step.line)
      since = previous.time - lagAt(previous.time);
    const isLate =
      steps[index + 1]?.line === step.line ||
      stops.some(({ open }) => overlaps(open, { from: since, until: step.time }));
    if (isLate) return { ...step, since };
    const lagNs = lagAt(step.time);
    return lagNs === 0 ? step : { ...step, since: step.time - lagNs };
  });
}

/** After a stall, the harness may need as long again to read everything that has piled up. */
const endOf = ({ until, lagMs }: Stall): number => until + (PIPE_MS + 2 * lagMs) * 1e6;

/** Returns a function that says how late a line of this time may have been read, in nanoseconds. Its times must not decrease. */
function readingLag(stalls: readonly Stall[]): (time: number) => number {
  let next = 0;
  let recent: Stall[] = [];
  return (time) => {
    while (next < stalls.length && (stalls[next] as Stall).from <= time)
      recent.push(stalls[next++] as Stall);
    recent = recent.filter((stall) => time <= endOf(stall));
    return 2e6 * Math.max(0, ...recent.map(({ lagMs }) => lagMs));
  };
}
