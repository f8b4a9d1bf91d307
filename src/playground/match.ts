/**
 * One match: real server cores, real client cores and one register, in the simulation world. The match records what a
 * page shows, so that any earlier moment can be drawn without a new run. The same options and acts give the same match.
 */

import {
  ensureNode,
  ensureSyncNodes,
  readOrFail,
  SYNC_DIR,
} from '../../workloads/shared/operations.ts';
import { prngStream } from '../base/prng.ts';
import { firstIndex } from '../base/search.ts';
import type { TracedEvent } from '../base/server-core.ts';
import { perform } from '../base/task.ts';
import { type Program, ZkError } from '../client/core/program.ts';
import { toText, zk } from '../client/core/zk.ts';
import { HistoryRecorder } from '../harness/history/history.ts';
import type { Ending } from '../harness/history/outcome.ts';
import type { OperationResult } from '../harness/interfaces/workload.ts';
import type { Injection, ServerExit, Service, WorldClient } from '../harness/interfaces/world.ts';
import { failureOf } from '../harness/interfaces/world-error.ts';
import { type Endpoint, MessageRecorder } from '../harness/messages/message-trace.ts';
import type { Plan, PlanOperation } from '../harness/plan/plan.ts';
import { ClientRunner, type RunContext } from '../harness/run/client-runner.ts';
import { collectExits } from '../harness/world/shared/listeners.ts';
import { SimulationWorld } from '../harness/world/simulation/simulation-world.ts';
import { QuorumVerifier } from '../server/core/quorum/quorum-verifier.ts';
import { zookeeperNodes } from '../systems/zookeeper/nodes/nodes.ts';
import type { ProtocolEvent } from '../wire/protocol-event.ts';
import { type Act, type Deed, type MatchOptions, REGISTER } from './acts.ts';
import { Ensemble } from './ensemble.ts';
import type { Happening, Note } from './notes.ts';
import { SharedLock, STORE } from './shared-lock.ts';
import { Track } from './track.ts';
import { WrittenValues } from './written-values.ts';

/** Each client waits so long between two operations. */
const GAP_MS = [400, 1400] as const;
const OPERATION_TIMEOUT_MS = 2500;
/** A client waits for the lock as long as it takes. */
const TURN_TIMEOUT_MS = 3_600_000;
const SESSION_TIMEOUT_MS = 3000;
const TICK_MS = 500;
const SYNC_LIMIT = 4;
const PATIENCE_US = TICK_MS * SYNC_LIMIT * 1000;

export interface Call {
  readonly client: number;
  /** `turn`: with the lock, from the wait for it to its release. */
  readonly f: 'write' | 'read' | 'plain-read' | 'turn';
  /** Of a write. */
  readonly value: string | undefined;
  readonly startUs: number;
}

/** A call that has ended. `answer`: the value that was read; null if the register is gone. */
export interface EndedCall extends Call {
  readonly endUs: number;
  /** `info`: no answer, so that a write may have happened or not. */
  readonly type: Ending['type'];
  readonly answer: string | null | undefined;
}

interface Election {
  readonly leader: number;
  readonly atUs: number;
  readonly awaited: Set<Call['f'] | 'split-brain'>;
}

export class Match {
  readonly options: MatchOptions;
  readonly acts: Act[] = [];
  /** The servers that are cut off from the others. */
  readonly apart = new Track<readonly number[]>();
  /** The clients that are cut off, and those that are paused, by the numbers of their servers. */
  readonly clients = new Track<Readonly<Record<'cut' | 'paused', readonly number[]>>>();
  readonly traffic = new MessageRecorder();
  readonly ensemble: Ensemble;
  readonly calls = new Track<EndedCall>();
  /** The calls that wait for their answers now, by client. */
  readonly waiting = new Map<number, Call>();
  readonly notes = new Track<Note>();
  /** Undefined if the clients do not share a lock. */
  readonly lock: SharedLock | undefined;
  readonly #written = new WrittenValues();
  readonly #planned: Act[];
  /** The servers' own rule of what a majority is. */
  readonly #quorums: QuorumVerifier;
  readonly #world: SimulationWorld;
  readonly #exits: readonly ServerExit[];
  readonly #recorder: HistoryRecorder;
  readonly #context: RunContext;
  /** By client. */
  readonly #players = new Map<number, Player>();
  /** The latest election after the first, and the notes that have not been written since then. */
  #election: Election | undefined;
  #nextValue = 1;
  #setUps = 0;
  #preparing: WorldClient | undefined;
  #nowUs = 0;

