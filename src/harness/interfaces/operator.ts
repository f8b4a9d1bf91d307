/** What an operator can do on the machines of a simulated cluster, beside running clients. */
import type { CommandAnswer } from '../../base/server-core.ts';
import type { NodeAddress } from './node-address.ts';

export interface Operator {
  readonly addresses: readonly NodeAddress[];
  /** Gives a node a command, with a file as its argument if there is an `upload`. A node that is down or ends refuses it. */
  command(
    node: number,
    name: string,
    upload: Uint8Array | undefined,
    done: (answer: CommandAnswer) => void,
  ): void;
  /** Copies of the node's files, by their paths below `/data`. */
  files(node: number): Map<string, Uint8Array>;
  /** Sends bytes to a port. `isHungUp`: the node accepted the connection, and closed it without an answer. */
  send(node: number, port: number, bytes: Uint8Array, done: (isHungUp: boolean) => void): void;
}
