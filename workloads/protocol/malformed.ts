/** Requests and handshakes that are not well-formed. They may cost their sender the connection, but never the session. */
import type { Program } from '../../src/program/program.ts';
import { CreateMode, encodeFrame } from '../../src/wire/client.ts';
import { encode, int, JUTE_MAX_BUFFER } from '../../src/wire/jute.ts';
import { CHILD, MISSING } from './fixtures.ts';
import { type Case, handshake, RawSession } from './raw-session.ts';
import { login, multi, type RawRequest, request } from './requests.ts';
import { Disturbed, expectEqual, type Link, type Visit } from './visit.ts';

const NEED_PATH = [
  'create',
  'create2',
  'createContainer',
  'createTTL',
  'delete',
  'exists',
  'getData',
  'getChildren',
  'getChildren2',
  'getACL',
  'getAllChildrenNumber',
  'addWatch',
  'checkWatches',
  'removeWatches',
] as const;

function undecodable({ prng }: Visit): readonly RawRequest[] {
  const read = request('getData', CHILD);
  const write = request('create', MISSING);
  const whole = [
    ...[...NEED_PATH, ...(['setData', 'setACL', 'sync', 'getEphemerals'] as const)].map((op) =>
      request(op, MISSING),
    ),
    multi([write]),
    multi([read], 'multiRead'),
    request('setWatches', undefined, {
      relativeZxid: 0n,
      dataWatches: [CHILD],
      existWatches: [],
      childWatches: [],
    }),
    request('reconfig', undefined, {
      joiningServers: null,
      leavingServers: '99',
      newMembers: null,
      curConfigId: 1n,
    }),
  ];
  return [
    ...whole.map(({ name, type, body }) => {
      const size = prng.pick([body.length - 1, prng.int(0, body.length - 1)]);
      return { name: `the first ${size} bytes of ${name}`, type, body: body.subarray(0, size) };
    }),
    ...NEED_PATH.map((op) => request(op, null)),
    request('addWatch', CHILD, { mode: 2 }),
    request('checkWatches', CHILD, { type: prng.pick([0, 6]) }),
    multi([write, read]),
    multi([request('delete', null)]),
    multi([request('create', MISSING, { flags: prng.pick([-1, 7, CreateMode.persistentTtl]) })]),
    multi([read, write], 'multiRead'),
    multi([request('getData', null)], 'multiRead'),
  ];
}

function* expectHangUp(visit: Visit, link: Link, what: string, bytes: Uint8Array): Program<void> {
  visit.send(link, bytes);
  yield* visit.closed(link, what);
  expectEqual(`the number of answers to ${what}`, link.chunks.length, 0);
}

const brokenFrames: readonly (readonly [string, Uint8Array])[] = [
  ['a frame with a negative length', encode(int, -1)],
  ['a frame that is one byte too long', encode(int, JUTE_MAX_BUFFER + 1)],
  ['a frame of four bytes', encodeFrame((writer) => writer.int(1))],
];

export function* malformedRequests(visit: Visit): Program<void> {
  const { prng } = visit;
  let session = yield* RawSession.open(visit);
  const own = session.path('own');
  // The refusals must wait for the write before them.
  const cases = undecodable(visit).map((sent): Case => [sent, 'MarshallingError']);
  yield* session.askAll([
    [request('create', own, { flags: CreateMode.ephemeral })],
    ...prng.shuffle(cases),
  ]);
  const last = prng.pick<Case>([
    [
      { name: 'an unknown operation', type: prng.pick([10, 999, -12]), body: new Uint8Array(0) },
      'Unimplemented',
    ],
    [request('check', CHILD), 'Unimplemented'],
    [request('deleteContainer', CHILD), 'Unimplemented'],
    [{ ...request('createSession'), body: encode(int, 4000) }, 'Unimplemented'],
    [login('a:b', 'unknown'), 'AuthFailed'],
  ]);
  yield* session.ask(...last);
  yield* visit.closed(session.link, last[0].name);
  session = yield* session.resume();
  yield* expectHangUp(visit, session.link, ...prng.pick(brokenFrames));
  session = yield* session.resume();
  yield* session.askAll([[request('exists', own)], [request('exists', MISSING), 'NoNode']]);
  yield* session.close();
}

export function* wrongHandshakes(visit: Visit): Program<void> {
  const { prng } = visit;
  const flag = prng.pick([{}, { readOnly: false }]);
  const first = yield* RawSession.open(visit, flag);
  if (visit.isSimulated)
    expectEqual(
      'the flag readOnly in the handshake',
      'readOnly' in first.granted,
      'readOnly' in flag,
    );
  const right = first.granted.password ?? new Uint8Array(16);
  const flipped = (at: number): Uint8Array =>
    right.map((byte, index) => (index === at ? byte ^ 1 : byte));
  const resumed = yield* first.resume();
  yield* visit.closed(first.link, 'its session was resumed on another one');
  const otherSize = prng.pick([
    right.subarray(0, 15),
    new Uint8Array(0),
    Uint8Array.of(...right, 0),
    null,
  ]);
  for (const password of [flipped(prng.pick([0, 15, prng.int(1, 14)])), otherSize]) {
    const { granted, link } = yield* RawSession.connect(visit, { ...first.granted, password });
    const given = [
      granted.timeoutMs,
      granted.sessionId,
      granted.password?.some((byte) => byte !== 0),
    ];
    expectEqual('the timeout, session and secret in the answer to a wrong password', given, [
      0,
      0n,
      false,
    ]);
    yield* visit.closed(link, 'a wrong password');
  }
  yield* (yield* resumed.resume()).close();
  const late = yield* RawSession.connect(visit, first.granted);
  expectEqual(
    'the timeout of a session that was resumed after its end',
    late.granted.timeoutMs,
    0,
    Disturbed,
  );
  const ahead = [
    'a handshake with a zxid of the future',
    handshake({ lastZxidSeen: 1n << 60n }),
  ] as const;
  for (const [what, bytes] of [ahead, prng.pick(brokenFrames)]) {
    yield* expectHangUp(visit, yield* visit.established(visit.dial()), what, bytes);
  }
}
