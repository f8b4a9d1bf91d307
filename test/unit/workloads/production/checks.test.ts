/** The checks of real servers that are set up as in production, on evidence that is written here. */
import { describe, expect, test } from 'vitest';
import { readSetups } from '../../../../src/systems/zookeeper/facts/given-configuration.ts';
import {
  GIVEN_FILE,
  IGNORED_HEADING,
} from '../../../../src/systems/zookeeper/nodes/stored-files.ts';
import { productionSettings } from '../../../../workloads/production/checks/configuration.ts';
import { fileGoals, productionFiles } from '../../../../workloads/production/checks/files.ts';
import { peerGoals, productionPeers } from '../../../../workloads/production/checks/peers.ts';

const GZIP = Uint8Array.of(0x1f, 0x8b);
const common = ['dataDir=data', 'dataLogDir=data/log', 'preAllocSize=1'];

function setupsOf(lines, files = {}, node = 1) {
  const given = new TextEncoder().encode([...common, ...lines, ''].join('\n'));
  return readSetups(new Map([[node, new Map([[GIVEN_FILE, given], ...Object.entries(files)])]]));
}

const problems = (checker, evidence) =>
  checker.check(evidence).flatMap(({ anomalies }) => anomalies.map(({ message }) => message));
const counts = (goals) => goals.map(({ count }) => count);
const visit = (shown = {}) => ({
  type: 'ok',
  f: 'final-operator',
  value: { shown: { server: 1, ...shown } },
});

test('a run of an earlier version has no copy of zoo.cfg, and owes nothing', () => {
  const setups = readSetups(new Map([[1, new Map([['version-2/log.1', GZIP]])]]));
  const history = [{ type: 'ok', f: 'final-operator', value: { visit: 'operator' } }];
  const evidence = { setups, history, reports: [], plan: { clients: [], faults: [] } };
  for (const checker of [productionFiles, productionPeers, productionSettings])
    expect(checker.check(evidence)).toEqual([]);
  expect([...fileGoals(evidence), ...peerGoals(evidence)]).toEqual([]);
});

describe('files', () => {
  test.each([
    ['version-2/snapshot.5.gz', GZIP, []],
    ['log/version-2/log.1', new Uint8Array(9), []],
    ['log/aside.replaced/log.1', new Uint8Array(9), []],
    ['version-2/log.1', new Uint8Array(9), ['although dataLogDir=data/log']],
    ['log/version-2/snapshot.5.gz', GZIP, ['although dataDir=data']],
    ['version-2/snapshot.5', new Uint8Array(9), ['did not compress']],
    ['version-2/snapshot.6.gz', new Uint8Array(9), ['did not compress']],
  ])('of a server that compresses: %s', (path, bytes, due) => {
    const setups = setupsOf(['snapshot.compression.method=gz'], { [path]: bytes });
    expect(problems(productionFiles, { setups, history: [] })).toEqual(
      due.map((text) => expect.stringContaining(text)),
    );
  });

  /** The operator has ordered the snapshots 1 to 5, and the last start has recovered 7. */
  function purged(snapshots, logs, messages) {
    const files = [
      ...snapshots.map((zxid) => `version-2/snapshot.${zxid}`),
      ...logs.map((zxid) => `log/version-2/log.${zxid}`),
    ];
    const ordered = [1, 2, 3, 4, 5].map((zxid) => ({
      type: 'ok',
      f: 'snapshot',
      value: { snapshot: `0x${zxid}` },
    }));
    return {
      setups: setupsOf(
        ['autopurge.purgeInterval=1', 'autopurge.snapRetainCount=4'],
        Object.fromEntries(files.map((path) => [path, new Uint8Array(1024)])),
      ),
      history: [...ordered, visit()],
      reports: messages.map((message) => ({ node: 1, message, fields: { zxid: '0x7' } })),
      plan: { clients: [{ ops: [{ f: 'snapshot' }] }], faults: [{ kind: 'kill' }] },
    };
  }
  const finished = ['recovered', 'purged'];

  test.each([
    [[2, 3, 4, 5, 8, 9], [2, 3], finished, []],
    [[2, 3, 4, 5, 6], [1, 2, 3], ['purged', 'recovered'], []],
    [[3, 4, 5, 8, 9], [3], finished, ['kept only 3 snapshots']],
    [[2, 3, 4, 5, 6], [2], finished, ['kept 5 snapshots']],
    [[1, 2, 3, 4, 5], [1], ['recovered'], ['kept 5 snapshots']],
    [[2, 3, 4, 5], [1, 2, 3], finished, ['kept 1 logs']],
    [[2, 3, 4, 5], [4], finished, ['removed a log']],
  ])('snapshots %j and logs %j after %j', (snapshots, logs, messages, due) => {
    expect(problems(productionFiles, purged(snapshots, logs, messages))).toEqual(
      due.map((text) => expect.stringContaining(text)),
    );
  });

  test('a purge is owed only if the server restarts, and its own report does not count', () => {
    const unpurged = purged([1, 2, 3, 4, 5], [1], finished);
    expect(counts(fileGoals(unpurged))).toEqual([1, 0]);
    expect(counts(fileGoals(purged([2, 3, 4, 5], [2], finished)))).toEqual([1, 1]);
    const plan = { ...unpurged.plan, faults: [{ kind: 'pause' }] };
    expect(counts(fileGoals({ ...unpurged, plan }))).toEqual([1]);
  });
});

