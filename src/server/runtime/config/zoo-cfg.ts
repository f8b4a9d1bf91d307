/**
 * `zoo.cfg` and `myid` → ServerConfig. Keys, defaults and refusals are those of Apache ZooKeeper
 * (QuorumPeerConfig), so that an existing file works unchanged. Settings that this server does not implement
 * are judged in unsupported-settings.ts.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import {
  type DigestAlgorithm,
  defaultConfig,
  type ServerAddress,
  type ServerConfig,
} from '../../core/context/config.ts';
import type { PeerAuthSettings } from '../net/peer-auth.ts';
import { ServerExitCode, StartupError } from '../startup-error.ts';
import type { ServerTls } from '../tls/tls-ports.ts';
import { readClientTls } from './client-tls-cfg.ts';
import { ConfigEntries } from './config-entries.ts';
import { readDataSettings, readThrottling } from './data-settings.ts';
import { type HttpSettings, readClientHost, readHttpSettings } from './http-settings.ts';
import { LOGIN_CONFIG, readLoginSection, usersIn } from './jaas.ts';
import { type Membership, readMembership } from './membership-cfg.ts';
import { readPeerAuth } from './peer-auth-cfg.ts';
import { readPeerTls } from './peer-tls-cfg.ts';
import { checkUnreadSettings } from './unsupported-settings.ts';

export interface LoadedConfig {
  readonly config: ServerConfig;
  readonly http: HttpSettings;
  readonly tls: ServerTls;
  /** Undefined if servers need not authenticate to each other. */
  readonly peerAuth?: PeerAuthSettings;
  readonly warnings: readonly string[];
}

/** Reads the configuration file, the dynamic file that it may name, and `myid`. `flags` such as `-Dzookeeper.snapCount=9` add settings. */
export function loadServerConfig(path: string, flags: readonly string[] = []): LoadedConfig {
  const file = resolve(path);
  const text = readText(file, 'the configuration file');
  let hasDynamicFile = false;
  const loaded = parseServerConfig(text, {
    file,
    flags,
    readDynamicConfig: (name) => {
      hasDynamicFile = true;
      return readText(resolve(name), 'the dynamic configuration file');
    },
    readMyId: (dataDir) => readMyId(dataDir),
  });
  if (hasDynamicFile && loaded.config.reconfig === undefined) {
    refuseUnfinishedReconfiguration(`${file}.dynamic.next`);
  }
  return loaded;
}

function readLoginFile(name: string): string {
  return readText(resolve(name), 'the login configuration file');
}

export interface ConfigSources {
  /** Shown in messages. Relative paths are resolved against the working directory, as upstream. */
  readonly file: string;
  /** Java's -D flags, for settings that the file does not have. */
  readonly flags?: readonly string[];
  readonly readDynamicConfig: (name: string) => string;
  /** The file that names the users for SASL. By default it is read from the disk. */
  readonly readLoginConfig?: (name: string) => string;
  readonly readMyId: (dataDir: string) => string;
}

