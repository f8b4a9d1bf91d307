/** Identities, quotas, TTLs and the client's watches in the contract. Each right answer passes, and each wrong one is found. */
import { describe, expect, test } from 'vitest';
import { namingKnownAnswers } from '../../../../../src/systems/zookeeper/checkers/known-bugs.ts';
import type { ContractOptions } from '../../../../../src/systems/zookeeper/contract/contract.ts';
import type {
  JournalReply,
  JournalRequest,
} from '../../../../../src/systems/zookeeper/contract/journal/journal.ts';
import {
  formatRecord,
  parseJournal,
} from '../../../../../src/systems/zookeeper/contract/journal/journal-format.ts';
import { modelOptions } from '../../../../../src/systems/zookeeper/facts/model-options.ts';
import { bad, E, judge, Script } from '../../../../support/contract/script.ts';

/** One client, whose writes take the zxids one after another. */
class Client {
  readonly script: Script;
  #counter = 0;

  constructor(version?: number) {
    this.script = new Script(version).connect('one', '0x1');
  }

  add(facts: object): this {
    this.script.add('one', facts);
    return this;
  }

  login(auth: string): this {
    return this.add({ type: 'identity', scheme: 'digest', auth });
  }

  write(request: JournalRequest, reply: JournalReply = {}): this {
    this.#counter++;
    return this.read(request, reply);
  }

  create(path: string, more: object = {}, error?: string): this {
    const request = { op: 'create', path, data: '', flags: 0, ...more } as const;
    return this.write(request, error === undefined ? { path } : { error });
  }

