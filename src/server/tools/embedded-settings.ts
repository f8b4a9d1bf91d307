/** Adds settings of `zoo.cfg` to the configuration of an embedded server. The reader of real files interprets them. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ServerConfig } from '../core/context/config.ts';
import { settingLine } from '../runtime/config/config-entries.ts';
import { LOGIN_CONFIG } from '../runtime/config/jaas.ts';
import { type LoadedConfig, parseServerConfig } from '../runtime/config/zoo-cfg.ts';
import { StartupError } from '../runtime/startup-error.ts';
import { connectStringOf } from './link.ts';

/** Keys and values of `zoo.cfg`, such as `{ maxClientCnxns: 0, extendedTypesEnabled: true }`. */
export type ServerSettings = Readonly<Record<string, string | number | boolean>>;

/** Keys that an option decides. */
const reserved: readonly (readonly [key: RegExp, option: string])[] = [
  [/^dataDir$/, 'dataDir'],
  [/^clientPort$/, 'port of createServer'],
  [/^clientPortAddress$/, 'host'],
  [/^(server\.\d+|dynamicConfigFile)$/, 'servers of createEnsemble'],
];
/** A file would only get a warning for these. A test would then pass without its setting. */
const MISTAKE = /does not have such a setting|is not a whole/;
/** Stands for the option `saslUsers`, so that the reader accepts settings that need SASL. */
const SOME_LOGIN =
  'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_any="any"; };';

/** Throws a RangeError for a key or a value that cannot be used. */
export function applySettings(base: ServerConfig, settings: ServerSettings): LoadedConfig {
  checkSettings(settings);
  let loaded: LoadedConfig;
  try {
    loaded = parse(textOf(base, settings), base, settings);
  } catch (error) {
    if (!(error instanceof StartupError)) throw error;
    throw new RangeError(`settings: ${error.why}; ${error.whatToDo}`, { cause: error });
  }
  const warnings = loaded.warnings
    .filter((warning) => Object.keys(settings).some((key) => warning.startsWith(key)))
    .map((warning) => `settings: ${warning.replace(/ \(line \d+\)/, '')}`);
  const mistake = warnings.find((warning) => MISTAKE.test(warning));
  if (mistake === undefined) return { ...loaded, warnings };
  throw new RangeError(mistake.replace(/ is ignored|; the server uses.*/g, ''));
}

/** Returns a function that gives the configuration for each start. A reconfiguration changes it through a file. */
export function settingsLoader(base: ServerConfig, settings: ServerSettings): () => LoadedConfig {
  const loaded = applySettings(base, settings);
  if (base.sid === 1) for (const warning of loaded.warnings) process.emitWarning(warning);
  const file = loaded.config.reconfig?.configFile;
  if (file === undefined) return () => loaded;
  mkdirSync(base.dataDir, { recursive: true });
  writeFileSync(file, textOf(base, settings), { mode: 0o600 });
  return () => parse(readFileSync(file, 'utf8'), base, settings);
}

function checkSettings(settings: ServerSettings): void {
  if (typeof settings !== 'object' || settings === null || Array.isArray(settings)) {
    throw new RangeError('settings must be an object, such as { maxClientCnxns: 0 }');
  }
  for (const [key, value] of Object.entries(settings)) {
    const option = reserved.find(([pattern]) => pattern.test(key))?.[1];
    if (option !== undefined) {
      throw new RangeError(`settings: ${key} cannot be set here; use the option ${option}`);
    }
    if (!/^[\w.-]+$/.test(key)) {
      throw new RangeError(`settings: ${JSON.stringify(key)} is not a key of zoo.cfg`);
    }
    if (!['string', 'number', 'boolean'].includes(typeof value)) {
      throw new RangeError(`settings: ${key} must be a text, a number, true or false`);
    }
  }
}

function hasOwnUsers(base: ServerConfig, settings: ServerSettings): boolean {
  return base.saslUsers.size > 0 && settings[LOGIN_CONFIG] === undefined;
}

function parse(text: string, base: ServerConfig, settings: ServerSettings): LoadedConfig {
  const hasUsers = hasOwnUsers(base, settings);
  const loaded = parseServerConfig(text, {
    file: join(base.dataDir, 'embedded.cfg'),
    readMyId: () => `${base.sid}`,
    readDynamicConfig: (name) => readFileSync(name, 'utf8'),
    ...(hasUsers ? { readLoginConfig: () => SOME_LOGIN } : {}),
  });
  const saslUsers = new Map([...(hasUsers ? [] : loaded.config.saslUsers), ...base.saslUsers]);
  return { ...loaded, config: { ...loaded.config, saslUsers } };
}

function textOf(base: ServerConfig, settings: ServerSettings): string {
  const { clientHost, secureClientPort, servers } = base;
  const isPlain = secureClientPort === undefined;
  const members = servers.map(({ sid, host, quorumPort, electionPort, role, clientPort = 0 }) => {
    const peer = `${connectStringOf([{ host, port: quorumPort }])}:${electionPort}:${role}`;
    const client = isPlain ? `;${connectStringOf([{ host, port: clientPort }])}` : '';
    return [`server.${sid}`, peer + client] as const;
  });
  const all: ServerSettings = {
    dataDir: base.dataDir,
    ...(isPlain
      ? { clientPort: base.clientPort, clientPortAddress: clientHost }
      : { secureClientPort }),
    ...(isPlain && settings.secureClientPort === undefined
      ? {}
      : { secureClientPortAddress: clientHost }),
    ...Object.fromEntries(members),
    tickTime: base.tickTimeMs,
    initLimit: base.initLimit,
    syncLimit: base.syncLimit,
    ...(settings.tickTime === undefined ? { maxSessionTimeout: base.maxSessionTimeoutMs } : {}),
    'db.autocreate': base.createsDatabase !== false,
    preAllocSize: base.preallocationSizeBytes / 1024,
    // An empty value would mean the default list.
    '4lw.commands.whitelist': `${[...base.fourLetterWords].join(',')},`,
    'admin.enableServer': settings['admin.serverPort'] !== undefined,
    'admin.serverAddress': clientHost,
    'metricsProvider.httpHost': clientHost,
    ...(hasOwnUsers(base, settings) ? { [LOGIN_CONFIG]: 'saslUsers' } : {}),
    ...settings,
    ...(settings.dataLogDir === undefined || servers.length === 0
      ? {}
      : { dataLogDir: join(`${settings.dataLogDir}`, `server-${base.sid}`) }),
  };
  return Object.entries(all)
    .map(([key, value]) => `${settingLine(key, value)}\n`)
    .join('');
}
