/** Where a Docker engine may answer, by the rules of the `docker` command. Uses no packages: the watchdog needs it. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { messageOf } from '../../../base/thrown.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** A place to try. */
export interface EnginePlace {
  /**
   * The source of the address, for messages: `DOCKER_HOST`, `the context "desktop"`; empty for a usual
   * socket.
   */
  readonly source: string;
  /** In the format of DOCKER_HOST; undefined if the source has no usable address. */
  readonly host: string | undefined;
  readonly problem?: string;
}

/** How to reach an engine, in the words of `node:http` and of dockerode. */
export type EngineAddress =
  { readonly socketPath: string } | { readonly host: string; readonly port: number };

const DEFAULT_PORT = 2375;

/**
 * `DOCKER_HOST`, else the current context, else every socket that an engine usually has. A `tc.host` in
 * `~/.testcontainers.properties` comes before all of them: testcontainers starts containers there if it answers.
 */
export function enginePlaces(
  environment: Environment,
  sockets: readonly string[] = usualSockets(environment),
): readonly EnginePlace[] {
  const preferred = testcontainersPlace(environment);
  if (preferred === undefined) return dockerPlaces(environment, sockets);
  // No other engine can be used beside one that only testcontainers can reach.
  const isUsable = typeof addressOf(preferred.host ?? '') === 'object';
  return isUsable ? [preferred, ...dockerPlaces(environment, sockets)] : [preferred];
}

function testcontainersPlace({ HOME = homedir() }: Environment): EnginePlace | undefined {
  const path = join(HOME, '.testcontainers.properties');
  if (!existsSync(path)) return undefined;
  const host = /^[ \t]*tc\.host[ \t]*[=:][ \t]*(\S+)/m.exec(readFileSync(path, 'utf8'))?.[1];
  return host === undefined
    ? undefined
    : { source: 'tc.host in ~/.testcontainers.properties', host };
}

function dockerPlaces(
  environment: Environment,
  sockets: readonly string[],
): readonly EnginePlace[] {
  const { DOCKER_HOST: named } = environment;
  if (named !== undefined && named !== '') return [{ source: 'DOCKER_HOST', host: named }];
  const context = contextPlace(environment);
  return context === undefined ? sockets.map((host) => ({ source: '', host })) : [context];
}

function usualSockets({ XDG_RUNTIME_DIR: runtime }: Environment): readonly string[] {
  const own = runtime ?? `/run/user/${process.getuid?.() ?? 0}`;
  return [
    '/var/run/docker.sock',
    join(own, 'docker.sock'),
    join(homedir(), '.docker/run/docker.sock'),
    join(homedir(), '.docker/desktop/docker.sock'),
    join(own, 'podman/podman.sock'),
  ];
}

/** Undefined if the current context is the default one. */
function contextPlace(environment: Environment): EnginePlace | undefined {
  const directory = configFolder(environment);
  const name = environment.DOCKER_CONTEXT || clientConfig(environment).currentContext;
  if (name === undefined || name === '' || name === 'default') return undefined;
  const source = `the context ${JSON.stringify(name)}`;
  const id = createHash('sha256').update(name).digest('hex');
  try {
    const text = readFileSync(join(directory, 'contexts/meta', id, 'meta.json'), 'utf8');
    const meta = JSON.parse(text) as { Endpoints?: { docker?: { Host?: string } } };
    const host = meta.Endpoints?.docker?.Host;
    return host === undefined ? { source, host, problem: 'it names no engine' } : { source, host };
  } catch (error) {
    return { source, host: undefined, problem: messageOf(error) };
  }
}

/** The part of `config.json` that Umpire uses. */
interface ClientConfig {
  readonly currentContext?: string;
  /** By the address of an engine, or `default`. */
  readonly proxies?: Readonly<Record<string, Readonly<Record<string, string>>>>;
}

const configFolder = (environment: Environment): string =>
  environment.DOCKER_CONFIG || join(homedir(), '.docker');

/** Like the `docker` command, treats a missing or broken file as empty. */
export function clientConfig(environment: Environment): ClientConfig {
  try {
    return JSON.parse(readFileSync(join(configFolder(environment), 'config.json'), 'utf8')) ?? {};
  } catch {
    return {};
  }
}

/** `unix:///run/docker.sock`, a path, `tcp://localhost:2375` or `localhost:2375`; else why it can't be used. */
export function addressOf(host: string): EngineAddress | string {
  if (host.startsWith('unix://')) return { socketPath: host.slice('unix://'.length) };
  if (host.startsWith('/')) return { socketPath: host };
  const text = host.includes('://') ? host : `tcp://${host}`;
  if (!URL.canParse(text)) return 'it is not an address';
  const { protocol, hostname, port } = new URL(text);
  if (hostname !== '' && !/^(localhost|127\.[\d.]+|\[::1\])$/.test(hostname)) {
    return 'it is another machine, and servers share directories and clocks with the harness';
  }
  if (protocol !== 'tcp:' && protocol !== 'http:') return `${protocol}// is not supported`;
  return { host: hostname.replace(/[[\]]/g, ''), port: port === '' ? DEFAULT_PORT : Number(port) };
}

/** An address in the one form that every tool reads from DOCKER_HOST. */
export function hostOf(address: EngineAddress): string {
  if ('socketPath' in address) return `unix://${address.socketPath}`;
  const name = address.host.includes(':') ? `[${address.host}]` : address.host;
  return `tcp://${name}:${address.port}`;
}