  read(request: JournalRequest, reply: JournalReply = {}): this {
    this.script.do('one', request, this.#counter, reply);
    return this;
  }

  reconnect(): this {
    this.script.drop('one').connect('one', '0x1', '0x1', E + this.#counter);
    return this;
  }

  kinds(options?: ContractOptions): string[] {
    return bad(judge(this.script, options));
  }
}

const get = (path = '/a', watch = false) => ({ op: 'getData', path, watch }) as const;
const set = (path: string, data: string) => ({ op: 'setData', path, data, version: -1 }) as const;
const NO_AUTH = { error: 'NoAuth' };
const EMPTY = { data: '' };

describe('identities', () => {
  /** The digest of `super:test` in ZooKeeper's documentation. */
  const ID = 'digest:super:D/InIHSb7yEEbrWz8b9l71RjZJU=';
  const closed = (version?: number) =>
    new Client(version).create('/a', { acl: [{ perms: 31, id: ID }] });

  test.each(['persistent', 'recursive'] as const)(
    'decide whether a %s watch must report a node',
    (mode) => {
      const silent = (client: Client) =>
        client
          .read({ op: 'addWatch', path: '/a', mode })
          .create('/a', { acl: [{ perms: 31, id: ID }] })
          .kinds();
      expect(silent(new Client())).toEqual([]);
      expect(silent(new Client().login('super:test')).join()).toContain('watch-missed');
    },
  );

  test('open a node from the request that follows them', () => {
    expect(closed().read(get(), NO_AUTH).login('super:test').read(get(), EMPTY).kinds()).toEqual(
      [],
    );
    expect(closed().read(get(), EMPTY).login('super:test').kinds()).toEqual(['permission-ignored']);
    expect(closed().login('super:test').read(get(), NO_AUTH).kinds()).toEqual([
      'permitted-read-refused',
    ]);
    expect(closed().login('super:other').write(set('/a', 'x'), NO_AUTH).kinds()).toEqual([]);
    expect(closed().login('super:other').write(set('/a', 'x')).kinds()).toEqual(['reply-differs']);
  });

  test('depend on the settings of the servers', () => {
    const other = () => closed().login('root:x').read(get(), EMPTY);
    expect(other().kinds()).toEqual(['permission-ignored']);
    expect(other().kinds({ superCredentials: 'root:x' })).toEqual([]);
    expect(other().kinds({ skipsAcl: true })).toEqual([]);
    expect(closed().login('super:test').read(get(), NO_AUTH).kinds({ digestBits: 256 })).toEqual(
      [],
    );
  });

  test('replace the scheme auth, and only administrators see their hashes', () => {
    const auth = (perms: number) => ({ acl: [1, 2].map(() => ({ perms, id: 'auth:' })) });
    expect(new Client().create('/a', auth(31), 'InvalidAcl').kinds()).toEqual([]);
    expect(new Client().create('/a', auth(31)).kinds()).toEqual(['reply-differs']);
    const kinds = (perms: number, id: string) =>
      new Client()
        .login('super:test')
        .create('/a', auth(perms))
        .read({ op: 'getAcl', path: '/a' }, { acl: [{ perms, id }] })
        .kinds();
    expect([kinds(31, ID), kinds(1, 'digest:super:x')]).toEqual([[], []]);
    expect(kinds(1, ID)).toEqual(['state-that-never-was']);
  });

  test('are listed by whoAmI, and presented again on a new connection', () => {
    const asked = (...users: string[]) =>
      new Client().login('a:b').read({ op: 'whoAmI' }, { users });
    expect(
      asked('ip:10.0.0.1', 'digest:a')
        .reconnect()
        .login('a:b')
        .read({ op: 'sync', path: '/' })
        .kinds(),
    ).toEqual([]);
    expect(asked('ip:10.0.0.1').kinds()).toEqual(['state-that-never-was']);
    expect(asked('digest:a').reconnect().read({ op: 'sync', path: '/' }).kinds()).toEqual([
      'forgotten-identity',
    ]);
  });

  test('of other schemes are excused', () => {
    const { script } = new Client()
      .create('/a', { acl: [{ perms: 31, id: 'ip:10.0.0.1' }] })
      .read(get(), EMPTY);
    const reads = judge(script).get('zookeeper-reads');
    expect([reads?.verdict, Object.values(reads?.excused ?? {})]).toEqual(['pass', [1]]);
  });

  test('are unknown to a journal of version 1, and a newer version is refused', () => {
    expect(new Client(1).create('/a').read(get(), NO_AUTH).kinds()).toEqual([]);
    expect(new Client(1).create('/a', { perms: 2 }).read(get(), EMPTY).kinds()).toEqual([]);
    const lines = new Client(4).script.records.map(formatRecord);
    expect(() => [...parseJournal(lines)]).toThrow('line 1: the journal has version 4');
  });
});

describe('a quota', () => {
  const STATS = '/zookeeper/quota/a/zookeeper_stats';
  const enforced = { enforcesQuotas: true };
  const limited = () =>
    new Client()
      .create('/a', { data: 'xx' })
      .create('/zookeeper/quota/a')
      .create('/zookeeper/quota/a/zookeeper_limits', {
        data: 'count=-1,bytes=-1=;byteHardLimit=5;countHardLimit=2',
      })
      .create(STATS)
      .create('/a/b', { data: 'x' });

  test('refuses writes beyond its hard limits, if servers enforce it', () => {
    const exact = limited()
      .create('/a/c', {}, 'QuotaExceeded')
      .write(set('/a/b', 'xxxx'), { error: 'QuotaExceeded' });
    expect(exact.write(set('/a/b', 'xxx')).kinds(enforced)).toEqual([]);
    expect(limited().create('/a/c').kinds(enforced)).toEqual(['reply-differs']);
    expect(limited().write(set('/a/b', 'xxxx')).kinds(enforced)).toEqual(['reply-differs']);
  });

  test('may be enforced or not, if the settings are unknown', () => {
    expect(limited().create('/a/c', {}, 'QuotaExceeded').create('/a/c').kinds()).toEqual([]);
    expect(limited().write(set('/a/b', 'xxx'), { error: 'QuotaExceeded' }).kinds()).toEqual([
      'reply-differs',
    ]);
  });

  test('may be exceeded by writes that are under way together', () => {
    const { script } = limited();
    const xids = [script.ask('one', set('/a', 'xxxx')), script.ask('one', set('/a/b', 'xxx'))];
    for (const [index, xid] of xids.entries()) script.reply('one', xid, 6 + index, {});
    expect(bad(judge(script, enforced))).toEqual([]);
  });

  test('has its usage in a node', () => {
    expect(limited().read(get(STATS), { data: 'count=2,bytes=3' }).kinds()).toEqual([]);
    expect(limited().read(get(STATS), { data: 'count=2,bytes=2' }).kinds()).toEqual([
      'state-that-never-was',
    ]);
  });
});

test('descendants are counted, and ephemeral nodes are listed by prefix', () => {
  const tree = () =>
    new Client()
      .create('/a')
      .create('/a/b')
      .create('/a/b/c', { flags: 1 })
      .create('/d', { flags: 1 });
  const counted = (count: number) =>
    tree().read({ op: 'getAllChildrenNumber', path: '/a' }, { count }).kinds();
  const listed = (...children: string[]) =>
    tree().read({ op: 'getEphemerals', path: '/a' }, { children }).kinds();
  expect([counted(2), listed('/a/b/c')]).toEqual([[], []]);
  expect([counted(1), listed(), listed('/a/b/c', '/d')].flat()).toEqual(
    Array(3).fill('state-that-never-was'),
  );
});

describe('a server deletes a node by itself', () => {
  const cluster = {
    nodes: 1,
    tickTimeMs: 500,
    syncLimit: 2,
    initLimit: 2,
    snapCount: 9,
    commitLogCount: 9,
    containerCheckMs: 1000,
  };
  /** The leader decides the create at 1 s, and the deletion at that time, if ever. */
  function kinds(node: object, deletedMs?: number): string[] {
    const event = (act: string, ms: number, zxid?: string) => {
      return { node: 1, incarnation: 1, act, args: { zxid }, time: ms * 1e6, wallMs: ms };
    };
    const events = [
      event('LeaderEstablished', 500),
      event('ProposalSent', 1000, '0x100000001'),
      ...(deletedMs === undefined ? [] : [event('ProposalSent', deletedMs, '0x100000002')]),
      ...Array.from({ length: 20 }, (_, index) => event('ClockTicked', 7000 + 500 * index)),
    ];
    const deletion = {
      zxid: E + 2,
      session: '0x0',
      xid: 0,
      op: 'deleteContainer',
      paths: ['/a'],
      isCertain: true,
    };
    const log = { isWhole: true, txns: deletedMs === undefined ? [] : [deletion] };
    const evidence = { plan: { cluster }, history: [], events: new Map([[1, events]]) };
    return new Client().create('/a', node).kinds({ ...modelOptions(evidence as never), log });
  }
  const TTL = { flags: 5, ttlMs: 1500 };

  test.each([
    [TTL, 2501, []],
    [TTL, 2500, ['node-deleted-early']],
    [TTL, undefined, ['node-stays']],
    [{ flags: 4 }, 6001, []],
    [{ flags: 4 }, 2501, ['node-deleted-early']],
    [{ flags: 0 }, 6001, ['node-deleted-early']],
    [{ flags: 0 }, undefined, []],
  ])('%j at %s ms', (node, deletedMs, found) => {
    expect(kinds(node, deletedMs)).toEqual(found);
  });

  test('at any time, if there is no log', () => {
    const missing = (node: object) =>
      new Client().create('/a', node).create('/b').read(get(), { error: 'NoNode' }).kinds();
    expect([missing(TTL), missing({ flags: 4 })]).toEqual([[], []]);
    expect(missing({})).toEqual(['state-that-never-was']);
  });
});

describe('a client', () => {
  const CHANGE = { event: 'nodeDataChanged', path: '/a' };
  const watching = (request: JournalRequest, reply?: JournalReply) =>
    new Client().create('/a').read(request, reply).add({ type: 'watching', watch: 7 });
  const awaited = (client: Client, fired = {}) =>
    client.add({ type: 'awaited', watch: 7, ...fired }).kinds();
  const restore = (lists: object) =>
    ({ op: 'setWatches', relativeZxid: E + 1, data: [], exist: [], child: [], ...lists }) as const;

  test('passes an event to the program that waits for it', () => {
    const changed = () => {
      const client = watching(get('/a', true), EMPTY);
      const xid = client.script.ask('one', set('/a', 'x'));
      client.script.hear('one', CHANGE.event, 2).reply('one', xid, 2, {});
      return client;
    };
    expect(awaited(changed(), CHANGE)).toEqual([]);
    expect(awaited(changed())).toEqual(['wrong-events']);
    expect(awaited(watching(get('/a', true), EMPTY), CHANGE)).toEqual(['wrong-events']);
  });

  test('sets a watch again in its own mode, and reports the gap', () => {
    const moved = (lists: object) =>
      watching({ op: 'addWatch', path: '/a', mode: 'recursive' }).reconnect().read(restore(lists));
    const gap = { event: 'eventsMissed', path: '/a' };
    expect(awaited(moved({ recursive: ['/a'] }), gap)).toEqual([]);
    expect(awaited(moved({ recursive: ['/a'] }))).toEqual(['wrong-events']);
    expect(awaited(moved({ persistent: ['/a'] }), gap)).toEqual(['watch-not-restored']);
  });
});

describe("the known bugs of Apache's servers are named", () => {
  function summary({ script }: Client, checker: string, system?: string): string {
    const evidence = { plan: { system }, sessions: script.records };
    return namingKnownAnswers(judge(script).get(checker) as never, evidence as never).summary;
  }

  test('exists without permission', () => {
    const read = (op: 'exists' | 'getChildren') =>
      new Client().create('/a', { perms: 16 }).read({ op, path: '/a', watch: false });
    expect(summary(read('exists'), 'zookeeper-reads', 'apache')).toContain('ZOOKEEPER-2590');
    expect(summary(read('exists'), 'zookeeper-reads')).toMatch(/forbids it \(1 ×/);
    expect(summary(read('getChildren'), 'zookeeper-reads', 'apache')).toMatch(/forbids it \(1 ×/);
  });

  test('a watch that another one has displaced', () => {
    const missed = (isMixed: boolean) =>
      new Client()
        .create('/a')
        .read({ op: 'addWatch', path: '/a', mode: 'recursive' })
        .read(get('/a', isMixed), EMPTY)
        .create('/a/b');
    expect(summary(missed(true), 'zookeeper-watches', 'mixed')).toContain('ZOOKEEPER-4466');
    expect(summary(missed(false), 'zookeeper-watches', 'mixed')).toMatch(/did not send(?!.*4466)/);
  });
});
