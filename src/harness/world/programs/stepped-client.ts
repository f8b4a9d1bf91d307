/** Runs a client that is a program of its own. Each gets a stepped machine, which has the address of the test. */
import type { ClientEvents, ClientProgram } from '../../interfaces/client-driver.ts';
import type { NodeProgram } from '../../interfaces/node-program.ts';
import { LineSplitter } from '../../support/line-splitter.ts';
import type { StepRecord } from '../stepped/records.ts';
import type { SteppedMachine } from '../stepped/stepped-machine.ts';
import { type Guest, outside } from './guest.ts';
import type { Site } from './site.ts';
import { machineFor, steppedLaunchOf } from './stepped-program.ts';

export interface SteppedClientOptions {
  readonly site: Site;
  /** The process of the test. It calls the methods, and gets the events. */
  readonly test: Guest;
  readonly name: string;
  readonly program: NodeProgram;
  readonly events: ClientEvents;
}

export class SteppedClient implements ClientProgram {
  readonly #options: SteppedClientOptions;
  readonly #stepped: SteppedMachine;
  readonly #decoder = new TextDecoder();
  readonly #lines = new LineSplitter();
  /** The bytes that the program has not taken. They are on their way, or wait for room. */
  #input: Buffer = Buffer.alloc(0);
  #isSending = false;
  #sentBytes = 0;
  #endsInput = false;

  constructor(options: SteppedClientOptions) {
    const { site, test, name, program, events } = options;
    this.#options = options;
    this.#stepped = outside(() => {
      const stepped = machineFor(site, program, {
        name,
        machine: test.options.machine,
        print: (line) => test.post(() => events.log(line)),
        onExit: ({ code, signal }) => this.#ended(signal ?? `code ${code}`),
      });
      stepped.start(steppedLaunchOf(program), (record) => this.#take(record));
      return stepped;
    });
  }

  write(text: string): void {
    this.#input = Buffer.concat([this.#input, Buffer.from(text)]);
    this.#send();
  }

  endInput(): void {
    this.#endsInput = true;
    this.#send();
  }

  kill(): void {
    if (this.#stepped.isRunning) this.#stepped.kill(() => this.#ended('SIGKILL'));
  }

  #send(): void {
    if (this.#isSending) return;
    this.#isSending = this.#input.length > 0;
    if (this.#isSending) this.#stepped.orderPipe({ kind: 'data', bytes: this.#input });
    else if (this.#endsInput) this.#stepped.orderPipe({ kind: 'shut' });
    this.#sentBytes = this.#input.length;
  }

  #take({ kind, value, bytes }: StepRecord): void {
    const { test, events } = this.#options;
    if (kind === 'data') {
      const text = this.#decoder.decode(bytes, { stream: true });
      for (const line of this.#lines.push(text)) test.post(() => events.line(line));
      return;
    }
    if (kind === 'taken') this.#input = this.#input.subarray(value);
    if (kind === 'room' || (kind === 'taken' && value === this.#sentBytes)) {
      this.#isSending = false;
      this.#send();
    }
  }

  #ended(how: string): void {
    const { site, test, events } = this.#options;
    for (const line of this.#lines.end()) test.post(() => events.line(line));
    test.post(() => events.ended(how));
    site.queue.after(0, this.#stepped.close);
  }
}
