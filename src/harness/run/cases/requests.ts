/** Sends the requests of the cases. It chooses their values and entities so that the requests of one case meet on the same data. */
import { required } from '../../../base/assert.ts';
import { prngStream } from '../../../base/prng.ts';
import { all, type Task } from '../../../base/task.ts';
import { HistoryRecorder } from '../../history/history.ts';
import type { Ending } from '../../history/outcome.ts';
import { type CreatedEntity, type EntityId, kindOfReference } from '../../interfaces/entities.ts';
import type { DrawnOperation, RequestSource } from '../../interfaces/workload.ts';
import { plannedKinds } from '../../plan/operations.ts';
import type { PlanOperation } from '../../plan/plan.ts';
import { CASE_ID } from '../../plan/plan-case.ts';
import { canonicalJson } from '../../plan/plan-hash.ts';
import { type Choices, CLOSE_TIMEOUT_MS, ClientRunner } from '../client-runner.ts';
import type { Run } from '../run.ts';

/** The ids of one case differ by multiples of it, so that `id % 5`, `id % 7` or `id % 100` addresses the same row. */
const STRIDE = 4200;
/** For each kind of operation in the workload. */
const DRAWS_PER_KIND = 30;
/** The most similar of so many operations is sent. */
const CANDIDATES = 40;

/** The data on which the requests of one case meet. */
export class Subject {
  readonly entities = new Map<string, EntityId>();
  /** The first operation, and the label of the random stream that gave it. */
  anchor: { readonly operation: DrawnOperation; readonly label: string } | undefined;
  readonly remainder: number;
  /** Subjects with one remainder then get the same random values. */
  readonly repeatsStreams: boolean;
  draws = 0;

  constructor(remainder: number, repeatsStreams: boolean) {
    this.remainder = remainder;
    this.repeatsStreams = repeatsStreams;
  }
}

export interface Sender {
  readonly client: number;
  readonly node: number;
}

export interface Request extends Sender {
  readonly operation: PlanOperation;
  /** The id from which its value was generated. */
  readonly id: number;
  readonly references: readonly string[];
  choices: Choices;
  /** A copy is not part of the history, as with the copies that a client sends by itself. */
  readonly isCopy?: true;
}

const leavesOf = (value: unknown): unknown[] =>
  typeof value === 'object' && value !== null ? Object.values(value).flatMap(leavesOf) : [value];

function similarity(one: DrawnOperation, other: DrawnOperation): number {
  const leaves = new Set(leavesOf(other.value));
  const shared = leavesOf(one.value).filter((leaf) => leaf !== undefined && leaves.has(leaf));
  return shared.length + (one.key === other.key ? 100 : 0);
}

export class Requests {
  readonly source: RequestSource;
  readonly kinds: readonly string[];
  readonly #run: Run;
  #offset = 0;
  readonly #usedIds = new Set<number>();
  /** The runners without an operation. */
  readonly #free: (Sender & { readonly runner: ClientRunner })[] = [];
  readonly #lasting = new Map<number, Map<string, unknown>>();
  #highestId = 0;
  #subjects = 0;
  #count = 0;

  constructor(run: Run) {
    this.source = required(run.workload.clients?.requests, 'the requests of the workload');
    this.kinds = [...plannedKinds(run.plan)].sort();
    this.#run = run;
  }

  /** No case has used an id above this one. */
  get highestId(): number {
    return this.#highestId;
  }

