/** The harness's end of the calls to one node that is a module, over all lives of the node. */
import { isDeepStrictEqual } from 'node:util';
import { deserialize, serialize } from 'node:v8';
import type { CallModule, ModuleReply } from '../../interfaces/module-calls.ts';

/** JSON would change large numbers, `Infinity`, `undefined` and much else. */
export const lineOf = (message: object): string => serialize(message).toString('base64');
export const messageIn = (line: string): unknown => deserialize(Buffer.from(line, 'base64'));

/** False for a value that would arrive changed, such as a function or an instance of a class. */
export function crossesWhole(value: unknown): boolean {
  try {
    return isDeepStrictEqual(deserialize(serialize(value)), value);
  } catch {
    return false;
  }
}

export class ModuleChannel {
  readonly #waiting = new Map<number, (reply: ModuleReply) => void>();
  #send: ((line: string) => void) | undefined;
  #isServing = false;
  #lastId = 0;

  readonly call: CallModule = (call) =>
    new Promise((answered) => {
      if (!crossesWhole(call)) {
        const text = `the argument of ${call.f} cannot reach the module: pass data, without functions and classes of your own`;
        return answered({ type: 'mistake', text });
      }
      if (!this.#isServing || this.#send === undefined) return answered({ type: 'down' });
      this.#waiting.set(++this.#lastId, answered);
      this.#send(lineOf({ ...call, id: this.#lastId }));
    });

  /** A life of the node begins. It serves from its first line on. */
  open(send: (line: string) => void): void {
    this.close();
    this.#send = send;
  }

  receive(line: string): void {
    const { id, ...reply } = messageIn(line) as ModuleReply & { readonly id?: number };
    if (id === undefined) this.#isServing = true;
    else {
      this.#waiting.get(id)?.(reply);
      this.#waiting.delete(id);
    }
  }

  /** The node was asked to end. It gets no new calls, but may still answer. */
  drain(): void {
    this.#send = undefined;
  }

  /** The life has ended. */
  close(): void {
    this.#isServing = false;
    this.#send = undefined;
    for (const answered of this.#waiting.values()) answered({ type: 'ended' });
    this.#waiting.clear();
  }
}
