/** Where a node listens, and how others dial it. */
import type { CallModule } from './module-calls.ts';

export interface HostAndPort {
  readonly host: string;
  readonly port: number;
}

/** The address of one node, as seen by the node that is being started. */
export interface NodeAddress {
  /** Counted from 1. */
  readonly node: number;
  readonly host: string;
  /** Numbers of its ports, by the names of `System.ports`. */
  readonly ports: Readonly<Record<string, number>>;
  /** The address that its clients' port must be bound to. */
  readonly clientHost: string;
  /** `host:port` to dial for each port, by name: a proxy where the world cuts links with proxies. */
  readonly dial: Readonly<Record<string, string>>;
  /** Docker forwards its ports, and also accepts connections while the node does not. */
  readonly isForwarded?: true;
  /** How the node reaches each service that its system uses, by name. */
  readonly uses?: Readonly<Record<string, unknown>>;
  /** Present if the node is a module. */
  readonly call?: CallModule | undefined;
}
