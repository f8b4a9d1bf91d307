/** Decides which orders of logged steps their times rule out, if the test has not set `maxDelayMs`. */
import { factsOf } from '../facts/facts.ts';
import { hasEffect } from '../facts/faults.ts';
import { overlaps } from '../facts/spans.ts';
import type { Evidence } from '../interfaces/evidence.ts';
import type { NodeStep } from '../judge/model-conformance.ts';

/** A line needs at most this time to reach the harness, in addition to the harness's own lag. */
const PIPE_MS = 50;
const ENGINE_MS = 1000;

/** A node prints a step before others can see its effect, so only the reading of the lines can swap them. */
export function defaultDelayMs({ isSimulated, isInContainers, maxLagMs = 0 }: Evidence): number {
  if (isSimulated) return 0;
  return (isInContainers === true ? ENGINE_MS : PIPE_MS) + 2 * maxLagMs;
}

/**
 * Marks the steps of one node that it could not print in time: those that a later line reports with its own step, and those of
 * the first line after a kill or a pause. They may have happened at any time since the node's previous step.
 */
export function withLateSteps(steps: readonly NodeStep[], evidence: Evidence): NodeStep[] {
  const stops = factsOf(evidence).timeline.faults.filter(
    (fault) => hasEffect(fault, ['stop', 'pause']) && fault.nodes.includes(steps[0]?.node ?? 0),
  );
  let since = 0;
  return steps.map((step, index) => {
    const previous = steps[index - 1];
    if (previous !== undefined && previous.line !== step.line) since = previous.time;
    const isLate =
      steps[index + 1]?.line === step.line ||
      stops.some(({ open }) => overlaps(open, { from: since, until: step.time }));
    return isLate ? { ...step, since } : step;
  });
}
