/**
 * Builds the missing images of the container world from docker/Dockerfile: `tools`, which runs beside each node, and those that a
 * system adds. The tags contain a hash of the content, so an outdated image is never used.
 */

import { createHash } from 'node:crypto';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { messageOf } from '../../../base/thrown.ts';
import { projectRoot } from '../../../build/installation.ts';
import { allEnded } from '../../support/all-ended.ts';
import { bundleOnce } from '../../support/bundles.ts';
import { HarnessError } from '../../support/harness-error.ts';
import { type Engine, removeImages } from './docker.ts';
import { followProgress } from './engine-timeouts.ts';
import { canPackHost, hostBaseTag, nodePackage, packHostBase } from './image-base.ts';
import { IMAGE_LABEL } from './labels.ts';

export interface ImageOptions {
  /** `host` builds the base from this host. Default: the Dockerfile's base if it is available, else `host`. */
  readonly base?: string;
  /** Called with a line of text for every step that takes long. */
  readonly say?: (text: string) => void;
}

/** The program of a stage of the Dockerfile. */
export interface StageProgram {
  readonly name: string;
  /** Below the project's root. */
  readonly entryPoint: string;
  /** Its name in the Dockerfile. */
  readonly file: string;
}

export type Images<Stage extends string> = Readonly<Record<'base' | 'tools' | Stage, string>>;

const tools: StageProgram = {
  name: 'agent',
  entryPoint: 'src/harness/world/container/agent.ts',
  file: 'agent.mjs',
};
const OLD_AFTER_MS = 60 * 60_000;

/** Reads the base image's name from the Dockerfile, so that it is written only once. */
function defaultBase(dockerfile: string): string {
  const found = /^ARG BASE_IMAGE=(\S+)$/m.exec(dockerfile)?.[1];
  if (found === undefined) throw new Error('docker/Dockerfile names no BASE_IMAGE');
  return found;
}

export async function prepareImages<Stage extends string>(
  { docker }: Engine,
  stages: Readonly<Record<Stage, StageProgram>>,
  options: ImageOptions,
): Promise<Images<Stage>> {
  const { say = () => {} } = options;
  const dockerfile = readFileSync(join(projectRoot, 'docker/Dockerfile'), 'utf8');
  const programs = Object.entries<StageProgram>({ ...stages, tools });
  const [base] = await allEnded([
    findBase(docker, dockerfile, options, say),
    allEnded(programs.map(([, program]) => bundleOnce(program))),
  ]);
  const { Id: baseId } = await docker.getImage(base).inspect();
  let hasBuilt = false;
  const prepare = async ([target, program]: [string, StageProgram]): Promise<[string, string]> => {
    const [stage, bundle] = [stageOf(dockerfile, target), await bundleOnce(program)];
    const hash = createHash('sha256').update(baseId).update(stage).update(readFileSync(bundle));
    const tag = `umpire-${target}:${hash.digest('hex').slice(0, 12)}`;
    if (await exists(docker, tag)) return [target, tag];
    say(`building ${tag} from ${base}`);
    await build(docker, { target, stage, bundle, file: program.file, tag, base });
    hasBuilt = true;
    return [target, tag];
  };
  const images = { base, ...Object.fromEntries(await allEnded(programs.map(prepare))) };
  if (hasBuilt) {
    await removeOld(docker, Object.values(images)).catch((error: unknown) =>
      say(`old images were not removed: ${messageOf(error)}`),
    );
  }
  return images as Images<Stage>;
}

/** The Dockerfile without its other stages. The legacy builder would build all that come before the target. */
function stageOf(dockerfile: string, target: string): string {
  const [head, ...stages] = dockerfile.split(/^(?=FROM )/m);
  return [head, ...stages.filter((stage) => stage.includes(` AS ${target}`))].join('');
}

/** Removes images of earlier sources, but not recent ones: another run that has just begun may need them. */
async function removeOld(docker: Docker, current: readonly string[]): Promise<void> {
  const youngMs = Date.now() - OLD_AFTER_MS;
  const keep = (tag: string, createdMs: number): boolean =>
    current.includes(tag) || createdMs > youngMs;
  await removeImages(docker, { isDry: false, keep });
}

async function findBase(
  docker: Docker,
  dockerfile: string,
  options: ImageOptions,
  say: (text: string) => void,
): Promise<string> {
  const usual = defaultBase(dockerfile);
  const wanted =
    options.base ?? process.env.UMPIRE_BASE_IMAGE ?? (canPackHost() ? undefined : usual);
  if (wanted !== undefined && wanted !== 'host') {
    if (await exists(docker, wanted)) return wanted;
    say(`pulling ${wanted}`);
    const error = await pull(docker, wanted);
    if (error === undefined) return wanted;
    throw new HarnessError(
      'base-image-missing',
      `the base image ${wanted} is not here and cannot be pulled: ${error}`,
      canPackHost()
        ? 'umpire image --base host packs one from this host'
        : 'make the image available to the engine, or name another: umpire image --base NAME',
    );
  }
  if (wanted === undefined && (await exists(docker, usual))) return usual;
  const packed = hostBaseTag(nodePackage);
  if (await exists(docker, packed)) return packed;
  if (wanted === undefined) {
    say(`pulling ${usual}`);
    const error = await pull(docker, usual);
    if (error === undefined) return usual;
    say(`${usual} cannot be pulled (${error}): packing a base image from this host`);
  }
  return await packHostBase(docker, nodePackage);
}

async function exists(docker: Docker, tag: string): Promise<boolean> {
  try {
    await docker.getImage(tag).inspect();
    return true;
  } catch (error) {
    if ((error as { statusCode?: number }).statusCode === 404) return false;
    throw error;
  }
}

/** Returns undefined if it worked, else the reason why not. */
async function pull(docker: Docker, image: string): Promise<string | undefined> {
  try {
    const stream = (await docker.pull(image)) as NodeJS.ReadableStream;
    await followProgress(stream);
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

interface Build {
  readonly target: string;
  /** The text of the Dockerfile. */
  readonly stage: string;
  /** The path of the image's program. */
  readonly bundle: string;
  readonly file: string;
  readonly tag: string;
  readonly base: string;
}

async function build(docker: Docker, asked: Build): Promise<void> {
  const { target, stage, bundle, file, tag, base } = asked;
  const context = mkdtempSync(join(tmpdir(), 'umpire-image-'));
  try {
    writeFileSync(join(context, 'Dockerfile'), stage);
    copyFileSync(bundle, join(context, file));
    const stream = await docker.buildImage(
      { context, src: ['Dockerfile', file] },
      {
        t: tag,
        buildargs: { BASE_IMAGE: base },
        labels: { [IMAGE_LABEL]: target },
        rm: true,
        forcerm: true,
      },
    );
    await followProgress(stream);
  } catch (error) {
    const reason = messageOf(error);
    throw new HarnessError(
      'image-not-built',
      `the image ${tag} cannot be built from ${base}: ${reason}`,
      'see docker/Dockerfile; another base can be named with umpire image --base NAME',
    );
  } finally {
    rmSync(context, { recursive: true, force: true });
  }
}
