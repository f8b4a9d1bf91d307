/** Nodes as pure cores in simulated time. The plan alone decides what happens, and the trace hash proves it. */

import { exactText } from '../../../base/exact-text.ts';
import type { Prng } from '../../../base/prng.ts';
import type { HandlerMachines } from '../../../harness/interfaces/machines.ts';
import type { DrivenWorld, ServerFiles } from '../../../harness/interfaces/world.ts';
import { BoundedLog } from '../../../harness/output/bounded-log.ts';
import { Stage } from '../../../harness/world/simulation/stage.ts';
import type { Message } from '../node/message.ts';
import { Node, type NodeDefinition } from '../node/node.ts';
import { readMessage } from '../node/read-message.ts';
import { excerpt, parseMessage } from '../protocol/parse-message.ts';
import type { Timeline } from '../protocol/router.ts';
import {
  type MaelstromOptions,
  MaelstromWorld,
  type NodeHost,
  type NodeReports,
  type ProcessState,
} from './world.ts';

export interface SimulatedNodesOptions extends MaelstromOptions {
  readonly definition: NodeDefinition;
}

const MAX_EVENTS = 10_000_000;

export class SimulatedNodesWorld extends MaelstromWorld implements DrivenWorld {
  readonly name = 'simulation';
  readonly machines: HandlerMachines = {
    kind: 'handlers',
    streams: this.streams,
    drive: (isDone) => this.#stage.drive(isDone),
    fingerprint: () => ({ traceHash: this.traceHash() }),
    onTurn: (listener) => {
      this.#onTurn = listener;
    },
  };
  readonly #options: SimulatedNodesOptions;
  readonly #stage = new Stage(this.streams, { maxEvents: MAX_EVENTS });
  #onTurn: ((node: number) => void) | undefined;

  constructor(options: SimulatedNodesOptions) {
    super(options);
    this.#options = options;
  }

  nowNs(): number {
    return this.#stage.nowNs();
  }

  schedule(delayMs: number, action: () => void): { cancel(): void } {
    return this.#stage.schedule(delayMs, action);
  }

  protected traceHash(): string {
    return this.#stage.hash.hex();
  }

  protected override makeNode(node: number, name: string, reports: NodeReports): NodeHost {
    const { definition } = this.#options;
    const observed: NodeReports = {
      ...reports,
      sent: (message) => {
        this.#note(message);
        reports.sent(message);
      },
    };
    return new SimulatedNode({
      definition,
      timeline: this,
      reports: observed,
      received: (message) => this.#note(message),
      onTurn: () => this.#onTurn?.(node),
      print: (line) => this.emit('output', { node, line }),
      prngOf: (life) => this.streams.stream(`node/${name}/${life}`),
    });
  }

  #note(message: Message): void {
    this.#stage.hash.number(this.#stage.queue.nowUs);
    this.#stage.hash.value(message);
  }

  protected override cancelAll(): void {
    this.#stage.queue.clear();
  }

  protected override release(): void {}
}

interface SimulatedNodeOptions {
  readonly definition: NodeDefinition;
  readonly timeline: Timeline;
  readonly reports: NodeReports;
  readonly received: (message: Message) => void;
  readonly onTurn: () => void;
  readonly print: (line: string) => void;
  /** The random numbers of one life. */
  readonly prngOf: (life: number) => Prng;
}

type Done = (error?: string) => void;

const RANDOM_STEPS = 1 << 30;
const LOG_LINES = 200;

class SimulatedNode implements NodeHost {
  readonly lastWords: string[] = [];
  readonly #log = new BoundedLog();
  readonly #options: SimulatedNodeOptions;
  #node: Node | undefined;
  #life = 0;
  /** What happened to it while it was paused; undefined if it is not. */
  #waiting: (() => void)[] | undefined;

  constructor(options: SimulatedNodeOptions) {
    this.#options = options;
  }

  start(done: Done): void {
    const { definition, timeline, reports, prngOf } = this.#options;
    const life = ++this.#life;
    const prng = prngOf(life);
    const node = new Node({
      send: (message) => {
        // As through a pipe: the receiver gets a copy, and only what JSON can hold.
        const parsed = parseMessage(exactText(message));
        if ('message' in parsed) reports.sent(parsed.message);
        else reports.broke(`sent a message that ${parsed.problem}: ${excerpt(message)}`);
      },
      nowMs: () => Math.floor(timeline.nowNs() / 1e6),
      schedule: (delayMs, action) =>
        timeline.schedule(delayMs, () => this.#act(() => life === this.#life && action())),
      random: () => prng.int(0, RANDOM_STEPS - 1) / RANDOM_STEPS,
      log: (text) => {
        this.#options.print(text);
        this.#log.add(text);
        this.lastWords.push(text);
        if (this.lastWords.length > LOG_LINES) this.lastWords.shift();
      },
    });
    this.#node = node;
    this.#waiting = undefined;
    this.#act(() => definition(node));
    timeline.schedule(0, done);
  }

  deliver(message: Message): void {
    const life = this.#life;
    this.#act(() => {
      if (life !== this.#life) return;
      this.#options.received(message);
      this.#node?.receive(readMessage(exactText(message)));
    });
  }

  /** Does it now, or when the node goes on. A node that throws ends. */
  #act(action: () => void): void {
    if (this.#waiting !== undefined) {
      this.#waiting.push(action);
      return;
    }
    this.#options.onTurn();
    try {
      action();
    } catch (error) {
      this.#end();
      const reason = error instanceof Error ? (error.stack ?? error.message) : String(error);
      this.#options.reports.ended({ code: 1, reason, isCrash: true });
    }
  }

  #end(): void {
    this.#life++;
    this.#node = undefined;
    this.#waiting = undefined;
  }

  kill(done: Done): void {
    this.#end();
    this.#options.timeline.schedule(0, done);
  }

  pause(done: Done): void {
    this.#waiting = [];
    this.#options.timeline.schedule(0, done);
  }

  resume(done: Done): void {
    const waiting = this.#waiting ?? [];
    this.#waiting = undefined;
    for (const action of waiting) this.#act(action);
    this.#options.timeline.schedule(0, done);
  }

  state(): ProcessState {
    if (this.#node === undefined) return 'dead';
    return this.#waiting === undefined ? 'running' : 'paused';
  }

  files(): ServerFiles {
    return new Map([['stderr.log', new TextEncoder().encode(this.#log.text())]]);
  }
}
