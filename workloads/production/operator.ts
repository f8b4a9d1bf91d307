/**
 * An operator's visit to a real server. A client of the secure port writes a node, and the admin server, the metrics and a
 * downloaded snapshot must show that session and its node.
 */
import { createHash } from 'node:crypto';
import { type IncomingMessage, request } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { connect } from 'node:tls';
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import { ZooKeeper } from '../../src/client/index.ts';
import type { ClusterSpec } from '../../src/harness/plan/plan.ts';
import type { RealHost } from '../../src/harness/world/real/real-server.ts';
import { SUPER_PASSWORD } from '../../src/systems/zookeeper/cluster.ts';
import { readServerDisk } from '../../src/systems/zookeeper/disk-evidence.ts';
import {
  type Credentials,
  credentialsOf,
} from '../../src/systems/zookeeper/production/certificates.ts';
import { ROOT } from '../protocol/fixtures.ts';
import { Disturbed, expectEqual, WrongAnswer } from '../protocol/visit.ts';

const PATIENCE_MS = 5000;
const SUPER = `digest super:${SUPER_PASSWORD}`;

interface Reply {
  readonly status: number | undefined;
  readonly headers: IncomingMessage['headers'];
  readonly body: Buffer;
}

type Ask = (
  port: string,
  path: string,
  authorization?: string,
  upload?: Uint8Array,
) => Promise<Reply>;

/** The facts that the reports of the server must agree with. */
interface Known {
  readonly cluster: ClusterSpec;
  readonly server: number;
  readonly session: bigint;
  readonly path: string;
  readonly data: Uint8Array;
}

const hashOf = (bytes?: Uint8Array | null): string =>
  createHash('sha1')
    .update(bytes ?? '')
    .digest('hex');

/** Throws WrongAnswer. Any other error may come from a busy machine. */
export async function visitAsOperator(
  { host, ports = {}, server = 0 }: RealHost,
  cluster: ClusterSpec,
  data: Uint8Array,
): Promise<void> {
  const ask: Ask = (port, path, authorization, upload) =>
    new Promise((resolve, reject) => {
      const method = upload === undefined ? 'GET' : 'POST';
      const headers = authorization === undefined ? {} : { authorization };
      const signal = AbortSignal.timeout(PATIENCE_MS);
      request({ host, port: ports[port], path, method, headers, signal, agent: false }, (reply) => {
        const head = { status: reply.statusCode, headers: reply.headers };
        buffer(reply).then((body) => resolve({ ...head, body }), reject);
      })
        .on('error', reject)
        .end(upload);
    });
  const tls = credentialsOf(cluster.productionSeed ?? 0, 'operator', [host]);
  await requireCertificate(host, ports.secure ?? 0, tls);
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
    const known = { cluster, server, session, path, data };
    await compareSnapshot(ask, known);
    await compareReports(ask, known);
  } finally {
    await client.close();
  }
}

async function requireCertificate(host: string, port: number, tls: Credentials): Promise<void> {
  const ask = async (credentials: Partial<Credentials>): Promise<string> => {
    const socket = connect({ host, port, ...credentials, timeout: PATIENCE_MS });
    socket.on('timeout', () => socket.destroy()).write('ruok');
    return `${await buffer(socket).catch(() => '')}`;
  };
  const what = 'the answer to ruok from a client';
  expectEqual(`${what} with a certificate`, await ask(tls), 'imok', Disturbed);
  expectEqual(`${what} without a certificate`, await ask({ ca: tls.ca }), '');
}

async function compareSnapshot(ask: Ask, { cluster, path, data }: Known): Promise<void> {
  const url = '/commands/snapshot';
  expectEqual('the status of snapshot without a user', (await ask('admin', url)).status, 401);
  const { status, headers, body } = await ask('admin', url, SUPER);
  expectEqual('the status of snapshot', status, 200, status === 503 ? Disturbed : WrongAnswer);
  const zxid = BigInt(`${headers.last_zxid}`).toString(16);
  // Another thread unpacks the megabytes, because this one drives the clients.
  const bytes = cluster.nodes > 1 ? await promisify(gunzip)(body) : body;
  const saved = readServerDisk(new Map([[`version-2/snapshot.${zxid}`, bytes]])).tree.get(path);
  expectEqual(`the hash of ${path} in a snapshot`, hashOf(saved?.data), hashOf(data));
  const last = JSON.parse(`${(await ask('admin', '/commands/last_snapshot')).body}`) as {
    zxid: string;
  };
  if (!(Number.parseInt(last.zxid, 16) >= Number.parseInt(zxid, 16)))
    throw new WrongAnswer(`last_snapshot reported ${last.zxid} after the snapshot ${zxid}`);
  const half = await ask('admin', '/commands/restore', SUPER, body.subarray(0, body.length / 2));
  const Failure = half.status === 503 ? Disturbed : WrongAnswer;
  expectEqual('the status of restore with half a snapshot', half.status, 400, Failure);
}

/** A session of another client may end meanwhile, so an answer that differs counts only if it stays so. */
async function compareReports(ask: Ask, { cluster, server, session, path }: Known): Promise<void> {
  const isAlone = cluster.nodes === 1;
  const patterns: Readonly<Record<string, string>> = {
    configuration: `"data_log_dir":"[^"]*log.+version-2","tick_time":${cluster.tickTimeMs},.*"server_id":${isAlone ? 0 : server},`,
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
    const text = `${(await ask(port, url)).body}`.replace(/\s/g, '');
    if (new RegExp(pattern).test(text)) return text;
    throw new Disturbed(`the answer to ${url} did not match ${pattern}: ${text.slice(0, 500)}`);
  };
  const gauges = 'gaugewatch_count1#.*gaugeprocess_open_fds[1-9]';
  await expectMatch('metrics', '/metrics', gauges);
  const list = await expectMatch('admin', '/commands', Object.keys(patterns).join('</a>.*'));
  for (const [, name = ''] of list.matchAll(/>(\w+)<\/a>/g)) {
    if (name === 'snapshot' || name === 'restore') continue;
    await expectMatch('admin', `/commands/${name}`, patterns[name] ?? '"error":null');
  }
}
