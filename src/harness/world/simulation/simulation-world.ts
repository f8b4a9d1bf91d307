/**
 * The simulation world: an ensemble and its clients as objects in one process, on simulated network, disks
 * and clocks. Everything that happens is an entry of one queue, drawn from streams that are split by label,
 * so that the plan alone decides it; the trace hash is the proof.
 */

import { required } from '../../../base/assert.ts';
import { RandomStreams } from '../../../base/prng.ts';
import type { TracedEvent } from '../../../base/server-core.ts';
import { sleep, type Task } from '../../../base/task.ts';
import type { CoreMachines } from '../../interfaces/machines.ts';
import type { NodeAddress } from '../../interfaces/node-address.ts';
import type { CoreNodes, MakeServer, MembersOfSystem } from '../../interfaces/nodes.ts';
import { observerOf } from '../../interfaces/observer.ts';
import type { Done, Primitives, Steps } from '../../interfaces/primitives.ts';
import type { TextQuestions } from '../../interfaces/roles.ts';
import type { System } from '../../interfaces/system.ts';
import type {
  ClientSpec,
  DrivenWorld,
  Injection,
  Preparation,
  ProbeResult,
  Remains,
  ServerFiles,
  Service,
  WorldClient,
} from '../../interfaces/world.ts';
import { clientEndpoint, type MessageRecorder } from '../../messages/message-trace.ts';
import { type ConnectionTap, type WireEvent, WireTap } from '../../messages/wire-tap/wire-tap.ts';
import { BoundedLog } from '../../output/bounded-log.ts';
import type { LogRecord } from '../../output/log-record.ts';
// A value from plan.ts would add its schema library to the playground.
import type { Plan } from '../../plan/plan.ts';
import { HEARTBEAT_KEY } from '../../plan/stored-keys.ts';
import { HarnessError } from '../../support/harness-error.ts';
import { BaseWorld } from '../shared/base-world.ts';
import { ClientFaults } from '../shared/client-faults.ts';
import { breakSteps, bySide } from './break-steps.ts';
import { ClientHost } from './client-host.ts';
import { askWord } from './dialogue.ts';
import { SimulatedDisk } from './disk.ts';
import { DiskTrouble } from './disk-trouble.ts';
import { Gate } from './gate.ts';
import type { Machine, WatchSegment } from './network.ts';
import { type ServerClock, ServerHost } from './server-host.ts';
import { simulatedOperator } from './simulated-operator.ts';
import { SocketTracer } from './socket-tracer.ts';
import { rangeUs, Stage } from './stage.ts';

export interface SimulationOptions {
  readonly plan: Plan;
  readonly system: System;
  /** In the place of the system's own servers. */
  readonly makeServer?: MakeServer | undefined;
  /** A run that takes more queue entries than this is a runaway. */
  readonly maxEvents?: number;
  /** Decodes what passes on the simulated wires; costs time, and changes nothing. */
  readonly isTapped?: boolean;
  /** Follows what passes on the simulated wires as it happens. Changes nothing either. */
  readonly watch?: WireWatcher | undefined;
  /** Receives the messages of the nodes and of the plan's clients, in place of `watch.segment`. */
  readonly recorder?: MessageRecorder | undefined;
}

export interface WireWatcher {
  /** One decoded message. It comes before the segment that carries its last byte is sent. */
  readonly message: (event: WireEvent) => void;
  readonly segment?: WatchSegment;
}

interface Node {
  readonly id: number;
  readonly machine: Machine;
  readonly disk: SimulatedDisk;
  readonly gate: Gate;
  readonly trouble: DiskTrouble;
  readonly clock: ServerClock;
  incarnation: number;
  life: ServerHost | undefined;
  readonly log: BoundedLog;
  /** First and last event of this life, with the simulated time of each. */
  firstEvent: SeenEvent | undefined;
  lastEvent: SeenEvent | undefined;
}

interface Loss {
  isOver: boolean;
}

interface SeenEvent {
  readonly now: number;
  readonly wallMs: number;
  readonly trueMs: number;
}

