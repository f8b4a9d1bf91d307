/** Programs that have shown bugs of the client, or false alarms. The plain tree judges them, as it does the generated ones. */
import { expect, test } from 'vitest';
import { runProgram } from '../../../../../src/systems/zookeeper/program-search/run-program.ts';
import { outsidePromises } from '../../../../support/setup/outside-promises.ts';

const sent = (method, args, options = {}, client = 0) => ({
  client,
  call: { method, args, options },
  isAwaited: false,
});
const awaited = (...call) => ({ ...sent(...call), isAwaited: true });
const abort = { abort: 'stop', isRenewed: true };
const create = awaited('create', ['/a', null]);

const withPerms = (perms) => [{ perms, id: { scheme: 'world', id: 'anyone' } }];
const watching = (method) => awaited(method, ['/a'], { watch: true });
const reconnect = [{ client: 0, outageMs: 0, lateMs: 0, to: 'leader' }, awaited('sync', ['/'])];

test.each([
  [
    'a creation that an ACL hid reaches a later watch too, after a reconnection',
    '',
    [
      watching('exists'),
      awaited('create', ['/a', null], { acl: withPerms(30) }),
      awaited('setAcl', ['/a', withPerms(31)]),
      watching('exists'),
      ...reconnect,
    ],
  ],
  ...['getData', 'getChildren'].map((method) => [
    `a deletion that an ACL hid from ${method} reaches a later watch too, after a reconnection`,
    '',
    [
      create,
      watching(method),
      awaited('setAcl', ['/a', withPerms(30)]),
      awaited('delete', ['/a']),
      watching('exists'),
      ...reconnect,
    ],
  ]),
  [
    'removeWatches ends a watch that the server has used up for an event that an ACL hid',
    '',
    [
      create,
      awaited('addWatch', ['/', 'persistentRecursive']),
      watching('getData'),
      awaited('setAcl', ['/a', withPerms(30)]),
      awaited('delete', ['/a']),
      awaited('removeWatches', ['/a']),
      create,
    ],
  ],
  [
    'a session moves also by a handshake of a client that is closing',
    '',
    [
      { slow: 'follower', forMs: 30 },
      sent('create', ['/b', null], {}, 1),
      { client: 1, outageMs: 0, lateMs: 100, to: 'observer' },
      create,
      awaited('close', [], {}, 1),
    ],
    'follower',
  ],
  [
    'an empty multi that arrives late is no write out of order',
    '',
    [
      create,
      sent('multi', []),
      { client: 0, outageMs: 0, lateMs: 100, to: 'leader' },
      awaited('getData', ['/a']),
      awaited('setData', ['/a', null]),
    ],
    'follower',
  ],
  [
    'an answer comes before a later event that arrives with it',
    '',
    [
      create,
      { slow: 'leader', forMs: 30 },
      sent('multi', [], {}, 1),
      { sleepMs: 5 },
      sent('multi', []),
      sent('getData', ['/a'], { watch: true }),
      sent('getData', ['/a']),
      awaited('setData', ['/a', null]),
    ],
  ],
  [
    'a watch gets no event after its abort',
    '',
    [awaited('exists', ['/a'], { watch: true, signal: 'stop' }), awaited('close', []), abort],
  ],
  [
    'an aborted removal that was sent ends the watch',
    '',
    [
      awaited('exists', ['/a'], { watch: true }),
      sent('removeWatches', ['/a'], { signal: 'stop' }),
      abort,
    ],
  ],
  [
    'a watch of the empty path gets the events of the root',
    '',
    [awaited('addWatch', ['', 'persistentRecursive']), create],
  ],
  [
    'a part of a multi has its stat in spite of an ignored TTL',
    '',
    [awaited('transaction', [['create', '/a', null, { mode: 'ephemeral', ttlMs: 300 }]])],
  ],
  [
    'a path without a slash names no node beside the chroot',
    '/a',
    [create, awaited('create', ['b', null], {}, 1)],
  ],
  [
    'a sequential child of the root stays in the chroot',
    '/a',
    [
      create,
      awaited('create', ['/', null], { mode: 'persistentSequential' }, 1),
      awaited('transaction', [['create', '/', null, { mode: 'ephemeralSequential' }]], {}, 1),
    ],
  ],
])('%s', async (_, chroot, steps, to = 'leader') => {
  const clients = ['', chroot].map((own) => ({
    chroot: own,
    to,
    options: { seed: '1' },
  }));
  await expect(
    outsidePromises(() =>
      runProgram(
        { clients, steps },
        { isStandalone: to === 'leader', hasObserverMaster: to !== 'leader' },
        '1',
      ),
    ),
  ).resolves.toBeUndefined();
});
