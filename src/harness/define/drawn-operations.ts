/**
 * Generates the operations of a workload with the user's `draw`. A plan holds only a description of them, because a run uses a
 * small part of those that it might need. Stored plans depend on the ids, the pauses and the use of the random stream here.
 */

import { formatCount } from '../../base/counted.ts';
import type { Prng } from '../../base/prng.ts';
import { messageOf } from '../../base/thrown.ts';
import { field } from '../../checker/report.ts';
import type { WorkloadParams } from '../interfaces/workload.ts';
import type { Assertion } from '../output/assertion-line.ts';
import type { GeneratedOperations, PlanClient, PlanOperation } from '../plan/plan.ts';
import { canonicalJson, textHash } from '../plan/plan-hash.ts';
import { checkArgument } from '../support/arguments.ts';
import { HarnessError, InputError } from '../support/harness-error.ts';
import { forbidBroken, withAssertions } from './own-assertions.ts';
import { withCheckedChance } from './required-members.ts';

/** An operation as it is drawn. It is stored as JSON. */
export interface Draft {
  /** Name of the function in `operations`. */
  readonly f: string;
  /** Operations on different keys are judged separately. */
  readonly key?: string;
  readonly value?: unknown;
}

/** The client for which an operation is drawn. */
export interface DrawnClient {
  /** Counted from 0. */
  readonly client: number;
  /** The node that it belongs to, counted from 1. */
  readonly node: number;
}

/** The parts of a workload's definition that decide its operations. */
export interface OperationSource {
  readonly name: string;
  readonly pauseMs: number;
  draw(random: Prng, id: number, client: DrawnClient): Draft;
  /** The nodes that clients may belong to. */
  clientNodes(nodes: number): readonly number[];
}

/** All clients of a plan, as far as generating needs them. */
type Setting = Pick<WorkloadParams, 'nodes' | 'prng'>;
type Amount = Pick<GeneratedOperations, 'count' | 'clients' | 'pauseMs' | 'mixesIds'>;

/**
 * Without pauses a client has one operation for each millisecond of the run. A fast client may be ahead by so many. Then
 * it waits, because its operations must last until the faults are over.
 */
const UNPACED_OPERATIONS = 2000;
/** The history of a run is held in memory, with some kilobytes for each operation. */
const OPERATIONS_MAX = 20_000_000;
/** The first operations of each client are checked before the run. The sample ends at the first of these limits. */
const SAMPLE = { operations: 2000, characters: 1_000_000 };
const HASH_DIGITS = 12;
/** The time between the two samples, so that a clock has moved. */
const BETWEEN_MS = 3;

/** Generates the operations of one client, one at a time. Throws a HarnessError if `draw` fails. */
export function* drawOperations(
  source: OperationSource,
  id: number,
  { count, clients, pauseMs, mixesIds }: Amount,
  setting: Setting,
  idOffset = 0,
): Generator<PlanOperation, void> {
  const nodes = source.clientNodes(setting.nodes);
  const client = { client: id, node: nodes[id % nodes.length] as number };
  const prng = withCheckedChance(setting.prng(`client/${id}`));
  // All clients get the same numbers from this stream, so they share each block of ids without a collision.
  const turns = setting.prng('ids');
  for (let index = 0; index < count; index++) {
    const time =
      pauseMs < 1 && index >= UNPACED_OPERATIONS
        ? { at: index - UNPACED_OPERATIONS }
        : { after: prng.int(0, 2 * pauseMs) };
    const place = mixesIds === true ? (id + turns.int(0, clients - 1)) % clients : id;
    const draft = drawOne(source, prng, idOffset + index * clients + place + 1, client);
    yield { id: `c${id}-${index}`, ...time, ...draft };
  }
}

/** Throws a HarnessError if `draw` fails. */
export function drawOne(
  source: OperationSource,
  prng: Prng,
  id: number,
  client: DrawnClient,
): Draft {
  try {
    const found: Assertion[] = [];
    const draft = withAssertions(found, () => source.draw(prng, id, client));
    forbidBroken(found);
    requirePlanned(checkedDraft('its result', draft).value);
    return draft;
  } catch (error) {
    throw new HarnessError(
      'draw-failed',
      `draw() of the workload ${source.name} failed`,
      'fix that function',
      messageOf(error),
    );
  }
}

