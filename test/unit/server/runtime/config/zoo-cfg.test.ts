import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parseProperties } from '../../../../../src/server/core/context/java-properties.ts';
import {
  type LoadedConfig,
  parseServerConfig,
} from '../../../../../src/server/runtime/config/zoo-cfg.ts';
import { StartupError } from '../../../../../src/server/runtime/startup-error.ts';

const servers = [
  'initLimit=10',
  'syncLimit=5',
  'server.1=a:2888:3888',
  'server.2=b:2888:3888:participant',
  'server.3=c:2888:3888;127.0.0.1:2183',
];

function load(lines: readonly string[], myid = '1', dynamic = '', login = ''): LoadedConfig {
  return parseServerConfig(lines.join('\n'), {
    file: 'zoo.cfg',
    readDynamicConfig: () => dynamic,
    readLoginConfig: () => login,
    readMyId: () => myid,
  });
}

function failure(lines: readonly string[], myid = '1', login = ''): StartupError {
  try {
    load(lines, myid, '', login);
  } catch (error) {
    if (error instanceof StartupError) return error;
    throw error;
  }
  throw new Error('the configuration was accepted');
}

function readCase(name: string): string[] {
  const text = readFileSync(
    new URL(`../../../../corpus/cases/${name}.cfg`, import.meta.url),
    'utf8',
  );
  return text.replace('DATALOG', '/zk/log').replace('DATA', '/zk/data').split('\n');
}

describe('Java properties', () => {
  test('separators, comments, continuation and escapes', () => {
    const text = [
      '# comment',
      '  ! comment',
      'a=1',
      'b : 2',
      'c   3',
      'long=one,\\',
      '     two',
      'path=C\\:\\\\zk',
      'tab=\\tx',
      'umlaut=\\u00e4',
      'key\\ with\\=signs=v = w',
      'empty',
      'even=\\\\',
    ].join('\r\n');
    expect(parseProperties(text).map(({ key, value }) => [key, value])).toEqual([
      ['a', '1'],
      ['b', '2'],
      ['c', '3'],
      ['long', 'one,two'],
      ['path', 'C:\\zk'],
      ['tab', '\tx'],
      ['umlaut', 'ä'],
      ['key with=signs', 'v = w'],
      ['empty', ''],
      ['even', '\\'],
    ]);
    expect(parseProperties(text)[4]).toMatchObject({ key: 'path', line: 8 });
    expect(parseProperties('\uFEFFa=1')).toEqual([{ key: 'a', value: '1', line: 1, lastLine: 1 }]);
  });
});

