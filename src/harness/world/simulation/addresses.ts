/** The addresses of a simulated machine. Its listeners have numbers as keys, and other machines can dial only the positive ones. */
import type { Machine, Socket } from './network.ts';
import { PORTS } from './ports.ts';

export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

/** The addresses of a connection, by the socket that has connected. */
export const dialled = new WeakMap<Socket, readonly [local: Endpoint, remote: Endpoint]>();

const [FIRST_EPHEMERAL, LAST_EPHEMERAL] = [40_000, 60_999];
const lastPorts = new WeakMap<Machine, number>();

/** The other machines have the addresses of 127.100.0.0/16, and services those of 127.200.0.0/16. */
export const isLoopback = (address: string): boolean => /^(127\.(?![12]00\.)|::1$)/.test(address);

export const withoutMapping = (address: string): string => address.replace(/^::ffff:(?=.*\.)/i, '');

/** Separates the addresses of 127.0.0.0/8. It is 0 for 127.0.0.1, and below 1 for the others. */
const fractionOf = (address: string): number =>
  (address
    .split('.')
    .slice(1)
    .reduce((sum, part) => 256 * sum + Number(part), 0) ^
    1) /
  2 ** 24;

export const keyOf = ({ address, port }: Endpoint): number =>
  address === '::1' ? -PORTS - port : isLoopback(address) ? -port - fractionOf(address) : port;

/** A listener at the wildcard address has the keys of its machine and of 127.0.0.1, and also answers for the rest of 127.0.0.0/8. */
export function keyToDial({ listeners }: Machine, { address, port }: Endpoint): number {
  const key = keyOf({ address, port });
  return listeners.has(port) && listeners.get(port) === listeners.get(-port)
    ? Math.trunc(key)
    : key;
}

/** The key of a Unix socket, by the number of its file. */
export const keyOfFile = (id: number): number => -2 * PORTS - id;

/** The addresses at which a socket with this one is reached. There are none if the machine does not have it. */
export function covered(machine: Machine, address: string, isV6Only = false): readonly string[] {
  const ofV4 = [machine.address, '127.0.0.1'];
  if (address === '0.0.0.0') return ofV4;
  if (address === '::') return isV6Only ? ['::1'] : [...ofV4, '::1'];
  return [withoutMapping(address)].filter((one) => one === machine.address || isLoopback(one));
}

export const isTaken = (machine: Machine, addresses: readonly string[], port: number): boolean =>
  addresses.some((address) => machine.listeners.has(keyToDial(machine, { address, port }))) ||
  (addresses.length > 1 && [...machine.listeners.keys()].some((key) => Math.trunc(key) === -port));

export function freePort(machine: Machine): number {
  const last = lastPorts.get(machine) ?? LAST_EPHEMERAL;
  const port = last === LAST_EPHEMERAL ? FIRST_EPHEMERAL : last + 1;
  lastPorts.set(machine, port);
  return isTaken(machine, covered(machine, '::'), port) ? freePort(machine) : port;
}
