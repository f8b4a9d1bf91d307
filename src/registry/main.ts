#!/usr/bin/env node
/**
 * `umpire-registry`: one server of the registry in the foreground until SIGTERM or SIGINT. It keeps everything in
 * memory.
 *
 * For tests only, as in src/server/main.ts: UMPIRE_PARENT_PIPE, UMPIRE_DIAL_MAP.
 */
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { Command, InvalidArgumentError } from 'commander';
import { messageOf } from '../base/thrown.ts';
import { parseHosts } from '../client/connect-string.ts';
import type { Host } from '../client/core/program.ts';
import { systemClock } from '../server/runtime/clock.ts';
import { Driver } from '../server/runtime/driver.ts';
import type { ServerLog } from '../server/runtime/logging/log.ts';
import type { DialMap } from '../server/runtime/net/sockets.ts';
import {
  EUREKA_REPAIRS,
  type RegistryConfig,
  type Repair,
  repairNames,
  timingsAt,
} from './core/config.ts';
import type { HttpBase } from './core/http-calls.ts';
import { CANNOT_LISTEN } from './core/service.ts';
import { HttpPorts } from './http-ports.ts';

const USAGE = 64;

interface Options {
  readonly host: string;
  readonly port: number;
  readonly peerPort?: number;
  readonly peer: readonly HttpBase[];
  readonly speed: number;
  readonly zookeeper?: readonly Host[];
  readonly repair: readonly Repair[];
  readonly selfPreservation: boolean;
  readonly strict?: boolean;
}

const log: ServerLog = {
  write(level, message, fields = {}) {
    const facts = Object.entries(fields).map(([name, value]) => ` ${name}=${String(value)}`);
    process.stderr.write(`${level}: ${message}${facts.join('')}\n`);
  },
  dump(state) {
    process.stderr.write(`${JSON.stringify(state, null, 1)}\n`);
  },
};

function parsePort(text: string): number {
  const port = Number(text);
  if (/^\d+$/.test(text) && port > 0 && port < 65_536) return port;
  throw new InvalidArgumentError('A port is a number from 1 to 65535.');
}

function parseSpeed(text: string): number {
  const speed = Number(text);
  if (speed > 0 && speed <= 1000) return speed;
  throw new InvalidArgumentError('It is a number above 0 and up to 1000.');
}

function parsePeer(text: string, previous: readonly HttpBase[]): readonly HttpBase[] {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.protocol !== 'http:') {
    throw new InvalidArgumentError('A peer is a URL such as http://127.0.0.1:8762/eureka/v2.');
  }
  const { hostname, port, pathname } = url;
  const host = hostname.replace(/^\[|\]$/g, '');
  return [...previous, { host, port: Number(port || 80), path: pathname.replace(/\/$/, '') }];
}

function parseServers(text: string): readonly Host[] {
  try {
    return parseHosts(text);
  } catch (error) {
    throw new InvalidArgumentError(messageOf(error));
  }
}

function parseRepairs(text: string): readonly Repair[] {
  const names = text === 'none' ? [] : text.split(',');
  const known = repairNames.filter((name) => names.includes(name));
  if (known.length === names.length) return known;
  throw new InvalidArgumentError(`There are: ${repairNames.join(', ')}, none.`);
}

function readDialMap(path: string): DialMap {
  return new Map(Object.entries(JSON.parse(readFileSync(path, 'utf8')) as Record<string, string>));
}

function run(options: Options): void {
  const {
    host,
    port,
    peerPort,
    peer: peers,
    speed,
    repair: repairs,
    selfPreservation,
    zookeeper,
  } = options;
  const config: RegistryConfig = {
    host,
    port,
    ...(peerPort === undefined ? {} : { peerPort }),
    ...(zookeeper === undefined ? {} : { zookeeper }),
    peers,
    timings: timingsAt(speed),
    repairs,
    isSelfPreserving: selfPreservation,
    isStrict: options.strict !== false,
  };
  const { UMPIRE_DIAL_MAP: dialMapPath, UMPIRE_PARENT_PIPE: parentPipe } = process.env;
  const driver: Driver = new Driver({
    core: new HttpPorts(config, (input) => driver.enqueue(input)),
    clock: systemClock,
    log,
    ...(dialMapPath === undefined ? {} : { dialMap: readDialMap(dialMapPath) }),
    lateTimerMs: 100,
    onHalt(code, reason) {
      if (code === CANNOT_LISTEN) {
        process.stderr.write(
          `umpire-registry: a port cannot be opened: ${reason}\n` +
            '  next: choose a free port with --port, and an address of this machine with --host\n',
        );
      } else if (code !== 0) log.write('error', `the registry ends: ${reason}`);
      process.exit(code);
    },
  });
  driver.start(1, randomBytes(8).toString('hex'));
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.once(signal, () => driver.enqueue({ type: 'stop-requested' }));
  }
  if (parentPipe !== undefined) {
    process.stdin.on('close', () => process.kill(process.pid, 'SIGKILL')).resume();
  }
}

const program = new Command('umpire-registry')
  .description(
    "A service registry with Eureka's HTTP API, for tests. It keeps everything in memory: do not use it in production.",
  )
  .option('--host <address>', 'address to listen on', '127.0.0.1')
  .option('--port <number>', 'port for clients and peers', parsePort, 8761)
  .option('--peer-port <number>', 'a further port, for peers', parsePort)
  .option(
    '--peer <url>',
    'another server, such as http://127.0.0.1:8762/eureka/v2; may be repeated',
    parsePeer,
    [],
  )
  .option(
    '--speed <factor>',
    "Netflix's timings are divided by it: at 30 a heartbeat is due every second",
    parseSpeed,
    1,
  )
  .option(
    '--repair <names>',
    'how copies become equal again: hints,heartbeats,read or none',
    parseRepairs,
    EUREKA_REPAIRS,
  )
  .option(
    '--zookeeper <servers>',
    "host:port,host:port of an ensemble, which keeps Nacos' instances with ephemeral=false",
    parseServers,
  )
  .option('--no-self-preservation', 'remove instances also when most heartbeats are missing')
  .option(
    '--strict',
    "refuse instances without ipAddr or dataCenterInfo, as Netflix's server does (default)",
  )
  .option('--no-strict', 'accept such instances with a warning')
  .exitOverride((error) => process.exit(error.exitCode === 0 ? 0 : USAGE))
  .action(run);
program.parse();
