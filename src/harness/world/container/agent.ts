/**
 * The agent: a small program in a container of its own that owns the network namespace of one server. The
 * server's container joins that namespace. So packet filters and the address survive each `kill -9` of the
 * server, and the server's image needs no changes.
 *
 * The agent reads commands from its standard input (agent-protocol.ts). It exits when the input ends, because
 * then the harness is gone. It also sends the probes, from the victim's side and independently of the filters.
 */

import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { appendFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { hostsLinesOf, type NameRoute } from '../../interfaces/host-name.ts';
import { STREAM, splice } from '../../support/splice.ts';
import { BREAK_TRIAL } from '../real/filter-rules.ts';
import { Interceptor } from '../real/interceptor.ts';
import { netemCommands } from '../real/netem.ts';
import { SocketRelay } from '../real/socket-relay.ts';
import {
  type AgentAnswer,
  type AgentMessage,
  type AgentRequest,
  type AskOutcome,
  type Examination,
  GREETING,
  HEARING_PORT,
  LINK_SILENCE_MS,
  SERVER_SILENCE_MS,
} from './agent-protocol.ts';
import { runFirewallHelper } from './firewall-helper.ts';

const DATAGRAMS = 3;
const DATAGRAM_EVERY_MS = 100;
/** Buffer of the kernel for packets that wait for tcpdump. */
const CAPTURE_BUFFER_KIB = 16 * 1024;
/** The kernel holds packets back for up to a second, and tcpdump does not fetch them when it is interrupted. */
const CAPTURE_FLUSH_MS = 1200;

const hearing = createSocket('udp4');
const relay = new SocketRelay();
const interceptor = new Interceptor();

function say(message: AgentMessage): void {
  process.stdout.write(`${JSON.stringify(message)}\n`);
}

function run(program: string, args: readonly string[], input = ''): Promise<string | undefined> {
  return new Promise((ended) => {
    execFile(program, args, (error, _, stderr) =>
      ended(error === null ? undefined : stderr.trim() || error.message),
    )
      .stdin?.on('error', () => {})
      .end(input);
  });
}

/** Filters are changed one after the other. */
let filtering: Promise<unknown> = Promise.resolve();

/** Drops all packets from an address, of every protocol. The rule goes in front of the existing ones. */
function filter(verb: 'drop' | 'accept', from: string): Promise<string | undefined> {
  const args = ['-w', '5', verb === 'drop' ? '-I' : '-D', 'INPUT', '-s', from, '-j', 'DROP'];
  return runInTurn('iptables', args);
}

function runInTurn(...command: Parameters<typeof run>): Promise<string | undefined> {
  const done = filtering.then(() => run(...command));
  filtering = done;
  return done;
}

/** The rule that drops some packets, by the address of their sender. */
const losses = new Map<string, readonly string[]>();

async function lose(from: string, percent: number): Promise<string | undefined> {
  const old = losses.get(from);
  losses.delete(from);
  const error = old && (await runInTurn('iptables', ['-w', '5', '-D', ...old]));
  if (error !== undefined || percent === 0) return error;
  const rule =
    `INPUT -s ${from} -m statistic --mode random --probability ${percent / 100} -j DROP`.split(' ');
  losses.set(from, rule);
  return await runInTurn('iptables', ['-w', '5', '-I', ...rule]);
}

async function examineLoss(): Promise<string | undefined> {
  return (await lose('127.0.0.2', 50)) ?? (await lose('127.0.0.2', 0));
}

function sendDatagrams(host: string, nonce: string): void {
  for (let count = 0; count < DATAGRAMS; count++) {
    setTimeout(() => hearing.send(nonce, HEARING_PORT, host), count * DATAGRAM_EVERY_MS);
  }
}

/** True if packets pass there and back. A refusal proves this too. */
function reach(host: string, port: number): Promise<boolean> {
  return new Promise((ended) => {
    const socket = connect({ host, port, timeout: LINK_SILENCE_MS });
    const end = (isReached: boolean): void => {
      socket.destroy();
      ended(isReached);
    };
    socket.on('connect', () => end(true));
    socket.on('timeout', () => end(false));
    socket.on('error', (error: NodeJS.ErrnoException) => end(error.code === 'ECONNREFUSED'));
  });
}

function ask(port: number, word: string): Promise<{ outcome: AskOutcome; text: string }> {
  return new Promise((ended) => {
    const socket = connect({ host: '127.0.0.1', port });
    let text = '';
    let outcome: AskOutcome = 'silent';
    const timer = setTimeout(() => socket.destroy(), SERVER_SILENCE_MS);
    socket.on('connect', () => socket.write(word));
    socket.on('data', (chunk) => {
      outcome = 'answered';
      text += chunk.toString('latin1');
    });
    socket.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'ECONNREFUSED') outcome = 'refused';
    });
    // A running server closes the connection even if it has no answer. A paused one is silent.
    socket.on('end', () => {
      outcome = 'answered';
    });
    socket.on('close', () => {
      clearTimeout(timer);
      ended({ outcome, text });
    });
  });
}

async function examineNetem(): Promise<string | undefined> {
  const error = await run('tc', ['-batch', '-'], netemCommands('lo', 1, ['127.0.0.2'], 1));
  if (error === undefined) await run('tc', ['qdisc', 'del', 'dev', 'lo', 'root']);
  return error?.split('\n')[0];
}

let capturing: { readonly tcpdump: ChildProcess; readonly lastWords: Promise<string> } | undefined;