/** Reads a server's settings from the text of a `zoo.cfg`. */
export function parseServerConfig(text: string, sources: ConfigSources): LoadedConfig {
  const entries = new ConfigEntries(text, sources.file, sources.flags);
  const dataDir = resolve(entries.required('dataDir'));
  const dataLogDir = resolve(entries.text('dataLogDir') ?? dataDir);
  const membership = readMembership(entries, {
    readDynamicConfig: sources.readDynamicConfig,
    readMyId: () => sources.readMyId(dataDir),
    myIdFile: join(dataDir, 'myid'),
  });
  const { isReplicated } = membership;
  const secure = readClientTls(entries);
  const users = saslUsers(entries, sources);
  const tickTimeMs = entries.integer('tickTime', defaultConfig.tickTimeMs, 1);
  const config: ServerConfig = {
    sid: (isReplicated ? membership.own?.sid : undefined) ?? 1,
    dataDir,
    dataLogDir,
    makesDirectories: entries.isTrue('datadir.autocreate', defaultConfig.makesDirectories),
    ...(entries.isTrue('datadir.allowNoFsync', false) && { allowsUnflushedNames: true }),
    ...clientAddress(entries, membership.own, secure.config.secureClientPort !== undefined),
    ...secure.config,
    listensToPeersOnAllAddresses: entries.isTrue('quorumListenOnAllIPs', false),
    electionBindAttempts: entries.integerOrDefault(
      'electionPortBindRetry',
      defaultConfig.electionBindAttempts,
      0,
    ),
    tickTimeMs,
    initLimit: ticks(entries, 'initLimit', membership),
    syncLimit: ticks(entries, 'syncLimit', membership),
    ...sessionTimeouts(entries, tickTimeMs),
    maxClientConnections: entries.integer('maxClientCnxns', defaultConfig.maxClientConnections, -1),
    throttling: readThrottling(entries, isReplicated ? countVoters(membership.servers) : 0),
    servesAsLeader: entries.isYes('leaderServes', true),
    servers: isReplicated ? membership.servers : [],
    ...(isReplicated && membership.groups !== undefined ? { groups: membership.groups } : {}),
    membershipVersion: membership.version,
    ...observerMasterPort(entries),
    ...reconfigSettings(entries, membership, sources.file),
    hasReadOnlyMode: entries.isTrue('readonlymode.enabled', false),
    localSessions: localSessions(entries),
    commitLogCount: entries.integerOrDefault('commitLogCount', defaultConfig.commitLogCount, 0),
    snapshotSizeFactor: snapshotSizeFactor(entries),
    ...readDataSettings(entries),
    snapCount: Math.max(2, entries.integerOrDefault('snapCount', defaultConfig.snapCount, 0)),
    preallocationSizeBytes:
      entries.integerOrDefault('preAllocSize', defaultConfig.preallocationSizeBytes / 1024, 0) *
      1024,
    slowFlushMs: entries.integerOrDefault('fsync.warningthresholdms', defaultConfig.slowFlushMs, 0),
    maxFrameSizeBytes: entries.integerOrDefault(
      'jute.maxbuffer',
      defaultConfig.maxFrameSizeBytes,
      1024,
    ),
    connectTimeoutMs: entries.integerOrDefault('cnxTimeout', defaultConfig.connectTimeoutMs, 1),
    saslUsers: users,
    saslSuperUsers: new Set(
      entries.withPrefix('superUser').flatMap(({ key, value }) => {
        return /^superUser(\.|$)/.test(key) ? [value.trim()] : [];
      }),
    ),
    digestAlgorithm: digestAlgorithm(entries),
    ...superDigest(entries),
    ...requiredSchemes(entries, users.size > 0, secure.config.certificates !== undefined),
    skipsAcl: skipsAcl(entries),
    isAudited: entries.isTrue('audit.enable', false),
    fourLetterWords: fourLetterWords(entries),
    version: defaultConfig.version,
    isTraced: defaultConfig.isTraced,
  };
  const tls = {
    ...(secure.clients && { clients: secure.clients }),
    ...readPeerTls(entries, config),
  };
  const peerAuth = readPeerAuth(entries, membership, sources.readLoginConfig ?? readLoginFile);
  const http = readHttpSettings(entries);
  checkElectionAlgorithm(entries);
  checkCommentsInPaths(entries);
  checkUnreadSettings(entries);
  const warnings = [...entries.warnings, ...ensembleWarnings(config)];
  return { config, http, tls, ...peerAuth, warnings };
}

/** `own` is the server line of this server, which may hold the address for clients. */
function clientAddress(
  entries: ConfigEntries,
  own: ServerAddress | undefined,
  hasSecurePort: boolean,
): Pick<ServerConfig, 'clientHost' | 'clientPort'> {
  const host = readClientHost(entries);
  if (entries.text('clientPort') === undefined && own?.clientPort !== undefined) {
    if (host !== undefined) {
      const why = 'clientPortAddress is set without clientPort';
      entries.fail('clientPortAddress', why, `add clientPort=${own.clientPort}`);
    }
    return {
      clientHost: own.clientHost ?? defaultConfig.clientHost,
      clientPort: own.clientPort,
    };
  }
  if (hasSecurePort && entries.text('clientPort') === undefined) {
    return { clientHost: defaultConfig.clientHost, clientPort: -1 };
  }
  entries.required('clientPort');
  const clientPort = entries.integer('clientPort', 0, 0);
  if (clientPort > 65535) {
    entries.fail('clientPort', `${clientPort} is not a TCP port`, 'choose one up to 65535');
  }
  if (own?.clientPort !== undefined && own.clientPort !== clientPort) {
    const why = `clientPort=${clientPort} and server.${own.sid} (${own.clientPort}) disagree`;
    entries.fail('clientPort', why, 'make them equal or remove one of them');
  }
  if (host !== undefined && own?.clientHost !== undefined && own.clientHost !== host) {
    entries.warn(
      `${entries.place('clientPortAddress')} is used: server.${own.sid} names another address for clients`,
    );
  }
  return { clientHost: host ?? own?.clientHost ?? defaultConfig.clientHost, clientPort };
}

