/**
 * The `server.N`, `group.N` and `weight.N` lines of zoo.cfg, or of the dynamic file that it names, and which of them is this server.
 * Upstream: QuorumPeerConfig.parseDynamicConfig and setupMyId.
 */
import { MalformedError } from '../../../wire/jute.ts';
import type { QuorumGroups, ServerAddress } from '../../core/context/config.ts';
import type { Property } from '../../core/context/java-properties.ts';
import { versionOf } from '../../core/membership/membership-files.ts';
import { isQuorumOfGroups, parseQuorumGroups } from '../../core/quorum/quorum-groups.ts';
import { parseServerLine } from '../../core/quorum/quorum-verifier.ts';
import { findSessionIdClash } from '../../core/session/session-id.ts';
import { ConfigEntries } from './config-entries.ts';

export interface Membership {
  readonly isReplicated: boolean;
  /** Ascending by sid. */
  readonly servers: readonly ServerAddress[];
  readonly groups: QuorumGroups | undefined;
  /** The line of this server. Undefined for a standalone server without one. */
  readonly own: ServerAddress | undefined;
  /** Zxid of the reconfiguration that led to these members; 0 where there was none. */
  readonly version: bigint;
  readonly isStandaloneEnabled: boolean;
}

export interface MembershipSources {
  readonly readDynamicConfig: (name: string) => string;
  readonly readMyId: () => string;
  /** Shown in messages. */
  readonly myIdFile: string;
}

/** Upstream's bound where extended types are on: EphemeralType.validateServerId. */
const MAX_SID = 254;

export function readMembership(entries: ConfigEntries, sources: MembershipSources): Membership {
  const dynamicFile = entries.text('dynamicConfigFile');
  const { servers, groups } =
    dynamicFile === undefined
      ? readServers(entries)
      : readDynamicFile(entries, dynamicFile, sources.readDynamicConfig);
  checkServerIds(entries, servers);
  const version = dynamicFile === undefined ? 0n : versionOf(dynamicFile);
  const isStandaloneEnabled = entries.isTrue('standaloneEnabled', true);
  const voterCount = servers.filter(({ role }) => role === 'participant').length;
  if (servers.length === 0 && !isStandaloneEnabled) {
    const why = 'standaloneEnabled=false, and there is no server line';
    entries.fail('standaloneEnabled', why, 'add a line server.N=… for each server');
  }
  const isReplicated = voterCount > (isStandaloneEnabled ? 1 : 0);
  if (!isReplicated && voterCount < servers.length)
    refuseLonelyObservers(entries, servers, voterCount);
  const own = isReplicated ? findOwn(entries, servers, sources) : servers[0];
  checkPeerType(entries, own);
  return { isReplicated, servers, groups, own, version, isStandaloneEnabled };
}

function checkServerIds(entries: ConfigEntries, servers: readonly ServerAddress[]): void {
  const large = servers.find(({ sid }) => sid > MAX_SID);
  if (large === undefined) return;
  const key = `server.${large.sid}`;
  const whatToDo = `use server ids from 1 to ${MAX_SID}`;
  if (entries.isTrue('extendedTypesEnabled', false)) {
    const why = `${key}: the top byte of a session id is the server's, and 255 there marks TTL nodes`;
    entries.fail(key, why, `${whatToDo}, or remove extendedTypesEnabled`);
  }
  const clash = findSessionIdClash(servers.map(({ sid }) => sid));
  if (clash !== undefined) {
    const why = `servers ${clash.join(' and ')} would assign the same session ids: their ids are equal modulo 256`;
    entries.fail(`server.${clash[1]}`, why, whatToDo);
  }
  entries.warn(
    `${entries.place(key)}: with a server id above ${MAX_SID}, TTL nodes cannot be enabled`,
  );
}

/** Observers follow an ensemble, and a standalone server is none. */
function refuseLonelyObservers(
  entries: ConfigEntries,
  servers: readonly ServerAddress[],
  voterCount: number,
): void {
  const key = `server.${servers.find(({ role }) => role === 'observer')?.sid ?? ''}`;
  const why =
    voterCount === 0
      ? 'every server is an observer, so none could lead'
      : `${key} is an observer, but one participant alone runs as a standalone server`;
  const whatToDo =
    'make more servers participants, or set standaloneEnabled=false for an ensemble of one';
  entries.fail(key, why, whatToDo);
}

