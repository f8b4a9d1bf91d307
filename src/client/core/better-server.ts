/**
 * A client of a read-only server looks for a server with a leader. It asks one after the other with the four-letter word
 * `isro`, on a connection of its own, at first every 100 ms and then ever more rarely.
 * Upstream: ClientCnxn.SendThread.pingRwServer.
 */

import type { ConnectionEvent, ConnectionId } from '../../base/core.ts';
import type { HostList } from './host-list.ts';
import type { Host } from './program.ts';
import type { StepContext } from './step-context.ts';

export const SEEK_TIMER = 'seek';
const FIRST_PAUSE_MS = 100;
const LAST_PAUSE_MS = 60_000;
const ANSWER_MS = 1000;
const QUESTION = new TextEncoder().encode('isro');
const LETTERS_OF_ANSWER = 2;

export interface SeekOptions {
  readonly hosts: HostList;
  nextConnection(): ConnectionId;
  found(context: StepContext, host: Host): void;
}

export class BetterServer {
  readonly #options: SeekOptions;
  #pauseMs = FIRST_PAUSE_MS;
  #asked: { readonly connection: ConnectionId; readonly host: Host; answer: string } | undefined;

  constructor(options: SeekOptions) {
    this.#options = options;
  }

  start(context: StepContext): void {
    this.#pauseMs = FIRST_PAUSE_MS;
    this.#schedule(context);
  }

  stop(context: StepContext): void {
    this.#hangUp(context);
    context.effects.push({ type: 'cancel-timer', timer: SEEK_TIMER });
  }

  #schedule(context: StepContext): void {
    const atMs = context.now + this.#pauseMs;
    context.effects.push({ type: 'set-timer', timer: SEEK_TIMER, atMs });
    this.#pauseMs = Math.min(2 * this.#pauseMs, LAST_PAUSE_MS);
  }

  /** It is time to ask the next server. One that has not answered until then is given up. */
  timerFired(context: StepContext): void {
    this.#hangUp(context);
    const { hosts } = this.#options;
    const host = hosts.next();
    const connection = this.#options.nextConnection();
    this.#asked = { connection, host, answer: '' };
    const { host: name, port } = host;
    context.effects.push({
      type: 'dial',
      connection,
      host: name,
      port,
      turn: hosts.turn,
      timeoutMs: ANSWER_MS,
    });
    this.#schedule(context);
  }

  owns(connection: ConnectionId): boolean {
    return this.#asked?.connection === connection;
  }

  connectionEvent(context: StepContext, event: ConnectionEvent): void {
    const asked = this.#asked;
    if (asked === undefined) return;
    const { connection, host } = asked;
    if (event.type === 'connection-established') {
      context.effects.push({ type: 'send', connection, bytes: QUESTION });
    } else if (event.type === 'connection-closed') {
      this.#asked = undefined;
    } else if (event.type === 'bytes-received') {
      asked.answer += new TextDecoder().decode(event.bytes);
      if (asked.answer.length < LETTERS_OF_ANSWER) return;
      this.#hangUp(context);
      if (asked.answer.startsWith('rw')) this.#options.found(context, host);
    }
  }

  #hangUp(context: StepContext): void {
    if (this.#asked === undefined) return;
    context.effects.push({ type: 'close', connection: this.#asked.connection });
    this.#asked = undefined;
  }
}
