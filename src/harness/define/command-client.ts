/** A client in any language: a program that reads one request on each line, and answers each with one line of JSON. */

import { shortened } from '../../base/plain-text.ts';
import { jsonText } from '../../checker/history/values.ts';
import { NETWORK_ERRORS } from '../history/outcome.ts';
import type { ClientProgram, ClientSite } from '../interfaces/client-driver.ts';
import { fieldsOfLine, fieldText, type LogFields } from '../output/json-line.ts';
import { lastWordOf } from '../output/last-words.ts';
import { Refused } from './refused.ts';

/** The member `client` of `defineSystem`. */
export interface ClientCommand {
  /** Program and arguments. It runs in the folder of the test file. */
  readonly command: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
}

/** What `setup` and `operations` get in a system with `client`. */
export interface CommandClient {
  /** Resolves with the value of `ok`. It rejects with `Refused` for `fail`, and with another error for `info`. */
  invoke(operation: {
    readonly f: string;
    readonly key?: string;
    readonly value?: unknown;
  }): Promise<unknown>;
}

/** The program may have to be compiled first. */
const OPEN_MS = 30_000;
/** After the end of its input, a program has so long to end by itself. */
const CLOSE_MS = 1000;
const LAST_LINES = 12;

export class ClientProcess implements CommandClient {
  readonly #program: ClientProgram;
  readonly #site: ClientSite;
  readonly #lastLines: string[] = [];
  /** The requests without an answer, oldest first. */
  readonly #waiting: ((answer: LogFields | Error) => void)[] = [];
  #end: Error | undefined;

  static async open(
    command: ClientCommand,
    request: object,
    site: ClientSite,
  ): Promise<ClientProcess> {
    const client = new ClientProcess(command, site);
    const silence = new Error(
      `the client did not respond to "open" within ${OPEN_MS / 1000} s: print {"type":"ok"} on one line, and flush the output`,
    );
    const limit = setTimeout(() => {
      if (site.isOfSetup) site.problem(silence.message);
      client.#fail(silence);
    }, OPEN_MS).unref();
    try {
      await client.#ask({ type: 'open', ...request });
      return client;
    } catch (error) {
      client.close();
      throw error;
    } finally {
      clearTimeout(limit);
    }
  }

  private constructor({ command, environment }: ClientCommand, site: ClientSite) {
    this.#site = site;
    this.#program = site.start(
      { command, environment: { PYTHONUNBUFFERED: '1', ...environment } },
      {
        line: (text) => this.#read(text.replace(/\r$/, '')),
        log: (text) => this.#print(text),
        ended: (how) =>
          this.#fail(new Error(`the client exited (${how}): ${lastWordOf(this.#lastLines)}`)),
        failed: (text) => this.#fail(new Error(text)),
      },
    );
  }

  invoke(operation: object): Promise<unknown> {
    return this.#ask({ type: 'invoke', ...operation });
  }

  close(): void {
    this.#program.endInput();
    setTimeout(() => this.#program.kill(), CLOSE_MS).unref();
  }

  async #ask(request: object): Promise<unknown> {
    if (this.#end !== undefined) throw this.#end;
    this.#program.write(`${jsonText(request)}\n`);
    const answer = await new Promise<LogFields | Error>((answered) => this.#waiting.push(answered));
    if (answer instanceof Error) throw answer;
    if (answer.type === 'ok') return answer.value;
    const text = fieldText(answer.error ?? answer.type);
    if (answer.type !== 'fail') throw new Error(text);
    // A line has no other way to say that no server answered.
    throw Object.assign(new Refused(text), NETWORK_ERRORS.has(text) && { code: text });
  }

  #read(line: string): void {
    if (this.#end !== undefined || !line.trimStart().startsWith('{')) {
      this.#print(line);
      return;
    }
    const answer = fieldsOfLine(line);
    const why =
      this.#waiting.length === 0 ? 'no request is waiting for a response' : whyNoAnswer(answer);
    if (why === undefined) {
      this.#waiting.shift()?.(answer as LogFields);
      return;
    }
    // Later answers could belong to other requests, so the run must not be judged.
    const text = `the client printed ${shortened(line, 200)}, but ${why}. Print one response for each request, and write logs to standard error`;
    this.#site.problem(text);
    this.#fail(Object.assign(new TypeError('its client broke the protocol'), { stack: '' }));
  }

  #print(line: string): void {
    if (this.#lastLines.push(line) > LAST_LINES) this.#lastLines.shift();
    this.#site.print(line);
  }

  #fail(error: Error): void {
    this.#end ??= error;
    for (const answered of this.#waiting.splice(0)) answered(this.#end);
  }
}

function whyNoAnswer(answer: LogFields | undefined): string | undefined {
  if (answer === undefined) return 'that is not JSON on one line';
  if (!['ok', 'fail', 'info'].includes(answer.type as string))
    return 'its "type" is not ok, fail or info';
  if (answer.type === 'ok' && answer.error)
    return 'a response with "error" must have the type fail or info';
  const other = Object.keys(answer).find(
    (name) => !['type', 'value', 'error', 'f', 'key', 'node', 'nodes', 'uses'].includes(name),
  );
  return other === undefined
    ? undefined
    : `a response may have "value" or "error", but not ${JSON.stringify(other)}`;
}
