/** An ensemble that an application uses, with one link for each of its nodes. Real and simulated ones look the same. */
import type { RunningService } from '../../../harness/interfaces/running-service.ts';
import type { Endpoint } from '../../../server/link/link-core.ts';
import { connectStringOf, type RunningLink } from '../../../server/tools/link.ts';

/** How one node reaches ZooKeeper. */
export interface ZooKeeperAccess {
  /** Through the node's own link, which has the faults. */
  readonly connectString: string;
  /** Without a link, for clients of the test that look at the data. */
  readonly directConnectString: string;
}

export type Done = (error?: string) => void;

export interface DeployedServer extends Endpoint {
  kill(done: Done): void;
  start(done: Done): void;
}

export interface Deployment<Controls = never> extends RunningService<ZooKeeperAccess, Controls> {
  readonly members: readonly DeployedServer[];
  linkOf(node: number): RunningLink;
  /** Sends `srvr`. The answer is empty if the connection was refused or closed, and undefined if it stayed silent. */
  askStatus(at: Endpoint, timeoutMs: number, done: (answer: string | undefined) => void): void;
}

export function accessThrough(link: RunningLink, servers: readonly Endpoint[]): ZooKeeperAccess {
  return {
    connectString: connectStringOf(link.addresses),
    directConnectString: connectStringOf(servers),
  };
}

export const isServing = (status: string | undefined): boolean =>
  /^Mode: (leader|follower|standalone)$/m.test(status ?? '');
