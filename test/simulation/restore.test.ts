/** The answer to a restore in an ensemble: success means that a quorum has the data. */
import { expect, test } from 'vitest';
import type { CommandAnswer } from '../../src/base/server-core.ts';
import { type Task, until } from '../../src/base/task.ts';
import { zk } from '../../src/client/core/zk.ts';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import { operatorOf } from '../../src/harness/interfaces/machines.ts';
import { type Drill, observersExcept } from '../../src/harness/interfaces/observer.ts';
import type { Injection, World } from '../../src/harness/interfaces/world.ts';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import type { Program } from '../../src/program/program.ts';
import { inSession, insist } from '../../src/systems/zookeeper/nodes/operator/administration.ts';
import { workloads } from '../../workloads/index.ts';

/** Runs a script on three servers. `/` has the data "newest", and the backups have "a" and "b". */
function play(
  script: (world: World, a: Uint8Array, b: Uint8Array) => Task<void>,
  settings: object = {},
): void {
  let isPlayed = false;
  function* prepared(world: World): Task<undefined> {
    const a = yield* backupWith(world, 'a');
    const b = yield* backupWith(world, 'b');
    yield* call(world, 1, () => zk.setData('/', 'newest'));
    yield* script(world, a, b);
    isPlayed = true;
    return undefined;
  }
  const drill = (): Drill => ({
    name: 'restore',
    run: prepared,
  });
  const counter = workloads.get('counter');
  const observers = [
    ...observersExcept(counter.system, 'drill'),
    { kind: 'drill', drillOf: drill },
  ];
  const workload = { ...counter, system: { ...counter.system, observers } };
  const drawn = generatePlan({
    seed: '5eed',
    workload,
    nemesis: [],
    nodes: 3,
    concurrency: 1,
    timeLimitMs: 200,
    world: 'simulation',
  });
  const plan = { ...drawn, cluster: { ...drawn.cluster, restores: 1, ...settings } };
  const { recording } = runSimulated(plan, workload, { now: Date.now, commit: null });
  expect(recording.problems).toEqual([]);
  expect(isPlayed).toBe(true);
}

function* call<T>(world: World, node: number, request: () => Program<T>): Task<T> {
  let result: T | undefined;
  function* program(): Program<undefined> {
    yield* zk.connected();
    result = yield* request();
    return undefined;
  }
  expect(yield* insist(world, () => inSession(world, [node], program()))).toBeUndefined();
  return result as T;
}

function* dataOn(world: World, node: number): Task<string> {
  const { data } = yield* call(world, node, () => zk.getData('/'));
  return Buffer.from(data ?? []).toString();
}

function* backupWith(world: World, data: string): Task<Uint8Array> {
  yield* call(world, 1, () => zk.setData('/', data));
  const answer = yield* until<CommandAnswer>((done) =>
    operatorOf(world).command(1, 'snapshot', undefined, done),
  );
  if (!answer.ok) throw new Error(answer.reason);
  return operatorOf(world).files(1).get(answer.values.path.replace('/data/', ''));
}

/** Gives all these servers their files at the same time. */
function restore(
  world: World,
  ...uploads: [node: number, file: Uint8Array][]
): Task<CommandAnswer[]> {
  return until((done) => {
    const answers: CommandAnswer[] = [];
    let open = uploads.length;
    for (const [index, [node, file]] of uploads.entries()) {
      operatorOf(world).command(node, 'restore', file, (answer) => {
        answers[index] = answer;
        if (--open === 0) done(answers);
      });
    }
  });
}

function* inject(world: World, ...injections: Injection[]): Task<void> {
  for (const injection of injections) yield* world.inject(injection);
}

test.each([1, 3])('the others have the data if server %i fails right after its answer', (node) => {
  play(function* (world, a) {
    expect(yield* restore(world, [node, a])).toEqual([
      { ok: true, values: { last_zxid: expect.stringMatching(/^\d+$/) } },
    ]);
    const nodes = [1, 2, 3];
    for (const one of [node, 2, 4 - node])
      yield* inject(world, { action: 'power-loss', node: one });
    const others = nodes.filter((one) => one !== node);
    for (const one of others) yield* inject(world, { action: 'start', node: one });
    for (const one of others) expect(yield* dataOn(world, one)).toBe('a');
  });
});

test('without a quorum the outcome is open, also with read-only mode', () => {
  play(
    function* (world, a, b) {
      const links = [2, 3].flatMap((other) => [
        { from: 1, to: other },
        { from: other, to: 1 },
      ]);
      for (const link of links) yield* inject(world, { action: 'cut', ...link });
      expect(yield* restore(world, [1, a])).toEqual([
        {
          ok: false,
          isIndefinite: true,
          reason: expect.stringMatching(/no quorum .* within 30 s.*restore again/),
        },
      ]);
      for (const link of links) yield* inject(world, { action: 'join', ...link });
      expect(yield* dataOn(world, 1)).toBe('a');
      expect(yield* restore(world, [1, b])).toMatchObject([{ ok: true }]);
      expect(yield* dataOn(world, 2)).toBe('b');
    },
    { readOnlyMode: 1 },
  );
});

test('a server without a leader does not show restored data that no quorum has confirmed', () => {
  play(
    function* (world, a) {
      for (const other of [2, 3]) {
        yield* inject(world, { action: 'cut', from: 1, to: other });
        yield* inject(world, { action: 'cut', from: other, to: 1 });
      }
      expect(yield* restore(world, [1, a])).toMatchObject([{ ok: false }]);
      function* read(): Program<string> {
        yield* zk.connected();
        return `it showed "${Buffer.from((yield* zk.getData('/')).data ?? [])}"`;
      }
      expect(yield* inSession(world, [1], read())).not.toMatch(/^it showed/);
    },
    { readOnlyMode: 1 },
  );
});

test('of two different restores at once, only the one that wins succeeds', () => {
  play(function* (world, a, b) {
    const answers = yield* restore(world, [1, a], [2, b]);
    const data = yield* dataOn(world, 3);
    const lost = { ok: false, reason: expect.stringContaining('Other data may have won') };
    expect(['a', 'b']).toContain(data);
    expect(answers).toMatchObject(['a', 'b'].map((own) => (own === data ? { ok: true } : lost)));
  });
});

test('the same snapshot succeeds on several members at once, and on each in turn', () => {
  play(function* (world, a) {
    expect(yield* restore(world, [1, a], [2, a])).toMatchObject([{ ok: true }, { ok: true }]);
    for (const node of [1, 2, 3]) {
      expect(yield* dataOn(world, node)).toBe('a');
      expect(yield* restore(world, [node, a])).toMatchObject([{ ok: true }]);
    }
  });
});
