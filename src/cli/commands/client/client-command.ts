/**
 * `umpire client`: zkCli's commands, one from the command line, or many from a terminal or a pipe.
 *
 * Exit codes: 0 done; 1 a server refused a command; 5 no server answered; 64 wrong usage; 130 interrupted.
 */
import { setMaxListeners } from 'node:events';
import { createInterface, type Interface } from 'node:readline/promises';
import { commandLine, readVersion } from '../../../build/installation.ts';
import { type ConnectOptions, ZooKeeper } from '../../../client/client.ts';
import { type WatchFired, ZkError } from '../../../client/core/program.ts';
import { ExitCode } from '../../../harness/interfaces/result.ts';
import { shellWord } from '../../../harness/support/shell-word.ts';
import { CommandError, EnvironmentError, UsageError } from '../../../jobs/summary/errors.ts';
import { formatHex } from '../../../wire/zxid.ts';
import { parseDuration } from '../../shared/arguments.ts';
import { DEFAULT_ADDRESS } from '../../shared/defaults.ts';
import type { Shell } from '../../shared/shell.ts';
import type { OperationContext, Output } from './client-operation.ts';
import {
  operationNames,
  operationsHelp,
  runOperation,
  unknownOperation,
} from './client-operations.ts';
import {
  eventText,
  hexDump,
  refusalText,
  type StateName,
  stateText,
  wordsOf,
} from './client-text.ts';
import { readLogin } from './login-option.ts';
import { readTls, type TlsOptions } from './tls-options.ts';

export interface ClientOptions extends TlsOptions {
  readonly timeout: string;
  readonly readOnly?: boolean;
  readonly login?: string;
}

/** The part of a shell that the client uses. */
interface ClientShell extends Pick<Shell, 'signal' | 'printJson'> {
  readonly options: { readonly json: boolean };
  /** Default: that of package.json. */
  readonly version?: string;
}

/** A client that is suspended for less than this keeps its session. */
const SESSION_TIMEOUT_MS = 30_000;
/** How long a server may take to end the session when the client leaves. */
const GOODBYE_MS = 2000;
const MAX_COMPLETIONS = 100;
const REFUSED = 1;

export async function clientCommand(
  address: string,
  words: readonly string[],
  options: ClientOptions,
  shell: ClientShell,
): Promise<number> {
  if (operationNames.includes(address)) {
    throw new UsageError({
      code: 'no-address',
      what: `${address} is a command, and the address is missing.`,
      next: `Write: ${commandLine('client', `${DEFAULT_ADDRESS} ${[address, ...words].map(shellWord).join(' ')}`)}`,
    });
  }
  const console = new ClientConsole(
    shell,
    parseDuration(options.timeout, '--timeout'),
    connectOptions(options),
  );
  try {
    await console.connect(address);
    if (words.length > 0) await console.runAlone(words);
    else await console.runLines();
    return shell.signal.aborted ? ExitCode.interrupted : console.exitCode;
  } catch (error) {
    if (shell.signal.aborted) return ExitCode.interrupted;
    throw error;
  } finally {
    await console.disconnect();
  }
}

function connectOptions(options: ClientOptions): ConnectOptions {
  const [tls, sasl] = [readTls(options), readLogin(options.login)];
  return {
    canBeReadOnly: options.readOnly === true,
    ...(tls === undefined ? {} : { tls }),
    ...(sasl === undefined ? {} : { sasl }),
  };
}

class ClientConsole {
  readonly #shell: ClientShell;
  readonly #timeoutMs: number;
  readonly #options: ConnectOptions;
  #address = '';
  #client: ZooKeeper | undefined;
  /** Undefined if one command came from the command line. */
  #lines: Interface | undefined;
  readonly #history: string[] = [];
  #running: AbortController | undefined;
  #printsEvents = true;
  #onEvent = (): void => {};
  exitCode: number = ExitCode.pass;

