/** Each scheme of authentication, with right and wrong passwords: an identity opens its own nodes and no others. */
import type { Program } from '../../src/program/program.ts';
import { digestId } from '../../src/systems/zookeeper/contract/acl.ts';
import {
  SASL_SUPER_USER,
  SASL_USER,
  SECURE_PORT,
  SUBJECT,
} from '../../src/systems/zookeeper/nodes/client-rules.ts';
import { SUPER_PASSWORD } from '../../src/systems/zookeeper/nodes/cluster.ts';
import {
  type Acl,
  CreateMode,
  GetAclResponse,
  SaslToken,
  WhoAmIResponse,
} from '../../src/wire/client.ts';
import { answerChallenge } from '../../src/wire/sasl-digest.ts';
import { CHILD } from './fixtures.ts';
import { type Case, RawSession } from './raw-session.ts';
import { aclOf, login, multi, request } from './requests.ts';
import { expectEqual, type Visit, WrongAnswer } from './visit.ts';

/** Each as `scheme:user`. */
function* whoAmI(session: RawSession): Program<string[]> {
  const { clientInfo } = WhoAmIResponse.read(yield* session.ask(request('whoAmI')));
  return clientInfo.map(({ authScheme, user }) => `${authScheme}:${user}`);
}

export function* addressOf(session: RawSession): Program<string> {
  return (yield* whoAmI(session)).find((id) => id.startsWith('ip:'))?.slice('ip:'.length) ?? '';
}

function* saslChallenge(session: RawSession): Program<Uint8Array | null> {
  return SaslToken.read(
    yield* session.ask(request('sasl', undefined, { token: new Uint8Array(0) })),
  ).token;
}

/** Returns the token that it sent. `replayed` is one that answered an earlier challenge. */
function* saslLogin(
  session: RawSession,
  user: typeof SASL_USER,
  due: 'Ok' | 'AuthFailed',
  replayed?: Uint8Array,
): Program<Uint8Array> {
  const challenge = (yield* saslChallenge(session)) ?? new Uint8Array(0);
  const answer = answerChallenge(challenge, user, {
    cnonce: session.id,
    uri: 'zookeeper/zk-sasl-md5',
  });
  if (answer === undefined)
    throw new WrongAnswer('the answer to the first token of SASL was not a challenge');
  const name = `the ${replayed === undefined ? '' : 'replayed '}SASL login of ${user.user} with "${user.password}"`;
  yield* session.ask(
    { ...request('sasl', undefined, { token: replayed ?? answer.token }), name },
    due,
  );
  return answer.token;
}

/** By the name of the node. */
function aclsFor({ cluster, isSimulated }: Visit, address: string): Record<string, readonly Acl[]> {
  const neighbour = address.replace(/\d+$/, (last) => `${Number(last) ^ 1}`);
  return {
    address: aclOf('ip', address),
    range: aclOf('ip', `${neighbour}/31`),
    neighbour: aclOf('ip', neighbour),
    digest: aclOf('digest', digestId('bob:right', cluster.digestBits)),
    ...(isSimulated && { version6: aclOf('ip', '::/0') }),
    ...(cluster.hasUsers === 1 && {
      sasl: aclOf('sasl', SASL_USER.user),
      'other-sasl': aclOf('sasl', address),
      x509: aclOf('x509', SUBJECT),
      'other-x509': aclOf('x509', 'OID.2.5.4.3=dave+UID="7"'),
    }),
  };
}

export function* identities(visit: Visit): Program<void> {
  const { cluster, prng } = visit;
  const isSecure = cluster.hasUsers === 1 && prng.chance(500);
  const session = yield* RawSession.open(visit, {}, isSecure ? SECURE_PORT : undefined);
  const acls = aclsFor(visit, yield* addressOf(session));
  const names = Object.keys(acls);
  const flags = CreateMode.ephemeral;
  yield* session.commit(
    multi(names.map((name) => request('create', session.path(name), { flags, acl: acls[name] }))),
  );
  const open = new Set(
    cluster.skipsAcl === 1 || (isSecure && cluster.isSubjectSuper === 1) ? names : [],
  );
  /** The server judges the reads itself. For the write it passes the identities on to its leader. */
  function* gains(written: string, ...gained: readonly string[]): Program<void> {
    for (const name of gained) open.add(name);
    const caseOf = (op: 'getData' | 'setData', name: string): Case => [
      request(op, session.path(name)),
      open.has(name) ? 'Ok' : 'NoAuth',
    ];
    yield* session.askAll([
      ...names.map((name) => caseOf('getData', name)),
      caseOf('setData', written),
    ]);
  }
  yield* session.askAll([[login('bob:wrong')], [login('super:wrong')], [login('', 'ip')]]);
  yield* gains(prng.pick(names), 'address', 'range', ...(isSecure ? ['x509'] : []));
  yield* session.askAll([[login('bob:right')], [login('bob:right')]]);
  yield* gains('digest', 'digest');
  const bobs = (yield* whoAmI(session)).filter((id) => id === 'digest:bob');
  expectEqual('the number of identities after logins with two passwords', bobs.length, 2);
  if (cluster.hasUsers === 1) {
    yield* saslLogin(session, SASL_USER, 'Ok');
    yield* gains('sasl', 'sasl');
    yield* expectOwnAcl(session, isSecure);
    if (prng.chance(500)) yield* saslLogin(session, SASL_SUPER_USER, 'Ok');
    else yield* session.ask(login(`super:${SUPER_PASSWORD}`));
    yield* gains('neighbour', ...names);
  } else if (visit.isSimulated) {
    expectEqual('the challenge of a server without users', yield* saslChallenge(session), null);
  }
  yield* session.close();
}

/** The scheme `auth` stands for the identities that the client has proven, and its address is not one of them. */
function* expectOwnAcl(session: RawSession, isSecure: boolean): Program<void> {
  const path = session.path('own');
  yield* session.ask(
    request('create', path, { flags: CreateMode.ephemeral, acl: aclOf('auth', '') }),
  );
  const { acl } = GetAclResponse.read(yield* session.ask(request('getACL', path)));
  const due = [...(isSecure ? [`x509:${SUBJECT}`] : []), `sasl:${SASL_USER.user}`];
  const stored = acl
    .filter(({ id }) => id.scheme !== 'digest')
    .map(({ id }) => `${id.scheme}:${id.id}`);
  expectEqual('the stored form of the ACL "auth"', stored, due);
  expectEqual(
    'the answer to whoAmI',
    (yield* whoAmI(session)).filter((id) => /^(x509|sasl)/.test(id)),
    due,
  );
}

export function* wrongLogins(visit: Visit): Program<void> {
  let session = yield* RawSession.open(visit);
  const token = yield* saslLogin(session, SASL_USER, 'Ok');
  const attempts = [
    [{ ...SASL_USER, password: SASL_SUPER_USER.password }],
    [{ user: 'nobody', password: '' }],
    [SASL_USER, token],
  ] as const;
  for (const [user, replayed] of attempts) {
    yield* saslLogin(session, user, 'AuthFailed', replayed);
    yield* visit.closed(session.link, 'a failed login');
    session = yield* session.resume();
  }
  if (visit.cluster.requiresLogin === 1) {
    const stranger = yield* RawSession.connect(visit, session.granted);
    yield* stranger.ask(request('getData', CHILD), 'SessionClosedRequireSaslAuth');
    yield* visit.closed(stranger.link, 'a request without a login');
    session = yield* session.resume();
  }
  yield* session.close();
}
