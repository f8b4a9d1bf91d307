/**
 * `umpire doctor`: shows which programs and features this host has, and their use. Everything is tested,
 * nothing is assumed.
 */

import { spawnSync } from 'node:child_process';
import { accessSync, constants, existsSync, mkdirSync, readdirSync } from 'node:fs';
import { createServer } from 'node:net';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { messageOf } from '../base/thrown.ts';
import { isNodeRecent, NODE_NEEDED } from '../build/node-version.ts';
import { gapIn } from '../harness/interfaces/primitives.ts';
import { installAdvice } from '../harness/support/install-advice.ts';
import { findEngine } from '../harness/world/container/docker.ts';
import type { DockerHost } from '../harness/world/container/docker-host.ts';
import { openDockerHost } from '../harness/world/container/open-engine.ts';
import { whyNoFuse } from '../harness/world/fuse/mount.ts';
import { whyNoNamespaces } from '../harness/world/namespace/enter.ts';
import { namespaceLinks, whyNoTool } from '../harness/world/namespace/link-tools.ts';
import { faketimeLibrary } from '../harness/world/real/clock-fault.ts';
import { whyNotOnPlatform } from '../harness/world/shared/platform.ts';
import { whyNoStepper } from '../harness/world/stepped/stepper.ts';
import { apacheInstallAdvice } from '../systems/zookeeper/nodes/apache.ts';

export interface Finding {
  readonly name: string;
  readonly isFound: boolean;
  /** Without it nothing runs at all. */
  readonly isNeeded: boolean;
  readonly what: string;
  readonly purpose: string;
  /** How to get it. */
  readonly remedy?: string;
}

const PROBE_TIMEOUT_MS = 5_000;

