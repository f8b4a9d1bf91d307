import { describe, expect, it } from 'vitest';
import { Segments } from '../../../src/api/client.ts';
import { prngStream } from '../../../src/base/prng.ts';
import type { Program } from '../../../src/client/core/program.ts';
import { type Segment, takeSegment } from '../../../src/client/core/recipes/segment.ts';
import { SnowflakeMaker, snowflakeParts } from '../../../src/client/core/recipes/snowflake.ts';
import { NoWorkerNumberError } from '../../../src/client/core/recipes/worker-lease.ts';
import { toText, zk } from '../../../src/client/core/zk.ts';
import { FakeEnsemble, WALL_MS } from './fake-ensemble.ts';

const DIR = '/ids';
const SESSION_TIMEOUT_MS = 4000;

function prepared(options: ConstructorParameters<typeof FakeEnsemble>[0] = {}): FakeEnsemble {
  const fake = new FakeEnsemble(options);
  fake.fates = ['ok'];
  fake.run(99, zk.create(DIR));
  return fake;
}

function* make(maker: SnowflakeMaker, count: number): Program<bigint[]> {
  const ids: bigint[] = [];
  while (ids.length < count) {
    const id = maker.take(yield* zk.wallClock());
    if (id === undefined) yield* maker.renew(zk);
    else ids.push(id);
  }
  return ids;
}

const workerOf = (id: bigint | undefined): number => snowflakeParts(id ?? 0n).worker;
const isGrowing = (ids: readonly bigint[]): boolean =>
  ids.every((id, at) => at === 0 || id > (ids[at - 1] as bigint));

