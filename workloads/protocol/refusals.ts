/** Writes that a server must refuse. Each visit sends one for every reason, alone or inside a multi. */
import type { Program } from '../../src/program/program.ts';
import { CreateMode, OpCode } from '../../src/wire/client.ts';
import type { ErrorName } from '../../src/wire/error-code.ts';
import { CHILD, FULL, MISSING, PARENT, ROOT, without } from './fixtures.ts';
import { type Case, expectErrors, partErrors, RawSession } from './raw-session.ts';
import { aclOf, bytesOf, multi, type RawRequest, request } from './requests.ts';
import type { Visit } from './visit.ts';

const BAD_NAMES = ['', '.', '..', 'a\u0000', 'a\u001f', 'a\u007f', 'a\ue000', 'a\ufff0'];
const BAD_ACLS = [
  [],
  aclOf('world', 'somebody'),
  aclOf('unknown', 'a'),
  aclOf('digest', 'no-hash'),
  aclOf('digest', 'a:'),
  aclOf('digest', 'a:b:c'),
  aclOf('ip', '10.1'),
  aclOf('ip', '10.0.0.256'),
  aclOf('ip', '10.0.0.0/33'),
];
/** Apache's servers accept some of these, or fail on them. */
const MORE_BAD_ACLS = [
  null,
  aclOf(null, 'a'),
  aclOf('digest', null),
  aclOf('sasl', ''),
  aclOf('x509', 'carol'),
  aclOf('x509', 'CN=a,'),
  aclOf('x509', 'NAME=a'),
];

type Reason = readonly [ErrorName, readonly RawRequest[]];

/** For each reason, the requests that have it. Reasons with many causes have several rows. `ephemeral` exists. */
function reasons({ prng, cluster, isSimulated }: Visit, ephemeral: string): readonly Reason[] {
  const create = (path: string, fields = {}): RawRequest =>
    request(prng.pick(['create', 'create2']), path, fields);
  const changes = (path: string, fields = {}): RawRequest[] =>
    (['setData', 'setACL', 'check', 'delete'] as const).map((op) => request(op, path, fields));
  const withAcl = (acl: unknown): RawRequest[] => [
    create(MISSING, { acl }),
    request('setACL', CHILD, { acl }),
  ];
  const badPath = `${ROOT}/${prng.pick(BAD_NAMES)}`;
  const reserved = prng.pick([
    '/',
    '/zookeeper',
    '/zookeeper/quota',
    '/zookeeper/config',
    'relative',
    `${ROOT}/\u0000`,
  ]);
  const unusable = [
    ...(cluster.requiresLogin === 1 ? [] : [aclOf('auth', '')]),
    ...(cluster.hasUsers === 1 ? [] : [aclOf('sasl', 'alice'), aclOf('x509', 'CN=a')]),
  ];
  const ttl = { flags: CreateMode.persistentTtl, ttlMs: prng.pick([0n, -1n, 1n << 40n]) };
  const all: Reason[] = [
    ['NoNode', [create(`${MISSING}/a`), request('delete', `${MISSING}/a`), ...changes(MISSING)]],
    [
      'NodeExists',
      [create(CHILD), request('createContainer', CHILD, { flags: CreateMode.container })],
    ],
    ['BadVersion', changes(FULL, { version: prng.pick([1, -2]) })],
    ['NotEmpty', [request('delete', PARENT)]],
    ['NoChildrenForEphemerals', [create(`${ephemeral}/a`)]],
    ['QuotaExceeded', [create(`${FULL}/a`), request('setData', FULL, { data: bytesOf('fully') })]],
    ['InvalidAcl', withAcl(prng.pick(BAD_ACLS))],
    [
      'BadArguments',
      [
        create(badPath),
        create('relative'),
        ...changes(badPath).slice(0, -1),
        request('delete', reserved),
      ],
    ],
  ];
  if (isSimulated) {
    all.push(
      ['InvalidAcl', withAcl(prng.pick([...MORE_BAD_ACLS, ...unusable]))],
      ['BadArguments', [request('createTTL', MISSING, ttl)]],
    );
  }
  if (cluster.skipsAcl !== 1) {
    const forbidden = [
      create(`${without('create')}/a`),
      request('delete', CHILD),
      request('setData', without('write')),
      request('setACL', without('admin')),
      request('check', without('read')),
    ];
    all.push(['NoAuth', forbidden]);
  }
  return all;
}

function drawCases(
  visit: Visit,
  ephemeral: string,
  leftOut: number,
): (readonly [RawRequest, ErrorName])[] {
  const { prng } = visit;
  return prng
    .shuffle(reasons(visit, ephemeral))
    .map(([error, requests]) => [
      prng.pick(requests.filter(({ type }) => type !== leftOut)),
      error,
    ]);
}

export function* refuseAlone(visit: Visit): Program<string> {
  const session = yield* RawSession.open(visit);
  const own = session.path('own');
  const mismatched = visit.prng.pick([
    request('create', MISSING, { flags: visit.prng.pick([-1, 7, CreateMode.persistentTtl]) }),
    request('createTTL', MISSING),
    request(visit.prng.pick(['setData', 'setACL']), null),
  ]);
  const cases: Case[] = drawCases(visit, own, OpCode.check);
  if (visit.isSimulated) cases.push([mismatched, 'BadArguments']);
  yield* session.askAll([
    [request('create', own, { flags: CreateMode.ephemeral })],
    ...cases,
    [request('exists', MISSING), 'NoNode'],
  ]);
  yield* session.close();
  return yield* visit.mode();
}

/** The part before the wrong one must be taken back: each multi creates the same node. */
export function* refuseInMulti(visit: Visit): Program<string> {
  const session = yield* RawSession.open(visit);
  const own = session.path('own');
  const cases = drawCases(visit, own, OpCode.setACL).map(([wrong, error]) => {
    return [
      multi([
        request('create', own, { flags: CreateMode.ephemeral }),
        wrong,
        request('setData', own),
      ]),
      error,
    ] as const;
  });
  const errors = (yield* session.askAll(cases.map(([sent]) => [sent]))).map(partErrors);
  for (const [index, [sent, error]] of cases.entries())
    expectErrors(sent, errors[index] ?? [], ['Ok', error, 'RuntimeInconsistency']);
  yield* session.ask(request('exists', own), 'NoNode');
  yield* session.close();
  return yield* visit.mode();
}