/** Standard output and error of a program; undefined if it is missing or fails. */
function ask(program: string, args: readonly string[]): string | undefined {
  const { status, stdout, stderr, error } = spawnSync(program, args, {
    encoding: 'utf8',
    timeout: PROBE_TIMEOUT_MS,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  return error !== undefined || status !== 0 ? undefined : `${stdout}\n${stderr}`.trim();
}

function firstLine(text: string | undefined): string {
  return text?.split('\n')[0] ?? 'not found';
}

export async function examineHost(storeDirectory: string): Promise<Finding[]> {
  return [
    nodeVersion(),
    writableStore(storeDirectory),
    await loopbackPorts(),
    processSignals(),
    faketime(),
    namespaces(),
    disks(),
    steppedServers(),
    ...links(),
    iptables(),
    ...(await containers()),
    java(),
    chromium(),
  ];
}

function nodeVersion(): Finding {
  return {
    name: 'node',
    isFound: isNodeRecent(),
    isNeeded: true,
    what: `${process.version}, ${availableParallelism()} cores`,
    purpose: 'all commands',
    remedy: `install Node.js ${NODE_NEEDED} or newer`,
  };
}

function writableStore(directory: string): Finding {
  const base = {
    name: 'store',
    isNeeded: true,
    purpose: 'saving the plan, history, events and report of each run',
    remedy: 'choose another directory with --out',
  };
  try {
    mkdirSync(directory, { recursive: true });
    accessSync(directory, constants.W_OK);
    return { ...base, isFound: true, what: `${directory} is writable` };
  } catch (error) {
    return { ...base, isFound: false, what: messageOf(error) };
  }
}

async function loopbackPorts(): Promise<Finding> {
  const base = {
    name: 'ports',
    isNeeded: false,
    purpose: 'process world: servers and proxies listen on the loopback address',
    remedy: 'allow this user to listen on 127.0.0.1',
  };
  const servers = Array.from({ length: 8 }, () => createServer());
  const listen = (server: ReturnType<typeof createServer>) =>
    new Promise<string | undefined>((resolve) => {
      server.once('error', (error) => resolve(error.message));
      server.listen(0, '127.0.0.1', () => resolve(undefined));
    });
  const failures = (await Promise.all(servers.map(listen))).filter((text) => text !== undefined);
  for (const server of servers) if (server.listening) server.close();
  const isFound = failures.length === 0;
  return { ...base, isFound, what: isFound ? '127.0.0.1 has free ports' : String(failures[0]) };
}

function processSignals(): Finding {
  const obstacle = whyNotOnPlatform('process');
  return {
    name: 'signals',
    isFound: obstacle === undefined,
    isNeeded: false,
    what: obstacle?.why ?? `${process.platform} ${process.arch}`,
    purpose: 'process world: kill, kill-all and pause (SIGKILL, SIGSTOP)',
    ...(obstacle === undefined ? {} : { remedy: obstacle.remedy }),
  };
}

function faketime(): Finding {
  return {
    name: 'libfaketime',
    isFound: faketimeLibrary !== undefined,
    isNeeded: false,
    what: faketimeLibrary ?? 'not found',
    purpose: "clock faults in your programs (Umpire's own servers do not need it)",
    remedy: installAdvice('libfaketime'),
  };
}

function disks(): Finding {
  const obstacle = whyNoFuse();
  return {
    name: 'fuse',
    isFound: obstacle === undefined,
    isNeeded: false,
    what: obstacle?.why ?? 'this user can open /dev/fuse',
    purpose:
      'power loss and other disk faults on real nodes (without root, only in the namespace world)',
    ...(obstacle === undefined ? {} : { remedy: obstacle.remedy }),
  };
}

function steppedServers(): Finding {
  const why = whyNoStepper();
  return {
    name: 'simulated servers',
    isFound: why === undefined,
    isNeeded: false,
    what: why ?? 'the scheduler is compiled and can create its namespaces',
    purpose: 'simulation: postgres(), redis(), and programs other than Node.js',
  };
}

function namespaces(): Finding {
  const obstacle = whyNoNamespaces();
  return {
    name: 'namespaces',
    isFound: obstacle === undefined,
    isNeeded: false,
    what: obstacle?.why ?? 'this user can create network namespaces',
    purpose: 'namespace world: each node is a process with its own IP address',
    ...(obstacle === undefined ? {} : { remedy: obstacle.remedy }),
  };
}

function links(): Finding[] {
  if (whyNoNamespaces() !== undefined) return [];
  const delayer =
    whyNoTool('netem') === undefined ? 'netem' : 'a relay in the harness, because netem is missing';
  const rows = [
    ['delay', 'slow-links', delayer],
    ['lose-packets', 'lossy-links', 'nftables'],
    ['cut-clients', 'cut-clients', 'routes'],
  ] as const;
  return rows.map(([primitive, name, means]) => {
    const why = gapIn(namespaceLinks(), primitive);
    return {
      name,
      isFound: why === undefined,
      isNeeded: false,
      what: why ?? `works, using ${means}`,
      purpose: `namespace world: --nemesis ${name}`,
    };
  });
}

/** Starts a container and tries out which faults work in it. */
async function containers(): Promise<Finding[]> {
  const engine = await findEngine();
  const found: Finding = {
    name: 'docker',
    isFound: typeof engine !== 'string',
    isNeeded: false,
    what: typeof engine === 'string' ? engine : `engine ${engine.version}`,
    purpose: 'container world: servers in containers',
    remedy:
      whyNotOnPlatform('container')?.remedy ??
      'install docker.io and start dockerd, or set DOCKER_HOST to its socket',
  };
  if (typeof engine === 'string') return [found];
  try {
    const { ownServers } = await import('../systems/zookeeper/hosts/real-worlds.ts');
    const { images, host } = await openDockerHost(engine, ownServers, () => {});
    return [found, ...containerFindings(images.base, host)];
  } catch (error) {
    const what = messageOf(error);
    const purpose = 'container world: servers, and the tools that inject faults into them';
    return [found, { name: 'containers', isFound: false, isNeeded: false, what, purpose }];
  }
}

function containerFindings(base: string, host: DockerHost): Finding[] {
  const finding = (name: string, reason: string | undefined, purpose: string): Finding => ({
    name,
    isFound: reason === undefined,
    isNeeded: false,
    what: reason ?? 'works in a container',
    purpose: `container world: ${purpose}`,
  });
  const { support, captureMissing } = host;
  return [
    { ...finding('images', undefined, 'servers and their agents'), what: `made from ${base}` },
    finding('packet filter', gapIn(support, 'cut'), 'partitions'),
    finding('docker pause', gapIn(support, 'pause'), 'pausing servers'),
    finding('tc netem', gapIn(support, 'delay'), 'network latency'),
    finding('random drops', gapIn(support, 'lose-packets'), 'packet loss'),
    finding('tcpdump', captureMissing, 'capturing the traffic between servers'),
  ];
}

function iptables(): Finding {
  const rules = ask('iptables', ['-w', '1', '-S', 'INPUT']);
  return {
    name: 'iptables',
    isFound: rules !== undefined,
    isNeeded: false,
    what: rules === undefined ? 'not usable by this user' : 'rules can be read',
    purpose: 'container world: partitions, if the base image is built from this host',
    remedy: `${installAdvice('iptables')}, and get permission to use it`,
  };
}

const apacheFolders = ['/usr/share/java', '/usr/share/zookeeper', '/opt/zookeeper/lib'];

function java(): Finding {
  const version = ask('java', ['-version']);
  const jar = apacheFolders
    .filter((folder) => existsSync(folder))
    .flatMap((folder) => readdirSync(folder).map((file) => join(folder, file)))
    .find((path) => /\/zookeeper(-\d[\d.]*)?\.jar$/.test(path));
  return {
    name: 'apache zookeeper',
    isFound: version !== undefined && jar !== undefined,
    isNeeded: false,
    what: `java: ${firstLine(version)}; jar: ${jar ?? 'not found'}`,
    purpose: 'the reference server in conformance tests, and a peer in mixed ensembles',
    remedy: apacheInstallAdvice(),
  };
}

function chromium(): Finding {
  const version = ['chromium', 'chromium-browser', 'google-chrome']
    .map((program) => ask(program, ['--version']))
    .find((text) => text !== undefined);
  return {
    name: 'chromium',
    isFound: version !== undefined,
    isNeeded: false,
    what: firstLine(version),
    purpose: "Umpire's own browser tests (you can open a report in any browser)",
    remedy: installAdvice('Chromium'),
  };
}

export function describeFindings(findings: readonly Finding[]): string {
  const width = Math.max(...findings.map(({ name }) => name.length));
  const lines: string[] = [];
  for (const { name, isFound, isNeeded, what, purpose, remedy } of findings) {
    const sign = isFound ? '✓' : isNeeded ? '✕' : '–';
    lines.push(`${sign} ${name.padEnd(width)}  ${what}`);
    lines.push(`  ${' '.repeat(width)}  for: ${purpose}`);
    if (!isFound && remedy !== undefined) {
      lines.push(`  ${' '.repeat(width)}  get: ${remedy}`);
    }
  }
  return lines.join('\n');
}