describe('zoo.cfg', () => {
  test('a standalone server with upstream defaults', () => {
    const { config, warnings } = load(['dataDir=/zk', 'clientPort=2181']);
    expect(config).toMatchObject({
      sid: 1,
      dataDir: resolve('/zk'),
      dataLogDir: resolve('/zk'),
      clientHost: '0.0.0.0',
      clientPort: 2181,
      tickTimeMs: 3000,
      minSessionTimeoutMs: 6000,
      maxSessionTimeoutMs: 60_000,
      maxClientConnections: 60,
      servers: [],
      snapCount: 100_000,
      preallocationSizeBytes: 64 * 1024 * 1024,
    });
    expect([...config.fourLetterWords]).toEqual(['srvr']);
    expect(warnings).toEqual([]);
  });

  test('every key that is used', () => {
    const { config } = load([
      ...servers,
      'dataDir=/zk/data',
      'dataLogDir=/zk/log',
      'clientPort=2182',
      'clientPortAddress=127.0.0.1',
      'tickTime=200',
      'minSessionTimeout=300',
      'maxSessionTimeout=9000',
      'maxClientCnxns=-1',
      'snapCount=500',
      'preAllocSize=64',
      'commitLogCount=20',
      'cnxTimeout=700',
      'jute.maxbuffer=4096',
      '4lw.commands.whitelist=ruok, mntr',
    ]);
    expect(config).toMatchObject({
      dataLogDir: resolve('/zk/log'),
      clientHost: '127.0.0.1',
      clientPort: 2182,
      tickTimeMs: 200,
      initLimit: 10,
      syncLimit: 5,
      minSessionTimeoutMs: 300,
      maxSessionTimeoutMs: 9000,
      maxClientConnections: -1,
      snapCount: 500,
      preallocationSizeBytes: 65_536,
      commitLogCount: 20,
      connectTimeoutMs: 700,
      maxFrameSizeBytes: 4096,
    });
    expect([...config.fourLetterWords]).toEqual(['ruok', 'mntr']);
    expect(config.servers.map(({ sid, host, role }) => [sid, host, role])).toEqual([
      [1, 'a', 'participant'],
      [2, 'b', 'participant'],
      [3, 'c', 'participant'],
    ]);
  });

  test('myid chooses the server, whose line may hold the client port', () => {
    const { config } = load([...servers, 'dataDir=/zk'], '3\n');
    expect(config).toMatchObject({ sid: 3, clientHost: '127.0.0.1', clientPort: 2183 });
  });

  test('server lines may stand in the dynamic file', () => {
    const lines = ['dataDir=/zk', 'clientPort=2181', 'initLimit=5', 'syncLimit=2'];
    const loadDynamic = (file: string, dynamic: readonly string[]) =>
      load([...lines, `dynamicConfigFile=${file}`], '2', dynamic.join('\n')).config;
    const members = servers.slice(2);
    expect(loadDynamic('zoo.cfg.dynamic', members)).toMatchObject({ membershipVersion: 0n });
    const changed = loadDynamic('zoo.cfg.dynamic.1000000a0', members);
    expect(changed.servers).toHaveLength(3);
    expect(changed.membershipVersion).toBe(0x1000000a0n);
    for (const other of ['version=100000000', 'tickTime=5']) {
      expect(() => loadDynamic('zoo.dynamic', [...members, other])).toThrow(
        'the configuration cannot be used (zoo.dynamic, line 4)',
      );
    }
    expect(failure([...servers, 'dataDir=/zk', 'dynamicConfigFile=x']).why).toContain('dynamic');
  });

  test('groups and weights stand where the server lines are', () => {
    const groups = ['group.1=1:3', 'group.2=2', 'weight.3=2'];
    const limits = ['dataDir=/zk', 'clientPort=2181', 'initLimit=5', 'syncLimit=2'];
    const expected = {
      groups: new Map([
        [1, [1, 3]],
        [2, [2]],
      ]),
      weights: new Map([
        [1, 1],
        [2, 1],
        [3, 2],
      ]),
    };
    const members = servers.slice(2);
    expect(load([...limits, ...members, ...groups]).config.groups).toEqual(expected);
    const dynamic = [...limits, 'dynamicConfigFile=zoo.cfg.dynamic'];
    const text = [...members, ...groups].join('\n');
    expect(load(dynamic, '2', text).config.groups).toEqual(expected);
    expect(failure([...dynamic, 'group.1=1']).why).toContain('group.1 stands in the static file');
  });

  test('one voter alone is standalone, unless that is disabled', () => {
    const lines = ['dataDir=/zk', 'clientPort=2181', 'server.1=a:2888:3888'];
    expect(load(lines).config.servers).toEqual([]);
    const strict = [...lines, 'standaloneEnabled=false', 'initLimit=5', 'syncLimit=2'];
    expect(load(strict).config.servers).toHaveLength(1);
    expect(failure(['dataDir=/zk', 'clientPort=1', 'standaloneEnabled=false']).why).toContain(
      'there is no server line',
    );
  });

  test('a single server line may hold the client port', () => {
    const { config, warnings } = load(readCase('zoo-official-image'));
    expect(config).toMatchObject({ servers: [], clientPort: 2181, clientHost: '0.0.0.0' });
    expect(warnings).toEqual([]);
  });

  test('what charts write for Kubernetes', () => {
    const kubernetes = load(readCase('zoo-kubernetes'), '2');
    expect(kubernetes.config).toMatchObject({ sid: 2, listensToPeersOnAllAddresses: true });
    expect(kubernetes.warnings).toEqual([]);

    const bitnami = load(readCase('zoo-bitnami'), '2');
    expect(bitnami.config).toMatchObject({ clientPort: 2181, listensToPeersOnAllAddresses: false });
    expect(bitnami.http).toMatchObject({
      admin: { host: '127.0.0.1', port: 8080, path: '/commands' },
      metrics: { host: '127.0.0.1', port: 9141, hasProcess: true },
    });
    expect(bitnami.warnings.map((warning) => warning.split(' ')[0])).toEqual([
      'authProvider.1',
      'requireClientAuthScheme',
    ]);

    const confluent = load(readCase('zoo-confluent'), '2').config;
    expect(confluent).toMatchObject({
      dataLogDir: resolve('/zk/log'),
      maxFrameSizeBytes: 0x9fffff,
    });

    const dynamic = 'server.1=a:2888:3888:participant;0.0.0.0:2181';
    const operator = load(readCase('zoo-operator'), '1', dynamic);
    expect(operator.config).toMatchObject({ clientPort: 2181, membershipVersion: 0x100000000n });
    expect(operator.config.reconfig).toEqual({ configFile: 'zoo.cfg', minVoters: 1 });

    const strimzi = load(readCase('zoo-strimzi'), '2');
    expect(strimzi.config).toMatchObject({ clientPort: 12181, secureClientPort: 2181 });
    expect(strimzi.tls).toMatchObject({ peers: { isDialed: true, verifiesHosts: true } });
    expect(strimzi.warnings).toEqual([expect.stringContaining('has the address 0.0.0.0')]);
  });

  test('spaces, Windows line ends, a byte order mark, and IPv6', () => {
    const lines = [
      '\uFEFFdataDir = /zk',
      ' initLimit : 5',
      'syncLimit 2 ',
      'clientPort=2181',
      'clientPortAddress=[::1]',
      'server.1=[2001:db8::1]:2888:3888:participant;[::1]:2181;',
      'server.2 = b:2888:3888;2181',
      'server.3=c:2888:3888:PARTICIPANT',
    ];
    const { config, warnings } = load([lines.join('\r\n')], ' 1 \r\nsecond line');
    expect(config).toMatchObject({ dataDir: resolve('/zk'), initLimit: 5, syncLimit: 2 });
    expect(config).toMatchObject({ clientHost: '::1', clientPort: 2181 });
    expect(config.servers[0]).toMatchObject({ host: '2001:db8::1', electionPort: 3888 });
    expect(warnings).toEqual([]);
  });

  test.each([
    [[], '127.0.0.1', '127.0.0.1'],
    [['clientPortAddress=[::1]'], '::1', '::1'],
    [['clientPortAddress=10.0.0.1', 'admin.serverAddress=0.0.0.0'], '0.0.0.0', '10.0.0.1'],
  ])('with %j the admin server listens on %s, and the metrics on %s', (lines, admin, metrics) => {
    const provider = 'org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider';
    const common = ['dataDir=/zk', 'clientPort=1', `metricsProvider.className=${provider}`];
    const { http } = load([...common, ...lines]);
    expect(http).toMatchObject({ admin: { host: admin }, metrics: { host: metrics } });
  });

  test('the last of equal keys wins, with a warning', () => {
    const { config, warnings } = load(['dataDir=/zk', 'clientPort=1', 'clientPort=2']);
    expect(config.clientPort).toBe(2);
    expect(warnings).toEqual(['clientPort is set twice; line 3 wins']);
  });

  test('each setting of Apache ZooKeeper is used or explained', () => {
    const list = new URL('../../../../fixtures/config/apache-settings.txt', import.meta.url);
    const keys = readFileSync(list, 'utf8')
      .split('\n')
      .filter((line) => /^[^#]/.test(line));
    expect(keys.length).toBeGreaterThan(200);
    const unexplained = keys.filter((key) => {
      try {
        const { warnings } = load(['dataDir=/zk', 'clientPort=2181', `${key}=1`]);
        return warnings.some((warning) => warning.includes('does not have such a setting'));
      } catch (error) {
        return !(error instanceof StartupError) || error.why.includes('is not a setting');
      }
    });
    expect(unexplained).toEqual([]);
    // With TLS and metrics the server reads more keys, which the others must not be mistaken for.
    const prometheus = readCase('zoo-bitnami').filter((line) => line.startsWith('metrics'));
    const misspelt = keys.filter((key) => {
      try {
        return !load([`${key}=1`, ...readCase('zoo-strimzi'), ...prometheus], '2');
      } catch (error) {
        return (error as StartupError).why.includes('is not a setting');
      }
    });
    expect(misspelt).toEqual([]);
    const foreign = ['color', 'serverId', 'peerPort', 'zookeeper.connect', 'dataDirSize'];
    expect(
      load(['dataDir=/zk', 'clientPort=1', ...foreign.map((key) => `${key}=1`)]).warnings,
    ).toEqual(foreign.map(() => expect.stringContaining('ZooKeeper does not have such a setting')));
    expect(() => load(['datadir=/zk', 'clientPort=2181'])).toThrow(
      expect.objectContaining({ why: 'dataDir is not set', whatToDo: 'write dataDir for datadir' }),
    );
  });

  test('limits for requests, which need request_throttle_max_requests to wait', () => {
    const lines = [
      'dataDir=/zk',
      'clientPort=1',
      'globalOutstandingLimit=900',
      'throttled_op_wait_time=50',
      'request_stale_latency_check=true',
      'largeRequestThreshold=5000',
    ];
    const alone = load(lines).config.throttling;
    const waiting = load([...servers, ...lines, 'request_throttle_max_requests=9']);
    expect(alone).toMatchObject({ outstandingLimit: 900, maxWaitMs: 0, dropsLateRequests: false });
    // Each server of an ensemble has its share.
    expect(waiting.config.throttling).toMatchObject({
      outstandingLimit: 450,
      maxWaitMs: 50,
      dropsLateRequests: true,
      largeRequestBytes: 5000,
      maxLargeRequestsBytes: 100 * 1024 * 1024,
    });
    expect(waiting.warnings).toEqual([]);
  });

  test('super users of SASL, and a leader without clients', () => {
    const lines = ['dataDir=/zk', 'clientPort=1', 'superUser=ann', 'superUser.2=bob'];
    const { config, warnings } = load([...lines, 'leaderServes=no']);
    expect([...config.saslSuperUsers]).toEqual(['ann', 'bob']);
    expect(config.servesAsLeader).toBe(false);
    expect(warnings).toEqual([]);
  });

  test('other hashes of passwords, with the names of Java', () => {
    const lines = ['dataDir=/zk', 'clientPort=1'];
    const key = 'DigestAuthenticationProvider.digestAlg';
    expect(load(lines).config.digestAlgorithm).toBe('SHA-1');
    expect(load([...lines, `${key}=SHA256`]).config.digestAlgorithm).toBe('SHA-256');
    expect(failure([...lines, `${key}=MD5`]).whatToDo).toBe('use SHA-1, SHA-256 or SHA-512');
  });

  test('users for SASL and the super user', () => {
    const lines = [
      'dataDir=/zk',
      'clientPort=1',
      'authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
      'java.security.auth.login.config=/zk/jaas.conf',
      'DigestAuthenticationProvider.superDigest=super:D/InIHSb7yEEbrWz8b9l71RjZJU=',
    ];
    const jaas = `
      Client { /* user_no="x" */ };
      Server { // the servers' own section
        org.apache.zookeeper.server.auth.DigestLoginModule required
        user_alice="a \\"b\\" ; }"
        user_bob=plain;
      };`;
    const { config, warnings } = load(lines, '1', '', jaas);
    expect([...config.saslUsers]).toEqual([
      ['alice', 'a "b" ; }'],
      ['bob', 'plain'],
    ]);
    expect(config.superDigest).toBe('super:D/InIHSb7yEEbrWz8b9l71RjZJU=');
    expect(warnings).toEqual([]);

    expect(load(lines).config.saslUsers.size).toBe(0);
    expect(load(lines).warnings).toHaveLength(1);
    const kerberos = 'Server { com.sun.security.auth.module.Krb5LoginModule required; };';
    expect(() => load(lines, '1', '', kerberos)).toThrow('line 4');
  });

  test.each([
    ['\u0000\uFFFD\u0001 garbage', 'more than sections'],
    ['Server org.apache.zookeeper.server.auth.DigestLoginModule { };', 'more than sections'],
    ['Server { org.apache.zookeeper.server.auth.DigestLoginModule required', 'has no end'],
    [
      'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_a="b; };',
      'in quotes has no end',
    ],
  ])('a damaged login configuration does not turn SASL off: %j', (login, problem) => {
    const lines = ['dataDir=/zk', 'clientPort=1', 'java.security.auth.login.config=/zk/jaas.conf'];
    expect(failure(lines, '1', login).why).toContain(problem);
  });

  test('a password is not printed', () => {
    const { warnings } = load(['dataDir=/zk', 'clientPort=1', 'ssl.keyStore.password=secret']);
    expect(warnings).toEqual([
      'ssl.keyStore.password (line 3) is ignored: no port for clients uses TLS',
    ]);
  });

  test('settings without effect and even ensembles are accepted with a warning', () => {
    const { warnings } = load([
      'dataDir=/zk',
      'clientPort=2181',
      'flushDelay=1',
      ...servers.slice(0, 4),
    ]);
    expect(warnings).toEqual([
      'flushDelay (line 3) is ignored: it tunes a part of Apache ZooKeeper that this server does not have',
      '2 voting servers tolerate 0 failures, no more than 1 would',
    ]);
  });

  test.each([
    [['clientPort=2181'], 'dataDir is not set'],
    [['dataDir=/zk'], 'clientPort is not set'],
    [['dataDir=/zk', 'clientPort=70000'], 'not a TCP port'],
    [['dataDir=/zk', 'clientPort=2181', 'tickTime=0'], 'tickTime=0'],
    [['dataDir=/zk', 'clientPort=2181', 'tickTime=2s'], 'tickTime=2s'],
    [
      ['dataDir=/zk', 'clientPort=1', 'minSessionTimeout=9', 'maxSessionTimeout=8'],
      'exceeds maxSessionTimeout',
    ],
    [['dataDir=/zk', 'clientPort=1', 'electionAlg=1'], 'electionAlg=1'],
    [
      ['dataDir=/zk', 'clientPort=1', ...servers.slice(2), 'group.1=1:2'],
      'server 3 is in no group',
    ],
    [
      [
        ...['dataDir=/zk', 'clientPort=1', ...servers.slice(2), 'group.1=1:2:3'],
        ...['weight.1=0', 'weight.2=0', 'weight.3=0'],
      ],
      'all participants together are not a quorum',
    ],
    [['dataDir=/zk', 'clientPort=1', ...servers.slice(1)], 'initLimit is not set'],
    [['dataDir=/zk', 'clientPort=1', ...servers.slice(0, 3), 'server.2=b'], 'server.2'],
    [
      ['dataDir=/zk', 'clientPort=1', 'server.1=a:1:2', 'server.2=b:1:2:observer'],
      'is an observer',
    ],
    [['dataDir=/zk', 'clientPort=1', 'server.2=b:1:2:observer'], 'every server is an observer'],
    [['dataDir=/zk', 'clientPort=1', 'server.1=a:1:2', 'server.01=b:1:2'], 'about server 1'],
    [['dataDir=/zk', 'clientPort=1', 'server.1=a:1:1'], 'are both 1'],
    [['dataDir=/zk', 'clientPort=1', 'server.1=a:1:2|b:1:2'], 'several addresses'],
    [['dataDir=/zk', 'clientPort=1', 'server.1=a:1:2;2'], 'disagree'],
    [['dataDir=/zk', 'clientPort=1', 'peerType=witness'], 'peerType'],
    [['dataDir=/zk', 'clientPort=1', 'quorum.auth.learnerRequireSasl=true'], 'needs enableSasl'],
    [['dataDir=/zk', 'clientPort=1', 'enforce.auth.enabled=true'], 'a scheme that is not named'],
    [['dataDir=/zk', 'clientPort=1', 'sessionRequireClientSASLAuth=true'], 'by sasl, and cannot'],
    [['dataDir=/zk', 'clientPort=1', 'oraclePath=/x'], 'majority'],
    ...[
      ['clientPortAdress=127.0.0.1', 'it is called clientPortAddress'],
      ['clientPortAddr=127.0.0.1', 'it is called clientPortAddress'],
      ['maxclientcnxns=1', 'it is called maxClientCnxns'],
      ['admin.serverAdress=127.0.0.1', 'it is called admin.serverAddress'],
      ['sslQuourm=true', 'it is called sslQuorum'],
      ['zookeeper.enforce.auth.enabled=true', 'it is called enforce.auth.enabled'],
      ['sever.2=b:1:2', 'it is called server'],
      ['enforceQuota=yes', 'neither true nor false'],
      ['admin.enableServer=flase', 'neither true nor false'],
      ['leaderServes=false', 'neither yes nor no'],
      ['skipACL=true', 'neither yes nor no'],
    ].map(([line = '', why = '']): [string[], string] => [
      ['dataDir=/zk', 'clientPort=1', line],
      why,
    ]),
  ])('%j is refused', (lines, why) => {
    const error = failure(lines);
    expect(error.why).toContain(why);
    expect(error.exitCode).toBe(2);
    expect(error.whatToDo).not.toBe('');
  });

  test('a foreign or broken myid is refused', () => {
    const lines = ['dataDir=/zk', 'clientPort=2181', ...servers];
    expect(failure(lines, '9').why).toContain('no server.9 line (known: 1, 2, 3)');
    expect(failure(lines, 'one').why).toContain('not a number');
  });
});

test.each([
  ['100', 102_400, 102_400],
  ['0', Infinity, Infinity],
  ['-1', Infinity, Infinity],
  ['4G', 4 * 2 ** 30, Infinity],
])('a size limit of %s kilobytes', (text, snapSizeLimitBytes, logSizeLimitBytes) => {
  const limits = [`snapSizeLimitInKb=${text}`, `txnLogSizeLimitInKb=${text}`];
  const { config, warnings } = load(['dataDir=/data', 'clientPort=2181', ...limits]);
  expect(config).toMatchObject({ snapSizeLimitBytes, logSizeLimitBytes });
  expect(warnings.filter((line) => line.includes('LimitInKb'))).toHaveLength(text === '4G' ? 2 : 0);
});