const DATA_DIR = '/data';
const LOG_CHARACTERS = 40_000;
const WORD_TIMEOUT_MS = 1000;
const LINK_PROBE_MS = 500;
/** Longer than any latency without a fault, so that a packet that is sent at its begin is lost. */
const MOMENT_US = 50_000;
/** The client that changes the members. */
const ADMINISTRATOR = 1_000_000;
const CHANGE_LIMIT_MS = 60_000;
const CHANGE_RETRY_MS = 200;
/** Together they take a third of a second. */
const NETWORK_PACKETS = 33;
const NETWORK_PACKET_EVERY_US = 10_000;

export class SimulationWorld extends BaseWorld implements DrivenWorld {
  readonly name = 'simulation';
  readonly machines: CoreMachines;
  readonly #plan: Plan;
  readonly #system: System;
  readonly #cores: CoreNodes;
  readonly #makeServer: MakeServer;
  readonly #questions: TextQuestions;
  readonly #logRecords: LogRecord[] = [];
  readonly #addresses: readonly NodeAddress[];
  readonly #clientPort: number;
  readonly #stage: Stage;
  readonly #nodes = new Map<number, Node>();
  /** Where probes come from; no fault reaches its links. */
  readonly #observer: Machine;
  readonly #clientFaults = new ClientFaults(this);
  /** The machine of the newest process of each client. */
  readonly #clientMachines = new Map<number, Machine>();
  readonly #cutClients = new Set<number>();
  /** Clients that lose their network again and again. */
  readonly #losses = new Map<number, Loss>();
  readonly #tap: WireTap | undefined;
  readonly #tracer: SocketTracer | undefined;
  #externals: ReadonlyMap<string, Service> = new Map();
  #nextHostId = 1000;
  #isStopped = false;
  #failure: string | undefined;