  /** `planned`: acts that happen on the way, in the order of their times. */
  constructor(options: MatchOptions, planned: readonly Act[] = []) {
    this.options = options;
    this.#planned = [...planned];
    const { nodes, work = 'register' } = options;
    const lock =
      work === 'register'
        ? undefined
        : new SharedLock(
            work === 'lock',
            () => this.#clockUs(),
            (note) => this.#note(note),
          );
    this.lock = lock;
    const plan = planOf(options);
    this.#world = new SimulationWorld({
      plan,
      system: zookeeperNodes,
      recorder: this.traffic,
      watch: { message: (event) => this.#written.sent(event) },
    });
    this.ensemble = new Ensemble(nodes, this.#written, (note) => this.#note(note));
    this.#recorder = new HistoryRecorder(this.#world, nodes + 1);
    this.#context = {
      plan,
      world: this.#world,
      workload: {
        system: zookeeperNodes,
        operation: (op, { client }) => lock?.turn(client, op.id) ?? operation(op, client),
      },
      recorder: this.#recorder,
      journal: undefined,
      problem: (text) => {
        throw new Error(text);
      },
    };
    const voters = Array.from({ length: nodes }, (_, index) => ({
      sid: index + 1,
      host: '',
      quorumPort: 0,
      electionPort: 0,
      role: 'participant' as const,
    }));
    this.#quorums = new QuorumVerifier(voters);
    this.apart.add(0, []);
    this.clients.add(0, { cut: [], paused: [] });
    this.#exits = collectExits(this.#world);
    this.#world.on('protocol', (event) => this.#happened(event));
    const externals = new Map<string, Service>();
    if (lock !== undefined) {
      externals.set(STORE, (token, client) => {
        const value = lock.write(client, `${token}`);
        this.#recorder.add({ process: client, client, type: 'ok', f: 'store', value });
        return value.isAccepted;
      });
    }
    perform(this.#world.start({ externals }), () => {});
  }

  get nowUs(): number {
    return this.#nowUs;
  }

  /** Hex. Equal for every run of the same match up to the same time. */
  get hash(): string {
    return this.#world.traceHash();
  }

  /** What the clients saw, for a checker. */
  get history(): HistoryRecorder['entries'] {
    return this.#recorder.entries;
  }

  /**
   * The share of its patience that a server has left, from 1 to 0: a follower that hears nothing from its leader looks
   * for another one, and a leader that hears from no majority steps down. Undefined for a server that does not serve.
   */
  patienceOf(node: number, atUs: number): number | undefined {
    const { life, role, isServing, leader = 0 } = this.ensemble.viewOf(node, atUs);
    if (life !== 'running' || !isServing) return undefined;
    const heard = this.#lastHeard(node, atUs);
    const heardUs = (from: number): number => heard.get(from) ?? 0;
    let silentUs = atUs - heardUs(leader);
    if (role === 'leading') {
      const others = this.#quorums.voters
        .filter((other) => other !== node)
        .sort((a, b) => heardUs(b) - heardUs(a));
      // The last one whom it needs for a majority.
      const count = others.findIndex((_, index) =>
        this.#quorums.containsQuorum([node, ...others.slice(0, index + 1)]),
      );
      silentUs = atUs - heardUs(others[count] ?? 0);
    }
    return Math.max(0, 1 - silentUs / PATIENCE_US);
  }

