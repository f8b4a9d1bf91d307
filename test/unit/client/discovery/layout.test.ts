import { describe, expect, test } from 'vitest';
import { curatorLayout, dubboLayout } from '../../../../src/api/discovery.ts';

describe("Curator's layout", () => {
  const layout = curatorLayout();

  test('writes what Curator 5.4.0 writes', () => {
    expect(layout.directoryOf('orders')).toBe('/services/orders');
    const written = layout.write('orders', { host: '127.0.0.1', port: 7001 }, 1797716030236);
    expect(written).toEqual({
      name: '127.0.0.1:7001',
      data:
        '{"name":"orders","id":"127.0.0.1:7001","address":"127.0.0.1","port":7001,"sslPort":null,"payload":null,' +
        '"registrationTimeUTC":1797716030236,"serviceType":"DYNAMIC","uriSpec":null}',
    });
    expect(layout.read(written.name, written.data)).toEqual({
      ...{ host: '127.0.0.1', port: 7001, weight: 1, metadata: {} },
    });
  });

  test('keeps weight and metadata where Spring Cloud has them', () => {
    const endpoint = { host: 'a', port: 1, weight: 3, metadata: { zone: 'north' } };
    const { name, data } = layout.write('orders', endpoint, 0);
    expect(JSON.parse(data ?? '').payload).toEqual({
      '@class': 'org.springframework.cloud.zookeeper.discovery.ZookeeperInstance',
      ...{ id: 'a:1', name: 'orders', metadata: { zone: 'north', weight: '3' } },
    });
    expect(layout.read(name, data)).toMatchObject({ weight: 3, metadata: { zone: 'north' } });
  });

  test.each([
    ['no data', null],
    ['text', 'hello'],
    ['a list', '[1]'],
    ['null', 'null'],
    ['an instance without a port', '{"address":"a","port":null,"sslPort":443}'],
    ['a disabled instance', '{"address":"a","port":1,"enabled":false}'],
  ])('leaves out %s', (_, data) => {
    expect(layout.read('x', data)).toBeUndefined();
  });
});

describe("Dubbo's layout", () => {
  const layout = dubboLayout();
  const service = 'com.example.Orders';

  test('writes the URL as the name, encoded as Java does it', () => {
    expect(layout.directoryOf(service)).toBe('/dubbo/com.example.Orders/providers');
    const metadata = { version: '1.0.0', methods: 'get,put', application: "it's (a~b) *" };
    const { name, data } = layout.write(service, { host: '10.0.0.1', port: 20880, metadata }, 0);
    expect(data).toBeNull();
    expect(name).toBe(
      'dubbo%3A%2F%2F10.0.0.1%3A20880%2Fcom.example.Orders%3Fapplication%3Dit%27s+%28a%7Eb%29+*%26' +
        'interface%3Dcom.example.Orders%26methods%3Dget%2Cput%26side%3Dprovider%26version%3D1.0.0',
    );
    expect(layout.read(name, null)).toEqual({
      ...{ host: '10.0.0.1', port: 20880, weight: 100 },
      metadata: { ...metadata, interface: service, side: 'provider' },
    });
  });

  test('reads the name of a Java provider', () => {
    const name =
      'dubbo%3A%2F%2F192.168.1.7%3A20880%2Forg.apache.dubbo.demo.DemoService%3Fanyhost%3Dtrue%26application%3Ddemo-provider%26' +
      'dubbo%3D2.0.2%26interface%3Dorg.apache.dubbo.demo.DemoService%26methods%3DsayHello%26pid%3D4242%26timestamp%3D1577000000000%26weight%3D200';
    expect(layout.read(name, null)).toMatchObject({
      ...{ host: '192.168.1.7', port: 20880, weight: 200 },
      metadata: { application: 'demo-provider', timestamp: '1577000000000' },
    });
  });

  test.each([
    ['another protocol', 'tri%3A%2F%2Fa%3A1%2Fx'],
    ['a broken encoding', 'dubbo%3A%2F%2Fa%3A1%2Fx%E0'],
    ['no port', 'dubbo%3A%2F%2Fa%2Fx'],
    ['a disabled provider', 'dubbo%3A%2F%2Fa%3A1%2Fx%3Fenabled%3Dfalse'],
  ])('leaves out %s', (_, name) => {
    expect(layout.read(name, null)).toBeUndefined();
  });
});
