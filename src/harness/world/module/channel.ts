/** The harness's end of the calls to one node that is a module, over all lives of the node. */
import { jsonText, parseJson } from '../../../checker/doors/results.ts';
import type { CallModule, ModuleReply } from '../../interfaces/module-calls.ts';

export class ModuleChannel {
  readonly #waiting = new Map<number, (reply: ModuleReply) => void>();
  #send: ((line: string) => void) | undefined;
  #isServing = false;
  #lastId = 0;

  readonly call: CallModule = (call) =>
    new Promise((answered) => {
      if (!this.#isServing || this.#send === undefined) return answered({ type: 'down' });
      this.#waiting.set(++this.#lastId, answered);
      this.#send(jsonText({ ...call, id: this.#lastId }));
    });

  /** A life of the node begins. It serves from its first line on. */
  open(send: (line: string) => void): void {
    this.close();
    this.#send = send;
  }

  receive(line: string): void {
    const { id, ...reply } = parseJson(line) as ModuleReply & { readonly id?: number };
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
