/**
 * Probes: questions to the victim's side. No probe relies on the injector; each looks at what a server does,
 * at the kernel's process table, or at a server's own clock readings.
 */
import { connect, type Socket } from 'node:net';
import type { TracedEvent } from '../../../base/server-core.ts';
import type { HostAndPort } from '../../interfaces/node-address.ts';
import type { TextQuestions } from '../../interfaces/roles.ts';
import type { Mode, ProbeResult } from '../../interfaces/world.ts';
import type { LinkProxy } from './link-proxy.ts';

export const LINK_PROBE_MS = 500;
const TEXT_MS = 1000;

/**
 * Bytes that make the target close the connection, sent through the very proxy of the link. That close is observed
 * at the target's side of the proxy, so that a cut of the way back does not count as a cut of the way there.
 */
export function probeLink(
  proxy: LinkProxy,
  proxyPort: number,
  bytes: Uint8Array,
  done: (state: 'open' | 'blocked') => void,
  silenceMs: number = LINK_PROBE_MS,
): void {
  const socket = connect({ host: '127.0.0.1', port: proxyPort });
  const startedMs = performance.now();
  let timer: NodeJS.Timeout | undefined;
  let sourcePort: number | undefined;
  const finish = (state: 'open' | 'blocked'): void => {
    clearTimeout(timer);
    socket.destroy();
    done(state);
  };
  const look = (): void => {
    if (sourcePort !== undefined && proxy.hasTargetEnded(sourcePort)) finish('open');
    else if (performance.now() - startedMs >= silenceMs) finish('blocked');
    else timer = setTimeout(look, 10);
  };
  socket.on('error', () => {});
  socket.on('connect', () => {
    sourcePort = socket.localPort;
    socket.write(bytes);
  });
  look();
}

/** Opens a connection and ends it at once. A server that notices closes its side too. The result is infinite after silence. */
export function roundTripMs(host: string, port: number, silenceMs: number): Promise<number> {
  return new Promise((answered) => {
    const startMs = performance.now();
    const socket = connect({ host, port });
    const finish = (isSilent: boolean) => (): void => {
      answered(isSilent ? Infinity : performance.now() - startMs);
      socket.destroy();
    };
    socket.setTimeout(silenceMs, finish(true));
    socket.on('data', finish(false)).on('error', finish(false)).on('close', finish(false)).end();
  });
}

export function accepts(host: string, port: number): Promise<boolean> {
  return new Promise((answered) => {
    const socket = connect({ host, port, timeout: TEXT_MS });
    const finish = (isAccepted: boolean) => (): void => {
      answered(isAccepted);
      socket.destroy();
    };
    socket.on('connect', finish(true)).on('error', finish(false)).on('timeout', finish(false));
  });
}

/** Connects directly to the clients' port, without a proxy. */
export function probeMode(
  host: string,
  port: number,
  { mode, modeOf }: TextQuestions,
  done: (mode: Mode) => void,
): void {
  void askText(host, port, mode).then((text) => done(text === '' ? 'unreachable' : modeOf(text)));
}

/** Resolves with the answer, or with an empty text if there is none. */
export function askText(
  host: string,
  port: number,
  question: string,
  silenceMs = TEXT_MS,
): Promise<string> {
  return askSocket(connect({ host, port }), 'connect', question, silenceMs);
}

/** `ready`: the event after which the socket takes the question. */
export function askSocket(
  socket: Socket,
  ready: 'connect' | 'secureConnect',
  question: string,
  silenceMs = TEXT_MS,
): Promise<string> {
  let text = '';
  socket.setTimeout(silenceMs, () => socket.destroy());
  socket.on(ready, () => socket.write(question));
  socket.on('data', (chunk) => {
    text += chunk.toString('latin1');
  });
  socket.on('error', () => {});
  return new Promise((answered) => socket.on('close', () => answered(text)));
}

type ClockResult = Extract<ProbeResult, { probe: 'clock' }>;

/** One reading of both true clocks of the kernel that a server runs on. */
export interface KernelClocks {
  readonly monotonicMs: number;
  readonly wallMs: number;
}

/**
 * Compares the clocks of a server with the true ones, by an event that came at most `withinMs` after the reading `kernel`.
 *
 * The wall offset is exact even if the event was read late, because the event has the kernel's monotonic clock.
 * The drift is how far that time lies beyond the possible ones, so a stall of the harness does not count.
 */
export function compareClocks(
  event: TracedEvent,
  kernel: KernelClocks,
  withinMs: number,
): ClockResult {
  const passedMs = event.now - kernel.monotonicMs;
  return {
    probe: 'clock',
    wallOffsetMs: Math.round(event.wallMs - kernel.wallMs - passedMs),
    monotonicDriftMs: Math.max(0, Math.floor(passedMs - withinMs)),
  };
}

/** The wall clock as it would be if nobody had set it since this process began, exact to a microsecond. */
export function steadyWallNs(): bigint {
  return BigInt(Math.round((performance.timeOrigin + performance.now()) * 1000)) * 1000n;
}

/** Docker closes a forwarded connection within this time if the node refuses it. */
const FORWARDING_MS = 150;
const FAILED_PORT_MS = 1000;

/** Rejects with the reason if nothing listens there. A port that `isForwarded` accepts connections also then, and closes them. */
export function acceptsConnections(
  { host, port }: HostAndPort,
  isForwarded = false,
): Promise<void> {
  return new Promise((accepted, failed) => {
    const socket = connect({ host, port, timeout: FAILED_PORT_MS });
    const end = (then: () => void): void => {
      socket.destroy();
      then();
    };
    socket.on('connect', () =>
      isForwarded ? setTimeout(end, FORWARDING_MS, accepted) : end(accepted),
    );
    socket.on('end', () => failed(new Error(`${host}:${port} closed the connection`)));
    socket.on('timeout', () => end(() => failed(new Error(`no response from ${host}:${port}`))));
    socket.on('error', (error) => end(() => failed(error)));
  });
}