/** Describes the operations of all clients. Throws a HarnessError if `draw` fails or is not repeatable, or if there are too many. */
export function planClients(source: OperationSource, params: WorkloadParams): PlanClient[] {
  const { name, pauseMs } = source;
  const count = Math.ceil((params.timeLimitMs * 1.1) / Math.max(1, pauseMs));
  const amount = { count, clients: params.concurrency, pauseMs, mixesIds: true };
  requireAffordable(name, amount);
  const sampleAll = (): Sampled[][] =>
    Array.from({ length: params.concurrency }, (_, id) =>
      sampleOf(drawOperations(source, id, amount, params)),
    );
  const first = sampleAll();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, BETWEEN_MS);
  const second = sampleAll();
  return first.map((sample, id) => {
    requireRepeated(name, sample, second[id] as Sampled[]);
    const kinds = [...new Set(sample.map(({ f }) => f))];
    const sampleHash = textHash(sample.map(({ text }) => text).join()).slice(0, HASH_DIGITS);
    return { id, ops: [], generated: { ...amount, kinds, sampleHash } };
  });
}

function requireAffordable(name: string, { count, clients }: Amount): void {
  if (count * clients <= OPERATIONS_MAX) return;
  throw new InputError(
    'too-many-operations',
    `one run of the workload ${name} would need too many operations`,
    'Lower --time-limit or --concurrency, or raise `pauseMs`. To test for a long time, use --budget, which starts many runs.',
    `With its reserve for waits it needs ${formatCount(count * clients)}, and the limit is ${formatCount(OPERATIONS_MAX)}.`,
  );
}

interface Sampled {
  readonly f: string;
  readonly text: string;
}

function sampleOf(operations: Iterable<PlanOperation>): Sampled[] {
  const sample: Sampled[] = [];
  let characters = 0;
  for (const operation of operations) {
    const text = canonicalJson(operation);
    sample.push({ f: operation.f, text });
    characters += text.length;
    if (sample.length === SAMPLE.operations || characters >= SAMPLE.characters) break;
  }
  return sample;
}

function requireRepeated(name: string, first: Sampled[], second: Sampled[]): void {
  const place = first.findIndex(({ text }, index) => text !== second[index]?.text);
  if (place < 0) return;
  throw new HarnessError(
    'draw-not-repeatable',
    `draw() of the workload ${name} returns different operations for the same seed`,
    'Use its arguments `random` and `id` only: no Math.random, no clock, and no variable that it changes.',
    `First ${first[place]?.text}, then ${second[place]?.text}.`,
  );
}

const DRAFT_MEMBERS = ['f', 'key', 'value'];
/** A stored plan has these beside them, so users may copy them from there. */
const TIMING_MEMBERS = ['at', 'after', 'limitMs'];

export function checkedDraft(subject: string, draft: Draft): Draft {
  checkArgument(subject, draft, [
    'an object with the name of an operation in `f`',
    (one) => typeof field(one, 'f') === 'string',
  ]);
  const other = Object.keys(draft).find(
    (name) => !DRAFT_MEMBERS.includes(name) && field(draft, name) !== undefined,
  );
  if (other === undefined) return draft;
  const advice = TIMING_MEMBERS.includes(other)
    ? 'Use `pauseMs` and `timeoutMs` of the workload'
    : 'Put it into `value`';
  throw new TypeError(
    `${subject} has the property \`${other}\`, but an operation gets only \`f\`, \`key\` and \`value\`. ${advice}`,
  );
}

/** A plan is plain JSON. A replay would send another value in place of these. */
function requirePlanned(value: unknown): void {
  if (typeof value === 'bigint' || value instanceof Set || value instanceof Map) {
    throw new TypeError(
      `a plan cannot hold a ${value.constructor.name}: generate a string or an array, and convert it in the operation`,
    );
  }
  if (typeof value === 'object' && value !== null) Object.values(value).forEach(requirePlanned);
}
