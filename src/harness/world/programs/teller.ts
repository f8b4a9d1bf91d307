import { isIPv6 } from 'node:net';
import type { Endpoint } from '../simulation/addresses.ts';

/** The function `getsockname` or `getpeername` of a handle. */
export const teller =
  ({ address, port }: Endpoint) =>
  (out: object): number => {
    Object.assign(out, { address, family: isIPv6(address) ? 'IPv6' : 'IPv4', port });
    return 0;
  };
