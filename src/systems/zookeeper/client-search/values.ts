/** The cases of recipes whose effect must happen at most once: counters, queues and ids. */
import { type Program, ZkError } from '../../../client/core/program.ts';
import {
  counterValue,
  increment,
  NotAttemptedError,
} from '../../../client/core/recipes/counter.ts';
import { put, take } from '../../../client/core/recipes/queue.ts';
import { hasCode } from '../../../client/core/recipes/retry.ts';
import { takeSegment } from '../../../client/core/recipes/segment.ts';
import { SnowflakeMaker } from '../../../client/core/recipes/snowflake.ts';
import { nextId } from '../../../client/core/recipes/unique-id.ts';
import { toText, zk } from '../../../client/core/zk.ts';
import { demand } from '../../../harness/interfaces/search.ts';
import { type Actor, type Bench, beats, codeOf, DIR, type Play } from './bench.ts';
import { BEAT_MS, SESSION_MS } from './frame-faults.ts';
import { WALL_MS } from './searched-client.ts';

function demandGrowing(values: readonly (bigint | number | string)[], subject: string): void {
  const isGrowing = values.every((value, at) => at === 0 || (values[at - 1] ?? value) < value);
  demand(isGrowing, `${subject} do not grow: ${values.join(', ')}.`);
}

export const counter: Play = (bench) => {
  const values: number[] = [];
  let unknown = 0;
  function* count(self: Actor): Program<void> {
    for (let round = 0; round < 2; round++) {
      try {
        values.push((yield* increment(zk, DIR)).value);
        bench.note(self, `counts ${values.at(-1)}`);
      } catch (error) {
        if (error instanceof ZkError && !error.definite) unknown++;
        else if (!(error instanceof NotAttemptedError)) throw error;
      }
      yield* beats(1);
    }
  }
  bench.test('b');
  for (const name of ['a', 'b']) bench.start({ name }, count);
  bench.run();
  demand(new Set(values).size === values.length, `The counter gave ${values.join(', ')}.`);
  const total = counterValue(bench.ask(zk.getData(DIR)).data);
  demand(
    values.length <= total && total <= values.length + unknown,
    `The counter is ${total} after ${values.length} successful and ${unknown} unknown increments.`,
  );
};

export const queue: Play = (bench) => {
  const acknowledged: string[] = [];
  const taken: string[] = [];
  let unknownTakes = 0;
  function* consume(count: number, timeoutMs: number): Program<void> {
    const own: string[] = [];
    for (let round = 0; round < count; round++) {
      const deadlineMs = bench.nowMs + timeoutMs;
      unknownTakes++;
      try {
        const item = yield* take(zk, DIR, { timeoutMs });
        unknownTakes--;
        demand(item !== undefined || bench.nowMs >= deadlineMs, 'It gave up before its time.');
        if (item === undefined) continue;
        const text = toText(item.data) ?? '';
        own.push(text);
        taken.push(text);
      } catch (error) {
        if (!hasCode(error, 'ConnectionLoss')) throw error;
      }
    }
    demandGrowing(own, 'Its items');
  }
  bench.test('producer', 'b');
  bench.start({ name: 'producer', beat: 1 }, function* () {
    for (const item of ['item 0', 'item 1', 'item 2', 'item 3']) {
      if ((yield* codeOf(put(zk, DIR, item))) === undefined) acknowledged.push(item);
      if (item === 'item 2') yield* beats(1);
    }
  });
  bench.start({ name: 'a' }, () => consume(1, 5 * BEAT_MS));
  bench.start({ name: 'b' }, () => consume(2, 5 * BEAT_MS));
  bench.run();
  bench.ask(consume(bench.ask(zk.getChildren(DIR)).children.length, 0));
  demand(new Set(taken).size === taken.length, `The queue gave ${taken.join(', ')}.`);
  const lost = acknowledged.filter((item) => !taken.includes(item));
  demand(lost.length <= unknownTakes, `The queue has lost ${lost.join(', ')}.`);
};

type Give = (id: bigint | number | string | undefined) => void;

/** Client c comes when a session that met an early fault has expired. */
function drawIds(
  bench: Bench,
  programOf: (give: Give, name: string) => () => Program<void>,
): Actor[] {
  const all = new Set<unknown>();
  bench.test('b');
  const actors = Object.entries({ a: 0, b: 0, c: 70.5, d: 70.5 }).map(([name, beat]) => {
    const own: (bigint | number | string)[] = [];
    const give: Give = (id) => {
      if (id === undefined) return;
      demand(!all.has(id), `It got the id ${id}, which was given before.`);
      all.add(id);
      own.push(id);
      demandGrowing(own, 'Its ids');
    };
    return bench.start({ name, beat, renews: true }, programOf(give, name));
  });
  bench.run();
  demand(all.size >= actors.length, 'A client got no id.');
  return actors;
}

export const sequentialIds: Play = (bench) =>
  drawIds(
    bench,
    (give) =>
      function* () {
        for (let round = 0; round < 2; round++) give((yield* nextId(zk, DIR)).id);
      },
  );

export const segments: Play = (bench) =>
  drawIds(
    bench,
    (give) =>
      function* () {
        for (let round = 0; round < 2; round++) {
          const { first, last } = yield* takeSegment(zk, DIR, 2);
          give(first);
          give(last);
          yield* beats(1);
        }
      },
  );

/** Each client asks for the same times, and gets those for which its lease has room. */
export const snowflake: Play = (bench) => {
  const actors = drawIds(bench, (give, name) => {
    const maker = new SnowflakeMaker(DIR, name);
    return function* () {
      for (let round = 0; round < 2; round++) {
        yield* maker.renew(zk);
        for (let half = 0; half < 8; half++) give(maker.take(WALL_MS + (half * SESSION_MS) / 2));
        yield* beats(1);
      }
      yield* maker.release(zk);
    };
  });
  bench.demandNoNodes(actors);
};