function reconfigSettings(
  entries: ConfigEntries,
  { isStandaloneEnabled, servers }: Membership,
  configFile: string,
): Pick<ServerConfig, 'reconfig'> {
  if (!entries.isTrue('reconfigEnabled', false)) return {};
  for (const { sid, host } of servers) {
    if (!/^(0\.0\.0\.0|[0:]+)$/.test(host)) continue;
    entries.warn(
      `server.${sid} has the address ${host}. With reconfigEnabled=true the other servers adopt it, ` +
        'and then cannot reach that server: write its host name, and set quorumListenOnAllIPs=true',
    );
  }
  return { reconfig: { configFile, minVoters: isStandaloneEnabled ? 2 : 1 } };
}

function snapshotSizeFactor(entries: ConfigEntries): number {
  const key = 'snapshotSizeFactor';
  const factor = Number(entries.text(key) ?? defaultConfig.snapshotSizeFactor);
  if (Number.isFinite(factor)) return factor;
  return entries.fail(key, `${key} is not a number`, 'write a share such as 0.33, or -1 for never');
}

function localSessions(entries: ConfigEntries): ServerConfig['localSessions'] {
  const isUpgraded = entries.isTrue('localSessionsUpgradingEnabled', false);
  if (!entries.isTrue('localSessionsEnabled', false)) return 'none';
  return isUpgraded ? 'upgraded' : 'fixed';
}

function ticks(
  entries: ConfigEntries,
  key: 'initLimit' | 'syncLimit',
  { isReplicated }: Membership,
): number {
  if (!isReplicated) return entries.integerOrDefault(key, defaultConfig[key], 1);
  entries.required(key);
  return entries.integer(key, defaultConfig[key], 1);
}

function sessionTimeouts(
  entries: ConfigEntries,
  tickTimeMs: number,
): Pick<ServerConfig, 'minSessionTimeoutMs' | 'maxSessionTimeoutMs'> {
  // -1 stands for the default, as upstream.
  const minimum = entries.integer('minSessionTimeout', -1, -1);
  const maximum = entries.integer('maxSessionTimeout', -1, -1);
  const minSessionTimeoutMs = minimum === -1 ? 2 * tickTimeMs : minimum;
  const maxSessionTimeoutMs = maximum === -1 ? 20 * tickTimeMs : maximum;
  if (minSessionTimeoutMs > maxSessionTimeoutMs) {
    const why = `minSessionTimeout ${minSessionTimeoutMs} exceeds maxSessionTimeout ${maxSessionTimeoutMs}`;
    entries.fail('minSessionTimeout', why, 'raise the maximum or lower the minimum');
  }
  return { minSessionTimeoutMs, maxSessionTimeoutMs };
}

function saslUsers(entries: ConfigEntries, sources: ConfigSources): ReadonlyMap<string, string> {
  const file = entries.text(LOGIN_CONFIG);
  if (file === undefined) return defaultConfig.saslUsers;
  const read = readLoginSection((sources.readLoginConfig ?? readLoginFile)(file), 'Server');
  if (!read.ok) {
    const whatToDo = `correct ${file}, or remove the line to run without SASL`;
    entries.fail(LOGIN_CONFIG, `${file}: ${read.problem}`, whatToDo);
  }
  const users = usersIn(read.options);
  if (users.size === 0) return users;
  for (const { key, value } of entries.unread()) {
    if (/^authProvider\b/.test(key) && /\.SASLAuthenticationProvider\s*$/.test(value)) {
      entries.text(key);
    }
  }
  return users;
}

function digestAlgorithm(entries: ConfigEntries): DigestAlgorithm {
  const key = 'DigestAuthenticationProvider.digestAlg';
  const name = entries.text(key) ?? defaultConfig.digestAlgorithm;
  const known = (['SHA-1', 'SHA-256', 'SHA-512'] as const).find(
    (one) => one.replace('-', '') === name.toUpperCase().replace('-', ''),
  );
  return (
    known ?? entries.fail(key, `${key}=${name} is not supported`, 'use SHA-1, SHA-256 or SHA-512')
  );
}

function superDigest(entries: ConfigEntries): Pick<ServerConfig, 'superDigest'> {
  const digest = entries.text('DigestAuthenticationProvider.superDigest');
  return digest === undefined ? {} : { superDigest: digest };
}

