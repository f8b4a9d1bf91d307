/** Whatever a client sends, a server of the registry answers each request once and goes on. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ConnectionId } from '../../src/base/core.ts';
import type { ServerEffect, ServerInput } from '../../src/base/server-core.ts';
import { timingsAt } from '../../src/registry/core/config.ts';
import { encodeRequest, HttpReader, responseOf } from '../../src/registry/core/http.ts';
import { RegistryServer } from '../../src/registry/core/server.ts';

const instance = { app: 'orders', hostName: 'a', instanceId: 'a:1', lastDirtyTimestamp: 5 };
const beat = { ip: 'a', port: 1, serviceName: 'orders' };
/** Parts of right requests, in any order and with anything between them. */
const part = fc.oneof(
  fc.constantFrom('eureka', 'v2', 'apps', 'delta', 'orders', 'a:1', 'status', 'vips', 'copies'),
  fc.constantFrom('peerreplication', 'batch', 'nacos', 'v1', 'ns', 'instance', 'beat', 'list'),
  fc.string({ maxLength: 5 }).map(encodeURIComponent),
  fc.constant('%'),
);
const path = fc.oneof(
  fc.constantFrom(
    '/eureka/v2/apps/orders',
    '/eureka/v2/apps/orders/a:1',
    '/eureka/v2/apps/orders/a:1/status',
    '/eureka/v2/peerreplication/batch',
    '/nacos/v1/ns/instance',
    '/nacos/v1/ns/instance/beat',
    '/nacos/v1/ns/instance/list',
  ),
  fc.array(part, { maxLength: 6 }).map((parts) => `/${parts.join('/')}`),
);
const value = fc.oneof(
  fc.constantFrom('orders', 'a', '1', 'false', 'UP', '{}', JSON.stringify(beat)),
  fc.string({ maxLength: 5 }),
);
const names = ['serviceName', 'ip', 'port', 'weight', 'metadata', 'beat', 'ephemeral', 'value'];
const query = fc
  .dictionary(fc.constantFrom(...names, 'lastDirtyTimestamp', 'groupName'), value)
  .map((given) => new URLSearchParams(given).toString());
const action = fc.constantFrom('Register', 'Heartbeat', 'Cancel', 'StatusUpdate', 'Dance');
const task = fc.record(
  { action, appName: value, id: value, instanceInfo: fc.constantFrom(instance, 1), status: value },
  { requiredKeys: ['action'] },
);
const body = fc.oneof(
  fc.constant(''),
  fc.constant(JSON.stringify({ instance })),
  fc.array(task, { maxLength: 3 }).map((replicationList) => JSON.stringify({ replicationList })),
  fc.json({ maxDepth: 3 }),
);
const method = fc.constantFrom('GET', 'POST', 'PUT', 'DELETE', 'HEAD');

test('every request is answered once', async () => {
  const seen = new Set<number>();
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(method, path, query, body), { minLength: 1, maxLength: 8 }),
      (requests) => {
        const server = new RegistryServer({
          host: '127.0.0.1',
          port: 1,
          peers: [],
          timings: timingsAt(1),
          repairs: ['hints', 'heartbeats', 'read'],
          isSelfPreserving: true,
        });
        const step = (input: ServerInput): readonly ServerEffect[] => {
          const effects: ServerEffect[] = [];
          server.step({ ...input, now: 1000, wallMs: 1000 }, effects);
          return effects;
        };
        step({ type: 'started', incarnation: 1, seed: '0' });
        for (const [index, [verb, target, given, sent]] of requests.entries()) {
          const connection = (2 * index + 1) as ConnectionId;
          step({ type: 'connection-accepted', connection, listener: 'client', remote: 'a:1' });
          const bytes = encodeRequest(verb, 'a', `${target}?${given}`, sent);
          const effects = step({ type: 'bytes-received', connection, bytes });
          const sends = effects.filter((effect) => effect.type === 'send');
          expect(sends).toHaveLength(1);
          if (verb === 'HEAD') continue;
          const reader = new HttpReader();
          for (const send of sends) reader.push(send.bytes);
          const message = reader.next();
          const { status = 0 } = (message && responseOf(message)) ?? {};
          expect([200, 204, 400, 404]).toContain(status);
          seen.add(status);
        }
      },
    ),
    { numRuns: 300 },
  );
  expect(seen.size).toBe(4);
});
