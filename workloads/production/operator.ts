/**
 * An operator's visit to a real server. A client of the secure port writes a node, and the admin server, the metrics and a
 * downloaded snapshot must show that session and its node. The visit also collects the settings that the server shows.
 */
import { createHash } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { connect } from 'node:tls';
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import { ZooKeeper } from '../../src/client/client.ts';
import type { ClusterSpec } from '../../src/harness/plan/plan.ts';
import type { RealHost } from '../../src/harness/world/real/real-server.ts';
import { readServerDisk } from '../../src/systems/zookeeper/facts/disk-evidence.ts';
import { settingsIn } from '../../src/systems/zookeeper/facts/given-configuration.ts';
import { type Credentials, credentialsOf } from '../../src/systems/zookeeper/nodes/certificates.ts';
import { COMMANDS } from '../../src/systems/zookeeper/nodes/production-setup.ts';
import { ROOT } from '../protocol/fixtures.ts';
import { Disturbed, expectEqual, WrongAnswer } from '../protocol/visit.ts';
import { type Ask, askerOf, orderSnapshot, PATIENCE_MS, SUPER } from './admin.ts';
import type { Shown } from './checks/answers.ts';
import { callAsStrangers } from './strangers.ts';

const GZIP_FIRST_BYTE = 0x1f;

/** The facts that the reports of the server must agree with. */
interface Known {
  readonly cluster: ClusterSpec;
  readonly target: RealHost;
  readonly tls: Credentials;
  readonly server: number;
  readonly session: bigint;
  readonly path: string;
  readonly data: Uint8Array;
}

interface SecureAnswer extends Pick<Shown, 'protocol' | 'cipher'> {
  readonly text: string;
}

const hashOf = (bytes?: Uint8Array | null): string =>
  createHash('sha1')
    .update(bytes ?? '')
    .digest('hex');

/** Throws WrongAnswer. Any other error may come from a busy machine. */
export async function visitAsOperator(
  target: RealHost,
  cluster: ClusterSpec,
  data: Uint8Array,
): Promise<Shown> {
  const { productionSeed: seed = 0 } = cluster;
  const { host, ports = {}, server = 0 } = target;
  const ask = askerOf(target);
  const tls = credentialsOf(seed, 'operator', [host]);
  const { text: conf, ...agreed } = await askWords(target, tls);
  const [memberHost] = settingsIn(conf.split('\n')).get(`server.${server}`)?.split(':') ?? [];
  if (memberHost !== undefined)
    await callAsStrangers({ host, port: ports.election ?? 0, memberHost }, seed);
  const options = { tls, connectTimeoutMs: PATIENCE_MS };
  const client = await ZooKeeper.connect(`${host}:${ports.secure}`, options);
  try {
    const session = client.session.sessionId;
    const path = `${ROOT}/operator${session}`;
    await client.create(path, data, { mode: 'ephemeral' });
    const read = await client.getData(path, { watch: () => {} });
    expectEqual('the hash of a value that was read by TLS', hashOf(read.data), hashOf(data));
    const users = (await client.whoAmI()).filter(({ authScheme }) => authScheme === 'x509');
    expectEqual('the owner of the certificate', users[0]?.user, 'CN=operator');
    const known = { cluster, target, tls, server, session, path, data };
    await compareSnapshot(ask, known);
    await compareReports(ask, known);
    const admin = JSON.parse(
      `${(await ask('admin', `${COMMANDS}/configuration`)).body}`,
    ) as Shown['admin'];
    if (admin.error !== null)
      throw new Disturbed(`the command configuration failed: ${admin.error}`);
    return { server, conf, admin, ...agreed };
  } finally {
    await client.close();
  }
}

/** Asks a four-letter word at the secure port. The answer is empty if the server refuses the connection. */
async function askWord(
  { host, ports }: RealHost,
  word: string,
  credentials: Partial<Credentials>,
): Promise<SecureAnswer> {
  const socket = connect({ host, port: ports?.secure ?? 0, ...credentials, timeout: PATIENCE_MS });
  const agreed = { protocol: '', cipher: '' };
  socket.once('secureConnect', () => {
    agreed.protocol = socket.getProtocol() ?? '';
    agreed.cipher = socket.getCipher().standardName;
  });
  socket.on('timeout', () => socket.destroy()).write(word);
  const text = `${await buffer(socket).catch(() => '')}`;
  return { text, ...agreed };
}

