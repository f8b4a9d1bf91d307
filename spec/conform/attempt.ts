/**
 * One attempt to explain one event in one state of the model. It takes steps of the model and compares fields
 * with what servers have reported.
 */
import type { ProtocolEvent } from '../../src/wire/protocol-event.ts';
import type { Params } from '../kernel/model.ts';
import type { Zxid } from '../models/zab/history.ts';
import {
  head,
  type Message,
  type Server,
  type Sid,
  type State,
} from '../models/zab/system-state.ts';
import type { Connections } from './connections.ts';
import { type ActionName, type EnsembleModel, nodeOf, placeOf, sidOf } from './ensemble-model.ts';
import type { PromiseCheck } from './promise-check.ts';
import type { Reported, SharedFacts, ZxidReader } from './reported.ts';
import { Walk } from './walk.ts';
import { messageWords } from './wording.ts';

export interface Surroundings {
  readonly model: EnsembleModel;
  readonly promiseCheck: PromiseCheck;
  readonly zxids: ZxidReader;
  readonly common: SharedFacts;
  readonly connections: Connections;
  /** The server's reports before this event. */
  readonly reported: Reported;
}

export class Attempt extends Walk {
  readonly event: ProtocolEvent;
  readonly i: Sid;
  readonly reported: Reported;
  readonly common: SharedFacts;
  /**
   * Facts about this server (`updates`) and about all servers (`facts`). They are stored if the event is
   * accepted.
   */
  readonly updates: { -readonly [K in keyof Reported]?: Reported[K] } = {};
  readonly facts: (readonly [name: string, value: string])[] = [];
  readonly #around: Surroundings;

  constructor(around: Surroundings, state: State, event: ProtocolEvent) {
    super(around.model, around.promiseCheck, state);
    this.#around = around;
    this.event = event;
    this.i = sidOf(event.node);
    this.reported = around.reported;
    this.common = around.common;
  }

  get connections(): Connections {
    return this.#around.connections;
  }

  /** A copy that continues from the current state. */
  fork(): Attempt {
    const other = new Attempt(this.#around, this.before, this.event);
    other.state = this.state;
    other.steps.push(...this.steps);
    other.facts.push(...this.facts);
    Object.assign(other.updates, this.updates);
    return other;
  }

  get server(): Server {
    return this.state.servers[this.i];
  }

  zxid(text: string): Zxid {
    return this.#around.zxids.read(text);
  }

  /** Position of a zxid in this server's log; −1 if it is not there. */
  place(text: string): number {
    return placeOf(this.server, this.zxid(text));
  }

  sameZxid(field: string, actual: string, expected: Zxid | undefined): boolean {
    return this.isZxid(field, this.zxid(actual), expected);
  }

  take(action: ActionName, params: Params = { i: this.i }): boolean {
    return this.step(action, params, false);
  }

  /** Takes a step for which servers emit no event. */
  silently(action: ActionName, params: Params = { i: this.i }): boolean {
    return this.step(action, params, true);
  }

  /** The message that this server reads next from its leader. */
  fromLeader<T extends Message['type']>(type: T): Extract<Message, { type: T }> | undefined {
    const { leader } = this.server;
    if (leader !== null) return this.from(leader, type);
    this.refuse('guard', `${this.i} has no leader that could send ${type}`);
    return undefined;
  }

  from<T extends Message['type']>(sender: Sid, type: T): Extract<Message, { type: T }> | undefined {
    const message = sender in this.state.servers ? head(this.state, sender, this.i) : undefined;
    if (message?.type === type) return message as Extract<Message, { type: T }>;
    const other = `server ${nodeOf(sender)}`;
    if (message === undefined) {
      this.refuse(
        'message',
        `nothing comes from ${sender}, not ${type}`,
        `but ${other} had not sent it`,
      );
    } else {
      const words =
        `although ${messageWords(message)} had to come first: ${other} did not send that, or ` +
        `server ${this.event.node} ignored it`;
      this.refuse('guard', `${message.type} comes from ${sender}, not ${type}`, words);
    }
    return undefined;
  }

  /** All servers that report this value must report the same one. */
  agrees(name: string, value: string): boolean {
    const known = this.common.valueOf(name);
    if (known === undefined) this.facts.push([name, value]);
    if (known === undefined || known === value) return true;
    const words = `but ${name} was ${value} there, and ${known} in an earlier report`;
    return this.refuse('fields', `${name} is ${value}, but was reported as ${known}`, words);
  }

  learn(name: string, value = ''): boolean {
    this.facts.push([name, value]);
    return true;
  }
}