  /** When a server last received a message from each sender. Older messages than these cannot restore its patience. */
  #lastHeard(node: number, atUs: number): ReadonlyMap<Endpoint, number> {
    const { messages } = this.traffic;
    const after = (us: number): number =>
      firstIndex(messages.length, (at) => (messages[at]?.sentUs ?? 0) > us);
    const heard = new Map<Endpoint, number>();
    for (const { from, to, arrivedUs } of messages.slice(
      after(atUs - 2 * PATIENCE_US),
      after(atUs),
    )) {
      if (to !== node || arrivedUs === null || arrivedUs > atUs) continue;
      heard.set(from, Math.max(arrivedUs, heard.get(from) ?? 0));
    }
    return heard;
  }

  advance(untilUs: number): void {
    for (let next = this.#planned[0]; next !== undefined; next = this.#planned[0]) {
      if (next.atUs > untilUs) break;
      this.#planned.shift();
      this.#act(next);
    }
    this.#drive(untilUs);
  }

  /** Adds acts that happen on the way, after those that are planned already. */
  plan(acts: readonly Act[]): void {
    this.#planned.push(...acts);
  }

  /** Does it now. */
  act(deed: Deed): void {
    this.#act({ ...deed, atUs: this.#nowUs });
  }

  /** The acts that repair all that is broken at that moment. */
  repairs(atUs: number): readonly Deed[] {
    const { cut = [], paused = [] } = this.clients.at(atUs) ?? {};
    const isCut = (this.apart.at(atUs) ?? []).length > 0;
    return [
      ...(isCut ? [{ do: 'cut', nodes: [] } as const] : []),
      ...cut.map((node): Deed => ({ do: 'join-client', node })),
      ...paused.map((node): Deed => ({ do: 'resume-client', node })),
      ...[...this.ensemble.servers.keys()].flatMap((node): readonly Deed[] => {
        const { life, clockMs } = this.ensemble.viewOf(node, atUs);
        return [
          ...(life === 'dead' ? [{ do: 'start', node } as const] : []),
          ...(life === 'paused' ? [{ do: 'resume', node } as const] : []),
          ...(clockMs === 0 ? [] : [{ do: 'set-clock', node, offsetMs: 0 } as const]),
        ];
      }),
    ];
  }

  #drive(untilUs: number): void {
    const failure = this.#world.drive(() => false, untilUs);
    if (failure !== undefined) throw new Error(failure);
    this.#nowUs = untilUs;
    this.ensemble.ended(this.#exits);
  }

  #act(act: Act): void {
    // Also where no time has passed: a run that is repeated does the same.
    this.#drive(act.atUs);
    this.acts.push(act);
    switch (act.do) {
      case 'cut':
        this.#cut(act.nodes);
        return;
      case 'write':
      case 'read':
      case 'plain-read':
        this.#players.get(act.node)?.wish(act.do);
        return;
      case 'cut-client':
      case 'join-client':
      case 'pause-client':
      case 'resume-client':
        this.#changeClient(act.node, act.do);
        return;
      case 'set-clock': {
        const { node, offsetMs } = act;
        this.#inject({ action: 'set-clock', node, offsetMs });
        this.ensemble.setClock(node, offsetMs, this.#clockUs());
        this.#note({ kind: 'set-clock', node, offsetMs });
        return;
      }
      default: {
        const { node } = act;
        this.#note({ kind: act.do, node, wasLeading: this.ensemble.isLeading(node) });
        const action = act.do === 'lose-power' ? 'power-loss' : act.do;
        // A server may have crashed just before the act. It is then down, whether the act fails or not.
        perform(failureOf(this.#world.inject({ action, node })), () => {
          this.ensemble.changeLife(node, act.do, this.#clockUs());
        });
      }
    }
  }

  #inject(injection: Injection): void {
    perform(this.#world.inject(injection), () => {});
  }

  #cut(apart: readonly number[]): void {
    const before = this.apart.latest ?? [];
    for (let from = 1; from <= this.options.nodes; from++) {
      for (let to = 1; to <= this.options.nodes; to++) {
        const wasCut = before.includes(from) !== before.includes(to);
        const isCut = apart.includes(from) !== apart.includes(to);
        if (wasCut === isCut) continue;
        this.#inject({ action: isCut ? 'cut' : 'join', from, to });
      }
    }
    this.apart.add(this.#clockUs(), apart);
    this.#note({ kind: apart.length > 0 ? 'cut' : 'mend', nodes: apart });
  }

  #changeClient(
    client: number,
    deed: 'cut-client' | 'join-client' | 'pause-client' | 'resume-client',
  ): void {
    const before = this.clients.latest ?? { cut: [], paused: [] };
    const without = (list: readonly number[]): number[] => list.filter((one) => one !== client);
    let { cut, paused } = before;
    switch (deed) {
      case 'cut-client':
        this.#world.cutClient(client);
        cut = [...without(cut), client];
        break;
      case 'join-client':
        this.#world.joinClient(client);
        cut = without(cut);
        break;
      case 'pause-client':
        this.#inject({ action: 'pause', client });
        paused = [...without(paused), client];
        break;
      case 'resume-client':
        this.#inject({ action: 'resume', client });
        paused = without(paused);
        break;
    }
    this.clients.add(this.#clockUs(), { cut, paused });
    this.#note({ kind: deed, node: client });
  }

  #happened(event: TracedEvent): void {
    this.ensemble.happened(event as ProtocolEvent, this.#clockUs());
    if (event.act !== 'LeaderEstablished') return;
    if (this.#players.size === 0) this.#setUp(event.node);
    else {
      const awaited: Election['awaited'] = new Set(['write', 'read', 'split-brain']);
      this.#election = { leader: event.node, atUs: this.#clockUs(), awaited };
    }
  }

  /** Creates the register, then the clients begin. Starts again if another leader comes first. */
  #setUp(leader: number): void {
    const { nodes } = this.options;
    this.#preparing?.drop();
    const client = this.#world.connect({
      id: 0,
      servers: [leader],
      sessionTimeoutMs: SESSION_TIMEOUT_MS,
      label: `setup/${this.#setUps++}`,
    });
    this.#preparing = client;
    const { lock } = this;
    function* body(): Program<void> {
      yield* zk.connected();
      if (lock !== undefined) yield* lock.setUp();
      yield* ensureNode(REGISTER, '0');
      yield* ensureSyncNodes(nodes + 1);
    }
    client.run(body(), ({ ok }) => {
      client.drop();
      if (!ok) this.#setUp(leader);
      else for (let id = 1; id <= nodes; id++) this.#players.set(id, this.#player(id));
    });
  }

  #player(id: number): Player {
    const runner = new ClientRunner(this.#context, {
      id,
      servers: [id],
      startNs: 0,
      firstProcess: id,
    });
    const habit = this.lock === undefined ? undefined : 'turn';
    return new Player(this.options.seed, id, this.#world, habit, (f, done) => {
      const value = f === 'write' ? `${this.#nextValue++}` : undefined;
      const call: Call = { client: id, f, value, startUs: this.#clockUs() };
      this.waiting.set(id, call);
      if (value !== undefined) this.#written.writes(id, value);
      const op: PlanOperation = {
        id: `${id}-${this.#recorder.entries.length}`,
        f,
        key: 'x',
        value,
      };
      perform(runner.runOne(op), ({ type, value: answer }) => {
        const endUs = this.#clockUs();
        this.waiting.delete(id);
        const isRead = f === 'read' || f === 'plain-read';
        const read = isRead && type === 'ok' ? (answer as string | null) : undefined;
        const ended = { ...call, endUs, type, answer: read };
        this.calls.add(endUs, ended);
        this.#noteCall(ended);
        done();
      });
    });
  }

  /** Notes each write without a response, the first calls under a new leader, and a split brain. */
  #noteCall({ client: node, f, type, startUs, endUs, value = '', answer = null }: EndedCall): void {
    if (type === 'info' && f === 'write') {
      this.#note({ kind: 'no-answer', node, value });
      this.ensemble.unanswered(value);
    }
    const { isServing, leader: followed } = this.ensemble.viewOf(node, endUs);
    if (type !== 'ok' || this.#election === undefined) return;
    const { leader, atUs, awaited } = this.#election;
    if (!isServing || followed === undefined) return;
    if (followed !== leader) {
      if (f === 'write' && startUs > atUs && awaited.delete('split-brain')) {
        this.#note({ kind: 'split-brain', node: followed, leader });
      }
    } else if (awaited.delete(f)) {
      if (f === 'write') this.#note({ kind: 'first-write', node, leader, value });
      else this.#note({ kind: 'first-read', node, leader, value: answer });
    }
  }

  #note(note: Happening): void {
    const atUs = this.#clockUs();
    this.notes.add(atUs, { ...note, atUs });
  }

  #clockUs(): number {
    return this.#world.nowNs() / 1000;
  }
}