/** Answers once packets are being seen: tcpdump says so on its standard error. */
function capture(ports: readonly number[]): Promise<string | undefined> {
  return new Promise((answered) => {
    const filter = `tcp and (${ports.map((port) => `port ${port}`).join(' or ')})`;
    const options = ['-i', 'eth0', '-Q', 'out', '-n', '-U', '-s', '0', '-w', '-', '-Z', 'root'];
    const more = ['-B', String(CAPTURE_BUFFER_KIB), '--time-stamp-precision=nano', filter];
    const tcpdump = spawn('tcpdump', [...options, ...more], { stdio: ['ignore', 'pipe', 'pipe'] });
    let words = '';
    const lastWords = new Promise<string>((ended) =>
      tcpdump.on('close', () => ended(words.trim())),
    );
    capturing = { tcpdump, lastWords };
    tcpdump.stdout.on('data', (chunk: Buffer) => say({ captured: chunk.toString('base64') }));
    tcpdump.stderr.on('data', (chunk: Buffer) => {
      words += chunk.toString();
      if (words.includes('listening on')) answered(undefined);
    });
    tcpdump.on('error', (error) => answered(error.message));
    void lastWords.then(answered);
  });
}

/** Resolves when the last packet has been reported, and with the reason if some are missing. */
async function endCapture(): Promise<string | undefined> {
  if (capturing === undefined) return undefined;
  const { tcpdump, lastWords } = capturing;
  capturing = undefined;
  if (!tcpdump.kill('SIGINT')) return 'tcpdump exited before the run finished';
  return /^[1-9]\d* packets? dropped by kernel/m.exec(await lastWords)?.[0];
}

async function examineCapture(): Promise<string | undefined> {
  const error = await capture([HEARING_PORT]);
  await endCapture();
  return error === undefined ? undefined : `tcpdump: ${error}`;
}

async function examine(): Promise<Examination> {
  const [breaks, netem, loss, captureMissing] = await Promise.all([
    run('nft', [BREAK_TRIAL]),
    examineNetem(),
    examineLoss(),
    examineCapture(),
  ]);
  return {
    ...(loss === undefined ? {} : { loss }),
    ...(breaks === undefined ? {} : { breaks: breaks.split('\n')[0] as string }),
    ...(netem === undefined ? {} : { netem }),
    ...(captureMissing === undefined ? {} : { capture: captureMissing }),
  };
}

async function addNames(routes: readonly NameRoute[]): Promise<void> {
  appendFileSync('/etc/hosts', hostsLinesOf(routes));
  for (const { at, target } of routes) {
    const server = createServer(STREAM, (socket) =>
      splice(socket, connect({ ...target, ...STREAM })),
    );
    await once(server.listen(at), 'listening');
  }
}

async function carryOut(request: AgentRequest): Promise<Omit<AgentAnswer, 'id'>> {
  switch (request.task) {
    case 'drop':
    case 'accept': {
      const error = await filter(request.task, request.from);
      return error === undefined ? {} : { error: `iptables: ${error}` };
    }
    case 'lose': {
      const error = await lose(request.from, request.percent);
      return error === undefined ? {} : { error: `iptables: ${error}` };
    }
    case 'delay': {
      const { peer, host, delayMs } = request;
      const error = await runInTurn(
        'tc',
        ['-batch', '-'],
        netemCommands('eth0', peer, [host], delayMs),
      );
      return error === undefined ? {} : { error: `tc: ${error}` };
    }
    case 'nft':
    case 'ss':
      return { output: (await promisify(execFile)(request.task, request.args)).stdout };
    case 'send':
      for (const nonce of request.nonces) {
        hearing.send(nonce, HEARING_PORT, request.host);
        // Bursts from several peers would overflow the buffer of the receiver.
        await new Promise((wake) => setTimeout(wake, 2));
      }
      return {};
    case 'reach':
      sendDatagrams(request.host, request.nonce);
      return { isReached: await reach(request.host, request.tcpPort) };
    case 'ask':
      return { ask: await ask(request.port, request.word) };
    case 'capture': {
      const error = await capture(request.ports);
      return error === undefined ? {} : { error: `tcpdump: ${error}` };
    }
    case 'capture-end':
      await sleep(CAPTURE_FLUSH_MS);
      return { output: await endCapture() };
    case 'relay':
      return { port: await relay.carryOut(request.order) };
    case 'intercept':
      return { number: await interceptor.carryOut(request.order) };
    case 'names':
      await addNames(request.routes);
      return {};
    case 'clocks': {
      const monotonicMs = Number(process.hrtime.bigint() / 1_000_000n);
      return { clocks: { monotonicMs, wallMs: Date.now() } };
    }
    case 'examine':
      return { examined: await examine() };
  }
}

function serve(): void {
  hearing.on('message', (message) => say({ heard: message.toString() }));
  relay.onReport = (relayed) => say({ relayed });
  interceptor.onReport = (gated) => say({ gated });
  const greeter = createServer((socket) => socket.on('error', () => {}).end(GREETING));
  hearing.bind(HEARING_PORT, () => greeter.listen(HEARING_PORT, () => say({ isReady: true })));
  const lines = createInterface({ input: process.stdin });
  lines.on('line', (line) => {
    const request = JSON.parse(line) as AgentRequest;
    carryOut(request).then(
      (answer) => say({ id: request.id, ...answer }),
      (error: unknown) => say({ id: request.id, error: String(error) }),
    );
  });
  lines.on('close', () => process.exit(0));
  process.on('SIGTERM', () => process.exit(0));
}

const [job, gateway = '', ...hosts] = process.argv.slice(2);
if (job === 'firewall') await runFirewallHelper(gateway, hosts);
else serve();
