// The test of app.mjs in the short form. A row may have `bug`, `path`, `password`, `idempotent`, `invariants`, `hasBothWrites`, `hasGifts` and `hasPrices`.
import { checkFreshReads } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';
import { postgres } from 'umpire/services';

const schema = `CREATE TABLE orders (id INT, key UUID UNIQUE, shipped BOOLEAN DEFAULT false);
  INSERT INTO orders VALUES (3, NULL, true), (900000, NULL, true);
  CREATE TABLE stock AS SELECT 30 AS units;
  CREATE TABLE prices (item TEXT PRIMARY KEY, cents INT)`;

const usual = {
  'each order is stored once': { exactlyOnce: 'SELECT id FROM orders' },
  'the stock is never negative': { alwaysEmpty: 'SELECT units FROM stock WHERE units < 0' },
  'each order is shipped': { eventuallyEmpty: 'SELECT id, shipped FROM orders WHERE NOT shipped' },
};

export function control(row) {
  const { bug = '', path = '/orders', password = 'secret', idempotent = true } = row;
  const system = defineSystem({
    command: ['node', `${import.meta.dirname}/app.mjs`],
    environment: { BUG: bug },
    uses: { db: postgres({ schema, settings: { tcp_keepalives_idle: 10 } }) },
  });
  const common = {
    name: 'shop',
    pauseMs: 150,
    login: { path: '/login', body: (client) => ({ user: `user${client}`, password }) },
  };
  if (row.hasPrices !== true) {
    return defineWorkload(system, {
      ...common,
      requests: {
        order: { path, body: (id) => ({ id }), idempotent },
        ...(row.hasGifts && { gift: { path, body: (id) => ({ id: 100_000 + id }), idempotent } }),
        ...(row.hasBothWrites && { setPrice: { method: 'PUT', path: '/prices/tea', body: (cents) => ({ cents }) } }),
      },
      invariants: row.invariants ?? usual,
      settleMs: 5000,
    });
  }
  return defineWorkload(system, {
    ...common,
    draw: (random, id) => (random.chance(300) ? { f: 'setPrice', key: 'tea', value: id } : { f: 'getPrice', key: 'tea' }),
    requests: {
      setPrice: { method: 'PUT', path: (_, item) => `/prices/${item}`, body: (cents) => ({ cents }) },
      getPrice: { path: (_, item) => `/prices/${item}` },
    },
    check: (operations) => checkFreshReads(operations, { write: 'setPrice', read: 'getPrice' }),
  });
}
