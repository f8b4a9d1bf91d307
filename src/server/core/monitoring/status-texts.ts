/**
 * The texts of the four-letter words, made from the status of a server. Names, order and spelling are
 * upstream's, because scripts and dashboards parse them.
 */

import { OpCode } from '../../../wire/client.ts';
import { formatHex } from '../../../wire/zxid.ts';
import type { ServerConfig } from '../context/config.ts';
import { QuorumVerifier } from '../quorum/quorum-verifier.ts';
import { monitorPairs } from './monitor-values.ts';
import type {
  ConnectionStatus,
  Deadline,
  ServerStatus,
  SessionStatus,
  StatusLists,
} from './server-status.ts';

/** The word `srvr`. `clients` stands between the version and the figures. */
export function summary(status: ServerStatus, clients = ''): string {
  const { proposalSizes } = status;
  const lines = [
    `Latency min/avg/max: ${latencies(status)}`,
    `Received: ${status.received}`,
    `Sent: ${status.sent}`,
    `Connections: ${status.connectionCount}`,
    `Outstanding: ${status.outstanding}`,
    `Zxid: ${formatHex(status.lastProcessedZxid)}`,
    `Mode: ${status.mode}`,
    `Node count: ${status.nodeCount}`,
  ];
  if (status.mode === 'leader' && proposalSizes !== undefined) {
    const { last, min, max } = proposalSizes;
    lines.push(`Proposal sizes last/min/max: ${last}/${min}/${max}`);
  }
  const note =
    status.mode === 'read-only' ? 'READ-ONLY mode; serving only read-only clients\n' : '';
  return `Zookeeper version: ${status.config.version}\n${note}${clients}${lines.join('\n')}\n`;
}

function latencies({ minLatencyMs, averageLatencyMs, maxLatencyMs }: ServerStatus): string {
  return `${minLatencyMs}/${decimal(averageLatencyMs)}/${maxLatencyMs}`;
}

/** At least one and at most four decimals, as Java prints a rounded double. */
function decimal(value: number): string {
  const text = value.toFixed(4).replace(/0+$/, '');
  return text.endsWith('.') ? `${text}0` : text;
}

export function statistics(status: ServerStatus): string {
  const lines = status.lists.connections().map((connection) => `${briefLine(connection)})\n`);
  return summary(status, `Clients:\n${lines.join('')}\n`);
}

export function connections({ lists }: ServerStatus): string {
  const lines = lists.connections().map((connection) => {
    const { session } = connection;
    return `${briefLine(connection)}${session === undefined ? '' : sessionPart(session)})\n`;
  });
  return `${lines.join('')}\n`;
}

/** Without the closing bracket. `[1]`: the server reads from this connection. */
function briefLine({ remote, isReading, queued, received, sent }: ConnectionStatus): string {
  return ` /${remote}[${isReading ? 1 : 0}](queued=${queued},recved=${received},sent=${sent}`;
}

function sessionPart(session: SessionStatus): string {
  const fields = [
    `sid=${formatHex(session.sessionId)}`,
    `lop=${operationName(session.lastOperation)}`,
    `est=${session.establishedMs}`,
    `to=${session.timeoutMs}`,
    ...(session.lastCxid < 0 ? [] : [`lcxid=${formatHex(BigInt(session.lastCxid))}`]),
    `lzxid=${formatHex(session.lastZxid)}`,
    `lresp=${session.lastResponseMs}`,
    `llat=${session.lastLatencyMs}`,
    `minlat=${session.minLatencyMs}`,
    `avglat=${Math.trunc(session.averageLatencyMs)}`,
    `maxlat=${session.maxLatencyMs}`,
  ];
  return `,${fields.join(',')}`;
}

/** Upstream's abbreviation of an operation (FinalRequestProcessor). */
export function operationName(type: number): string {
  return operationNames.get(type) ?? 'NA';
}