/** A client that does something now and then, and at once what it is asked for. */
class Player {
  /** What it does by itself; without a habit it writes and reads. */
  readonly #habit: Call['f'] | undefined;
  readonly #world: SimulationWorld;
  readonly #run: (f: Call['f'], done: () => void) => void;
  readonly #prng: ReturnType<typeof prngStream>;
  readonly #wishes: Array<Call['f']> = [];
  #pause: { cancel(): void } | undefined;

  constructor(
    seed: string,
    id: number,
    world: SimulationWorld,
    habit: Call['f'] | undefined,
    run: (f: Call['f'], done: () => void) => void,
  ) {
    this.#world = world;
    this.#habit = habit;
    this.#run = run;
    this.#prng = prngStream(seed, `player/${id}`);
    this.#rest();
  }

  wish(f: Call['f']): void {
    this.#wishes.push(f);
    if (this.#pause !== undefined) this.#next();
  }

  #rest(): void {
    this.#pause = this.#world.schedule(this.#prng.int(GAP_MS[0], GAP_MS[1]), () => this.#next());
  }

  #next(): void {
    this.#pause?.cancel();
    this.#pause = undefined;
    const f = this.#wishes.shift() ?? this.#habit ?? (this.#prng.chance(600) ? 'write' : 'read');
    this.#run(f, () => {
      if (this.#wishes.length > 0) this.#next();
      else this.#rest();
    });
  }
}

