/**
 * The AP registry with Netflix's own timings, in simulated time. The numbers of docs/zookeeper/registry.md come from here.
 */
import { expect, test } from 'vitest';
import type { Actor, Ensemble, Script } from '../../src/experiments/ensemble.ts';
import { leave, lookUp, register, request } from '../../src/systems/registry/system.ts';
import { simulateRegistries } from '../support/harness/registries.ts';

const SECOND = 1000;
const MINUTE = 60 * SECOND;

/** Registers so many instances of `orders`, each with a client of its own. */
function* providers(registries: Ensemble, count: number): Script<ReadonlyMap<string, Actor>> {
  const found = new Map<string, Actor>();
  for (let index = 0; index < count; index++) {
    const address = `10.9.0.${index}:80`;
    const client = registries.client([1 + (index % registries.nodes.length)]);
    yield* client.ask(register('orders', address));
    found.set(address, client);
    yield* registries.sleep(SECOND);
  }
  return found;
}

/** Seconds until no server lists the address any more. */
function* secondsUntilGone(registries: Ensemble, address: string): Script<number> {
  const sinceMs = registries.nowMs();
  const readers = registries.nodes.map((node) => registries.client([node]));
  for (const reader of readers) {
    while ((yield* reader.ask(lookUp('orders'))).includes(address)) {
      yield* registries.sleep(SECOND);
    }
  }
  return Math.round((registries.nowMs() - sinceMs) / SECOND);
}

test('an instance is listed on every server until it leaves', () => {
  simulateRegistries(function* (registries) {
    const [[address, provider] = []] = yield* providers(registries, 1);
    if (address === undefined || provider === undefined) throw new Error('no provider');
    yield* registries.sleep(10 * MINUTE);
    for (const node of registries.nodes) {
      expect(yield* registries.client([node]).ask(lookUp('orders'))).toEqual([address]);
    }
    yield* provider.ask(leave('orders', address));
    expect(yield* secondsUntilGone(registries, address)).toBeLessThanOrEqual(31);
  });
});

/** Waits until so many seconds after a full minute. */
function* untilSecond(registries: Ensemble, second: number): Script<void> {
  const afterMs = registries.nowMs() % MINUTE;
  yield* registries.sleep((second * SECOND - afterMs + MINUTE) % MINUTE);
}

test('an instance that died is listed for up to four and a half minutes', () => {
  simulateRegistries(function* (registries) {
    // The servers fill their caches at each half minute, and remove instances a second later.
    const { nodes } = registries;
    yield* registries.inject(...nodes.map((node) => ({ action: 'kill', node }) as const));
    yield* untilSecond(registries, 1);
    yield* registries.inject(...nodes.map((node) => ({ action: 'start', node }) as const));
    yield* untilSecond(registries, 2);
    const [[address = '', provider] = []] = yield* providers(registries, 20);
    yield* registries.sleep(3 * MINUTE);
    // It dies after a heartbeat, which came just after the servers had removed instances.
    yield* untilSecond(registries, 3);
    provider?.drop();
    const seconds = yield* secondsUntilGone(registries, address);
    expect(seconds).toBeGreaterThan(260);
    expect(seconds).toBeLessThanOrEqual(270);
  });
});

test.each([
  [6, true],
  [8, false],
])('of %i instances one that died is listed for ever: %s', (count, isForEver) => {
  simulateRegistries(function* (registries) {
    const [[address, provider] = []] = yield* providers(registries, count);
    yield* registries.sleep(3 * MINUTE);
    provider?.drop();
    yield* registries.sleep(60 * MINUTE);
    const found = yield* registries.client([2]).ask(lookUp('orders'));
    expect(found.includes(address ?? '')).toBe(isForEver);
  });
});

test('a cut hides that an instance has left: the other side lists it until its lease ends, or for ever', () => {
  for (const [count, isForEver] of [
    [6, true],
    [12, false],
  ] as const) {
    simulateRegistries(function* (registries) {
      const [[address = '', provider] = []] = yield* providers(registries, count);
      yield* registries.sleep(3 * MINUTE);
      yield* registries.cut([1], [2, 3]);
      yield* provider?.ask(leave('orders', address)) ?? [];
      yield* registries.sleep(40 * SECOND);
      yield* registries.join([1], [2, 3]);
      yield* registries.sleep(31 * SECOND);
      const [one, two] = [registries.client([1]), registries.client([2])];
      expect(yield* one.ask(lookUp('orders'))).not.toContain(address);
      expect(yield* two.ask(lookUp('orders'))).toContain(address);
      yield* registries.sleep(60 * MINUTE);
      expect((yield* two.ask(lookUp('orders'))).includes(address)).toBe(isForEver);
    });
  }
});

test('a client registers again when the servers have forgotten its instance', () => {
  simulateRegistries(function* (registries) {
    const [[address] = []] = yield* providers(registries, 1);
    const kills = registries.nodes.map((node) => ({ action: 'kill', node }) as const);
    yield* registries.inject(...kills);
    const starts = registries.nodes.map((node) => ({ action: 'start', node }) as const);
    yield* registries.inject(...starts);
    yield* registries.allServe();
    const reader = registries.client([2]);
    expect(yield* reader.ask(lookUp('orders'))).toEqual([]);
    yield* registries.sleep(90 * SECOND);
    expect(yield* reader.ask(lookUp('orders'))).toEqual([address]);
  });
});

test('a look-up repairs a removal, and does not bring the instance back', () => {
  const onlyRead = { hints: 0, heartbeats: 0, read: 1 };
  simulateRegistries(function* (registries) {
    const [[address = '', provider] = []] = yield* providers(registries, 1);
    yield* registries.cut([1], [2, 3]);
    yield* provider?.ask(leave('orders', address)) ?? [];
    yield* registries.sleep(10 * SECOND);
    yield* registries.join([1], [2, 3]);
    expect(yield* registries.client([3]).ask(lookUp('orders'))).toEqual([]);
    yield* registries.sleep(SECOND);
    for (const node of registries.nodes) {
      const path = `/eureka/v2/apps/orders/${address}`;
      expect((yield* registries.client([node]).ask(request('GET', path))).status).toBe(404);
    }
  }, onlyRead);
});

test('an operator takes an instance out of traffic on all servers, and puts it back', () => {
  simulateRegistries(function* (registries) {
    const [[address] = []] = yield* providers(registries, 1);
    const path = `/eureka/v2/apps/orders/${address}/status`;
    const [one, two] = [registries.client([1]), registries.client([2])];
    yield* one.ask(request('PUT', `${path}?value=OUT_OF_SERVICE`));
    yield* registries.sleep(MINUTE);
    expect(yield* two.ask(lookUp('orders'))).toEqual([]);
    yield* one.ask(request('DELETE', path));
    // Its status is unknown until it registers again after the next heartbeat.
    yield* registries.sleep(2 * MINUTE);
    expect(yield* two.ask(lookUp('orders'))).toEqual([address]);
  });
});
