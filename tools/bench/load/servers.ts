/** Starts the servers that are compared, on loopback and with the same zoo.cfg. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../../src/base/thrown.ts';
import { bundleServer } from '../../../src/build/bundle.ts';
import { askText } from '../../../src/harness/world/real/probes.ts';
import { HEAP_FLAGS } from '../../../src/server/runtime/heap-limits.ts';
import { findFreePorts } from '../../../src/server/runtime/net/free-ports.ts';
import { findApache } from '../../../src/systems/zookeeper/nodes/apache.ts';
import type { Generate, Target } from './generator.ts';

const HOST = '127.0.0.1';
const START_LIMIT_SECONDS = 60;

export interface Subject {
  readonly name: 'Apache' | 'Umpire';
  /** The path of a zoo.cfg follows. */
  readonly command: readonly [string, ...string[]];
}

export interface Rig {
  readonly subject: Subject;
  readonly generate: Generate;
  readonly directory: string;
}

/** Has the heap that Apache's scripts set. The harness's own options for Java would slow the server down. */
export function apacheSubject(jars: string | undefined): Subject {
  const { javaHome, command } = findApache(jars);
  const options = ['-Xmx1000m', '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn'];
  const classes = command.slice(command.indexOf('-cp'));
  return { name: 'Apache', command: [join(javaHome, 'bin/java'), ...options, ...classes] };
}

export async function umpireSubject(directory: string): Promise<Subject> {
  const program = await bundleServer({ outputFile: join(directory, 'server.mjs') });
  return { name: 'Umpire', command: [process.execPath, ...HEAP_FLAGS, program] };
}

/** Calls `use` with fresh servers that take writes, and with the time until their first write. Then removes them. */
export async function withServers<T>(
  { subject, generate, directory }: Rig,
  count: number,
  use: (servers: readonly Target[], startMs: number) => T | Promise<T>,
): Promise<T> {
  const ports = await findFreePorts(HOST, 3 * count);
  const folders = Array.from({ length: count }, (_, index) => join(directory, `${index + 1}`));
  configure(folders, ports);
  // The generator reads the same clock.
  const startedMs = Number(process.hrtime.bigint()) / 1e6;
  const children = folders.map((folder) => launch(subject, folder));
  const ended = Promise.allSettled(children.map((child) => once(child, 'exit')));
  const kill = (): void => {
    for (const child of children) child.kill('SIGKILL');
  };
  process.prependListener('exit', kill);
  try {
    await Promise.all(children.map((child) => once(child, 'spawn')));
    const servers = children.map(({ pid }, index) => ({ port: ports[index], pid }) as Target);
    const firstWrite = await generate(servers, { mode: 'probe', seconds: START_LIMIT_SECONDS });
    return await use(servers, firstWrite.value - startedMs);
  } catch (cause) {
    const logs = folders.map((folder) => readFileSync(join(folder, 'log'), 'utf8').slice(-1000));
    throw new Error(
      `${subject.name}: ${messageOf(cause)}\nThe logs of the servers end with:\n${logs.join('\n')}`,
      { cause },
    );
  } finally {
    kill();
    await ended;
    process.off('exit', kill);
    for (const folder of folders) rmSync(folder, { recursive: true });
  }
}

/** `ports` has the client ports of all servers, then their quorum ports, then their election ports. */
function configure(folders: readonly string[], ports: readonly number[]): void {
  const count = folders.length;
  const members = folders.map(
    (_, index) => `server.${index + 1}=${HOST}:${ports[count + index]}:${ports[2 * count + index]}`,
  );
  for (const [index, folder] of folders.entries()) {
    const lines = [
      'tickTime=2000',
      'initLimit=10',
      'syncLimit=5',
      `dataDir=${folder}`,
      `clientPort=${ports[index]}`,
      `clientPortAddress=${HOST}`,
      'maxClientCnxns=0',
      '4lw.commands.whitelist=*',
      'admin.enableServer=false',
      ...(count > 1 ? members : []),
    ];
    mkdirSync(folder);
    writeFileSync(join(folder, 'myid'), `${index + 1}\n`);
    writeFileSync(join(folder, 'zoo.cfg'), `${lines.join('\n')}\n`);
  }
}

function launch({ command: [program, ...options] }: Subject, folder: string): ChildProcess {
  const log = openSync(join(folder, 'log'), 'w');
  // Node.js would read these certificates at each start, and no row uses TLS.
  const env = { ...process.env, NODE_EXTRA_CA_CERTS: undefined };
  const child = spawn(program, [...options, join(folder, 'zoo.cfg')], {
    env,
    detached: true,
    stdio: ['ignore', log, log],
  });
  closeSync(log);
  return child;
}

export async function leaderLast(servers: readonly Target[]): Promise<readonly Target[]> {
  for (const server of servers) {
    const status = await askText(HOST, server.port, 'srvr');
    if (status.includes('Mode: leader'))
      return [...servers.filter((other) => other !== server), server];
  }
  throw new Error('the ensemble has no leader');
}

export function residentMb({ pid }: Target): number {
  const kilobytes = /^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1];
  return (Number(kilobytes) * 1024) / 1e6;
}
