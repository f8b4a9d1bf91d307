/** The options `replicas` and `pooler`, before any server starts. */
import { expect, test } from 'vitest';
import type { UsedService } from '../../../../src/harness/interfaces/used-service.ts';
import { postgres } from '../../../../src/systems/services/postgres.ts';
import { redis } from '../../../../src/systems/services/redis.ts';

const faultsOf = (service: UsedService): string[] => service.faults('db').map(({ name }) => name);

test('only a service with replicas lags and promotes', () => {
  for (const make of [postgres, redis])
    expect(faultsOf(make({ replicas: 1 }))).toEqual([...faultsOf(make()), 'db-lag', 'db-promote']);
  expect(faultsOf(postgres({ replicas: 0 }))).toEqual(faultsOf(postgres()));
});

test('faults that cannot work with a pooler or synchronous replicas are left out', () => {
  const lacking = (service: UsedService): string[] =>
    faultsOf(postgres()).filter((name) => !faultsOf(service).includes(name));
  expect(lacking(postgres({ pooler: 'session' }))).toEqual(['db-failover']);
  const settings = { synchronous_standby_names: '*' };
  expect(lacking(postgres({ replicas: 1, settings }))).toEqual(['db-stall']);
});

test.each([
  [
    () => postgres({ replicas: 1, image: 'postgres' }),
    '`replicas` cannot be combined with `image`',
  ],
  [() => redis({ replicas: 1, image: 'redis' }), '`replicas` cannot be combined with `image`'],
  [
    () => postgres({ pooler: 'session', image: 'postgres' }),
    '`pooler` cannot be combined with `image`',
  ],
  [() => postgres({ pooler: 'transactions' as never }), "'session', 'transaction', 'statement'"],
  [() => redis({ pooler: 'session' } as never), 'pooler'],
  [() => redis({ replicas: 1.5 }), 'replicas'],
  [() => postgres({ faults: ['promote'] }), 'faults of this service'],
])('%s is refused', (make, message) => {
  expect(make).toThrow(message);
});
