/** A tree that grows beyond two pages of the servers' table of nodes, shrinks until they give one back, and grows again. */
import type { Program } from '../../src/program/program.ts';
import { GetChildrenResponse, GetDataResponse } from '../../src/wire/client.ts';
import { RawSession } from './raw-session.ts';
import { bytesOf, multi, type RawRequest, request } from './requests.ts';
import { expectEqual, type Visit } from './visit.ts';

const PARTS_PER_MULTI = 1000;
const KEPT_NODES = 300;
const READ_NODES = 40;

export function* largeTree(visit: Visit): Program<void> {
  const { prng } = visit;
  const { largeTreeNodes = 0 } = visit.cluster;
  const session = yield* RawSession.open(visit, { timeoutMs: 20 * visit.cluster.tickTimeMs });
  const dir = session.path('large');
  const namesOf = (prefix: string, length: number): string[] =>
    Array.from({ length }, (_, index) => `${prefix}${index}`);
  const create = (name: string): RawRequest =>
    request('create', `${dir}/${name}`, { data: bytesOf(name) });
  const remove = (name: string): RawRequest => request('delete', `${dir}/${name}`);

  function* change(names: readonly string[], partOf: typeof create): Program<void> {
    for (let from = 0; from < names.length; from += PARTS_PER_MULTI) {
      const parts = names.slice(from, from + PARTS_PER_MULTI).map(partOf);
      yield* session.commit({
        ...multi(parts),
        name: `a multi that begins with ${parts[0]?.name}`,
      });
    }
  }
  function* expectNodes(present: readonly string[], absent: readonly string[]): Program<void> {
    const { children } = GetChildrenResponse.read(yield* session.ask(request('getChildren', dir)));
    const listed = new Set(children);
    expectEqual(`the number of children of ${dir}`, children?.length, present.length);
    expectEqual(
      `the first child that ${dir} lacks`,
      present.find((name) => !listed.has(name)),
      undefined,
    );
    const [read, missed] = [present, absent].map((names) =>
      prng.shuffle(names).slice(0, READ_NODES),
    ) as [string[], string[]];
    const get = (name: string): RawRequest => request('getData', `${dir}/${name}`);
    const bodies = yield* session.askAll(read.map((name) => [get(name)]));
    const texts = bodies.map((body) =>
      new TextDecoder().decode(GetDataResponse.read(body).data ?? undefined),
    );
    expectEqual(`the data of children of ${dir}`, texts, read);
    yield* session.askAll(missed.map((name) => [get(name), 'NoNode']));
  }

  yield* session.ask(request('create', dir));
  const first = namesOf('a', largeTreeNodes);
  yield* change(first, create);
  yield* expectNodes(first, []);
  // The oldest and the youngest nodes stay, so that the page in the middle becomes empty.
  const removed = first.splice(KEPT_NODES, largeTreeNodes - 2 * KEPT_NODES);
  yield* change(prng.shuffle(removed), remove);
  yield* expectNodes(first, removed);
  const second = namesOf('b', Math.ceil(0.6 * largeTreeNodes));
  yield* change(second, create);
  yield* expectNodes([...first, ...second], removed);
  yield* session.close();
}