function readDynamicFile(
  entries: ConfigEntries,
  file: string,
  read: (name: string) => string,
): Pick<Membership, 'servers' | 'groups'> {
  const [misplaced] = ['server.', 'group', 'weight'].flatMap((key) => entries.withPrefix(key));
  if (misplaced !== undefined) {
    const why = `${misplaced.key} stands in the static file, and the dynamic file ${file} is set as well`;
    entries.fail(misplaced.key, why, 'keep the lines about servers in one of the two files');
  }
  const dynamic = new ConfigEntries(read(file), file);
  const members = readServers(dynamic);
  const [other] = dynamic.unread();
  if (other !== undefined) {
    const why = `${other.key} is not a server line, and the dynamic file holds nothing else`;
    dynamic.fail(other.key, why, 'move the line to zoo.cfg; a line "version=…" can be removed');
  }
  for (const warning of dynamic.warnings) entries.warn(warning);
  return members;
}

function readServers(entries: ConfigEntries): Pick<Membership, 'servers' | 'groups'> {
  const servers = entries
    .withPrefix('server.')
    .map((line) => readServerLine(entries, line))
    .sort((a, b) => a.sid - b.sid);
  const repeated = servers.find(({ sid }, index) => servers[index + 1]?.sid === sid);
  if (repeated !== undefined) {
    const why = `two lines are about server ${repeated.sid}`;
    entries.fail(`server.${repeated.sid}`, why, 'remove one of them');
  }
  return { servers, groups: readGroups(entries, servers) };
}

function readGroups(
  entries: ConfigEntries,
  servers: readonly ServerAddress[],
): QuorumGroups | undefined {
  const lines = [...entries.withPrefix('group'), ...entries.withPrefix('weight')];
  try {
    const groups = parseQuorumGroups(lines, servers);
    const voters = servers.filter(({ role }) => role === 'participant').map(({ sid }) => sid);
    if (groups !== undefined && !isQuorumOfGroups(groups, new Set(voters))) {
      const why = 'all participants together are not a quorum of the groups';
      entries.fail(lines[0]?.key ?? '', why, 'give more of them a weight above 0');
    }
    return groups;
  } catch (error) {
    if (!(error instanceof MalformedError)) throw error;
    const whatToDo =
      'put each participant into one group, such as group.1=1:2:3, or remove all group and weight lines';
    return entries.fail(error.field, error.message, whatToDo);
  }
}

function readServerLine(entries: ConfigEntries, { key, value }: Property): ServerAddress {
  const server = parse(entries, key, value);
  if (server.quorumPort === server.electionPort) {
    const why = `${key}: the quorum port and the election port are both ${server.quorumPort}`;
    entries.fail(key, why, `choose two ports, such as ${server.host}:2888:3888`);
  }
  return server;
}

function parse(entries: ConfigEntries, key: string, value: string): ServerAddress {
  try {
    return parseServerLine(key, value);
  } catch (error) {
    if (!(error instanceof MalformedError)) throw error;
    const form =
      'server.N=host:quorumPort:electionPort[:participant|observer][;[clientHost:]clientPort]';
    return entries.fail(key, `${key}: ${error.message}`, `write it as ${form}`);
  }
}

function findOwn(
  entries: ConfigEntries,
  servers: readonly ServerAddress[],
  { readMyId, myIdFile }: MembershipSources,
): ServerAddress {
  const line = readMyId().split('\n')[0]?.trim() ?? '';
  const sids = servers.map(({ sid }) => sid).join(', ');
  if (!/^\d{1,15}$/.test(line)) {
    const why = `${myIdFile} holds ${JSON.stringify(line)}, which is not a number`;
    entries.fail('dataDir', why, `write one of ${sids} into it`);
  }
  const own = servers.find(({ sid }) => sid === Number(line));
  if (own === undefined) {
    const why = `${myIdFile} says ${line}, but there is no server.${line} line (known: ${sids})`;
    entries.fail('dataDir', why, `add server.${line} or correct ${myIdFile}`);
  }
  return own;
}

/** The server line decides; peerType can only agree with it. */
function checkPeerType(entries: ConfigEntries, own: ServerAddress | undefined): void {
  const peerType = entries.text('peerType')?.toLowerCase();
  if (peerType !== undefined && peerType !== 'participant' && peerType !== 'observer') {
    const why = `peerType=${peerType} is neither participant nor observer`;
    entries.fail('peerType', why, 'remove the line');
  }
  const role = own?.role ?? 'participant';
  if (peerType !== undefined && peerType !== role) {
    const source = own === undefined ? 'this server is standalone' : `its server line says ${role}`;
    entries.warn(`${entries.place('peerType')} is ignored: ${source}`);
  }
}
