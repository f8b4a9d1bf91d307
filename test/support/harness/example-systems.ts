/** The real systems of examples/systems: what each needs on this machine, and the verdict that it must get. */

import { spawn } from 'node:child_process';
import { accessSync, constants } from 'node:fs';
import { join } from 'node:path';
import { whyNoFuse } from '../../../src/harness/world/fuse/mount.ts';
import { whyNoNamespaces } from '../../../src/harness/world/namespace/enter.ts';
import { commandLineArguments } from '../cli/programs.ts';
import { sized } from '../setup/size.ts';
import { decidedResult } from './decided.ts';
import { toldOf } from './told.ts';

export interface ExampleSystem {
  /** In examples/systems, without its ending. */
  readonly file: string;
  readonly workload: string;
  /** Default: `test`. */
  readonly command?: 'compare';
  /** For a file that names no seed. A drawn plan may have no fault at a useful moment. */
  readonly seed?: string;
  /** At the small size, for a file without faults whose verdict needs less time than the file has. */
  readonly timeLimit?: string;
  readonly programs: readonly string[];
  readonly needsNamespaces?: true;
  readonly needsFuse?: true;
  readonly verdict: 'pass' | 'violation';
  /** Part of the first lines of the report. */
  readonly says: RegExp;
}

const redis = ['redis-server'];
const mariadb = ['mariadbd', 'mariadb-install-db'];
const onMariadb = { programs: mariadb, timeLimit: '1500ms' };
const sentinel = {
  file: 'redis-sentinel',
  seed: '1d',
  programs: ['redis-server', 'redis-sentinel'],
  needsNamespaces: true,
} as const;
const postgresql = {
  file: 'postgresql',
  seed: '1d',
  // Debian keeps the server out of the PATH.
  programs: ['../lib/postgresql/15/bin/postgres'],
  needsNamespaces: true,
} as const;
const powerLoss = {
  file: 'redis-power-loss',
  seed: '5eed',
  programs: redis,
  needsNamespaces: true,
  needsFuse: true,
} as const;
const givesTwice = { verdict: 'violation', says: /the id \d+ was returned twice/ } as const;
const passes = { verdict: 'pass', says: /^\d+ checks, 0 violations/ } as const;
const loses = { verdict: 'violation', says: /\blost\b/ } as const;
const isolated = { seed: '1', needsNamespaces: true } as const;
const onDisk = { ...isolated, needsFuse: true } as const;
const nats = { ...onDisk, file: 'nats', programs: ['nats-server'] };
const galera = { ...isolated, file: 'galera', programs: [...mariadb, 'rsync', 'lsof'] };
const sqlite = { ...onDisk, file: 'sqlite-power-loss', programs: ['python3'] };
const postgresqlOnDisk = { ...postgresql, ...onDisk, file: 'postgresql-power-loss' };

const patroni = {
  ...postgresql,
  file: 'patroni',
  seed: '5eed',
  programs: [...postgresql.programs, 'patroni', 'etcd'],
};

