/** Reads the option `allowedAddresses` of a system. */

import type { HostAndPort } from '../interfaces/node-address.ts';
import type { AllowedAddresses } from '../interfaces/sandbox.ts';
import { HarnessError } from '../support/harness-error.ts';

const HOST_AND_PORT = /^(?:([\w.-]+)|\[([\da-f:]+)\]):([1-9]\d{0,4})$/i;
const LAST_PORT = 65_535;

export function allowedAddressesOf(system: string, given: unknown): AllowedAddresses {
  const refusal = (value: unknown): HarnessError =>
    new HarnessError(
      'definition-invalid',
      `\`allowedAddresses\` of the system ${system} must be a list of host:port or paths of Unix sockets, and has ${JSON.stringify(value)}`,
      "Write, for example, allowedAddresses: ['localhost:9000', 'sandbox.bank.example:443'].",
    );
  if (!Array.isArray(given)) throw refusal(given);
  const tcp: HostAndPort[] = [];
  const sockets: string[] = [];
  for (const address of given) {
    if (typeof address !== 'string') throw refusal(address);
    if (address.startsWith('/')) {
      sockets.push(address);
      continue;
    }
    const [, name, host = name, port] = HOST_AND_PORT.exec(address) ?? [];
    if (host === undefined || Number(port) > LAST_PORT) throw refusal(address);
    tcp.push({ host: host.toLowerCase(), port: Number(port) });
  }
  return { tcp, sockets };
}