function* operation(op: PlanOperation, client: number): Program<OperationResult> {
  if (op.f === 'write') {
    const value = op.value as string;
    yield* zk.setData(REGISTER, value);
    return { type: 'ok', value };
  }
  return yield* readOrFail(function* () {
    // A write of the same session comes first, so that the server must have caught up before it answers.
    if (op.f === 'read') yield* unlessMissing(zk.setData(`${SYNC_DIR}/${client}`, op.id));
    const node = yield* unlessMissing(zk.getData(REGISTER));
    return { type: 'ok', value: node === undefined ? null : toText(node.data) };
  });
}

/** A node can only be missing where servers have lost it. */
function* unlessMissing<T>(request: Program<T>): Program<T | undefined> {
  try {
    return yield* request;
  } catch (error) {
    if (error instanceof ZkError && error.code === 'NoNode') return undefined;
    throw error;
  }
}

/** Slow links, so that messages can be seen on their way, and the usual settings of ZooKeeper's tests. */
function planOf({ seed, nodes, work = 'register' }: MatchOptions): Plan {
  return {
    v: 1,
    seed,
    workload: 'playground',
    workloadParams: {},
    cluster: {
      nodes,
      tickTimeMs: TICK_MS,
      initLimit: 10,
      syncLimit: SYNC_LIMIT,
      snapCount: 2000,
      commitLogCount: 500,
    },
    knobs: {
      sessionTimeoutMs: SESSION_TIMEOUT_MS,
      operationTimeoutMs: work === 'register' ? OPERATION_TIMEOUT_MS : TURN_TIMEOUT_MS,
      timeLimitMs: 0,
      simulation: {
        networkLatencyMs: [55, 95],
        diskLatencyMs: [3, 12],
        splitPerMille: 0,
        tornPerMille: 100,
        lostPerMille: 300,
      },
    },
    clients: [],
    faults: [],
    final: { settleMs: 0, timeoutMs: 0 },
  };
}
