/** Records what simulated programs have tried to reach outside the simulation. */
import { hostPort } from '../../../base/host-port.ts';
import { loopbackPortOf } from './ports.ts';

export class OutsideAddresses {
  readonly #unknown = new Set<string>();
  /** Whether a connection to this port of loopback was ever accepted. */
  readonly #loopback = new Map<number, boolean>();

  /** Without a port, the lookup of a name has failed. */
  noteUnknown(host: string, port?: number): void {
    this.#unknown.add(port === undefined ? host : hostPort(host, port));
  }

  noteConnection(key: number, isAccepted: boolean): void {
    const port = loopbackPortOf(key);
    if (port) this.#loopback.set(port, isAccepted || this.#loopback.get(port) === true);
  }

  /** A port of loopback that only ever refused connections belongs to a service of the real host. */
  list(): string[] {
    const refused = [...this.#loopback].filter(([, wasAccepted]) => !wasAccepted);
    return [...this.#unknown, ...refused.map(([port]) => hostPort('127.0.0.1', port))];
  }
}
