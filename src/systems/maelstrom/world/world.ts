/**
 * A world whose nodes speak Maelstrom's protocol. The harness carries all messages, so links need no addresses. How a
 * node runs is up to the subclass: as a child process, or as a pure core in a simulation.
 */
import { RandomStreams } from '../../../base/prng.ts';
import { all, type Task, until } from '../../../base/task.ts';
import type { Machines } from '../../../harness/interfaces/machines.ts';
import type {
  Done,
  Injection,
  Primitives,
  ProbeResult,
  Steps,
} from '../../../harness/interfaces/primitives.ts';
import type {
  ClientSpec,
  Preparation,
  Remains,
  ServerExit,
  ServerFiles,
  World,
  WorldClient,
  WorldName,
} from '../../../harness/interfaces/world.ts';
import { untilCarriedOut } from '../../../harness/interfaces/world-error.ts';
import type { MessageRecorder } from '../../../harness/messages/message-trace.ts';
import type { WireRecording } from '../../../harness/messages/wire-tap/wire-tap.ts';
import { lastWordOf } from '../../../harness/output/last-words.ts';
import { BaseWorld } from '../../../harness/world/shared/base-world.ts';
import type { Body, Message } from '../node/message.ts';
import { excerpt, isClientName } from '../protocol/parse-message.ts';
import { type Latency, type MessageWatcher, Router } from '../protocol/router.ts';
import { makeServices, serviceNames } from '../protocol/services.ts';
import { NodeClient } from './client.ts';

export type ProcessState = Extract<ProbeResult, { probe: 'process' }>['state'];

/** One node over all its lives. */
export interface NodeHost {
  start(done: Done): void;
  /** Calls back when it is gone. */
  kill(done: Done): void;
  pause(done: Done): void;
  resume(done: Done): void;
  state(): ProcessState;
  deliver(message: Message): void;
  /** The last lines that it wrote to its standard error. */
  readonly lastWords: readonly string[];
  /** What it left, after its end. */
  files(): ServerFiles;
}

/** What a node reports to its world. */
export interface NodeReports {
  sent(message: Message): void;
  /** It wrote something that is not a message. */
  broke(problem: string): void;
  ended(exit: Omit<ServerExit, 'node' | 'time'>): void;
}

export interface MaelstromOptions {
  readonly nodes: number;
  readonly nodeName: (node: number) => string;
  readonly onMessage?: MessageWatcher | undefined;
  readonly recorder?: MessageRecorder | undefined;
  readonly seed: string;
  readonly latency: Latency;
  readonly jitterMs?: readonly [number, number];
  /** Requests that every node gets after `init`, at each of its starts. */
  readonly greetings: (nodeNames: readonly string[]) => readonly Body[];
}

interface Node {
  readonly name: string;
  readonly host: NodeHost;
  /** It was sent `init` in this life. */
  hasName: boolean;
  /** It has answered its greetings. */
  isReady: boolean;
  /** Counts its starts, so that answers to an earlier life are not mistaken. */
  life: number;
  /** How this life ended by itself. */
  end: string | undefined;
}

/** How long a node may take to answer `init`, as in Maelstrom. */
const GREETING_MS = 10_000;
const LINK_PROBE_MS = 500;
/** Sends the greetings. */
const STARTER = 'c0';

export abstract class MaelstromWorld extends BaseWorld implements World {
  abstract readonly name: WorldName;
  abstract readonly machines: Machines;
  protected readonly streams: RandomStreams;
  protected readonly router: Router;
  readonly #options: MaelstromOptions;
  readonly #nodes = new Map<number, Node>();
  readonly #names: readonly string[];
  /** Greetings that wait for an answer, by `msg_id`. */
  readonly #greetings = new Map<number, (reply: Body) => void>();
  #nextGreeting = 1;
  #clients = 0;
  #broken: string | undefined;
  #hasStarted = false;
  #isStopped = false;

  constructor(options: MaelstromOptions) {
    super();
    this.#options = options;
    const { seed, latency, jitterMs, nodes } = options;
    this.#names = Array.from({ length: nodes }, (_, index) => this.#options.nodeName(index + 1));
    this.streams = new RandomStreams(seed);
    this.router = new Router({
      timeline: this,
      latency,
      onMessage: options.onMessage,
      recorder: options.recorder,
      prng: this.streams.stream('network'),
      ...(jitterMs === undefined ? {} : { jitterMs }),
    });
  }

  abstract nowNs(): number;
  protected abstract traceHash(): string | null;
  protected abstract makeNode(node: number, name: string, reports: NodeReports): NodeHost;
  /** Nothing that was scheduled happens any more. */
  protected abstract cancelAll(): void;
  /** Called once, after the last node has ended. */
  protected abstract release(): void;

