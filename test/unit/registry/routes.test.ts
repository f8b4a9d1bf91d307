import { expect, test } from 'vitest';
import { FROM_PEER } from '../../../src/registry/core/peer.ts';
import { startRegistryCore } from '../../support/harness/registry-core.ts';

const NACOS = '/nacos/v1/ns/instance';
const instance = { app: 'C', hostName: 'h', ipAddr: '10.9.0.1', dataCenterInfo: { name: 'MyOwn' } };

test('Nacos: one address is another instance in each namespace and cluster', () => {
  const ask = startRegistryCore();
  const one = 'serviceName=a&ip=10.9.0.1&port=1';
  const places = [
    '',
    'namespaceId=prod&clusterName=east',
    'namespaceId=prod&clusterName=west',
    'namespaceId=dev',
  ];
  for (const [weight, place] of places.entries())
    ask('POST', `${NACOS}?${one}&weight=${weight}&${place}`);
  const weights = (query: string): number[] =>
    JSON.parse(ask('GET', `${NACOS}/list?serviceName=a&${query}`).body).hosts.map(
      ({ weight }: { weight: number }) => weight,
    );
  expect(weights('namespaceId=public')).toEqual([0]);
  expect(weights('namespaceId=prod&clusters=')).toEqual([1, 2]);
  expect(weights('namespaceId=prod&clusters=north,west')).toEqual([2]);
  ask('DELETE', `${NACOS}?${one}&${places[1]}`);
  const codes = places.map(
    (place) => JSON.parse(ask('PUT', `${NACOS}/beat?${one}&${place}`).body).code,
  );
  expect(codes).toEqual([10_200, 20_404, 10_200, 10_200]);
  // Eureka's clients see the default namespace. A peer that starts copies all of them.
  expect(ask('GET', '/eureka/apps').body).toContain('"UP_1_"');
  expect(ask('GET', '/eureka/apps/delta').body).not.toContain('prod');
  expect(ask('GET', '/eureka/apps', undefined, FROM_PEER).body).toContain('"UP_3_"');
});

test('Eureka: an empty VIP, an instance by its id, and metadata', () => {
  const ask = startRegistryCore();
  ask('POST', '/eureka/apps/C', { instance: { ...instance, metadata: { a: '1', b: '2' } } });
  expect(JSON.parse(ask('GET', '/eureka/vips/none').body).applications.application).toEqual([]);
  expect(ask('PUT', '/eureka/apps/C/h/metadata?b=3').status).toBe(200);
  expect(JSON.parse(ask('GET', '/eureka/instances/h').body).instance.metadata).toEqual({
    a: '1',
    b: '3',
  });
  expect(ask('GET', '/eureka/instances/other').status).toBe(404);
  expect(ask('PUT', '/eureka/apps/C/other/metadata?b=3').status).toBe(404);
});

test.each([
  ['DELETE', 'apps/C/h/status', 'UNKNOWN'],
  ['DELETE', 'apps/C/h/status?value=UP', 'UP'],
  ['POST', 'peerreplication/batch', 'UP'],
])('Eureka: %s %s ends an override with the status %s', (method, target, status) => {
  const ask = startRegistryCore();
  ask('POST', '/eureka/apps/C', { instance });
  ask('PUT', '/eureka/apps/C/h/status?value=OUT_OF_SERVICE');
  const replicationList = [{ action: 'DeleteStatusOverride', appName: 'C', id: 'h', status }];
  ask(method, `/eureka/${target}`, { replicationList });
  expect(JSON.parse(ask('GET', '/eureka/apps/C/h').body)).toMatchObject({
    instance: { status, overriddenStatus: 'UNKNOWN' },
  });
});

test('Eureka: only a strict server refuses an instance without ipAddr and dataCenterInfo', () => {
  const short = { instance: { app: 'C', hostName: 'h' } };
  expect(startRegistryCore()('POST', '/eureka/apps/C', short).status).toBe(204);
  const strict = startRegistryCore({ isStrict: true });
  expect(strict('POST', '/eureka/apps/C', short)).toEqual({
    status: 400,
    body: 'the instance lacks ipAddr and dataCenterInfo.name',
  });
  expect(strict('POST', '/eureka/apps/C', { instance }).status).toBe(204);
});

test('Nacos: names are case-sensitive, but an instance of Eureka is found by each spelling', () => {
  const ask = startRegistryCore();
  ask('POST', `${NACOS}?serviceName=c&ip=10.9.0.2&port=1`);
  ask('POST', `${NACOS}?serviceName=C&ip=10.9.0.3&port=1`);
  ask('POST', '/eureka/apps/C', { instance });
  const addresses = (name) =>
    JSON.parse(ask('GET', `${NACOS}/list?serviceName=${name}`).body).hosts.map(({ ip }) => ip);
  expect(addresses('c').sort()).toEqual(['10.9.0.1', '10.9.0.2']);
  expect(addresses('C').sort()).toEqual(['10.9.0.1', '10.9.0.3']);
});

test("Eureka: a peer's older heartbeat gets 409 and the newer copy", () => {
  const ask = startRegistryCore();
  ask('POST', '/eureka/apps/C', { instance: { ...instance, lastDirtyTimestamp: 20 } });
  const target = '/eureka/apps/C/h?lastDirtyTimestamp=10';
  const { status, body } = ask('PUT', target, undefined, FROM_PEER);
  expect([status, JSON.parse(body).instance.lastDirtyTimestamp]).toEqual([409, 20]);
  expect(ask('PUT', target).status).toBe(200);
});
