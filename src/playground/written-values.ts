/** Finds the value that a request writes to the register. The servers' events name only its session and its number. */
import type { WireEvent } from '../harness/messages/wire-tap/wire-tap.ts';
import type { TapEvent } from '../systems/zookeeper/nodes/wire-tap/tap-event.ts';
import { REGISTER } from './acts.ts';

export class WrittenValues {
  /** The value that each client is writing. */
  readonly #writing = new Map<number, string>();
  /** The session of each connection. */
  readonly #sessions = new Map<number, string>();
  readonly #values = new Map<string, string>();

  /** From now on the client writes this value. */
  writes(client: number, value: string): void {
    this.#writing.set(client, value);
  }

  valueOf(session: string, request: number): string | undefined {
    return this.#values.get(`${session}/${request}`);
  }

  sent(message: WireEvent): void {
    const event = message as TapEvent;
    if (event.message === 'connected') {
      this.#sessions.set(event.connection, event.session);
    } else if (event.message === 'request' && event.path === REGISTER && event.op === 'setData') {
      const value = this.#writing.get(Number(/^cclient\/(\d+)\//.exec(`${event.from}`)?.[1]));
      const session = this.#sessions.get(event.connection);
      if (value !== undefined) this.#values.set(`${session}/${event.xid}`, value);
    }
  }
}
