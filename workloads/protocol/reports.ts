/** What a server reports to its operator about a session: four-letter words and the audit log. */
import type { Program } from '../../src/program/program.ts';
import { CreateMode, PathResponse } from '../../src/wire/client.ts';
import { MISSING } from './fixtures.ts';
import { addressOf } from './identities.ts';
import { RawSession } from './raw-session.ts';
import { aclOf, login, multi, request } from './requests.ts';
import { Disturbed, type Visit } from './visit.ts';

export function* words(visit: Visit): Program<void> {
  const session = yield* RawSession.open(visit);
  const { id, granted } = session;
  const own = session.path('own');
  yield* session.askAll([
    [request('create', own, { flags: CreateMode.ephemeral })],
    [request('exists', own, { watch: true })],
  ]);
  const mode = yield* visit.mode();
  const packets = visit.cluster.requiresLogin === 1 ? 5 : 4;
  const patterns: readonly (readonly [string, string])[] =
    visit.cluster.hasFewWords === 1
      ? [
          ['isro', '^rw$'],
          ['dump', '^dump is not executed'],
        ]
      : [
          [
            'cons',
            `\\[1\\]\\(queued=0,recved=${packets},sent=${packets},sid=${id},lop=EXIS,est=\\d+,to=${granted.timeoutMs},lcxid=0x3,`,
          ],
          ['crst', '^Connection stats reset'],
          ['cons', `recved=1,sent=1,sid=${id},lop=PING`],
          ['wchc', `${id}\n\t${own}\n`],
          ['wchp', `${own}\n\t${id}\n`],
          ['wchs', '^1 connections watching 1 paths\nTotal watches:1\n'],
          ['dump', `${id}.*Sessions with Ephemerals.*${id}:\n\t${own}\n.*sessionId: ${id}`],
          [
            'mntr',
            `zk_server_state\t${mode}\n.*zk_watch_count\t1\nzk_ephemerals_count\t[1-9].*zk_cnt_updatelatency\t[1-9]`,
          ],
          ['srst', '^Server stats reset'],
          ['stat', `Clients:\n.*Received: \\d\n.*Mode: ${mode}\n`],
          ['conf', `tickTime=${visit.cluster.tickTimeMs}\n`],
          ['stmk\0\0\0\0\0\0\0\x07', '^7$'],
          ['gtmk', '^7$'],
          ['envi', '^Environment:\nzookeeper.version='],
          ['dirs', '^datadir_size: \\d+\nlogdir_size: \\d+\n$'],
          ['hash', '^([0-9a-f]+: -?\\d+\n)*$'],
        ];
  for (const [word, pattern] of patterns) {
    const text = yield* visit.word(word);
    if (!new RegExp(pattern, 's').test(text)) {
      throw new Disturbed(
        `the answer to ${word.slice(0, 4)} did not match ${JSON.stringify(pattern)}: ${JSON.stringify(text)}`,
      );
    }
    yield* session.ask(request('ping'));
  }
  yield* session.close();
}

/** The lines that the audit log must have for one session, each with the values of its fields after the session. */
export interface OwedAudit {
  readonly session: string;
  readonly lines: readonly string[];
}

export function* audited(visit: Visit): Program<OwedAudit> {
  const session = yield* RawSession.open(visit);
  const address = yield* addressOf(session);
  yield* session.ask(login('bob:right'));
  const created = yield* session.ask(
    request('create', session.path('own'), { flags: CreateMode.ephemeralSequential }),
  );
  const own = PathResponse.read(created).path;
  const other = session.path('other');
  yield* session.commit(
    multi([request('create', other), request('check', own), request('delete', other)]),
  );
  yield* session.askAll([
    [request('setData', own)],
    [request('delete', MISSING), 'NoNode'],
    [multi([request('setData', own), request('delete', MISSING)])],
    [
      request('setACL', own, {
        acl: [...aclOf('digest', 'bob:hash', 3), ...aclOf('world', 'anyone')],
      }),
    ],
  ]);
  yield* session.close();
  const lines = [
    `create ${own} ephemeral_sequential success`,
    `create ${other} persistent success`,
    `delete ${other} success`,
    `setData ${own} success`,
    `delete ${MISSING} failure`,
    'multiOperation failure',
    `setAcl ${own} digest:bob:x:rwworld:anyone:cdrwa success`,
  ].map((line) => `${address},bob ${address} ${line}`);
  return {
    session: session.id,
    lines: [...lines, `ephemeralZNodeDeletionOnSessionCloseOrExpire ${own} success`],
  };
}
