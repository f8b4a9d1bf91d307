/** One name may stand for all servers of an ensemble. Node alone would always take the first address that accepts. */
import dns from 'node:dns';
import type { LookupFunction } from 'node:net';

/** The option `lookup` of `connect`. Each further `turn` begins with the next address, and `counted` gets their number. */
export function lookupInTurn(
  turn: number | undefined,
  counted?: (count: number) => void,
): LookupFunction {
  return (name, options, done) => {
    if (turn === undefined || name === 'localhost') return dns.lookup(name, options, done);
    dns.lookup(name, { ...options, all: true }, (error, found) => {
      if (error) return done(error, []);
      // A name server may rotate its answers too.
      const all = found.toSorted((one, other) => (one.address < other.address ? -1 : 1));
      all.push(...all.splice(0, turn % all.length));
      counted?.(all.length);
      if (options.all === true) done(null, all);
      else done(null, all[0]?.address ?? '', all[0]?.family);
    });
  };
}
