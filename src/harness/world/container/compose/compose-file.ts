/** Lets Compose read a file, with its variables, its `extends` and its override file. */
import { execFile, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { parse } from 'yaml';
import { messageOf } from '../../../../base/thrown.ts';
import { HarnessError } from '../../../harness-error.ts';

export interface Mount {
  readonly type: string;
  readonly source?: string | undefined;
  readonly target: string;
  readonly read_only?: boolean;
}

/** The members that Umpire reads. Compose 1 prints some of them in their short forms. */
export interface ComposeService {
  image?: string;
  build?: { readonly labels?: object };
  container_name?: string;
  labels?: object;
  networks?: Readonly<Record<string, { readonly aliases?: readonly string[] } | null>>;
  ports?: readonly (string | { readonly target: number; readonly protocol?: string })[];
  expose?: readonly (string | number)[];
  volumes?: readonly (string | Mount)[];
  restart?: string;
  deploy?: { readonly replicas?: number };
  [other: string]: unknown;
}

export type Resources = Readonly<Record<string, Readonly<Record<string, unknown>> | null>>;

export interface ComposeFile {
  readonly services: Readonly<Record<string, ComposeService>>;
  readonly networks?: Resources;
  readonly volumes?: Resources;
}

/** It may have to pull and build images. */
const COMMAND_MS = 600_000;
let command: readonly string[] | undefined;

/** Docker has Compose as a plugin, and Debian and conda-forge have it as a program of its own. */
export function findCompose(): readonly string[] | undefined {
  command ??= [['docker', 'compose'], ['docker-compose']].find(
    ([program = '', ...words]) => spawnSync(program, [...words, 'version']).status === 0,
  );
  return command;
}

/** Resolves with the output, and rejects with the last lines of the complaint. */
export function runCompose(args: readonly string[], signal?: AbortSignal): Promise<string> {
  const [program = '', ...words] = findCompose() ?? [];
  return new Promise((ended, failed) => {
    execFile(
      program,
      [...words, ...args],
      { signal, timeout: COMMAND_MS, maxBuffer: 2 ** 28 },
      (error, stdout, stderr) => {
        if (error === null) ended(stdout);
        else
          failed(
            new Error(
              `Compose failed: ${stderr.trim().split('\n').slice(-6).join('\n') || error.message}`,
            ),
          );
      },
    ).stdin?.end();
  });
}

export async function readComposeFile(path: string): Promise<ComposeFile> {
  const unreadable = (next: string, why: string): HarnessError =>
    new HarnessError('compose-unreadable', `The Compose file ${path} cannot be read.`, next, why);
  if (!existsSync(path)) throw unreadable('Correct the path.', 'It does not exist.');
  if (findCompose() === undefined)
    throw unreadable(
      'Install Docker Compose.',
      'Neither `docker compose` nor `docker-compose` runs here.',
    );
  const files = new Set(
    [path, path.replace(/(?<=compose)(?=\.ya?ml$)/, '.override')].filter((one) => existsSync(one)),
  );
  try {
    const text = await runCompose([
      '-p',
      'umpire',
      ...[...files].flatMap((file) => ['-f', file]),
      'config',
    ]);
    return { services: {}, ...parse(text, { maxAliasCount: -1 }) };
  } catch (error) {
    throw unreadable('Correct it.', messageOf(error));
  }
}

/** The first TCP port inside the container that the service publishes or exposes. */
export function firstPortOf({ ports = [], expose = [] }: ComposeService): number | undefined {
  const texts = [...ports, ...expose].map((port) =>
    typeof port === 'object' ? `${port.target}/${port.protocol ?? 'tcp'}` : `${port}`,
  );
  return texts.map((text) => Number(/(\d+)(-\d+)?(\/tcp)?$/.exec(text)?.[1])).find(Boolean);
}
