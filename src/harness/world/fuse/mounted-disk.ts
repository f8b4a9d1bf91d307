/** A directory whose files lie in the memory of a disk process (disk-main.ts) until it is closed. */

import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, mkdirSync, openSync, realpathSync, renameSync, statfs } from 'node:fs';
import { sourceProgram } from '../../support/source-program.ts';
import type { CrashRules } from '../disk/crash-model.ts';
import type { DiskCommands } from './commands.ts';
import { FUSE_DEVICE, mount } from './mount.ts';

/** The arguments with which `node` runs a disk process. */
export const diskProgram = (): readonly string[] => sourceProgram('harness/world/fuse/disk-main');

/** Where the plain directory waits while the disk is in its place. */
const asideOf = (directory: string): string => `${directory}.plain`;

/** A long answer may need several turns of the disk's event loop. */
const WAKE_EVERY_MS = 100;

/** Two mounts of one device show the same file system. */
async function mountAll(
  device: number,
  directory: string,
  alsoIn: readonly string[] | undefined,
): Promise<() => Promise<void>> {
  const unmount = await mount(device, directory);
  if (alsoIn === undefined) return unmount;
  try {
    const unmountOther = await mount(device, directory, alsoIn);
    return () => unmountOther().finally(unmount);
  } catch (error) {
    await unmount();
    throw error;
  }
}

export class MountedDisk {
  readonly directory: string;
  /** Set when the disk process has ended. */
  failure: string | undefined;
  readonly #child: ChildProcess;
  readonly #unmount: () => Promise<void>;
  readonly #waiting: { resolve(result: unknown): void; reject(error: Error): void }[] = [];

  /** The files that are in the directory now are durable. `alsoIn` enters another mount namespace that gets the disk too. */
  static async open(
    path: string,
    rules: CrashRules,
    program = diskProgram(),
    alsoIn?: readonly string[],
  ): Promise<MountedDisk> {
    const directory = realpathSync(path);
    const device = openSync(FUSE_DEVICE, 'r+');
    try {
      renameSync(directory, asideOf(directory));
      mkdirSync(directory);
      const unmount = await mountAll(device, directory, alsoIn).catch((error: unknown) => {
        renameSync(asideOf(directory), directory);
        throw error;
      });
      const child = spawn(process.execPath, [...program, rules, asideOf(directory)], {
        stdio: ['ignore', 'ignore', 'pipe', device, 'ipc'],
        serialization: 'advanced',
        detached: true,
        env: { ...process.env, NODE_OPTIONS: '' },
      });
      return new MountedDisk(directory, child, unmount);
    } finally {
      closeSync(device);
    }
  }

  private constructor(directory: string, child: ChildProcess, unmount: () => Promise<void>) {
    this.directory = directory;
    this.#child = child;
    this.#unmount = unmount;
    let complaint = '';
    const complain = (text: Buffer | Error): void => {
      complaint += text.toString();
    };
    child.stderr?.on('data', complain);
    child.on('error', complain);
    child.on('message', ({ result }: { result: unknown }) =>
      this.#waiting.shift()?.resolve(result),
    );
    child.on('close', (code, signal) => {
      this.failure = `the harness's process for the disk at ${directory} exited: ${complaint.trim() || (signal ?? code)}`;
      for (const waiting of this.#waiting.splice(0)) waiting.reject(new Error(this.failure));
    });
  }

  async ask<Name extends keyof DiskCommands>(
    name: Name,
    ...args: Parameters<DiskCommands[Name]>
  ): Promise<ReturnType<DiskCommands[Name]>> {
    if (this.failure !== undefined) throw new Error(this.failure);
    let isAnswered = false;
    const wake = (): void => {
      if (!isAnswered) statfs(this.directory, () => setTimeout(wake, WAKE_EVERY_MS).unref());
    };
    try {
      return await new Promise((resolve, reject) => {
        this.#waiting.push({ resolve, reject });
        this.#child.send({ name, args }, wake);
      });
    } finally {
      isAnswered = true;
    }
  }

  /** Leaves a plain directory with the same files. */
  async close(): Promise<void> {
    try {
      await this.ask('save');
    } finally {
      await this.#unmount().finally(() => this.#child.kill('SIGKILL'));
      renameSync(asideOf(this.directory), this.directory);
    }
  }
}