function skipsAcl(entries: ConfigEntries): boolean {
  if (!entries.isYes('skipACL', false)) return false;
  const place = entries.place('skipACL');
  entries.warn(`${place}: no ACL is checked, so every client may read and change every node`);
  return true;
}

function requiredSchemes(
  entries: ConfigEntries,
  hasSasl: boolean,
  hasCertificates: boolean,
): Pick<ServerConfig, 'requiredSchemes'> {
  const isRequired = entries.isTrue('enforce.auth.enabled', false);
  const key = 'enforce.auth.schemes';
  const listed = (entries.text(key) ?? '').split(',').map((name) => name.trim());
  const schemes = entries.isTrue('sessionRequireClientSASLAuth', false) ? ['sasl'] : listed;
  if (!isRequired && schemes === listed) return {};
  const available = ['digest', 'ip'];
  if (hasSasl) available.push('sasl');
  if (hasCertificates) available.push('x509');
  const missing = schemes.find((scheme) => !available.includes(scheme));
  if (missing !== undefined) {
    const why = `clients must authenticate by ${missing || 'a scheme that is not named'}, and cannot`;
    const whatToDo = `choose ${key} from ${available.join(', ')}; sasl needs ${LOGIN_CONFIG}, x509 secureClientPort`;
    entries.fail(schemes === listed ? key : 'sessionRequireClientSASLAuth', why, whatToDo);
  }
  return { requiredSchemes: schemes };
}

/** Clients of a read-only server ask the others with `isro` whether they have a leader. */
function fourLetterWords(entries: ConfigEntries): ReadonlySet<string> {
  const text = entries.text('4lw.commands.whitelist');
  const words = text?.split(',').map((word) => word.trim()) ?? defaultConfig.fourLetterWords;
  const own = entries.isTrue('readonlymode.enabled', false) ? ['isro'] : [];
  return new Set([...words, ...own].filter((word) => word !== ''));
}

function observerMasterPort(entries: ConfigEntries): Pick<ServerConfig, 'observerMasterPort'> {
  const port = entries.integer('observerMasterPort', 0, 0);
  return port === 0 ? {} : { observerMasterPort: port };
}

function checkElectionAlgorithm(entries: ConfigEntries): void {
  const electionAlgorithm = entries.integer('electionAlg', 3, 0);
  if (electionAlgorithm === 3) return;
  const why = `electionAlg=${electionAlgorithm}: only 3 (fast leader election) exists`;
  entries.fail('electionAlg', why, 'remove the line');
}

function checkCommentsInPaths(entries: ConfigEntries): void {
  for (const key of ['dataDir', 'dataLogDir']) {
    if (!/\s#/.test(entries.text(key) ?? '')) continue;
    entries.warn(`${entries.place(key)}: the text after # is part of the path, as in Java`);
  }
}

function countVoters(servers: readonly ServerAddress[]): number {
  return servers.filter(({ role }) => role === 'participant').length;
}

function ensembleWarnings(config: ServerConfig): string[] {
  const voters = countVoters(config.servers);
  if (voters === 0 || voters % 2 === 1 || config.groups !== undefined) return [];
  const tolerated = voters / 2 - 1;
  return [
    `${voters} voting servers tolerate ${tolerated} failure${tolerated === 1 ? '' : 's'}, ` +
      `no more than ${voters - 1} would`,
  ];
}

function readText(file: string, title: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    throw new StartupError('CONFIG_UNREADABLE', ServerExitCode.badInvocation, {
      what: `${title} cannot be read (${file})`,
      why: (error as Error).message,
      whatToDo: 'give the path of a readable zoo.cfg: node dist/server/main.js PATH/zoo.cfg',
    });
  }
}

/** Until such a change is finished, quorums of the old and of the new members are needed. */
function refuseUnfinishedReconfiguration(file: string): void {
  if (!existsSync(file)) return;
  throw new StartupError('RECONFIGURATION_UNFINISHED', ServerExitCode.badInvocation, {
    what: 'a server was stopped while the members of the ensemble changed',
    why: `${file} exists, and without reconfigEnabled=true this server cannot finish the change`,
    whatToDo:
      'set reconfigEnabled=true, start the server once, and wait until it has removed the file',
  });
}

function readMyId(dataDir: string): string {
  const file = join(dataDir, 'myid');
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    throw new StartupError('MYID_MISSING', ServerExitCode.badInvocation, {
      what: `the server does not know which of the ensemble it is (${file} cannot be read)`,
      why: (error as Error).message,
      whatToDo: `write the N of this host's server.N line into ${file}`,
    });
  }
}