export const exampleSystems: readonly ExampleSystem[] = [
  // Patroni needs half a minute for a failover, so it starts first.
  { ...patroni, workload: 'asynchronous', verdict: 'violation', says: /\d+ is lost/ },
  { ...patroni, workload: 'synchronous', verdict: 'pass', says: /1 with a failover/ },
  {
    file: 'antietcd',
    workload: '1.1.4',
    programs: [],
    needsNamespaces: true,
    verdict: 'violation',
    says: /came back after .+ had replaced it/,
  },
  { ...postgresql, workload: 'asynchronous', verdict: 'violation', says: /\d+ is lost/ },
  { ...postgresql, workload: 'synchronous', ...passes },
  { ...postgresql, file: 'postgresql-ids', workload: 'ids', ...givesTwice },
  {
    file: 'redlock',
    seed: '5eed',
    workload: 'lock',
    programs: redis,
    verdict: 'violation',
    says: /processes \d+ and \d+ held the lock at the same time/,
  },
  {
    file: 'mariadb',
    workload: 'default',
    ...onMariadb,
    verdict: 'violation',
    says: /\d+ is lost/,
  },
  { file: 'mariadb', workload: 'serializable', ...onMariadb, ...passes },
  {
    file: 'mariadb-read-skew',
    workload: 'default',
    ...onMariadb,
    verdict: 'violation',
    says: /read the same state of a key, and all changed it/,
  },
  { file: 'mariadb-read-skew', workload: 'snapshot', ...onMariadb, ...passes },
  { ...powerLoss, workload: 'everysec', verdict: 'violation', says: /\blost\b/ },
  { ...powerLoss, workload: 'always', ...passes },
  // With this seed each node loses all that it has not flushed. After a torn write NATS may crash or find no leader instead.
  { ...nats, seed: 'a', workload: 'power-loss', ...loses },
  { ...galera, workload: 'flush', ...passes },
  { ...galera, file: 'galera-isolation', workload: 'sync-wait', ...passes },
  { ...sqlite, workload: 'normal', ...loses },
  { ...sqlite, workload: 'full', ...passes },
  { ...postgresqlOnDisk, workload: 'fsync-off', ...loses },
  { ...postgresqlOnDisk, workload: 'default', ...passes },
  {
    ...postgresql,
    ...isolated,
    file: 'postgresql-isolation',
    workload: 'repeatable-read',
    timeLimit: '5s',
    verdict: 'violation',
    says: /write skew/,
  },
  { ...onDisk, file: 'etcd-power-loss', workload: 'default', programs: ['etcd'], ...passes },
  { ...sentinel, workload: 'plain', verdict: 'violation', says: /\d+ is lost/ },
  { ...sentinel, workload: 'wait', ...passes },
  { ...sentinel, file: 'redis-ids', workload: 'ids', ...givesTwice },
  { file: 'etcd', seed: '5eed', workload: 'register', programs: ['etcd'], ...passes },
  {
    file: 'etcd-discovery',
    seed: '5eed',
    workload: 'discovery',
    programs: ['etcd'],
    ...passes,
  },
  {
    file: 'serf',
    seed: '5eed',
    workload: 'discovery',
    command: 'compare',
    programs: ['serf'],
    needsNamespaces: true,
    verdict: 'pass',
    says: /has the properties that it states/,
  },
  {
    file: 'etcd-lock',
    workload: 'lock',
    programs: ['etcd'],
    verdict: 'violation',
    says: /processes \d+ and \d+ held the lock at the same time/,
  },
];

export const nameOf = ({ file, workload }: ExampleSystem): string => `${file} ${workload}`;

/** What the example lacks on this machine. */
export function whyNot({
  programs,
  needsNamespaces,
  needsFuse,
}: ExampleSystem): string | undefined {
  const missing = programs.find((program) => !isInstalled(program));
  if (missing !== undefined) return `${missing} is not installed`;
  const noFuse = needsFuse === true ? whyNoFuse() : undefined;
  if (noFuse !== undefined) return noFuse.why;
  return needsNamespaces === true ? whyNoNamespaces()?.why : undefined;
}

function isInstalled(program: string): boolean {
  return (process.env.PATH ?? '').split(':').some((folder) => {
    try {
      accessSync(join(folder, program), constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}

export interface ExampleRun {
  readonly verdict: string;
  readonly sentence: string;
}

/** Runs the example again where the host was too busy for a verdict. `store`: a folder for the reports. */
export async function runExample(example: ExampleSystem, store: string): Promise<ExampleRun> {
  return await decidedResult(() => runOnce(example, store));
}

/** `umpire test`, as a user runs it. */
async function runOnce(
  { file, workload, command, seed, timeLimit }: ExampleSystem,
  store: string,
): Promise<ExampleRun> {
  const path = `examples/systems/${file}.ts`;
  const verb = command === undefined ? ['test', path] : [command, '--systems', path];
  const argv = [...verb, '--workload', workload, '--out', store, '--json', '--quiet'];
  if (seed !== undefined) argv.push('--seed', seed);
  if (timeLimit !== undefined) argv.push(...sized(['--time-limit', timeLimit], []));
  const child = spawn(process.execPath, [...commandLineArguments, ...argv], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let output = '';
  child.stdout.on('data', (chunk) => {
    output += String(chunk);
  });
  await new Promise((ended) => child.once('close', ended));
  const { verdict, sentence, reasons = [] } = JSON.parse(output);
  return { verdict, sentence: toldOf({ verdict, sentence, reasons }) };
}
