/**
 * The protocol between the harness and an agent: one JSON object per line. Requests go to the agent's standard
 * input, and messages come from its standard output.
 */

import type { NameRoute } from '../../interfaces/host-name.ts';
import type { GateReport } from '../real/call-gates.ts';
import type { InterceptorTask } from '../real/interceptor.ts';
import type { KernelClocks } from '../real/probes.ts';
import type { RelayOrder, RelayReport } from '../real/socket-relay.ts';

export type AgentTask =
  /** Drops, or accepts again, every packet that comes from an address. */
  | { readonly task: 'drop'; readonly from: string }
  | { readonly task: 'accept'; readonly from: string }
  /** Drops this share of the packets that come from an address. 0 ends it. */
  | { readonly task: 'lose'; readonly from: string; readonly percent: number }
  | { readonly task: 'nft' | 'ss'; readonly args: readonly string[] }
  /** Delays the packets to a peer. 0 ends it. */
  | {
      readonly task: 'delay';
      readonly peer: number;
      readonly host: string;
      readonly delayMs: number;
    }
  /** One datagram for each nonce, which the agent at `host` reports as heard. */
  | { readonly task: 'send'; readonly host: string; readonly nonces: readonly string[] }
  /** Datagrams that the agent at `host` reports as heard, and a TCP connect to `tcpPort`. */
  | {
      readonly task: 'reach';
      readonly host: string;
      readonly tcpPort: number;
      readonly nonce: string;
    }
  /** A question to the server of this network namespace. */
  | { readonly task: 'ask'; readonly port: number; readonly word: string }
  /** Captures the packets that the server of this namespace sends at these ports, until the second task. */
  | { readonly task: 'capture'; readonly ports: readonly number[] }
  | { readonly task: 'capture-end' }
  /** An order for the sockets by which the harness holds the messages of this server. */
  | { readonly task: 'relay'; readonly order: RelayOrder }
  /** A task for the proxies that change the streams of this server. */
  | { readonly task: 'intercept'; readonly order: InterceptorTask }
  /** Adds host names to the /etc/hosts that it shares with its server, and forwards their addresses. */
  | { readonly task: 'names'; readonly routes: readonly NameRoute[] }
  /** Reads the true clocks. */
  | { readonly task: 'clocks' }
  /** Reports which optional tools work in a container on this host. */
  | { readonly task: 'examine' };

export type AgentRequest = AgentTask & { readonly id: number };

/** The server's reaction: a text, no answer although it accepted the connection, or a refusal. */
export type AskOutcome = 'answered' | 'silent' | 'refused';

export interface AgentAnswer {
  readonly id: number;
  readonly error?: string;
  /** `reach`: the connect was answered, perhaps with a refusal. So packets pass both ways. */
  readonly isReached?: boolean;
  readonly ask?: { readonly outcome: AskOutcome; readonly text: string };
  /** `relay`: the port of a new listener. */
  readonly port?: number | undefined;
  /** `nft`, `ss`: what it has printed. `capture-end`: why packets are missing. */
  readonly output?: string | undefined;
  /** The answer to `intercept`. */
  readonly number?: number;
  readonly clocks?: KernelClocks;
  readonly examined?: Examination;
}

/** For each unsupported feature the reason; absent if it is supported. */
export interface Examination {
  readonly netem?: string;
  readonly loss?: string;
  readonly breaks?: string;
  readonly capture?: string;
}

export type AgentMessage =
  | AgentAnswer
  | { readonly heard: string }
  | { readonly relayed: RelayReport }
  | { readonly gated: GateReport }
  | { readonly isReady: true }
  /** The next piece of a capture, in Base64. */
  | { readonly captured: string };

/** UDP and TCP port of every agent; no system under test may use it. */
export const HEARING_PORT = 7181;
/** An agent's answer to a TCP connection. */
export const GREETING = 'umpire agent';
/** The directory of one server, in its container. */
export const MOUNT = '/umpire';
/** How long a packet and its answer may take before the link counts as blocked. */
export const LINK_SILENCE_MS = 800;
/** How long a server may take to answer before it counts as silent. */
export const SERVER_SILENCE_MS = 1000;
