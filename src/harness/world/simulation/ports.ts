/** The key of a listener on loopback is negative. Those of IPv4, IPv6 and Unix sockets are `PORTS` apart; see addresses.ts. */
export const PORTS = 2 ** 16;

/** Undefined for the key of another address, or of a Unix socket. */
export const loopbackPortOf = (key: number): number | undefined =>
  key < 0 && key > -2 * PORTS ? Math.trunc(-key) % PORTS : undefined;