describe('calls between servers', () => {
  const lines = [
    'sslQuorum=true',
    'ssl.quorum.enabledProtocols=TLSv1.3',
    'quorum.auth.learnerRequireSasl=true',
  ];
  const ends = { from: 'a:1', to: 'b:2' };
  const called = (seen) => ({
    setups: setupsOf(lines, {}, 2),
    reports: [
      { node: 2, message: 'connected to a server', fields: ends },
      {
        node: 3,
        message: 'the quorum port accepted a server',
        fields: { ...ends, tls: 'TLSv1.3', certificate: 'CN=server 2', user: 'peer', ...seen },
      },
    ],
  });

  test('a protected call reaches only its own goal', () => {
    expect(problems(productionPeers, called({}))).toEqual([]);
    expect(counts(peerGoals(called({})))).toEqual([0, 1, 0]);
  });

  test.each(['tls', 'certificate', 'user'])('a call without %s is a violation', (name) => {
    expect(problems(productionPeers, called({ [name]: 'none' }))).toEqual([
      expect.stringContaining(
        `server 2 connected to the quorum port of server 3 with ${name}=none`,
      ),
    ]);
  });

  test('a call that the other server has not logged proves nothing', () => {
    const evidence = called({ from: 'a:9' });
    expect([productionPeers.check(evidence), counts(peerGoals(evidence))]).toEqual([[], [0, 0, 0]]);
  });
});

describe('settings', () => {
  const given = [
    'tickTime=200',
    'server.1=h:2:3:participant;h:4',
    'weight.1=2',
    'ssl.enabledProtocols=TLSv1.2',
  ];
  const conf = [
    ...[
      'clientPort=4',
      'dataDir=/a/data/version-2',
      'dataDirSize=9',
      'dataLogDir=/a/data/log/version-2',
    ],
    ...['tickTime=200', 'serverId=1', 'electionPort=3', 'membership: ', given[1], given[2]],
  ].join('\n');
  const admin = {
    client_port: 4,
    data_dir: '/a/data/version-2',
    data_log_dir: '/a/data/log/version-2',
    tick_time: 200,
    server_id: 1,
  };
  const warning = 'ticktime (line 9) is ignored: the setting is called tickTime';
  const judged = (shown, messages = [warning]) =>
    problems(productionSettings, {
      setups: setupsOf([...given, IGNORED_HEADING, 'ticktime=1']),
      history: [visit({ conf, admin, protocol: 'TLSv1.2', ...shown })],
      reports: messages.map((message) => ({ node: 1, message, fields: {} })),
    });

  test('a server that shows what it was given passes', () => {
    expect(judged({})).toEqual([]);
  });

  test.each([
    [{ conf: conf.replace('=200', '=1') }, 'tickTime in conf was 1, and its zoo.cfg demands 200'],
    [{ conf: conf.replace('/log', '') }, 'dataLogDir in conf was /a/data/version-2'],
    [{ conf: conf.replace('Port=3', 'Port=2') }, 'electionPort in conf was 2'],
    [{ conf: conf.replace('weight.1=2', '') }, 'weight.1 in conf was missing'],
    [{ conf: `${conf}\ngroup.1=1` }, 'group.1 in conf was 1'],
    [{ admin: { ...admin, server_id: 0 } }, 'serverId in the admin server was 0'],
    [{ protocol: 'TLSv1.3' }, 'ssl.enabledProtocols in a handshake was TLSv1.3'],
  ])('difference %#', (shown, due) => {
    expect(judged(shown)).toEqual([expect.stringContaining(due)]);
  });

  test('a server must warn about the lines that it cannot use, and about no others', () => {
    expect(judged({}, [])).toEqual([expect.stringContaining('with a warning was []')]);
    expect(judged({}, [warning, 'tickTime (line 4) is ignored'])).toEqual([
      expect.stringContaining('[tickTime (line 4), ticktime (line 9)]'),
    ]);
  });
});