  *start({ externals = new Map() }: Preparation = {}): Task {
    const [target] = externals.keys();
    if (target !== undefined)
      throw new Error(`nodes have services of their own; ${target} cannot be added`);
    yield* untilCarriedOut((done) => this.#start(done));
  }

  #start(done: Done): void {
    this.#startServices();
    this.router.attach(STARTER, 'client', ({ src, body }) => {
      const id = body.in_reply_to;
      if (typeof id !== 'number') {
        this.#break(`${src} sent a reply without an integer "in_reply_to": ${excerpt(body)}`);
        return;
      }
      const answered = this.#greetings.get(id);
      this.#greetings.delete(id);
      answered?.(body);
    });
    for (const [index, name] of this.#names.entries()) this.#addNode(index + 1, name);
    let left = this.#nodes.size;
    let failure: string | undefined;
    for (const node of this.#nodes.values()) {
      this.#startNode(node, (error) => {
        failure ??= error;
        if (--left === 0 || error !== undefined) finish();
      });
    }
    let isDone = false;
    const finish = (): void => {
      if (isDone) return;
      isDone = true;
      this.#hasStarted = true;
      done(failure);
    };
  }

  #startServices(): void {
    const services = makeServices((label) => this.streams.stream(label));
    for (const [name, service] of services) {
      const receive = ({ src, body }: Message): void => {
        const reply =
          typeof body.type === 'string'
            ? service.answer(body, src, Math.floor(this.nowNs() / 1e6))
            : { type: 'error', code: 12, text: 'a request needs a text "type"' };
        this.#reply({ src, dest: name, body }, reply);
      };
      this.router.attach(name, 'service', receive, { endpoint: name });
    }
  }

  #reply({ src, dest, body }: Message, reply: Body): void {
    if (body.msg_id === undefined) return;
    this.router.send({ src: dest, dest: src, body: { ...reply, in_reply_to: body.msg_id } });
  }

  #addNode(number: number, name: string): void {
    const host = this.makeNode(number, name, {
      sent: (message) => this.#sent(name, message),
      broke: (problem) => this.#break(`${name} ${problem}`),
      ended: (exit) => this.#ended(number, exit),
    });
    const node: Node = { name, host, hasName: false, isReady: false, life: 0, end: undefined };
    this.#nodes.set(number, node);
    const receive = (message: Message): void => {
      const isGreeting = message.src === STARTER;
      if (isGreeting) node.hasName = true;
      // While it starts, a node may need services and other nodes. Clients have to wait.
      const isFromClient = isClientName(message.src);
      if (isGreeting || node.isReady || (node.hasName && !isFromClient)) host.deliver(message);
    };
    const isDead = (): boolean => host.state() === 'dead';
    this.router.attach(name, 'node', receive, { endpoint: number, isDead });
  }

  #sent(name: string, message: Message): void {
    const { dest } = message;
    if (this.router.has(dest) || /^c\d+$/.test(dest)) this.router.send(message, name);
    else {
      const text = excerpt(message);
      const names = `${this.#names.join(', ')}, ${serviceNames.join(', ')}`;
      this.#break(
        `${name} sent a message to ${dest}, which does not exist: ${text}. There are ${names}`,
      );
    }
  }

  /** The first problem explains the others. */
  #break(problem: string): void {
    if (this.#broken !== undefined || this.#isStopped) return;
    this.#broken = problem;
    this.emit('broken', problem);
  }

  #ended(number: number, exit: Omit<ServerExit, 'node' | 'time'>): void {
    const node = this.#node(number);
    node.isReady = false;
    node.end = exit.reason;
    // A node that never worked proves nothing about the system. The start reports it.
    if (this.#hasStarted && !this.#isStopped) {
      this.emit('exit', { ...exit, node: number, time: this.nowNs() });
    }
  }

  /** Calls back when the node has answered its greetings. */
  #startNode(node: Node, done: Done): void {
    const life = ++node.life;
    node.hasName = false;
    node.isReady = false;
    node.end = undefined;
    const isCurrent = (): boolean => node.life === life && !this.#isStopped;
    const bodies: Body[] = [
      { type: 'init', node_id: node.name, node_ids: this.#names },
      ...this.#options.greetings(this.#names),
    ];
    const next = (): void => {
      const body = bodies.shift();
      if (body === undefined) {
        node.isReady = true;
        done();
        return;
      }
      this.#greet(node, body, (problem) => {
        if (!isCurrent()) return;
        if (problem === undefined) next();
        else done(`${node.name} ${problem}`);
      });
    };
    node.host.start((error) => {
      if (error === undefined) next();
      else done(`${node.name} cannot be started: ${error}`);
    });
  }

  #greet(node: Node, body: Body, done: (problem?: string) => void): void {
    const id = this.#nextGreeting++;
    let isDone = false;
    const finish = (problem?: string): void => {
      if (isDone) return;
      isDone = true;
      this.#greetings.delete(id);
      for (const timer of timers) timer.cancel();
      done(problem);
    };
    const timers = [
      this.schedule(GREETING_MS, () => {
        const words = lastWordOf(node.host.lastWords);
        finish(
          `did not reply to ${body.type} within ${GREETING_MS / 1000} s; last words: ${words}`,
        );
      }),
    ];
    const watch = (): void => {
      if (node.end !== undefined) finish(`exited before it replied to ${body.type}: ${node.end}`);
      else if (this.#broken !== undefined) finish(`cannot be tested: ${this.#broken}`);
      else timers[1] = this.schedule(20, watch);
    };
    timers.push(this.schedule(20, watch));
    this.#greetings.set(id, ({ type, ...reply }) => {
      if (type === `${body.type}_ok`) finish();
      else finish(`answered ${body.type} with ${excerpt({ type, ...reply })}`);
    });
    this.router.send({ src: STARTER, dest: node.name, body: { ...body, msg_id: id } });
  }

  connect(spec: ClientSpec): WorldClient {
    return new NodeClient({
      name: `c${++this.#clients}`,
      spec,
      seed: this.streams.seed,
      timeline: this,
      router: this.router,
      nodeName: this.#options.nodeName,
    });
  }

  protected override carryOut(injection: Injection, done: Done): void {
    super.carryOut(injection, (error) => this.schedule(0, () => done(error)));
  }

  protected listPrimitives(): Primitives {
    const { nodeName, latency, jitterMs } = this.#options;
    const switchLink = (
      { action, from, to }: Extract<Injection, { action: 'cut' | 'join' }>,
      done: Done,
    ): void => {
      this.router[action](nodeName(from), nodeName(to));
      done();
    };
    const askProcess: Steps<'kill'>['probe'] = ({ probe, node }, done) => {
      const state = this.#node(node).host.state();
      this.schedule(0, () => done({ probe, state }));
    };
    return {
      cut: {
        apply: switchLink,
        undo: switchLink,
        probe: ({ probe, from, to }, done) => {
          const waitMs = LINK_PROBE_MS + 10 * latency.mean + (jitterMs?.[1] ?? 0);
          this.router.probe(nodeName(from), nodeName(to), waitMs, (hasArrived) =>
            done({ probe, state: hasArrived ? 'open' : 'blocked' }),
          );
        },
      },
      kill: {
        apply: (injection, done) => {
          const node = this.#node(injection.node);
          node.life++;
          node.isReady = false;
          node.host.kill(done);
        },
        undo: (injection, done) => {
          const node = this.#node(injection.node);
          this.#startNode(node, (problem) => {
            // The check of the servers' lives reports a node that ended.
            if (problem !== undefined && node.end === undefined) this.#break(problem);
          });
          done();
        },
        probe: askProcess,
      },
      pause: {
        apply: ({ node }, done) => this.#node(node).host.pause(done),
        undo: ({ node }, done) => this.#node(node).host.resume(done),
        probe: askProcess,
      },
      delay: 'links are as slow as --latency says',
      'set-clock': 'nodes do not report their clocks',
    };
  }

  protected probeMode(node: number, done: (result: ProbeResult) => void): void {
    const mode = this.#modeOf(node);
    this.schedule(0, () => done({ probe: 'mode', mode }));
  }

  /** Nodes are equal. The harness wants to see one leader, so the first node plays it. */
  #modeOf(number: number): Extract<ProbeResult, { probe: 'mode' }>['mode'] {
    if (!this.#node(number).isReady) return 'not-serving';
    if (this.#nodes.size === 1) return 'standalone';
    return number === 1 ? 'leader' : 'follower';
  }

  *stop(): Task<Remains> {
    this.#isStopped = true;
    this.cancelAll();
    const files = new Map<number, ServerFiles>();
    const logs = new Map<number, readonly string[]>();
    function* end([number, { host }]: readonly [number, Node]): Task<string | undefined> {
      const error = yield* until<string | undefined>((done) => host.kill(done));
      files.set(number, host.files());
      logs.set(number, host.lastWords);
      return error;
    }
    const errors = yield* all([...this.#nodes].map(end));
    this.release();
    const error = errors.find((one) => one !== undefined);
    return { files, logs, wires: this.#wires(), traceHash: this.traceHash(), error };
  }

  #wires(): WireRecording {
    const { journal, count } = this.router;
    const links = ['nodes', 'services', 'clients'];
    return { links, events: journal, dropped: count - journal.length };
  }

  #node(number: number): Node {
    const node = this.#nodes.get(number);
    if (node === undefined) throw new Error(`there is no node ${this.#options.nodeName(number)}`);
    return node;
  }
}
