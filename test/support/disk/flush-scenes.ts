/**
 * Scenes in which a real server works on a strict disk until it rests. Then it loses its power. A correct server has
 * flushed all that it wrote or relies on, so its files stay as they are. The server buffers changes until it flushes them, so
 * the scenes also look for changes that never reached the disk.
 */
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { ZooKeeper } from '../../../src/api/client.ts';
import { MountedDisk } from '../../../src/harness/world/fuse/mounted-disk.ts';
import { findFreePorts } from '../../../src/harness/world/real/free-ports.ts';
import { askText } from '../../../src/harness/world/real/probes.ts';
import { bundledDisk, TOTAL_LOSS } from './disks.ts';

const DATA = 'zk/data';
const FIRST_LOG = 'zk/log/version-2/log.1';
/** In a folder of its own, which no flush for the data covers. */
const CONFIG = 'conf/zoo.cfg';
const REST_MS = 400;

export interface Scene {
  readonly name: string;
  /** The files at the start. `ahead`: one log, with transactions that the peers lack. `many`: many logs and snapshots. */
  readonly from?: 'ahead' | 'many';
  /** Changes them before they are durable. */
  readonly change?: (root: string) => void;
  /** These are written without a flush, as a process leaves them that was killed before it flushed. */
  readonly unflushed?: RegExp;
  readonly settings?: string;
  readonly isMember?: true;
  /** The server is the only member of an ensemble that can change. So it rewrites its zoo.cfg, which lies on the disk. */
  readonly rewritesMembers?: true;
  readonly writes?: number;
  readonly signal?: 'SIGTERM';
  /** Judges the bytes of all logs after the power loss. */
  readonly areLogsRight?: (logs: string) => boolean;
}

export const scenes: readonly Scene[] = [
  {
    name: 'first start',
    settings: 'snapCount=10',
    writes: 30,
    areLogsRight: (logs) => logs.includes('value-29'),
  },
  {
    name: 'restart after a kill',
    from: 'ahead',
    change: (root) => writeFileSync(join(root, DATA, 'initialize'), ''),
    unflushed: /\/(log|snapshot)\.\w+$/,
  },
  { name: 'copy without a flush', from: 'ahead', unflushed: /^zk/ },
  {
    name: 'torn log',
    from: 'ahead',
    change: (root) => appendFileSync(join(root, FIRST_LOG), 'torn'),
  },
  { name: 'clean stop', writes: 3, signal: 'SIGTERM', areLogsRight: (logs) => logs.length < 4096 },
  { name: 'purge', from: 'many', settings: 'autopurge.purgeInterval=1' },
  {
    name: 'truncation',
    from: 'ahead',
    isMember: true,
    areLogsRight: (logs) => !logs.includes('value-9'),
  },
  {
    name: 'known epoch',
    from: 'ahead',
    isMember: true,
    change(root) {
      writeFileSync(join(root, DATA, 'version-2/acceptedEpoch'), '1');
      writeFileSync(join(root, DATA, 'version-2/currentEpoch'), '0');
    },
    unflushed: /Epoch$/,
  },
  {
    name: 'healing',
    from: 'ahead',
    isMember: true,
    change: (root) => truncateSync(join(root, FIRST_LOG), 20),
  },
  { name: 'rewritten members', from: 'ahead', rewritesMembers: true },
];

interface Server {
  readonly port: number;
  end(signal?: NodeJS.Signals): Promise<unknown>;
}