  constructor(shell: ClientShell, timeoutMs: number, options: ConnectOptions) {
    this.#shell = shell;
    this.#timeoutMs = timeoutMs;
    this.#options = options;
    shell.signal.addEventListener('abort', () => this.#running?.abort(shell.signal.reason));
  }

  // -------------------------------------------------------------- connection

  async connect(address: string): Promise<void> {
    let client: ZooKeeper;
    try {
      client = await ZooKeeper.connect(address, {
        connectTimeoutMs: this.#timeoutMs,
        sessionTimeoutMs: SESSION_TIMEOUT_MS,
        signal: this.#shell.signal,
        ...this.#options,
      });
    } catch (error) {
      if (error instanceof TypeError) {
        throw new UsageError({
          code: 'bad-address',
          what: `${JSON.stringify(address)} is not an address.`,
          why: error.message,
        });
      }
      if (!(error instanceof ZkError)) throw error;
      const what = `${error.message.charAt(0).toUpperCase()}${error.message.slice(1)}.`;
      if (error.code === 'AuthFailed') {
        const next = "Compare the file of --login with the servers' section Server.";
        throw new CommandError({ code: 'login-refused', what, next }, REFUSED);
      }
      const tls =
        this.#options.tls === undefined
          ? 'A port for TLS needs --tls-ca FILE.'
          : 'A port without TLS needs no --tls-ca.';
      throw new EnvironmentError({
        code: 'no-server',
        what,
        next: `Check host and port, and whether a quorum of the servers runs. --timeout 1m waits longer. ${tls}`,
      });
    }
    await this.disconnect();
    this.#address = address;
    this.#client = client;
    client.on('disconnected', () => this.#stateChanged(client, 'Disconnected'));
    client.on('connected', ({ isReadOnly }) =>
      this.#stateChanged(client, isReadOnly === true ? 'ConnectedReadOnly' : 'SyncConnected'),
    );
    client.on('expired', () => void this.#renew(client));
  }

  async disconnect(): Promise<void> {
    const client = this.#client;
    this.#client = undefined;
    if (client === undefined) return;
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<void>((resolve) => {
      timer = setTimeout(resolve, GOODBYE_MS);
    });
    await Promise.race([client.close(), late]);
    clearTimeout(timer);
  }

  #stateChanged(client: ZooKeeper, state: StateName): void {
    if (client !== this.#client || !this.#isTerminal) return;
    this.#printBetween(stateText(state), { state });
  }

  async #renew(client: ZooKeeper): Promise<void> {
    if (client !== this.#client) return;
    this.#printBetween(stateText('Expired'), { state: 'Expired' });
    // A script has lost its watches and ephemeral nodes.
    if (!this.#isTerminal) this.exitCode = ExitCode['harness-error'];
    try {
      await client.renewSession();
      const id = formatHex(client.session.sessionId);
      const text = `Session ${id} is new: ephemeral nodes, watches and identities of the old one are gone.`;
      this.#printBetween(text, { session: id });
    } catch (error) {
      // The user has left meanwhile.
      if (!(error instanceof ZkError)) throw error;
    }
  }

  // ---------------------------------------------------------------- commands

  /** Runs the only command. If it leaves a watch, waits for the event. */
  async runAlone(words: readonly string[]): Promise<void> {
    const { signal } = this.#shell;
    const changed = new Promise<void>((resolve) => {
      this.#onEvent = resolve;
    });
    const interrupted = new Promise<void>((resolve) => {
      signal.addEventListener('abort', () => resolve(), { once: true });
    });
    const output = await this.#run(words);
    if (output?.watches === 'once') await Promise.race([changed, interrupted]);
    if (output?.watches === 'always') await interrupted;
    if (output?.isEphemeral === true) {
      this.#note('The node is ephemeral: it goes now, with the session of this command.');
    }
  }

  get #isTerminal(): boolean {
    return this.#lines !== undefined && process.stdin.isTTY === true;
  }

  async runLines(): Promise<void> {
    const { signal } = this.#shell;
    const isTerminal = process.stdin.isTTY === true;
    const lines = createInterface({
      input: process.stdin,
      ...(isTerminal ? { output: process.stdout } : {}),
      completer: (line: string) => this.#complete(line),
      historySize: 1000,
      removeHistoryDuplicates: true,
    });
    this.#lines = lines;
    lines.on('SIGINT', () => this.#interrupted(lines));
    signal.addEventListener('abort', () => lines.close());
    if (isTerminal) {
      this.#note(
        `Connected to ${this.#address}. \`help\` lists the commands, Tab completes, Ctrl-D leaves.`,
      );
    }
    this.#prompt();
    for await (const line of lines) {
      if (!(await this.#runLine(line.trim()))) break;
      this.#prompt();
    }
    lines.close();
  }

  /** Ctrl-C ends the command that runs, or empties the line, or leaves. */
  #interrupted(lines: Interface): void {
    if (this.#running !== undefined) this.#running.abort(new Error('interrupted'));
    else if (lines.line === '') lines.close();
    else lines.write(null, { ctrl: true, name: 'u' });
  }

  #prompt(keepsLine = false): void {
    if (!this.#isTerminal) return;
    const state = this.#client?.session.state ?? 'closed';
    const count = this.#history.length;
    this.#lines?.setPrompt(`[zk: ${this.#address}(${state.toUpperCase()}) ${count}] `);
    this.#lines?.prompt(keepsLine);
  }

  /** Returns false after `quit`. */
  async #runLine(line: string): Promise<boolean> {
    if (line === '' || line.startsWith('#')) return true;
    try {
      const words = wordsOf(line);
      const [name = '', first = ''] = words;
      if (name === 'redo') {
        const earlier = this.#history[Number(first)];
        if (first === '' || earlier === undefined) {
          throw new UsageError({
            code: 'no-such-line',
            what:
              first === ''
                ? 'redo needs the number of a line.'
                : `The history has no line ${first}.`,
            next: 'The command history lists the lines with their numbers.',
          });
        }
        this.#print(earlier);
        return await this.#runLine(earlier);
      }
      this.#history.push(line);
      if (name === 'quit' || name === 'exit') return false;
      if (!(await this.#runLocal(name, first))) await this.#run(words);
    } catch (error) {
      this.#failed(error);
    }
    return true;
  }

  /** Runs a command that concerns only this console. Returns false if the name is not one of them. */
  async #runLocal(name: string, word: string): Promise<boolean> {
    switch (name) {
      case 'help':
        this.#print(`${operationsHelp()}\n  ${localNames.join(', ')}`);
        return true;
      case 'history':
        this.#print(this.#history.map((line, at) => `${at} - ${line}`).join('\n'));
        return true;
      case 'version':
        this.#print(`umpire ${this.#shell.version ?? readVersion()}`);
        return true;
      case 'printwatches':
        if (word !== '') this.#printsEvents = word === 'on';
        this.#print(`printwatches is ${this.#printsEvents ? 'on' : 'off'}`);
        return true;
      case 'close':
        await this.disconnect();
        return true;
      case 'connect':
        await this.connect(word === '' ? this.#address : word);
        return true;
      default:
        return false;
    }
  }

  /** Runs one command and prints its output, or why it failed. */
  async #run(words: readonly string[]): Promise<Output | undefined> {
    const client = this.#client;
    const running = new AbortController();
    // Each request of a long command listens to it.
    setMaxListeners(0, running.signal);
    let timer: NodeJS.Timeout | undefined;
    const answered = (): void => {
      clearTimeout(timer);
      timer = setTimeout(() => running.abort(new LateError(this.#timeoutMs)), this.#timeoutMs);
    };
    const watch = (event: WatchFired): void => this.#fired(event);
    try {
      if (client === undefined) {
        if (!operationNames.includes(words[0] ?? ''))
          throw unknownOperation(words[0] ?? '', localNames);
        throw new UsageError({
          code: 'closed',
          what: 'The client is closed.',
          next: 'Write: connect host:port',
        });
      }
      this.#running = running;
      answered();
      const context: OperationContext = { client, signal: running.signal, answered, watch };
      const output = await runOperation(context, words);
      this.#printOutput(output);
      return output;
    } catch (error) {
      this.#failed(error);
      return undefined;
    } finally {
      clearTimeout(timer);
      this.#running = undefined;
    }
  }

  #failed(error: unknown): void {
    if (this.#shell.signal.aborted) return;
    const refusal = failureOf(error);
    if (refusal === undefined) throw error;
    // At a terminal the user has seen it.
    if (!this.#isTerminal) this.exitCode = refusal.exitCode;
    process.stderr.write(`${refusal.text}\n`);
    this.#shell.printJson({ error: refusal.code, message: refusal.text });
  }

  // ------------------------------------------------------------------ output

  #printOutput({ text, json }: Output): void {
    if (this.#shell.options.json) this.#shell.printJson(json);
    else if (typeof text === 'string') this.#print(text);
    else if (text !== undefined && process.stdout.isTTY) this.#print(hexDump(text));
    else if (text !== undefined) process.stdout.write(text);
  }

  #print(text: string): void {
    if (!this.#shell.options.json) process.stdout.write(`${text}\n`);
  }

  /** For people only. */
  #note(text: string): void {
    process.stderr.write(`${text}\n`);
  }

  #fired(event: WatchFired): void {
    if (this.#printsEvents)
      this.#printBetween(eventText(event), { event: event.type, path: event.path });
    this.#onEvent();
  }

  /** Prints something that no command has asked for, above the line that the user is writing. */
  #printBetween(text: string, json: Readonly<Record<string, unknown>>): void {
    if (this.#shell.options.json) {
      this.#shell.printJson(json);
      return;
    }
    const isWriting = this.#isTerminal && this.#running === undefined;
    process.stdout.write(isWriting ? `\r\u001b[K${text}\n` : `${text}\n`);
    if (isWriting) this.#prompt(true);
  }

  // -------------------------------------------------------------- completion

  async #complete(line: string): Promise<[string[], string]> {
    const word = /\S*$/.exec(line)?.[0] ?? '';
    const isFirst = line.trimStart() === word;
    const found = isFirst
      ? [...operationNames, ...localNames].filter((name) => name.startsWith(word))
      : await this.#completePath(word);
    if (found.length <= MAX_COMPLETIONS) return [found.sort(), word];
    // Too many to print: complete only what they have in common.
    const common = found.reduce((prefix, path) => {
      let length = 0;
      while (length < prefix.length && prefix[length] === path[length]) length++;
      return prefix.slice(0, length);
    });
    return [common === word ? [] : [common], word];
  }

  async #completePath(word: string): Promise<string[]> {
    const slash = word.lastIndexOf('/');
    if (!word.startsWith('/') || this.#client === undefined) return [];
    const parent = word.slice(0, slash) || '/';
    try {
      const signal = AbortSignal.timeout(this.#timeoutMs);
      const { children } = await this.#client.getChildren(parent, { signal });
      const paths = children.map((name) => `${word.slice(0, slash + 1)}${name}`);
      return paths.filter((path) => path.startsWith(word));
    } catch {
      // A node without an answer has no completions.
      return [];
    }
  }
}

const localNames = [
  'help',
  'history',
  'redo',
  'connect',
  'close',
  'printwatches',
  'version',
  'quit',
];

class LateError extends Error {
  constructor(timeoutMs: number) {
    super(`No response within ${timeoutMs} ms. A write may still take effect.`);
  }
}

interface Failure {
  readonly code: string;
  readonly text: string;
  readonly exitCode: number;
}

/** Undefined for a mistake of this program. */
function failureOf(error: unknown): Failure | undefined {
  if (error instanceof LateError) {
    return { code: 'Timeout', text: error.message, exitCode: ExitCode['harness-error'] };
  }
  if (error instanceof ZkError) {
    const isAnswer = error.code !== 'ConnectionLoss' && error.code !== 'SessionExpired';
    const exitCode = isAnswer ? REFUSED : ExitCode['harness-error'];
    return { code: error.code, text: refusalText(error), exitCode };
  }
  if (error instanceof CommandError) {
    const { code, message, why, next, exitCode } = error;
    return { code, text: [message, why, next].filter(Boolean).join(' '), exitCode };
  }
  return error instanceof Error && error.message === 'interrupted'
    ? { code: 'Interrupted', text: 'Interrupted.', exitCode: ExitCode.interrupted }
    : undefined;
}