const operationNames: ReadonlyMap<number, string> = new Map([
  [OpCode.createSession, 'SESS'],
  [OpCode.closeSession, 'CLOS'],
  [OpCode.create, 'CREA'],
  [OpCode.create2, 'CREA'],
  [OpCode.createContainer, 'CREA'],
  [OpCode.createTTL, 'CREA'],
  [OpCode.delete, 'DELE'],
  [OpCode.exists, 'EXIS'],
  [OpCode.getData, 'GETD'],
  [OpCode.setData, 'SETD'],
  [OpCode.getACL, 'GETA'],
  [OpCode.setACL, 'SETA'],
  [OpCode.getChildren, 'GETC'],
  [OpCode.getChildren2, 'GETC'],
  [OpCode.sync, 'SYNC'],
  [OpCode.ping, 'PING'],
  [OpCode.multi, 'MULT'],
  [OpCode.multiRead, 'MLTR'],
  [OpCode.reconfig, 'RECO'],
  [OpCode.setWatches, 'SETW'],
  [OpCode.setWatches2, 'STW2'],
  [OpCode.addWatch, 'ADDW'],
  [OpCode.checkWatches, 'CHKW'],
  [OpCode.removeWatches, 'REMW'],
  [OpCode.getAllChildrenNumber, 'GETACN'],
  [OpCode.getEphemerals, 'GETE'],
  [OpCode.whoAmI, 'HOMI'],
]);

export function monitor(status: ServerStatus): string {
  const lines = [`version\t${status.config.version}`, `server_state\t${status.mode}`];
  if (!hasNoPeers(status)) lines.push(`peer_state\t${status.peerState}`);
  for (const [name, value] of monitorPairs(status)) {
    lines.push(`${name}\t${name.startsWith('avg_') ? decimal(value) : value}`);
  }
  return lines.map((line) => `zk_${line}\n`).join('');
}

/** Whether the server takes part in no ensemble at the moment. */
export function hasNoPeers({ mode }: ServerStatus): boolean {
  return mode === 'standalone' || mode === 'read-only';
}

function dataDirectories({ dataDir, dataLogDir }: ServerConfig) {
  return { snapshots: `${dataDir}/version-2`, logs: `${dataLogDir}/version-2` };
}

export function configuration({ config, host }: ServerStatus): string {
  const own = config.servers.find(({ sid }) => sid === config.sid);
  const { snapshots, logs } = dataDirectories(config);
  const lines = [
    `clientPort=${config.clientPort}`,
    `secureClientPort=${config.secureClientPort ?? -1}`,
    `dataDir=${snapshots}`,
    `dataDirSize=${host.directorySizeBytes(snapshots)}`,
    `dataLogDir=${logs}`,
    `dataLogSize=${host.directorySizeBytes(logs)}`,
    `tickTime=${config.tickTimeMs}`,
    `maxClientCnxns=${config.maxClientConnections}`,
    `minSessionTimeout=${config.minSessionTimeoutMs}`,
    `maxSessionTimeout=${config.maxSessionTimeoutMs}`,
    'clientPortListenBacklog=-1',
    `serverId=${config.servers.length === 0 ? 0 : config.sid}`,
  ];
  if (own === undefined) return `${lines.join('\n')}\n`;
  lines.push(
    `initLimit=${config.initLimit}`,
    `syncLimit=${config.syncLimit}`,
    'electionAlg=3',
    `electionPort=${own.electionPort}`,
    `quorumPort=${own.quorumPort}`,
    `peerType=${own.role === 'participant' ? 0 : 1}`,
    'membership: ',
    new QuorumVerifier(config.servers, config.membershipVersion, config.groups).toText(),
  );
  return lines.join('\n');
}

export function environment({ config, host }: ServerStatus): string {
  const values = [['zookeeper.version', config.version] as const, ...host.environment()];
  return `Environment:\n${values.map(([name, value]) => `${name}=${value}\n`).join('')}`;
}

export function directorySizes({ config, host }: ServerStatus): string {
  const { snapshots, logs } = dataDirectories(config);
  const sizes = [host.directorySizeBytes(snapshots), host.directorySizeBytes(logs)];
  return `datadir_size: ${sizes[0]}\nlogdir_size: ${sizes[1]}\n`;
}

