import { describe, expect, test } from 'vitest';
import { checkEndedSessions } from '../../../../../src/systems/zookeeper/checkers/ended-sessions.ts';

const SESSION = '0x1';
const END = 0x100000005;

/** `holders` of three servers have the end of the session on their disks. */
function kinds(reply: object, holders = 2): readonly string[] {
  const disks = new Map(
    [1, 2, 3].map((node) => {
      const log = [{ op: 'closeSession', session: 1n, zxid: BigInt(END) }];
      return [node, { log: node <= holders ? log : [] }];
    }),
  );
  const sessions = [
    { type: 'connecting', client: 'c1', time: 1, session: '', node: 3 },
    { type: 'connected', client: 'c1', time: 2, session: SESSION },
    { type: 'reply', client: 'c1', time: 3, xid: 1, zxid: END - 1, reply: {} },
    { type: 'reply', client: 'c1', time: 4, xid: 2, ...reply },
  ];
  const { anomalies } = checkEndedSessions({ disks, sessions } as never);
  return anomalies.map(({ kind }) => kind);
}

describe('a session that has ended', () => {
  test('gets no further answers', () => {
    expect(kinds({ zxid: END + 1, reply: {} })).toEqual(['served-after-end']);
  });

  test('gets the answer to its own end, and may be told that it has ended', () => {
    expect(kinds({ zxid: END, reply: {} })).toEqual([]);
    expect(kinds({ zxid: END + 1, reply: { error: 'SessionExpired' } })).toEqual([]);
  });

  test('goes on if a quorum does not have its end', () => {
    expect(kinds({ zxid: END + 1, reply: {} }, 1)).toEqual([]);
  });
});
