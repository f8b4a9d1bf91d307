/** Compiles and calls the load generator in `generator/`. It is written in C so that it leaves the processors to the servers. */
import { execFile, spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

export interface Load {
  readonly mode: 'setup' | 'requests' | 'creates' | 'churn' | 'watches' | 'probe' | 'failover';
  readonly sessions?: number;
  /** Outstanding requests of each session. */
  readonly depth?: number;
  readonly readPercent?: number;
  readonly sizeBytes?: number;
  readonly warmupSeconds?: number;
  readonly seconds?: number;
}

export interface Figures {
  /** Of a load: operations per second. Only loads have the other figures. */
  readonly value: number;
  readonly p99Ms?: number;
  readonly processorUs?: number;
  readonly memoryMb?: number;
}

export interface Target {
  readonly port: number;
  readonly pid: number;
}

export type Generate = (servers: readonly Target[], load: Load) => Promise<Figures>;

export function compileGenerator(directory: string, compiler: string): Generate {
  const folder = join(import.meta.dirname, 'generator');
  const sources = readdirSync(folder).filter((name) => name.endsWith('.c'));
  const program = join(directory, 'generator');
  const { error, status, stderr } = spawnSync(compiler, ['-O2', '-o', program, ...sources], {
    cwd: folder,
    encoding: 'utf8',
  });
  if (status !== 0) {
    const why =
      error === undefined
        ? stderr.trim()
        : `the C compiler "${compiler}" does not start (${error.message})`;
    throw new Error(
      `The load generator cannot be compiled: ${why}\nRun apt-get install gcc libc6-dev, or name a compiler in the variable CC.`,
    );
  }
  return async (servers, { mode, ...settings }) => {
    const output = await run(program, [
      mode,
      ...servers.map(({ port, pid }) => `server=${port}:${pid}`),
      ...Object.entries(settings).map(([name, value]) => `${name}=${value}`),
    ]);
    return JSON.parse(output) as Figures;
  };
}

function run(program: string, words: readonly string[]): Promise<string> {
  return new Promise((resolve, reject) => {
    const kill = (): void => void child.kill();
    const child = execFile(program, words, (error, stdout, stderr) => {
      process.off('exit', kill);
      if (error === null) resolve(stdout);
      else reject(new Error(`the load "${words[0]}" failed: ${stderr.trim() || error.message}`));
    });
    process.prependListener('exit', kill);
  });
}
