/** The version of a server, and the files with which each of its runs begins. */
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { deserialize, serialize } from 'node:v8';
import type { ServerKind, SteppedServer } from '../../interfaces/group.ts';
import { lastWordOf } from '../../output/last-words.ts';
import { keptFile } from '../../support/kept-files.ts';
import { startOrder, visiblePaths } from './launch.ts';
import { filesBelow } from './real-files.ts';
import { describeFailure, Stepper } from './stepper.ts';
import { stepperTools } from './stepper-tools.ts';

export interface Installation {
  readonly version: string;
  /** A folder has no bytes, and comes before its entries. */
  readonly files: readonly (readonly [path: string, bytes?: Uint8Array])[];
}

const INSTALL_MS = 120_000;
const known = new Map<string, Installation>();

/** Throws if the server is not installed. */
export function installationOf(
  server: SteppedServer,
  program: ServerKind['program'],
): Installation {
  const { versionScript, installScript = '' } = server;
  const key = JSON.stringify([versionScript, installScript, process.env.PATH]);
  const found = known.get(key);
  if (found !== undefined) return found;
  const { status, stdout, stderr } = spawnSync('sh', ['-c', versionScript], { encoding: 'utf8' });
  if (status !== 0) throw new Error(lastWordOf(stderr.trim().split('\n')).replace(/^error: /, ''));
  const install = (path: string): void =>
    writeFileSync(path, serialize(installed(installScript, program)));
  const inputs = [stdout, installScript, stepperTools().installer];
  const files = installScript && deserialize(readFileSync(keptFile('files', inputs, install)));
  const installation = { version: stdout.trim().split('\n').at(-1) as string, files: files || [] };
  known.set(key, installation);
  return installation;
}

function installed(script: string, program: ServerKind['program']): Installation['files'] {
  const command = ['sh', '-c', `export LD_PRELOAD=$PWD/installer.so\n${script}`];
  const launch = { ...program({ host: '0.0.0.0', port: 0 }, []), command };
  const stepper = new Stepper({ visible: visiblePaths(launch), limitMs: INSTALL_MS });
  try {
    writeFiles(stepper.folder, []);
    copyFileSync(stepperTools().installer, `${stepper.folder}/installer.so`);
    const records = stepper.exchange(0, [startOrder(launch)]);
    const end = records.find(({ kind }) => kind === 'ended' || kind === 'failed');
    if (end?.kind === 'failed') throw new Error(`its installation ${describeFailure(end)}`);
    const log = records.map(({ bytes }) => bytes).join('');
    if (end?.value !== 0) throw new Error(lastWordOf(log.trim().split('\n')));
    return Array.from(filesBelow(stepper.folder, 'data'), ([path, stats]) =>
      stats.isFile() ? [path, readFileSync(`${stepper.folder}/${path}`)] : [path],
    );
  } finally {
    stepper.close();
  }
}

export function writeFiles(folder: string, files: Installation['files']): void {
  for (const [path, bytes] of [['data'] as const, ...files]) {
    if (bytes === undefined) mkdirSync(`${folder}/${path}`, 0o700);
    else writeFileSync(`${folder}/${path}`, bytes, { mode: 0o600 });
  }
}
