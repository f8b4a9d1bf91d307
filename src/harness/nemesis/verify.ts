/** Verifies from the victim's side that a fault was injected or healed. */
import type { ProbeResult, World } from '../world/world.ts';
import { type Expectation, MIN_DELAY_MS } from './fault-kind.ts';
import { nameOf } from './ledger.ts';

/** Tolerance for wall clocks, because a reading takes time to arrive. */
const CLOCK_TOLERANCE_MS = 250;
const RETRY_MS = 150;
/**
 * Two readings must be this far apart to give a rate. Each may be one tick old, so RATE_TOLERANCE allows for
 * that.
 */
const MIN_RATE_SPAN_MS = 1000;
const RATE_TOLERANCE = 0.35;

const diskStates = {
  none: 'works',
  full: 'is full',
  write: 'fails to write',
  flush: 'fails to flush',
} as const;

export function describe(expectation: Expectation): string {
  switch (expectation.probe) {
    case 'link':
      return `link ${expectation.from}→${expectation.to} ${expectation.state}`;
    case 'delay':
      return expectation.delayMs === 0
        ? `link ${expectation.from}→${expectation.to} not delayed`
        : `link ${expectation.from}→${expectation.to} delayed by ${expectation.delayMs} ms`;
    case 'disk':
      return `disk of server ${expectation.node} slower by ${expectation.delayMs} ms`;
    case 'disk-failure':
      return `disk of server ${expectation.node} ${diskStates[expectation.state]}`;
    case 'damage':
      return `files of server ${expectation.node} damaged`;
    case 'network':
      return `network of client ${expectation.client} ${expectation.state}`;
    case 'member':
      return `server ${expectation.node} ${expectation.state} the cluster`;
    case 'process':
      if (expectation.state === 'dead' && expectation.graceMs !== undefined)
        return `${nameOf(expectation)} dead (planned as a clean stop)`;
      return `${nameOf(expectation)} ${expectation.state}`;
    case 'clock':
      return `wall clock of ${nameOf(expectation)} off by ${expectation.offsetMs} ms`;
    case 'clock-swing':
      return `wall clock of ${nameOf(expectation)} swings by ±${expectation.offsetMs} ms`;
    case 'clock-rate':
      return `wall clock of ${nameOf(expectation)} runs at ${expectation.ratePerMille} ‰`;
  }
}

/** A reading of a wall clock, and when it was made on the harness's clock. */
interface Reading {
  readonly atMs: number;
  readonly offsetMs: number;
}

/** `first`: the first reading of the clock for this expectation. */
function holds(
  expectation: Expectation,
  result: ProbeResult,
  first: Reading,
  atMs: number,
): boolean {
  if (expectation.probe === 'link') {
    return result.probe === 'link' && result.state === expectation.state;
  }
  if (expectation.probe === 'delay' || expectation.probe === 'disk') {
    if (result.probe !== 'delay' && result.probe !== 'disk') return false;
    return expectation.delayMs === 0
      ? result.delayMs < MIN_DELAY_MS
      : result.delayMs >= expectation.delayMs && result.delayMs !== Infinity;
  }
  if (expectation.probe === 'network') {
    return result.probe === 'network' && result.state === expectation.state;
  }
  if (
    expectation.probe === 'process' ||
    expectation.probe === 'member' ||
    expectation.probe === 'disk-failure' ||
    expectation.probe === 'damage'
  ) {
    return result.probe === expectation.probe && result.state === expectation.state;
  }
  if (result.probe !== 'clock') return false;
  if (Math.abs(result.monotonicDriftMs) > CLOCK_TOLERANCE_MS) return false;
  if (expectation.probe === 'clock-rate') {
    const spanMs = atMs - first.atMs;
    const gainedMs = result.wallOffsetMs - first.offsetMs;
    const expectedMs = (spanMs * (expectation.ratePerMille - 1000)) / 1000;
    const isNear = Math.abs(gainedMs - expectedMs) <= RATE_TOLERANCE * Math.abs(expectedMs);
    return spanMs >= MIN_RATE_SPAN_MS && isNear;
  }
  const expected = expectation.offsetMs;
  const isNear = (offsetMs: number): boolean =>
    Math.abs(result.wallOffsetMs - offsetMs) <= CLOCK_TOLERANCE_MS;
  return isNear(expected) || (expectation.probe === 'clock-swing' && isNear(-expected));
}

function seen(result: ProbeResult): string {
  switch (result.probe) {
    case 'link':
    case 'network':
    case 'member':
    case 'process':
      return result.state;
    case 'damage':
      return 'no change in any file';
    case 'disk-failure':
      return `the failure ${result.state}`;
    case 'delay':
    case 'disk':
      return `a delay of ${result.delayMs} ms`;
    case 'clock':
      return `wall clock off by ${result.wallOffsetMs} ms, monotonic by ${result.monotonicDriftMs} ms`;
    case 'mode':
      return result.mode;
  }
}

/**
 * Sends all probes in parallel and repeats them until all expectations hold or the time is over. Calls back
 * with the failed ones.
 */
export function verify(
  world: World,
  expectations: readonly Expectation[],
  timeoutMs: number,
  done: (failures: readonly string[]) => void,
): void {
  const deadlineNs = world.nowNs() + timeoutMs * 1e6;
  const readings = new Map<Expectation, Reading>();
  const attempt = (open: readonly Expectation[]): void => {
    if (open.length === 0) {
      done([]);
      return;
    }
    const failures = new Map<Expectation, string>();
    let answered = 0;
    for (const expectation of open) {
      world.probe(questionOf(expectation), (result) => {
        const atMs = world.nowNs() / 1e6;
        const offsetMs = result.probe === 'clock' ? result.wallOffsetMs : 0;
        const first = readings.get(expectation) ?? { atMs, offsetMs };
        if (Number.isFinite(offsetMs)) readings.set(expectation, first);
        if (!holds(expectation, result, first, atMs)) {
          failures.set(expectation, `${describe(expectation)}: seen ${seen(result)}`);
        }
        if (++answered < open.length) return;
        const failed = open.filter((item) => failures.has(item));
        if (failed.length === 0) done([]);
        else if (world.nowNs() < deadlineNs) world.schedule(RETRY_MS, () => attempt(failed));
        else done(failed.map((item) => failures.get(item) as string));
      });
    }
  };
  attempt(expectations);
}

function questionOf(expectation: Expectation): Parameters<World['probe']>[0] {
  if (expectation.probe === 'link') {
    return { probe: 'link', from: expectation.from, to: expectation.to };
  }
  if (
    expectation.probe === 'disk' ||
    expectation.probe === 'member' ||
    expectation.probe === 'disk-failure' ||
    expectation.probe === 'damage'
  ) {
    return { probe: expectation.probe, node: expectation.node };
  }
  if (expectation.probe === 'delay') {
    return { probe: 'delay', from: expectation.from, to: expectation.to };
  }
  if (expectation.probe === 'network') return { probe: 'network', client: expectation.client };
  const probe = expectation.probe === 'process' ? 'process' : 'clock';
  return 'client' in expectation
    ? { probe, client: expectation.client }
    : { probe, node: expectation.node };
}
