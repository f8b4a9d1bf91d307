/** Reads that this project's client never sends, and a client that reads its answers slowly. */
import type { Program } from '../../src/program/program.ts';
import {
  CreateMode,
  GetChildrenResponse,
  GetDataResponse,
  OpCode,
  Permission,
  WatcherType,
} from '../../src/wire/client.ts';
import { errorName } from '../../src/wire/error-code.ts';
import type { JuteReader } from '../../src/wire/jute.ts';
import { MISSING, PARENT, without } from './fixtures.ts';
import { type Case, expectErrors, RawSession } from './raw-session.ts';
import { aclOf, bytesOf, multi, type RawRequest, request } from './requests.ts';
import { expectEqual, type Visit, WrongAnswer } from './visit.ts';

const flags = CreateMode.ephemeral;

function resultOf(type: number, body: JuteReader): unknown {
  return type === OpCode.getData ? GetDataResponse.read(body) : GetChildrenResponse.read(body);
}

/** Each part of a multi-read has the answer that it has alone. */
export function* multiRead(visit: Visit): Program<void> {
  const session = yield* RawSession.open(visit);
  const own = session.path('own');
  const errors = [
    [own, 'Ok'],
    [PARENT, 'Ok'],
    [MISSING, 'NoNode'],
    [without('read'), visit.cluster.skipsAcl === 1 ? 'Ok' : 'NoAuth'],
  ] as const;
  const cases = visit.prng.shuffle(
    errors.flatMap(([path, error]): Case[] => [
      [request('getData', path), error],
      [request('getChildren', path), error],
    ]),
  );
  const all = multi(
    cases.map(([sent]) => sent),
    'multiRead',
  );
  const [, body] = (yield* session.askAll([
    [request('create', own, { flags, data: bytesOf(own) })],
    [all],
  ])) as [JuteReader, JuteReader];
  const singles = yield* session.askAll(cases);
  for (const [index, [{ name, type }, error]] of cases.entries()) {
    const what = `${name} in a multiRead`;
    const single = singles[index] as JuteReader;
    expectEqual(
      `the header of ${what}`,
      [body.int(), body.bool(), errorName(body.int())],
      [error === 'Ok' ? type : OpCode.error, false, error],
    );
    if (error === 'Ok')
      expectEqual(`the answer to ${what}`, resultOf(type, body), resultOf(type, single));
    else expectEqual(`the error of ${what}`, errorName(body.int()), error);
  }
  expectEqual(
    'the end of a multiRead',
    [body.int(), body.bool(), body.int(), body.remaining],
    [-1, true, -1, 0],
  );
  const { children } = GetChildrenResponse.read(yield* session.ask(request('getChildren', PARENT)));
  expectEqual(`the answer to getChildren ${PARENT}`, children, ['child']);
  yield* session.close();
}

/** `checkWatches` knows each kind of watch, and a client that may not read a node gets no event of it. */
export function* checkedWatches(visit: Visit): Program<void> {
  const { prng } = visit;
  const session = yield* RawSession.open(visit);
  const own = session.path('own');
  const setters = {
    data: request('getData', own, { watch: true }),
    children: request('getChildren', own, { watch: true }),
    persistent: request('addWatch', own, { mode: 0 }),
    persistentRecursive: request('addWatch', own, { mode: 1 }),
  };
  const kinds = Object.keys(setters) as (keyof typeof setters)[];
  const held = new Set<string>();
  const cases: Case[] = [
    [request('create', own, { flags })],
    [request('exists', `${own}\0`), 'BadArguments'],
  ];
  for (const kind of prng.shuffle([...kinds, ...kinds])) {
    if (held.delete(kind)) cases.push([request('removeWatches', own, { type: WatcherType[kind] })]);
    else {
      held.add(kind);
      cases.push([setters[kind]]);
    }
    for (const [name, type] of Object.entries(WatcherType)) {
      const isHeld = name === 'any' ? held.size > 0 : held.has(name);
      cases.push([request('checkWatches', own, { type }), isHeld ? 'Ok' : 'NoWatcher']);
    }
  }
  const hide = request('setACL', own, { acl: aclOf('world', 'anyone', Permission.write) });
  const write = request('setData', own);
  yield* session.askAll([...cases, [setters.persistent], [write], [hide], [write]]);
  const what =
    'the number of events of two writes, the second to a node that the watcher may not read,';
  expectEqual(what, session.events.length, visit.cluster.skipsAcl === 1 ? 2 : 1);
  yield* session.close();
}

/** Each four bytes name their position and their value, so that a part in the wrong place shows. */
function numbered(tag: number, sizeBytes: number): Uint8Array {
  const words = Uint32Array.from(
    { length: Math.ceil(sizeBytes / 4) },
    (_, index) => index * 256 + tag,
  );
  return new Uint8Array(words.buffer, 0, sizeBytes);
}

function expectData({ name }: RawRequest, body: JuteReader, due: Uint8Array): void {
  const data = GetDataResponse.read(body).data ?? new Uint8Array(0);
  expectEqual(`the size of the data of ${name}`, data.length, due.length);
  for (let at = 0; at < due.length; at++) {
    if (data[at] !== due[at])
      throw new WrongAnswer(`a slow reader got wrong data from byte ${at} on for ${name}`);
  }
}

/** Asks for more than the sockets hold, and reads it with pauses. A node changes while answers with its old data wait. */
export function* slowReading(visit: Visit): Program<void> {
  const { prng, isSimulated } = visit;
  const session = yield* RawSession.open(visit);
  const sizes = isSimulated ? [9000, 100] : [150_000, 20_000, 3000, 100];
  const nodes = sizes.map((size, tag) => ({
    path: session.path(`${tag}`),
    data: numbered(tag, size + prng.int(0, 99)),
  }));
  yield* session.askAll(nodes.map(({ path, data }) => [request('create', path, { flags, data })]));
  const steps = Array.from({ length: isSimulated ? 90 : 240 }, (): [RawRequest, Uint8Array?] => {
    const { path, data } = prng.pick(nodes);
    return [request('getData', path), data];
  });
  const changed = numbered(sizes.length, nodes[0]?.data.length ?? 0);
  steps.push(
    [request('setData', session.path('0'), { data: changed })],
    [request('getData', session.path('0')), changed],
  );
  session.send(...steps.map(([sent]) => sent));
  for (const [index, [sent, due]] of steps.entries()) {
    if (index % 40 === 0) {
      visit.control(session.link, 'pause-reading');
      yield* visit.wait(index === 0 ? 300 : 30);
      visit.control(session.link, 'resume-reading');
    }
    const { error, body } = yield* session.reply();
    expectErrors(sent, [error], ['Ok']);
    if (due !== undefined) expectData(sent, body, due);
  }
  yield* session.close();
}