export class Stage {
  readonly #folder: string;
  #members = '';
  #peers: readonly Server[] = [];

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Lets the correct server write the files that scenes begin with, and starts the two peers of members. */
  async open(program: string): Promise<void> {
    const at = (name: string): string => join(this.#folder, name);
    const many = await this.#start(program, at('many'), 'snapCount=10');
    await write(many, 60);
    await many.end('SIGTERM');
    const ahead = await this.#start(program, at('ahead'), '');
    await write(ahead, 5);
    await rested(at('ahead'));
    for (const id of ['2', '3']) {
      cpSync(at('ahead'), at(id), { recursive: true });
      writeFileSync(join(at(id), DATA, 'myid'), id);
    }
    await write(ahead, 10);
    await ahead.end('SIGTERM');
    writeFileSync(join(at('ahead'), DATA, 'myid'), '1');
    const ports = await findFreePorts(6);
    this.#members = [1, 2, 3]
      .map((id) => `server.${id}=127.0.0.1:${ports.pop()}:${ports.pop()}`)
      .join('\n');
    this.#peers = await Promise.all(
      ['2', '3'].map((id) => this.#start(program, at(id), this.#members)),
    );
  }

  async close(): Promise<void> {
    await Promise.all(this.#peers.map((peer) => peer.end()));
  }

  /** Returns the paths that the power loss changed, and what else is wrong after it. */
  async play(scene: Scene, program: string): Promise<string[]> {
    const root = mkdtempSync(join(this.#folder, 'disk-'));
    if (scene.from !== undefined) cpSync(join(this.#folder, scene.from), root, { recursive: true });
    scene.change?.(root);
    if (scene.rewritesMembers) mkdirSync(dirname(join(root, CONFIG)));
    const unflushed = pathsIn(root)
      .filter((name) => scene.unflushed?.test(name))
      .map((name) => join(root, name))
      .map((path) => ({ path, bytes: statSync(path).isFile() && readFileSync(path) }));
    for (const { path } of unflushed) rmSync(path, { recursive: true, force: true });
    const disk = await MountedDisk.open(root, 'strict', await bundledDisk());
    try {
      for (const { path, bytes } of unflushed) {
        if (bytes) writeFileSync(path, bytes);
        else mkdirSync(path);
      }
      const server = await this.#start(
        program,
        root,
        await this.#settingsOf(scene),
        scene.rewritesMembers && join(root, CONFIG),
      );
      try {
        if (scene.writes !== undefined) await write(server, scene.writes);
        await rested(root);
      } finally {
        await server.end(scene.signal);
      }
      const before = digests(root);
      await disk.ask('losePower', TOTAL_LOSS);
      const after = digests(root);
      const textOf = (path: string): string => readFileSync(join(root, path), 'latin1');
      const files = Object.keys(after).filter((path) => after[path] !== '');
      const logs = files
        .filter((path) => path.includes('version-2/log.'))
        .map(textOf)
        .join('');
      return [
        ...Object.keys({ ...before, ...after }).filter((path) => before[path] !== after[path]),
        ...files.filter((path) => textOf(path) === '').map((path) => `${path} is empty`),
        ...(scene.areLogsRight?.(logs) === false ? ['the logs lack a change'] : []),
        ...(scene.rewritesMembers &&
        !files.some((path) => path === CONFIG && textOf(path).includes('dynamicConfigFile='))
          ? ['zoo.cfg names no file of members']
          : []),
      ];
    } finally {
      await disk.close();
    }
  }

  async #settingsOf({ isMember, rewritesMembers, settings = '' }: Scene): Promise<string> {
    if (!rewritesMembers) return isMember ? this.#members : settings;
    const ports = await findFreePorts(2);
    return `reconfigEnabled=true\nstandaloneEnabled=false\nserver.1=127.0.0.1:${ports.join(':')}`;
  }

  /** Resolves when the server serves. */
  async #start(
    program: string,
    root: string,
    settings: string,
    configFile?: string,
  ): Promise<Server> {
    const [port = 0] = await findFreePorts(1);
    const config = configFile ?? join(this.#folder, `${port}.cfg`);
    mkdirSync(root, { recursive: true });
    const common =
      'clientPortAddress=127.0.0.1\ntickTime=500\ninitLimit=60\nsyncLimit=60\npreAllocSize=16\nadmin.enableServer=false';
    writeFileSync(
      config,
      `dataDir=${root}/${DATA}\ndataLogDir=${root}/zk/log\nclientPort=${port}\n${common}\n${settings}\n`,
    );
    const child = spawn(process.execPath, [program, config], {
      stdio: ['pipe', 'ignore', 'ignore'],
      env: { ...process.env, UMPIRE_PARENT_PIPE: '1' },
    });
    const ended = once(child, 'close');
    const end = (signal: NodeJS.Signals = 'SIGKILL'): Promise<unknown> => {
      child.kill(signal);
      return ended;
    };
    for (let tries = 0; tries < 600 && child.exitCode === null; tries++) {
      if (/Mode: (standalone|follower|leader)/.test(await askText('127.0.0.1', port, 'srvr')))
        return { port, end };
      await setTimeout(100);
    }
    await end();
    throw new Error(`the server in ${root} does not serve; exit code ${child.exitCode}`);
  }
}

async function write({ port }: Server, count: number): Promise<void> {
  const client = await ZooKeeper.connect(`127.0.0.1:${port}`);
  for (let index = 0; index < count; index++) await client.setData('/', `value-${index}`);
  await client.close();
}

const pathsIn = (root: string): string[] =>
  readdirSync(root, { recursive: true, encoding: 'utf8' }).sort();

function digests(root: string): Record<string, string> {
  const digestOf = (path: string): string =>
    statSync(path).isFile() ? createHash('sha1').update(readFileSync(path)).digest('hex') : '';
  return Object.fromEntries(pathsIn(root).map((path) => [path, digestOf(join(root, path))]));
}

/** Waits until no file changes any more. */
async function rested(root: string): Promise<void> {
  const look = (): string =>
    pathsIn(root)
      .map((path) => statSync(join(root, path), { throwIfNoEntry: false })?.mtimeMs)
      .join();
  for (let tries = 0; tries < 100; tries++) {
    const before = look();
    await setTimeout(REST_MS);
    if (look() === before) return;
  }
  throw new Error(`the files in ${root} keep changing`);
}