/** Returns the answer to `conf`. */
async function askWords(target: RealHost, tls: Credentials): Promise<SecureAnswer> {
  const conf = await askWord(target, 'conf', tls);
  if (!conf.text.includes('serverId='))
    throw new Disturbed(`the answer to conf from a client with a certificate was "${conf.text}"`);
  const anonymous = await askWord(target, 'ruok', { ca: tls.ca });
  expectEqual('the answer to ruok from a client without a certificate', anonymous.text, '');
  const { text } = await askWord(target, 'envi', tls);
  const refusal = 'envi is not executed because it is not in the whitelist.\n';
  expectEqual(
    'the answer to a word outside the whitelist',
    text.slice(0, 100),
    refusal,
    text === '' ? Disturbed : WrongAnswer,
  );
  return conf;
}

async function compareSnapshot(
  ask: Ask,
  { cluster, target, tls, path, data }: Known,
): Promise<void> {
  const url = `${COMMANDS}/snapshot`;
  expectEqual('the status of snapshot without a user', (await ask('admin', url)).status, 401);
  expectEqual(
    'the status of snapshot for x509 without TLS',
    (await ask('admin', url, 'x509')).status,
    401,
  );
  // The admin server of an ensemble also takes HTTPS, and the operator's certificate is that of the super user.
  const { zxid, body } = await (cluster.nodes > 1
    ? orderSnapshot(askerOf(target, tls), 'x509')
    : orderSnapshot(ask, SUPER));
  // Another thread unpacks the megabytes, because this one drives the clients.
  const bytes = body[0] === GZIP_FIRST_BYTE ? await promisify(gunzip)(body) : body;
  const saved = readServerDisk(new Map([[`version-2/snapshot.${zxid}`, bytes]])).tree.get(path);
  expectEqual(`the hash of ${path} in a snapshot`, hashOf(saved?.data), hashOf(data));
  const last = JSON.parse(`${(await ask('admin', `${COMMANDS}/last_snapshot`)).body}`) as {
    zxid: string;
  };
  if (!(Number.parseInt(last.zxid, 16) >= Number.parseInt(zxid, 16)))
    throw new WrongAnswer(`last_snapshot reported ${last.zxid} after the snapshot ${zxid}`);
  const half = await ask('admin', `${COMMANDS}/restore`, SUPER, body.subarray(0, body.length / 2));
  const Failure = half.status === 503 ? Disturbed : WrongAnswer;
  expectEqual('the status of restore with half a snapshot', half.status, 400, Failure);
}

/** A session of another client may end meanwhile, so an answer that differs counts only if it stays so. */
async function compareReports(ask: Ask, { cluster, server, session, path }: Known): Promise<void> {
  const isAlone = cluster.nodes === 1;
  const patterns: Readonly<Record<string, string>> = {
    connections: `"secure_connections":\\[.*"session_id":${session},`,
    dirs: '"datadir_size":[1-9]\\d{4,},"logdir_size":[1-9]\\d{4,},',
    dump: `"${session}":\\["${path}"\\]`,
    environment: '"node.version":"v\\d',
    is_read_only: '"read_only":false',
    leader: isAlone
      ? 'notinitialized'
      : `"is_leader":(true,"leader_id":${server}|false,"leader_id":(?!${server})\\d),`,
    monitor: '"watch_count":1,"ephemerals_count":[1-9]',
    stats: '"last_processed_zxid":[1-9].*"node_count":[1-9].*"secure_connections":\\[\\{',
    voting_view: isAlone
      ? '"current_config":\\{\\}'
      : `("learner_type":"participant".*){${cluster.nodes}}`,
    watch_summary: '"num_connections":1,"num_paths":1,"num_total_watches":1,',
    watches: `"${session}":\\["${path}"\\]`,
    watches_by_path: `"${path}":\\[${session}\\]`,
    zabstate: isAlone
      ? '"voting":false'
      : `"myid":${server},.*"voting":true,.*"zabstate":"broadcast"`,
  };
  const expectMatch = async (port: string, url: string, pattern: string): Promise<string> => {
    const text = `${(await ask(port, url, SUPER)).body}`.replace(/\s/g, '');
    if (new RegExp(pattern).test(text)) return text;
    throw new Disturbed(`the answer to ${url} did not match ${pattern}: ${text.slice(0, 500)}`);
  };
  const gauges = 'gaugewatch_count1#.*gaugeprocess_open_fds[1-9]';
  await expectMatch('metrics', '/metrics', gauges);
  const list = await expectMatch('admin', COMMANDS, Object.keys(patterns).join('</a>.*'));
  for (const [, name = ''] of list.matchAll(/>(\w+)<\/a>/g)) {
    if (name === 'snapshot' || name === 'restore') continue;
    await expectMatch('admin', `${COMMANDS}/${name}`, patterns[name] ?? '"error":null');
  }
}