describe('snowflake ids', () => {
  it('have the time, the worker number and a sequence', () => {
    const fake = prepared();
    const [first, second] = fake.run(1, make(new SnowflakeMaker(DIR, 'a'), 2));
    expect(snowflakeParts(first ?? 0n)).toEqual({ timeMs: WALL_MS, worker: 0, sequence: 0 });
    expect(snowflakeParts(second ?? 0n)).toEqual({ timeMs: WALL_MS, worker: 0, sequence: 1 });
    const [other] = fake.run(2, make(new SnowflakeMaker(DIR, 'b'), 1));
    expect(snowflakeParts(other ?? 0n)).toEqual({ timeMs: WALL_MS, worker: 1, sequence: 0 });
    expect(toText(fake.nodes.get(`${DIR}/holder-1`)?.data ?? null)).toBe('b-1');
  });

  it('are not given twice, whatever clocks, sessions and connections do', () => {
    for (let seed = 0; seed < 20; seed++) {
      const fake = prepared({ seed: `ids-${seed}`, lossPerMille: 100 });
      const given = new Set<bigint>();
      let ended = 0;
      function* work(session: number): Program<void> {
        const prng = prngStream(`${seed}`, `client/${session}`);
        let maker = new SnowflakeMaker(DIR, `${session}`);
        for (let round = 0; round < 12; round++) {
          fake.clocks.set(session, prng.int(-3000, 3000));
          const ids = yield* make(maker, prng.int(1, 40));
          expect(isGrowing(ids)).toBe(true);
          expect(ids.filter((id) => given.has(id))).toEqual([]);
          for (const id of ids) given.add(id);
          yield* zk.sleep(prng.int(0, 200));
          if (prng.chance(600)) continue;
          yield* maker.release(zk);
          maker = new SnowflakeMaker(DIR, `${session}.${round}`);
        }
      }
      for (let session = 1; session <= 5; session++) {
        fake.start(session, work(session), ({ error }) => {
          if (error !== undefined) throw error;
          ended++;
        });
      }
      fake.settle();
      expect(ended).toBe(5);
    }
  });

  it('stay apart when a paused holder wakes after another one took its number', () => {
    const fake = prepared();
    const paused = new SnowflakeMaker(DIR, 'paused');
    fake.run(1, make(paused, 1));
    fake.expire(1);
    const next = fake.run(2, make(new SnowflakeMaker(DIR, 'next'), 5000));
    expect(workerOf(next[0])).toBe(0);
    const wakesMs = WALL_MS + SESSION_TIMEOUT_MS - 1;
    const late = Array.from({ length: 5000 }, () => paused.take(wakesMs)).filter(
      (id) => id !== undefined,
    );
    expect(late).toHaveLength(4096);
    expect(workerOf(late[0])).toBe(0);
    expect(new Set([...next, ...late]).size).toBe(5000 + 4096);
    expect(paused.take(wakesMs + 60_000)).toBeUndefined();
    // In its new session it gets another number, and its ids go on growing.
    fake.clocks.set(3, -60_000);
    const [again] = fake.run(3, make(paused, 1));
    expect(workerOf(again)).toBe(1);
    expect(again).toBeGreaterThan(late.at(-1) ?? 0n);
  });

  it('go on with the last time when the clock goes back', () => {
    const fake = prepared();
    const maker = new SnowflakeMaker(DIR, 'a');
    const before = fake.run(1, make(maker, 10));
    fake.clocks.set(1, -3_600_000);
    const after = fake.run(1, make(maker, 10_000));
    expect(isGrowing([...before, ...after])).toBe(true);
    expect(snowflakeParts(after.at(-1) ?? 0n).timeMs).toBe(WALL_MS + 2);
  });

  it('begin right after the earlier holder where it has given the number back', () => {
    const fake = prepared();
    const first = new SnowflakeMaker(DIR, 'first');
    fake.run(1, make(first, 1));
    fake.run(1, first.release(zk));
    expect(fake.children(DIR)).toEqual(['limit-0']);
    const [id] = fake.run(2, make(new SnowflakeMaker(DIR, 'second'), 1));
    expect(snowflakeParts(id ?? 0n)).toEqual({ timeMs: WALL_MS + 1, worker: 0, sequence: 0 });
  });

  it('need a free number, and a clock that ids can have', () => {
    const fake = prepared();
    fake.clocks.set(1, Date.UTC(2094, 0) - WALL_MS);
    const make1 = make(new SnowflakeMaker(DIR, 'a'), 1);
    expect(() => fake.run(1, make1)).toThrow(/after 2093: correct the clock/);
    expect(fake.children(DIR)).toEqual([]);
    for (let worker = 0; worker < 1024; worker++) {
      fake.run(2, zk.create(`${DIR}/holder-${worker}`, null, { mode: 'ephemeral' }));
    }
    const make3 = make(new SnowflakeMaker(DIR, 'b'), 1);
    expect(() => fake.run(3, make3)).toThrow(NoWorkerNumberError);
  });
});

describe('segments', () => {
  it('do not overlap, even if messages are lost', () => {
    for (let seed = 0; seed < 40; seed++) {
      const fake = prepared({ seed: `segments-${seed}`, lossPerMille: 100 });
      const taken: Segment[] = [];
      function* work(session: number): Program<void> {
        for (let round = 1; round <= 10; round++) {
          taken.push(yield* takeSegment(zk, DIR, session * round));
        }
      }
      for (let session = 1; session <= 4; session++) {
        fake.start(session, work(session), ({ error }) => {
          if (error !== undefined) throw error;
        });
      }
      fake.settle();
      taken.sort((a, b) => a.first - b.first);
      expect(taken).toHaveLength(40);
      for (const [at, { first, last }] of taken.entries()) {
        expect(last).toBeGreaterThanOrEqual(first);
        expect(first).toBeGreaterThan(taken[at - 1]?.last ?? 0);
      }
    }
  });

  it('are not waited for after the caller has given up', async () => {
    const silent = { run: () => new Promise<never>(() => {}) };
    const next = new Segments(silent, DIR, 1).next({ signal: AbortSignal.abort('given up') });
    await expect(next).rejects.toBe('given up');
  });

  it('have a size', () => {
    expect(() => prepared().run(1, takeSegment(zk, DIR, 0))).toThrow(/at least one, not 0/);
  });
});
