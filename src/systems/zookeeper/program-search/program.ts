/** A program for a few clients with promises, as data. One definition of a call's arguments serves to run it and to print it. */
import type { ConnectOptions } from '../../../client/client.ts';
import type { WatchType } from '../../../client/core/program.ts';
import { type Bytes, type CreateOptions, part } from '../../../client/core/zk.ts';
import type { MultiOperation } from '../../../wire/client.ts';
import { type Role, TICK_MS } from '../case-cluster/servers.ts';

/** The names of the controllers whose signals the calls share. */
export const CONTROLLERS = ['stop', 'halt'] as const;
export type Controller = (typeof CONTROLLERS)[number];

/** A client that asks for no timeout gets this one. */
export const SESSION_MAX_MS = 20 * TICK_MS;
/** Only a request or a reply with the large value exceeds this limit. */
export const SIZE_LIMIT_BYTES = 900;
export const LARGE = 'x'.repeat(1000);

export interface Options extends CreateOptions {
  readonly version?: number;
  readonly type?: WatchType;
  readonly watch?: true;
  readonly signal?: Controller;
}

/** An operation of a multi, with the arguments of the method of `Transaction`. */
export type Part =
  | readonly [method: 'create', path: string, data: Bytes, options: CreateOptions]
  | readonly [method: 'setData', path: string, data: Bytes, version?: number]
  | readonly [method: 'delete' | 'check', path: string, version?: number];

export interface Call {
  /** The name of a method of `ZooKeeper`. */
  readonly method: string;
  /** For a multi its parts, and for `run` the name of a member of `zk` with its arguments. */
  readonly args: readonly unknown[];
  readonly options: Options;
}

export type Step =
  | { readonly client: number; readonly call: Call; readonly isAwaited: boolean }
  /** Unless the controller is renewed, later calls get a signal that has aborted already. */
  | { readonly abort: Controller; readonly isRenewed: boolean }
  | { readonly sleepMs: number }
  /** Waits until the servers have decided a transaction of their own, such as the end of a session. */
  | { readonly ownTransactionWithinMs: number }
  /** Delays the flushes of the leader, or the messages to a learner. */
  | { readonly slow: Role; readonly forMs: number }
  | Outage;

/** A client loses its network, and then reaches only one server. The bytes that are under way arrive after `lateMs`. */
export interface Outage {
  readonly client: number;
  readonly outageMs: number;
  readonly lateMs: number;
  readonly to: Role;
}

export interface ClientSetup {
  readonly chroot: string;
  readonly to: Role;
  readonly options: Omit<ConnectOptions, 'signal' | 'externals'> & {
    readonly signal?: Controller;
    readonly externals?: true;
  };
}

export interface Program {
  readonly clients: readonly ClientSetup[];
  readonly steps: readonly Step[];
}

/** Makes the arguments that are not data: as values for a run, or as their source text. */
export interface Makers {
  readonly watch: unknown;
  readonly externals: unknown;
  signal(controller: Controller): unknown;
  program(name: string, args: readonly unknown[]): unknown;
}

export function optionsOf(options: Options | ClientSetup['options'], make: Makers): object {
  return {
    ...options,
    ...('watch' in options && { watch: make.watch }),
    ...('externals' in options && { externals: make.externals }),
    ...(options.signal !== undefined && { signal: make.signal(options.signal) }),
  };
}

/** A chain of methods, each of which is called on the result of the one before. */
export type Chain = readonly (readonly [method: string, ...args: unknown[]])[];

export function chainOf({ method, args, options }: Call, make: Makers): Chain {
  const last = Object.keys(options).length === 0 ? [] : [optionsOf(options, make)];
  const parts = args as readonly Part[];
  switch (method) {
    case 'transaction':
      return [[method, ...last], ...parts, ['commit']];
    case 'multi':
      return [[method, parts.map(operationOf), ...last]];
    case 'addWatch':
      return [[method, ...args, make.watch, ...last]];
    case 'run':
      return [[method, make.program(args[0] as string, args.slice(1)), ...last]];
    default:
      return [[method, ...args, ...last]];
  }
}

function operationOf([method, ...args]: Part): MultiOperation {
  return Reflect.apply(part[method], undefined, args);
}

export const serversOf = (hosts: readonly string[], { chroot }: ClientSetup): string =>
  `${hosts.join(',')}${chroot}`;

export const isTooLarge = ({ options }: ClientSetup, { args }: Call): boolean =>
  options.maxRequestBytes !== undefined && args.flat().includes(LARGE);