export function dump(status: ServerStatus): string {
  return [
    'SessionTracker dump:\n',
    sessionsPart(status),
    'ephemeral nodes dump:\n',
    ephemeralsPart(status.lists),
    'Connections dump:\n',
    connectionsPart(status),
  ].join('');
}

/** Only the server that orders writes knows when a session of the ensemble expires. */
function sessionsPart(status: ServerStatus): string {
  const { lists } = status;
  const local = lists.localSessionDeadlines();
  const deadlines = lists.sessionDeadlines();
  const before = local === undefined ? '' : `Local ${sessionSets(status, local)}`;
  if (deadlines === undefined) {
    const sessions = [...lists.sessions()];
    const lines = sessions.map(([id, timeoutMs]) => `${formatHex(id)}\t${timeoutMs}ms\n`);
    return `${before}Global Sessions(${sessions.length}):\n${lines.join('')}`;
  }
  return `${before}${local === undefined ? '' : 'Global '}${sessionSets(status, deadlines)}`;
}

function sessionSets({ host }: ServerStatus, deadlines: ReadonlyArray<Deadline<bigint>>): string {
  const count = deadlines.reduce((sum, { items }) => sum + items.length, 0);
  const sets = deadlines.map(({ wallMs, items }) => {
    const ids = items.map((id) => `\t${formatHex(id)}\n`);
    return `${items.length} expire at ${host.timeText(wallMs)}:\n${ids.join('')}`;
  });
  return `Session Sets (${deadlines.length})/(${count}):\n${sets.join('')}`;
}

function ephemeralsPart(lists: StatusLists): string {
  const ephemerals = lists.ephemerals();
  return `Sessions with Ephemerals (${ephemerals.length}):\n${pathLists(ephemerals)}`;
}

function connectionsPart({ host, lists }: ServerStatus): string {
  const deadlines = lists.connectionDeadlines();
  const count = deadlines.reduce((sum, { items }) => sum + items.length, 0);
  const sets = deadlines.map(({ wallMs, items }) => {
    const lines = items.map(
      ({ remote, sessionId }) => `\tip: /${remote} sessionId: ${formatHex(sessionId)}\n`,
    );
    return `${items.length} expire at ${host.timeText(wallMs)}:\n${lines.join('')}`;
  });
  return `Connections Sets (${deadlines.length})/(${count}):\n${sets.join('')}`;
}

function pathLists(lists: ReadonlyArray<readonly [id: bigint, paths: readonly string[]]>): string {
  return lists
    .map(([id, paths]) => `${formatHex(id)}:\n${paths.map((path) => `\t${path}\n`).join('')}`)
    .join('');
}

/** The digest is decimal, unlike the zxid. */
export function digests({ lists }: ServerStatus): string {
  return lists
    .digests()
    .map(({ zxid, digest }) => `${zxid.toString(16)}: ${digest}\n`)
    .join('');
}

export function watchSummary({ lists }: ServerStatus): string {
  const watches = lists.watches();
  const paths = new Set(watches.flatMap(([, own]) => own));
  const count = watches.reduce((sum, [, own]) => sum + own.length, 0);
  return `${watches.length} connections watching ${paths.size} paths\nTotal watches:${count}\n`;
}

export function watchesBySession({ lists }: ServerStatus): string {
  const blocks = lists
    .watches()
    .map(([id, paths]) => `${formatHex(id)}\n${paths.map((path) => `\t${path}\n`).join('')}`);
  return `${blocks.join('')}\n`;
}

export function watchesByPath({ lists }: ServerStatus): string {
  const byPath = new Map<string, string>();
  for (const [id, paths] of lists.watches()) {
    const line = `\t${formatHex(id)}\n`;
    for (const path of paths) byPath.set(path, (byPath.get(path) ?? '') + line);
  }
  const blocks = [...byPath].map(([path, lines]) => `${path}\n${lines}`);
  return `${blocks.join('')}\n`;
}
