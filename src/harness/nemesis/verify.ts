/** Verifies from the victim's side that a fault was injected or healed. */

import { all, sleep, type Task } from '../../base/task.ts';
import { MIN_DELAY_MS } from '../interfaces/fault-kind.ts';
import {
  type Expectation,
  isServerOfService,
  type NodeNames,
  nameOf,
  placeOf,
} from '../interfaces/primitives.ts';
import type { Probe, ProbeResult, World } from '../interfaces/world.ts';

/** Tolerance for wall clocks, because a reading takes time to arrive. */
const CLOCK_TOLERANCE_MS = 250;
const RETRY_MS = 150;
/**
 * Two readings must be this far apart to give a rate. Each may be one tick old, so RATE_TOLERANCE allows for
 * that.
 */
const MIN_RATE_SPAN_MS = 1000;
const RATE_TOLERANCE = 0.35;
/** The probes of a loss are a random sample, so its percentage may be off by so much. */
const LOSS_TOLERANCE = 15;

const diskStates = {
  none: 'works',
  full: 'is full',
  write: 'fails to write',
  flush: 'fails to flush',
} as const;

const heldItems = {
  sent: 'a message from',
  received: 'a message to',
  flush: 'a flush of',
  nothing: 'nothing of',
} as const;

export function describe(expectation: Expectation, names?: NodeNames): string {
  const place = nameOf(expectation, names);
  switch (expectation.probe) {
    case 'delay':
      return `${place} ${expectation.delayMs === 0 ? 'not delayed' : `delayed by ${expectation.delayMs} ms`}`;
    case 'loss':
      return `${place} lost about ${expectation.percent} % of the probes`;
    case 'clients':
      return `link from clients to ${place} ${expectation.state}`;
    case 'connections':
      return `connections of ${place} ${expectation.word ?? expectation.state}`;
    case 'disk':
      return `disk of ${place} slower by ${expectation.delayMs} ms`;
    case 'disk-failure':
      return `disk of ${place} ${diskStates[expectation.state]}`;
    case 'held':
      return `${heldItems[expectation.state]} ${place} held back`;
    case 'damage':
      return `files of ${place} damaged`;
    case 'network':
      return `network of ${place} ${expectation.state}`;
    case 'member':
      return `${place} ${expectation.state} the cluster`;
    case 'clock':
      return `wall clock of ${place} off by ${expectation.offsetMs} ms`;
    case 'clock-swing':
      return `wall clock of ${place} swings by ±${expectation.offsetMs} ms`;
    case 'clock-rate':
      return `wall clock of ${place} runs at ${expectation.ratePerMille} ‰`;
    default: {
      const isClean = 'graceMs' in expectation && expectation.state === 'dead';
      return `${place} ${expectation.state}${isClean ? ' (planned as a clean stop)' : ''}`;
    }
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
  if ('state' in expectation) return 'state' in result && result.state === expectation.state;
  if ('delayMs' in expectation) {
    if (!('delayMs' in result)) return false;
    return expectation.delayMs === 0
      ? result.delayMs < MIN_DELAY_MS
      : result.delayMs >= expectation.delayMs && result.delayMs !== Infinity;
  }
  if ('percent' in expectation) {
    // A link that loses everything is cut, and not lossy.
    if (!('percent' in result) || result.percent === 100) return false;
    if (expectation.percent === 0 || result.percent === 0)
      return result.percent === expectation.percent;
    return Math.abs(result.percent - expectation.percent) <= LOSS_TOLERANCE;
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

/** The same, with the connections that a fault has disturbed, if the probe knows them. */
export function describeHeld(
  expectation: Expectation,
  result: ProbeResult | undefined,
  names: NodeNames,
): string {
  const broken = result?.probe === 'connections' ? (result.broken ?? []) : [];
  if (expectation.probe !== 'connections' || broken.length === 0)
    return describe(expectation, names);
  const texts = broken.map(({ node, request }) =>
    request === ''
      ? `a connection of ${names(node)} was ${expectation.word}`
      : `${names(node)} lost the reply to ${request}`,
  );
  return texts.join(', ');
}

function describeFailure(expectation: Expectation, result: ProbeResult, names: NodeNames): string {
  const isOfCalls = expectation.probe === 'connections' && isServerOfService(expectation.node);
  if (isOfCalls && seen(result) === 'undisturbed')
    return `no node had traffic with ${names(expectation.node)} at that time`;
  return `${describe(expectation, names)}: seen ${seen(result)}`;
}

function seen(result: ProbeResult): string {
  switch (result.probe) {
    case 'loss':
      return `a loss of ${result.percent} %`;
    case 'damage':
      return 'no change in any file';
    case 'disk-failure':
      return `the failure ${result.state}`;
    case 'delay':
    case 'disk':
      return `a delay of ${result.delayMs} ms`;
    case 'clock':
      if (Number.isNaN(result.wallOffsetMs))
        return 'no clock, as with a node that is paused or down';
      return `wall clock off by ${result.wallOffsetMs} ms, monotonic by ${result.monotonicDriftMs} ms`;
    case 'mode':
      return result.mode;
    default:
      return result.state;
  }
}

interface VerifyOptions {
  readonly names: NodeNames;
  /** Receives the result of the probe by which an expectation holds. */
  readonly onHold?: (expectation: Expectation, result: ProbeResult) => void;
  /** The expectation need not hold any more. */
  readonly isWaived?: (expectation: Expectation) => boolean;
  /** The expectation cannot hold yet, so the time begins anew. */
  readonly isPostponed?: (expectation: Expectation) => boolean;
}

/** Sends all probes in parallel, and repeats them until all expectations hold or the time is over. Returns the failures. */
export function* verify(
  world: World,
  expectations: readonly Expectation[],
  timeoutMs: number,
  { names, onHold, isWaived = () => false, isPostponed = () => false }: VerifyOptions,
): Task<string[]> {
  const readings = new Map<Expectation, Reading>();
  function* check(expectation: Expectation): Task<{ expectation: Expectation; text: string }[]> {
    const result = yield* world.probe(questionOf(expectation));
    const atMs = world.nowNs() / 1e6;
    const offsetMs = result.probe === 'clock' ? result.wallOffsetMs : 0;
    const first = readings.get(expectation) ?? { atMs, offsetMs };
    if (Number.isFinite(offsetMs)) readings.set(expectation, first);
    if (!holds(expectation, result, first, atMs))
      return [{ expectation, text: describeFailure(expectation, result, names) }];
    onHold?.(expectation, result);
    return [];
  }
  let deadlineNs = world.nowNs() + timeoutMs * 1e6;
  let open = expectations;
  for (;;) {
    const results = yield* all(open.map(check));
    const failures = results.flat().filter(({ expectation }) => !isWaived(expectation));
    open = failures.map(({ expectation }) => expectation);
    if (open.some(isPostponed)) deadlineNs = world.nowNs() + timeoutMs * 1e6;
    if (open.length === 0 || world.nowNs() >= deadlineNs) return failures.map(({ text }) => text);
    yield* sleep(world, RETRY_MS);
  }
}

function questionOf(expectation: Expectation): Probe {
  const isOfClock = expectation.probe === 'clock-swing' || expectation.probe === 'clock-rate';
  return { probe: isOfClock ? 'clock' : expectation.probe, ...placeOf(expectation) } as Probe;
}
