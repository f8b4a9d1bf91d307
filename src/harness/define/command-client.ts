/** A client in any language: a program that reads one request on each line, and answers each with one line of JSON. */

import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { ASSERTION_FILE } from '../../assertions/sink.ts';
import { shortened } from '../../base/plain-text.ts';
import { jsonText } from '../../checker/history/values.ts';
import { NETWORK_ERRORS } from '../history/outcome.ts';
import type { ClientSite } from '../interfaces/client-driver.ts';
import { fieldsOfLine, fieldText, type LogFields } from '../output/json-line.ts';
import { lastWordOf } from '../output/last-words.ts';
import { readJsonLines } from '../support/json-lines.ts';
import { readLogLines } from '../support/log-lines.ts';
import { inheritedVariables } from '../support/node-variables.ts';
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
  readonly #child: ChildProcessWithoutNullStreams;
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
      `the client did not answer "open" within ${OPEN_MS / 1000} s: print {"type":"ok"} on one line, and flush the output`,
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

  private constructor(
    { command: [program = '', ...args], environment }: ClientCommand,
    site: ClientSite,
  ) {
    const assertions = site.followAssertions?.();
    const env = {
      ...inheritedVariables(),
      PYTHONUNBUFFERED: '1',
      ...environment,
      [ASSERTION_FILE]: assertions?.path,
    };
    const child = spawn(program, args, { cwd: site.folder, env, detached: true });
    this.#child = child;
    this.#site = site;
    if (child.pid !== undefined) site.watchdog().add(child.pid);
    child.stdin.on('error', () => {});
    child.on('error', ({ message }) =>
      this.#fail(new Error(`the program ${program} cannot be started: ${message}`)),
    );
    child.on('exit', (code) => {
      this.#kill();
      assertions?.end(code === 0);
      site.watchdog().remove(child.pid as number);
    });
    child.on('close', (code, signal) =>
      this.#fail(
        new Error(`the client ended (${signal ?? `code ${code}`}): ${lastWordOf(this.#lastLines)}`),
      ),
    );
    const rest = readJsonLines(child.stdout, (line) => this.#read(line.replace(/\r$/, '')));
    child.stdout.on('end', () => rest() !== '' && this.#read(rest()));
    readLogLines(child.stderr, (line) => this.#print(line));
  }

  invoke(operation: object): Promise<unknown> {
    return this.#ask({ type: 'invoke', ...operation });
  }

  close(): void {
    const child = this.#child;
    child.stdin.end();
    setTimeout(
      () => (child.exitCode ?? child.signalCode) === null && this.#kill(),
      CLOSE_MS,
    ).unref();
  }

  async #ask(request: object): Promise<unknown> {
    if (this.#end !== undefined) throw this.#end;
    this.#child.stdin.write(`${jsonText(request)}\n`);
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
    const why = this.#waiting.length === 0 ? 'no request waits for an answer' : whyNoAnswer(answer);
    if (why === undefined) {
      this.#waiting.shift()?.(answer as LogFields);
      return;
    }
    // Later answers could belong to other requests, so the run must not be judged.
    const text = `the client printed ${shortened(line, 200)}, but ${why}. Print one answer for each request, and log to the standard error`;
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

  /** It also reaches the processes that the program has started. */
  #kill(): void {
    try {
      process.kill(-(this.#child.pid as number), 'SIGKILL');
    } catch {
      // They have all ended, or this host has no groups of processes.
      this.#child.kill('SIGKILL');
    }
  }
}

function whyNoAnswer(answer: LogFields | undefined): string | undefined {
  if (answer === undefined) return 'that is not JSON on one line';
  if (!['ok', 'fail', 'info'].includes(answer.type as string))
    return 'its "type" is not ok, fail or info';
  if (answer.type === 'ok' && answer.error) return 'an answer with "error" is fail or info';
  const other = Object.keys(answer).find(
    (name) => !['type', 'value', 'error', 'f', 'key', 'node', 'nodes', 'uses'].includes(name),
  );
  return other === undefined
    ? undefined
    : `an answer has "value" or "error", and no ${JSON.stringify(other)}`;
}
