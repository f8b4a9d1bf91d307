/** What every default plan has, whatever its seed. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { defineSystem, defineWorkload } from '../../src/api/harness.ts';
import { postgres, redis, zookeeper } from '../../src/api/services.ts';
import { parseRunOptions } from '../../src/cli/shared/run-options.ts';
import { withComposeFile } from '../../src/harness/define/compose-faults.ts';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import { faultKindsOf } from '../../src/harness/nemesis/faults.ts';
import { checkPlan } from '../../src/harness/plan/plan.ts';

const open = (): void => {};
const using = (uses) => defineSystem({ name: 'a', ports: { http: 1 }, program: open, open, uses });
const composed = withComposeFile(defineSystem({ compose: 'c', nodes: ['n'], open }), {
  services: {
    n: {},
    cache: { volumes: ['/cache.conf:/cache.conf:ro'] },
    client: { volumes: ['kept:/data'] },
    seed: {},
    app: { depends_on: { seed: { condition: 'service_completed_successfully' } } },
  },
});
const systems = [
  using({}),
  using({ db: redis() }),
  using({ db: postgres(), zk: zookeeper() }),
  composed,
];

function planOf(system, seed, options = {}) {
  const draw = () => ({ f: 'a' });
  const workload = defineWorkload(system, {
    name: 'a',
    pauseMs: 60_000,
    draw,
    operations: { a: open },
    check: open,
  });
  const kinds = faultKindsOf(system);
  const nemesis = parseRunOptions({}, kinds, true).nemesis.filter(
    (name) => !name.startsWith('client'),
  );
  const sizes = { nodes: 3, concurrency: 1, timeLimitMs: 90_000 };
  return generatePlan({
    ...sizes,
    seed,
    workload,
    nemesis,
    world: 'process',
    hasPhases: true,
    ...options,
  });
}

const forAll = async (holds) =>
  await fc.assert(
    fc.property(
      fc.constantFrom(...systems),
      fc.nat(),
      fc.integer({ min: 1000, max: 200_000 }),
      (system, seed, timeLimitMs) => holds(system, seed.toString(16), timeLimitMs),
    ),
    { numRuns: 12 },
  );

test('a default plan has all phases, a long pause, and a long outage at its end', () =>
  forAll((system, seed) => {
    const { faults, omitted, knobs, cases } = planOf(system, seed);
    const planned = faults.filter(({ start }) => start.insteadOf === undefined);
    expect(omitted).toBeUndefined();
    expect(planned.some(({ kind, end }) => kind === 'pause' && end.afterMs >= 11_000)).toBe(true);
    const { start, end } = planned.at(-1);
    expect(end.afterMs).toBeGreaterThanOrEqual(16_000);
    expect(start.atMs + end.afterMs).toBeGreaterThan(knobs.timeLimitMs - 1000);
    expect(start.atMs + end.afterMs).toBeLessThanOrEqual(knobs.timeLimitMs);
    expect(knobs.timeLimitMs === 90_000).toBe(cases === undefined);
  }));

test('with a service and roles, the long pause takes a node that waits for the lead', () => {
  const members = { ports: { http: 1 }, program: open, open, role: () => 'leader' };
  const system = defineSystem({ name: 'a', ...members, uses: { db: redis() } });
  const targets = ['1', '2', '3', '4'].map(
    (seed) =>
      planOf(system, seed).faults.find(({ kind, end }) => kind === 'pause' && end.afterMs >= 11_000)
        .target.pick,
  );
  expect(targets).toEqual(Array(4).fill('follower'));
});

test('the phases of services follow the last kill of a node', () =>
  forAll((system, seed) => {
    const kinds = faultKindsOf(system);
    const planned = planOf(system, seed).faults.filter(
      ({ start }) => start.insteadOf === undefined,
    );
    const killedAt = Math.max(
      ...planned
        .filter(({ kind }) => kinds.get(kind).needs.includes('start'))
        .map(({ start }) => start.atMs),
    );
    const later = planned
      .filter(({ start }) => start.atMs > killedAt)
      .map(({ kind }) => kind.split('-').at(-1));
    if (system.faults.length > 0)
      expect(later).toEqual(expect.arrayContaining(['reset', 'truncate', 'close']));
  }));

test('each of several services gets each kind of fault', () => {
  const system = using({
    db: postgres(),
    queue: redis({ replicas: 1 }),
    cache: redis({ replicas: 1 }),
  });
  const wanted = system.faults
    .filter(({ name, occasion }) => occasion !== 'by-name' && !/blackhole/.test(name))
    .map(({ name }) => name);
  for (const seed of ['1', '2', '3']) {
    const planned = planOf(system, seed).faults.filter(
      ({ start }) => start.insteadOf === undefined,
    );
    expect(wanted.filter((name) => !planned.some(({ kind }) => kind === name))).toEqual([]);
  }
});

test('only a system with a database has kills after rare writes, and a failover just before its outage', () => {
  const hasRareKills = (system) =>
    planOf(system, '1').faults.some(({ start }) => start.on === 'write');
  expect(systems.map(hasRareKills)).toEqual([false, true, true, false]);
  expect(planOf(systems[1], '1').faults.at(-2).kind).toBe('db-failover');
});

test('a plan of any length can be stored, and has no id twice', () =>
  forAll((system, seed, timeLimitMs) => {
    const plan = planOf(system, seed, { timeLimitMs });
    expect(checkPlan(JSON.parse(JSON.stringify(plan)))).toEqual({ plan });
    expect(new Set(plan.faults.map(({ id }) => id)).size).toBe(plan.faults.length);
  }));

test('a quick look has the faults of a run without phases, apart from those that need one', () => {
  const [, system] = systems;
  const { faults, omitted } = planOf(system, '1', { timeLimitMs: 10_000 });
  const nemesis = [...faultKindsOf(system).keys()].filter((name) =>
    faults.some(({ kind }) => kind === name),
  );
  expect(planOf(system, '1', { timeLimitMs: 10_000, hasPhases: false, nemesis }).faults).toEqual(
    faults,
  );
  expect(omitted).toContain('db-truncate');
});

test('the other services of a Compose file have faults under their keys, apart from jobs', () => {
  const kills = composed.faults.map(({ name }) => name).filter((name) => name.endsWith('kill'));
  expect(kills).toEqual(['cache-kill', 'service-client-kill', 'app-kill']);
});

test('a service of a Compose file is killed by default only if it has a volume', () => {
  const { nemesis } = parseRunOptions({}, faultKindsOf(composed), true);
  expect(nemesis).toEqual(expect.arrayContaining(['service-client-kill', 'cache-pause']));
  expect(nemesis.filter((name) => /^cache-(kill|sigterm)/.test(name))).toEqual([]);
});
