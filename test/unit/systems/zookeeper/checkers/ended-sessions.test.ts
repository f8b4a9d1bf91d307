import { describe, expect, test } from 'vitest';
import { endedSessions } from '../../../../../src/systems/zookeeper/checkers/ended-sessions.ts';
import { callOf, connectionOf, disksWith } from './evidence.ts';

const END = 0x100000005;

/** `holders` of three servers have the end of the session on their disks. */
function kinds({ zxid, reply }, holders = 2): readonly string[] {
  const disks = disksWith([{ op: 'closeSession', zxid: BigInt(END) }], holders);
  const read = { op: 'exists', path: '/a', watch: false };
  const sessions = connectionOf(3, 1, [
    ...callOf(1, read, END - 1),
    ...callOf(2, read, zxid, reply),
  ]);
  const anomalies = endedSessions
    .check({ disks, sessions, events: new Map() })
    .flatMap((one) => one.anomalies);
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