  /** Subjects with one `remainder` get equal amounts and names from a function such as `id % 10`. */
  newSubject(remainder?: number): Subject {
    // Another checker may rely on random values that are unique.
    const isOnlyCompared = this.#run.workload.checkers.every(({ atomic }) => atomic !== undefined);
    return new Subject(remainder ?? ++this.#subjects, remainder !== undefined && isOnlyCompared);
  }

  /** The client for the nth of several concurrent requests. */
  senderAt(place: number): Sender {
    const { plan, clientNodes } = this.#run;
    const node = clientNodes[place % clientNodes.length] as number;
    return { client: place % plan.clients.length, node };
  }

  #freshId(remainder: number): number {
    let id = this.#offset + remainder;
    while (this.#usedIds.has(id)) id += STRIDE;
    return id;
  }

  /** Later cases use only higher ids. */
  startAbove(offset: number): void {
    this.#offset = offset;
  }

  /** Returns undefined if `draw` gives no such operation. Without `f`, any kind will do. */
  draw(f: string | undefined, subject: Subject, sender: Sender): Request | undefined {
    const { plan } = this.#run;
    const name = `${CASE_ID}${++this.#count}`;
    const stream = subject.repeatsStreams ? `subject/${subject.draws++}` : name;
    const triesMax = DRAWS_PER_KIND * this.kinds.length;
    const { anchor } = subject;
    let best: { operation: DrawnOperation; label: string; id: number; client: number } | undefined;
    let candidates = 0;
    for (
      let turn = 0;
      turn < (best ? CANDIDATES : 3) * triesMax && candidates < CANDIDATES;
      turn++
    ) {
      // The kind may depend on the id or on the client, so later turns vary these too.
      const isStuck = best === undefined && turn >= triesMax;
      const id = this.#freshId(subject.remainder + (isStuck ? turn - triesMax : 0));
      const client = isStuck && turn >= 2 * triesMax ? turn % plan.clients.length : sender.client;
      const label = turn === 0 && anchor ? anchor.label : `${stream}/${turn}`;
      const operation = this.source.draw(prngStream(plan.seed, label), id, { ...sender, client });
      if (operation.f !== (f ?? operation.f)) continue;
      // The anchor's stream gives its key again, but a random value may have to be unique.
      const isRepeated = label === anchor?.label && anchor.operation.value !== undefined;
      if (isRepeated && canonicalJson(operation) === canonicalJson(anchor.operation)) continue;
      const isBetter =
        best === undefined ||
        (anchor &&
          similarity(operation, anchor.operation) > similarity(best.operation, anchor.operation));
      if (isBetter) best = { operation, label, id, client };
      candidates++;
      const hasNoChoice = operation.key === undefined && (operation.value ?? id) === id;
      if (anchor === undefined || isStuck || hasNoChoice || label === anchor.label) break;
    }
    if (best === undefined) return undefined;
    const { operation, id, client } = best;
    subject.anchor ??= best;
    this.#usedIds.add(id);
    this.#highestId = Math.max(this.#highestId, id);
    return {
      client,
      node: sender.node,
      id,
      operation: { id: name, ...operation },
      references: this.source.referencesOf(operation),
      choices: { copies: 'none' },
    };
  }

  /** The same request again, with the same idempotency key. */
  copyOf(original: Request, node: number): Request {
    const withKey = (): Choices => ({
      ...original.choices,
      copies: 'elsewhere',
      prng: prngStream(this.#run.plan.seed, original.operation.id),
    });
    original.choices = withKey();
    return { ...original, node, choices: withKey(), isCopy: true };
  }

  /** The first kind of request that creates such an entity, without needing one itself. */
  creatorOf(reference: string, sender: Sender, subject: Subject): Request | undefined {
    const kind = kindOfReference(reference);
    for (const f of this.kinds.filter((one) => this.source.createdBy(one) === kind)) {
      const request = this.draw(f, subject, sender);
      if (request?.references.every((one) => kindOfReference(one) !== kind)) return request;
    }
    return undefined;
  }

  *send(request: Request): Task<Ending & { readonly created?: CreatedEntity }> {
    const { client, node, operation, choices, isCopy } = request;
    const place = isCopy
      ? -1
      : this.#free.findIndex((one) => one.client === client && one.node === node);
    const runner =
      place < 0 ? this.#open(request) : (this.#free.splice(place, 1)[0]?.runner as ClientRunner);
    const ending = yield* runner.runOne(operation, choices);
    if (isCopy) yield* runner.close(CLOSE_TIMEOUT_MS);
    else this.#free.unshift({ client, node, runner });
    return ending;
  }

  #open({ client, node, isCopy }: Request): ClientRunner {
    const run = this.#run;
    const lasting = this.#lasting.get(client) ?? new Map<string, unknown>();
    this.#lasting.set(client, lasting);
    const recorder = isCopy ? new HistoryRecorder(run.world, 0) : run.recorder;
    const context = isCopy
      ? { ...run, recorder, progress: undefined, serverErrors: undefined, succeeded: () => {} }
      : run;
    const options = { id: client, servers: [node], startNs: 0, lasting };
    return new ClientRunner(context, { ...options, firstProcess: recorder.newProcess() });
  }

  /** One for each client that is open. */
  get senders(): readonly Sender[] {
    return [...new Map(this.#free.map((one) => [`${one.client} ${one.node}`, one])).values()];
  }

  /** A client may hold a lock or a subscription that the generated operations must not meet. */
  *closeAll(): Task {
    yield* all(this.#free.splice(0).map(({ runner }) => runner.close(CLOSE_TIMEOUT_MS)));
  }

  /** Cookies and tokens expire when days pass. */
  logOut(): void {
    for (const lasting of this.#lasting.values()) lasting.clear();
  }
}