  constructor(options: SimulationOptions) {
    super();
    const { plan, system, maxEvents } = options;
    const { nodes: cores, roles } = system;
    if (cores.kind !== 'cores' || roles?.kind !== 'text') {
      throw new HarnessError(
        'not-simulated',
        `${system.name} has no server core that the simulation could run`,
        'choose another world, or give the system `configure` and `makeServer`: a pure core',
      );
    }
    this.#plan = plan;
    this.#system = system;
    this.#cores = cores;
    this.#questions = roles;
    this.#makeServer = options.makeServer ?? cores.makeServer;
    this.#clientPort = required(Object.values(system.ports)[0], 'the port for clients');
    this.#addresses = addressesOf(system, plan.cluster.nodes);
    const streams = new RandomStreams(plan.trunkSeed ?? plan.seed);
    const { isTapped = false, watch } = options;
    const decodeWire = observerOf(system, 'wires')?.decode;
    if ((isTapped || watch !== undefined) && decodeWire !== undefined) {
      const links = Object.keys(system.ports);
      this.#tap = new WireTap(links, () => this.nowNs(), decodeWire, watch?.message);
    }
    this.#tracer = options.recorder && new SocketTracer(options.recorder, system);
    this.#stage = new Stage(streams, {
      knobs: plan.knobs.simulation,
      windowBytes: plan.knobs.simulation.windowBytes,
      maxEvents,
      tap: (...ends) => this.#tapped(...ends),
      watch: this.#tracer?.watch ?? watch?.segment,
    });
    this.#observer = this.#addMachine('observer', '10.0.255.1');
    for (let id = 1; id <= plan.cluster.nodes; id++) {
      this.#addNode(id);
      this.#tracer?.follow(this.#node(id).machine, id, `server ${id}`);
    }
    this.machines = {
      kind: 'cores',
      streams,
      operator: simulatedOperator({
        addresses: this.#addresses,
        network: this.#stage.network,
        from: this.#observer,
        nodeOf: (id) => this.#node(id),
      }),
      drive: (isDone) => this.drive(isDone),
      fingerprint: () => ({ traceHash: this.traceHash() }),
      onTurn: (listener) => this.#onTurn(listener),
      durableFiles: (id) => this.#node(id).disk.durableFilesBelow(DATA_DIR),
      wires: () => this.#tap?.recording(),
    };
  }

  #addMachine(name: string, address: string, gate?: Gate): Machine {
    const machine: Machine = { name, address, gate, isPowered: true, listeners: new Map() };
    this.#stage.network.addMachine(machine);
    return machine;
  }

  #addNode(id: number): void {
    const { knobs } = this.#plan;
    const gate = new Gate();
    const disk = new SimulatedDisk({
      gate,
      queue: this.#stage.queue,
      prng: this.#stage.streams.stream(`disk/${id}`),
      flushLatencyUs: rangeUs(knobs.simulation.diskLatencyMs),
      chances: knobs.simulation,
    });
    this.#nodes.set(id, {
      id,
      machine: this.#addMachine(`${id}`, addressOf(id), gate),
      gate,
      disk,
      trouble: this.#troubleOf(id, disk),
      clock: {
        uptimeMs: this.#stage.streams.stream(`clock/${id}`).int(0, 100_000_000),
        wall: { offsetMs: 0, ratePerMille: 1000, sinceUs: 0 },
      },
      incarnation: 0,
      life: undefined,
      log: new BoundedLog(LOG_CHARACTERS),
      firstEvent: undefined,
      lastEvent: undefined,
    });
  }

  #troubleOf(id: number, disk: SimulatedDisk): DiskTrouble {
    const rules = this.#cores.damageRules;
    if (rules !== undefined) disk.replaceFiles(DATA_DIR, rules.firstFiles(this.#plan.cluster));
    return new DiskTrouble({
      disk,
      root: DATA_DIR,
      queue: this.#stage.queue,
      rules,
      isRunning: () => this.#node(id).life !== undefined,
      kill: (done) => this.#kill(this.#node(id), false, done),
      start: () => this.#startNode(this.#node(id)),
      askIfServing: (done) =>
        this.probeMode(id, (result) =>
          done(result.probe === 'mode' && !['not-serving', 'unreachable'].includes(result.mode)),
        ),
      log: (line) => this.#node(id).log.add(line),
    });
  }

  /** See `Stage.drive`. A client core that throws ends the run too. */
  drive(isDone: () => boolean, untilUs = Infinity): string | undefined {
    const isOver = (): boolean => isDone() || this.#failure !== undefined;
    return this.#stage.drive(isOver, untilUs) ?? this.#failure;
  }

  #onTurn(listener: (node: number, step?: unknown) => void): void {
    const nodes = [...this.#nodes.values()];
    this.#stage.onTurn = (own, step) =>
      listener(nodes.findIndex(({ machine }) => machine === own) + 1, step);
  }

  nowNs(): number {
    return this.#stage.nowNs();
  }

  schedule(delayMs: number, action: () => void): { cancel(): void } {
    return this.#stage.schedule(delayMs, action);
  }

  *start({ actions = [], externals = new Map() }: Preparation = {}): Task {
    this.#externals = externals;
    // Damage may bring back an older copy of the files, so the copies begin before the nodes start.
    if (actions.includes('damage')) {
      for (const { trouble } of this.#nodes.values()) trouble.keepCopies();
    }
    for (const node of this.#nodes.values()) this.#startNode(node);
    yield* sleep(this, 0);
  }

  connect(spec: ClientSpec): WorldClient {
    const hostId = this.#nextHostId++;
    const address = `10.1.${(hostId - 1000) >> 8}.${(hostId - 1000) & 0xff}`;
    const machine = this.#addMachine(`c${spec.label}`, address);
    machine.isUnplugged = this.#cutClients.has(spec.id);
    this.#clientMachines.set(spec.id, machine);
    if (spec.label.startsWith('client/')) this.#tracer?.follow(machine, clientEndpoint(spec.id));
    const client = new ClientHost({
      stage: this.#stage,
      machine,
      hostId,
      spec,
      system: this.#system,
      cluster: this.#plan.cluster,
      addressOf,
      clientPort: this.#clientPort,
      wallOffsetMs: () => this.#clientFaults.wallOffsetMs(spec.id),
      services: this.#externals,
      serviceLatencyUs: rangeUs(this.#plan.knobs.simulation.networkLatencyMs),
      onCrash: (error) => {
        const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
        this.#failure ??= `the client core of ${spec.label} threw: ${text}`;
      },
    });
    this.#clientFaults.opened(client);
    return client;
  }

  /**
   * Cuts a client off from all servers. Its connections stay open. The cut stays for a process that replaces this
   * client.
   */
  cutClient(client: number): void {
    this.#stage.hash.value({ action: 'cut', client });
    this.#cutClients.add(client);
    const machine = this.#clientMachines.get(client);
    if (machine !== undefined) machine.isUnplugged = true;
  }

  /** Connects the client again. */
  joinClient(client: number): void {
    this.#stage.hash.value({ action: 'join', client });
    this.#plugIn(client);
  }

  #plugIn(client: number): void {
    this.#cutClients.delete(client);
    const machine = this.#clientMachines.get(client);
    if (machine !== undefined) this.#stage.network.plugIn(machine);
  }

  #disconnect({ client, everyMs }: { readonly client: number; readonly everyMs: number }): void {
    this.#unplug(client);
    if (everyMs === 0) return;
    const { queue } = this.#stage;
    const prng = this.#stage.streams.stream(`losses/${client}`);
    const loss: Loss = { isOver: false };
    this.#losses.set(client, loss);
    const goOn = (): void => {
      queue.after(MOMENT_US, () => {
        if (!loss.isOver) this.#plugIn(client);
      });
    };
    const again = (): void => {
      if (loss.isOver) return;
      const machine = this.#clientMachines.get(client);
      if (machine === undefined) return;
      // Either the request is under way, or the server has it already and the answer is lost.
      const delayUs = prng.chance(500) ? 0 : prng.int(0, MOMENT_US);
      machine.onSent = () =>
        queue.after(delayUs, () => {
          if (loss.isOver) return;
          this.#unplug(client);
          goOn();
        });
      queue.after(everyMs * 1000, again);
    };
    goOn();
    queue.after(everyMs * 1000, again);
  }

  #connect(client: number): void {
    const loss = this.#losses.get(client);
    if (loss !== undefined) loss.isOver = true;
    this.#losses.delete(client);
    const machine = this.#clientMachines.get(client);
    if (machine !== undefined) machine.onSent = undefined;
    this.#plugIn(client);
  }

  #unplug(client: number): void {
    this.#cutClients.add(client);
    const machine = this.#clientMachines.get(client);
    if (machine !== undefined) this.#stage.network.unplug(machine);
  }

  protected override carryOut(injection: Injection, done: Done): void {
    this.#stage.hash.value(injection);
    super.carryOut(injection, done);
  }

  protected listPrimitives(): Primitives {
    const { network, queue } = this.#stage;
    const { name } = this.#system;
    const { clock: nodeClock, members } = this.#cores;
    const atOnce =
      <Asked>(act: (injection: Asked) => void) =>
      (injection: Asked, done: Done): void => {
        act(injection);
        this.#soon(done);
      };
    const ofProcess: Pick<Steps<'kill'>, 'undo' | 'probe'> = {
      undo: ({ node }, done) => {
        const isRunning = this.#node(node).life !== undefined;
        if (!isRunning) this.#startNode(this.#node(node));
        this.#soon(done, isRunning ? `server ${node} runs already` : undefined);
      },
      probe: ({ node }, done) => this.#probeProcess(node, done),
    };
    const healDisk: Steps<'damage'>['undo'] = ({ node }, done) =>
      this.#node(node).trouble.heal(() => this.#soon(done));
    return {
      cut: {
        apply: atOnce(({ from, to }) => network.cut(`${from}`, `${to}`)),
        undo: atOnce(({ from, to }) => network.join(`${from}`, `${to}`)),
        probe: (link, done) => {
          const latencyUs = rangeUs(this.#plan.knobs.simulation.networkLatencyMs)[1];
          this.#ping(link, latencyUs, (delayMs) =>
            done({ probe: 'link', state: delayMs === Infinity ? 'blocked' : 'open' }),
          );
        },
      },
      delay: {
        apply: atOnce(({ from, to, delayMs }) => network.delay(`${from}`, `${to}`, delayMs * 1000)),
        probe: (link, done) => this.#ping(link, 0, (delayMs) => done({ probe: 'delay', delayMs })),
      },
      break: breakSteps(
        this.#stage,
        bySide(
          this.#stage,
          (node) => this.#node(node).machine,
          (other) => {
            if (other === this.#observer) return undefined;
            return this.#nodes.has(Number(other.name)) ? 'peers' : 'clients';
          },
        ),
      ),
      kill: {
        ...ofProcess,
        apply: ({ node, graceMs, isAtOnce }, done) => {
          if (graceMs === undefined) this.#kill(this.#node(node), false, done, isAtOnce);
          else this.#stopCleanly(this.#node(node), graceMs, done);
        },
      },
      'power-loss': {
        ...ofProcess,
        apply: ({ node, isAtOnce }, done) => this.#kill(this.#node(node), true, done, isAtOnce),
      },
      pause: {
        apply: (injection, done) => this.#signal(injection, done),
        undo: (injection, done) => this.#signal(injection, done),
        probe: ofProcess.probe,
      },
      'set-clock': {
        gap: nodeClock.kind === 'unreadable' ? nodeClock.why : undefined,
        apply: atOnce(({ node, offsetMs, ratePerMille = 1000 }) => {
          this.#node(node).clock.wall = { offsetMs, ratePerMille, sinceUs: queue.nowUs };
        }),
        probe: ({ node }, done) => this.#probeClock(this.#node(node), done),
      },
      'slow-disk': {
        apply: atOnce(({ node, delayMs }) => {
          this.#node(node).disk.flushDelayUs = delayMs * 1000;
        }),
        probe: ({ probe, node }, done) => {
          const flushUs = this.#node(node).disk.drawFlushUs();
          queue.after(flushUs, () => done({ probe, delayMs: flushUs / 1000 }));
        },
      },
      'hold-back': {
        apply: atOnce(({ node, item }) => this.#node(node).gate.close(item)),
        undo: atOnce(({ node }) => this.#node(node).gate.open()),
        probe: ({ probe, node }, done) =>
          this.#soon(() => done({ probe, state: this.#node(node).gate.held ?? 'nothing' })),
      },
      'fail-disk': {
        apply: atOnce(({ node, failure }) => {
          this.#node(node).disk.failure = failure;
        }),
        undo: healDisk,
        probe: ({ probe, node }, done) =>
          this.#soon(() => done({ probe, state: this.#node(node).disk.probeFailure() })),
      },
      damage: {
        apply: (damage, done) =>
          this.#node(damage.node).trouble.damage(damage, () => this.#soon(done)),
        undo: healDisk,
        probe: ({ probe, node }, done) =>
          this.#soon(() =>
            done({ probe, state: this.#node(node).trouble.isDamaged ? 'damaged' : 'intact' }),
          ),
      },
      leave:
        members === undefined
          ? `${name} keeps its members`
          : {
              apply: ({ node }, done) => this.#changeMembers(members, node, false, done),
              undo: ({ node }, done) => this.#changeMembers(members, node, true, done),
              probe: ({ node }, done) => this.#probeMember(members, node, done),
            },
      ...this.#clientFaults.steps(() => this.#stage.epochMs + Math.floor(queue.nowUs / 1000)),
      disconnect: {
        apply: atOnce((injection) => this.#disconnect(injection)),
        undo: atOnce(({ client }) => this.#connect(client)),
        probe: ({ client }, done) => this.#probeNetwork(client, done),
      },
    };
  }

  protected probeMode(node: number, done: (result: ProbeResult) => void): void {
    this.#ask(node, this.#questions.mode, (end) => {
      const mode = end.kind === 'answered' ? this.#questions.modeOf(end.text) : 'unreachable';
      done({ probe: 'mode', mode });
    });
  }

  #signal({ action, node }: { action: 'pause' | 'resume'; node: number }, done: Done): void {
    const { life } = this.#node(node);
    life?.[action]();
    this.#soon(done, life === undefined ? `server ${node} does not run` : undefined);
  }

  /** Calls back with the time that a packet took, which is infinite if it was lost. */
  #ping(
    { from, to }: { from: number; to: number },
    moreUs: number,
    done: (delayMs: number) => void,
  ): void {
    const { queue, network } = this.#stage;
    const sentUs = queue.nowUs;
    const timeoutUs = LINK_PROBE_MS * 1000 + moreUs;
    network.ping(this.#node(from).machine, this.#node(to).machine, timeoutUs, (hasArrived) =>
      done(hasArrived ? (queue.nowUs - sentUs) / 1000 : Infinity),
    );
  }

  #probeProcess(node: number, done: (result: ProbeResult) => void): void {
    this.#ask(node, this.#questions.alive, (end) => {
      const state =
        end.kind === 'answered' ? 'running' : end.kind === 'refused' ? 'dead' : 'paused';
      // A machine without power is as silent as a paused process, so the probe looks at the machine itself.
      done({ probe: 'process', state: this.#node(node).machine.isPowered ? state : 'dead' });
    });
  }

  /** Tries again and again: other faults may leave the cluster without a leader for a while. */
  #changeMembers(members: MembersOfSystem, id: number, isMember: boolean, done: Done): void {
    const limitNs = this.nowNs() + CHANGE_LIMIT_MS * 1e6;
    const address = this.#addresses[id - 1] as NodeAddress;
    let attempts = 0;
    const attempt = (): void => {
      const client = this.connect({
        id: ADMINISTRATOR,
        servers: [...this.#nodes.keys()],
        sessionTimeoutMs: this.#plan.knobs.sessionTimeoutMs,
        label: `members/${id}/${this.#stage.queue.nowUs}`,
      });
      attempts++;
      client.run(members.change(address, isMember, this.#plan.cluster), (outcome) => {
        client.drop();
        if (outcome.ok) done();
        else if (this.nowNs() < limitNs) this.schedule(CHANGE_RETRY_MS, attempt);
        else done(`the members did not change in ${attempts} attempts: ${outcome.error}`);
      });
    };
    attempt();
  }

  #probeMember(members: MembersOfSystem, node: number, done: (result: ProbeResult) => void): void {
    let newest: { readonly version: bigint; readonly nodes: readonly number[] } | undefined;
    let open = this.#nodes.size;
    for (const id of this.#nodes.keys()) {
      this.#ask(id, members.question, (end) => {
        const listed = end.kind === 'answered' ? members.listed(end.text) : undefined;
        if (listed !== undefined && listed.version >= (newest?.version ?? 0n)) newest = listed;
        if (--open > 0) return;
        const state = newest?.nodes.includes(node) === true ? 'inside' : 'outside';
        done({ probe: 'member', state: newest === undefined ? 'unknown' : state });
      });
    }
  }

  #ask(id: number, word: string, done: Parameters<typeof askWord>[4]): void {
    const question = { from: this.#observer, host: addressOf(id), port: this.#clientPort };
    askWord(this.#stage.network, question, word, WORD_TIMEOUT_MS, done);
  }

  #probeNetwork(client: number, done: (result: ProbeResult) => void): void {
    const { queue, network } = this.#stage;
    // A new process may replace the client at any moment, and then it has another simulated machine.
    const machineNow = (): Machine => {
      const machine = this.#clientMachines.get(client);
      if (machine === undefined) throw new Error(`client ${client} has never been opened`);
      return machine;
    };
    const timeoutUs = rangeUs(this.#plan.knobs.simulation.networkLatencyMs)[1] + 1;
    let answers = 0;
    let arrivals = 0;
    for (let packet = 0; packet < NETWORK_PACKETS; packet++) {
      queue.after(packet * NETWORK_PACKET_EVERY_US, () =>
        network.ping(machineNow(), this.#node(1).machine, timeoutUs, (hasArrived) => {
          if (hasArrived) arrivals++;
          if (++answers < NETWORK_PACKETS) return;
          const isOpen = arrivals === NETWORK_PACKETS;
          const state = isOpen ? 'open' : arrivals === 0 ? 'blocked' : 'unstable';
          done({ probe: 'network', state });
        }),
      );
    }
  }

  /** Waits for the server's next event: its tick writes one at least. */
  #probeClock(node: Node, done: (result: ProbeResult) => void): void {
    const waitUs = 3 * this.#plan.cluster[HEARTBEAT_KEY] * 1000;
    this.#stage.queue.after(waitUs, () => {
      const { firstEvent: first, lastEvent: last } = node;
      if (first === undefined || last === undefined) {
        done({ probe: 'clock', wallOffsetMs: 0, monotonicDriftMs: 0 });
        return;
      }
      done({
        probe: 'clock',
        wallOffsetMs: last.wallMs - (this.#stage.epochMs + last.trueMs),
        monotonicDriftMs: last.now - first.now - (last.trueMs - first.trueMs),
      });
    });
  }

  *stop(): Task<Remains> {
    const files = new Map<number, ServerFiles>();
    const logs = new Map<number, readonly string[]>();
    for (const node of this.#nodes.values()) {
      node.life?.end();
      node.life = undefined;
      node.disk.kill();
      files.set(node.id, node.disk.evidenceBelow(DATA_DIR));
      logs.set(node.id, node.log.lines());
    }
    this.#isStopped = true;
    this.#stage.queue.clear();
    yield* sleep(this, 0);
    return {
      files,
      logs,
      logRecords: this.#logRecords,
      wires: this.#tap?.recording(),
      traceHash: this.traceHash(),
    };
  }

  traceHash(): string {
    return this.#stage.hash.hex();
  }

  /** Tap only connections of peers and clients, not those of probes. */
  #tapped(dialler: string, acceptor: string, port: number): ConnectionTap | undefined {
    const link = Object.entries(this.#system.ports).find(([, number]) => number === port)?.[0];
    if (this.#tap === undefined || link === undefined) return undefined;
    if (dialler === this.#observer.name) return undefined;
    const from = port === this.#clientPort ? dialler : Number(dialler);
    return this.#tap.connection(link, from, Number(acceptor));
  }

  #soon(done: (error?: string) => void, error?: string): void {
    this.#stage.queue.after(0, () => (error === undefined ? done() : done(error)));
  }

  #node(id: number): Node {
    const node = this.#nodes.get(id);
    if (node === undefined) throw new Error(`there is no server ${id}`);
    return node;
  }

  #startNode(node: Node): void {
    if (this.#isStopped) return;
    const { id, machine, disk, clock } = node;
    this.#stage.network.powerOn(machine);
    const { refusals } = disk;
    node.incarnation++;
    node.firstEvent = undefined;
    node.lastEvent = undefined;
    const life = new ServerHost({
      stage: this.#stage,
      machine,
      id,
      incarnation: node.incarnation,
      core: this.#makeServer(this.#configure(id)),
      disk,
      clock,
      busyMs: this.#plan.knobs.simulation.busyMs,
      clientPort: this.#clientPort,
      subjects: this.#cores.subjects,
      onTrace: (event) => this.#traced(node, event),
      onRecord: ({ level, message, fields }) => {
        const record = { node: id, time: this.nowNs(), level, message, fields };
        this.#logRecords.push(record);
        this.emit('log', record);
      },
      onLog: (line) => node.log.add(line),
      onExit: (code, reason, isCrash) => {
        if (!isCrash && node.trouble.excusesExit(disk.refusals > refusals))
          node.log.add(`ended with code ${code}: ${reason}`);
        else this.emit('exit', { node: id, time: this.nowNs(), code, reason, isCrash });
        if (node.life === life) this.#processGone(node);
      },
    });
    node.life = life;
  }

  #configure(id: number): never {
    const self = this.#addresses[id - 1] as NodeAddress;
    return this.#cores.configure(self, this.#addresses, this.#plan.cluster) as never;
  }

  #traced(node: Node, event: TracedEvent): void {
    const trueMs = Math.floor(this.#stage.queue.nowUs / 1000);
    const seen = { now: event.now, wallMs: event.wallMs, trueMs };
    node.firstEvent ??= seen;
    node.lastEvent = seen;
    this.emit('protocol', event);
  }

  #processGone(node: Node): void {
    node.life = undefined;
    node.disk.kill();
    this.#stage.network.resetAll(node.machine);
  }

  #stopCleanly(node: Node, graceMs: number, done: (error?: string) => void): void {
    const { life } = node;
    if (life === undefined || life.isPaused) {
      this.#kill(node, false, done);
      return;
    }
    life.stop(graceMs, () => {
      if (node.life === life) this.#processGone(node);
      done();
    });
  }

  #kill(node: Node, losesPower: boolean, done: Done, isAtOnce = false): void {
    const { life } = node;
    const finish = (error?: string): void => {
      if (losesPower) {
        node.disk.losePower();
        this.#stage.network.powerOff(node.machine);
      }
      this.#soon(done, error);
    };
    if (life === undefined) {
      finish(losesPower ? undefined : `server ${node.id} does not run`);
      return;
    }
    if (isAtOnce) life.end();
    life.kill(() => {
      node.life = undefined;
      if (!losesPower) {
        node.disk.kill();
        this.#stage.network.resetAll(node.machine);
      }
      finish();
    });
  }
}

function addressOf(id: number): string {
  return `10.0.0.${id}`;
}

function addressesOf({ ports }: System, nodes: number): readonly NodeAddress[] {
  return Array.from({ length: nodes }, (_, index) => {
    const host = addressOf(index + 1);
    const dial = Object.entries(ports).map(([name, port]) => [name, `${host}:${port}`] as const);
    const clientHost = '0.0.0.0';
    return { node: index + 1, host, clientHost, ports, dial: Object.fromEntries(dial) };
  });
}
