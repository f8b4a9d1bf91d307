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
import { buildProxies } from './build-proxies.ts';
import { type Engine, removeImages } from './docker.ts';
import { followProgress } from './engine-timeouts.ts';
import { canPackHost, hostBaseTag, nodePackage, packHostBase } from './image-base.ts';
import { IMAGE_LABEL } from './labels.ts';

/** Gets a text for every step that takes long. A warning should stay on the screen, and may have several lines. */
export type Say = (text: string, isWarning?: boolean) => void;

export interface ImageOptions {
  /** `host` builds the base from this host. Default: the Dockerfile's base if the images can be built on it, else `host`. */
  readonly base?: string;
  readonly say?: Say;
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
const OTHER_BASE = 'To use another base, set UMPIRE_BASE_IMAGE to its name, or on Linux to `host`.';
/** The name of the base that is packed from this host. */
const HOST = 'host';

/** The Dockerfile's base. It comes from the mirror that testcontainers is set to use, unless the engine has it already. */
async function defaultBase(docker: Docker, dockerfile: string): Promise<string> {
  const name = /^ARG BASE_IMAGE=(\S+)$/m.exec(dockerfile)?.[1];
  if (name === undefined) throw new Error('docker/Dockerfile names no BASE_IMAGE');
  const mirror = process.env.TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX;
  return !mirror || (await exists(docker, name)) ? name : `${mirror.replace(/\/$/, '')}/${name}`;
}

export async function prepareImages<Stage extends string>(
  engine: Engine,
  stages: Readonly<Record<Stage, StageProgram>>,
  options: ImageOptions,
): Promise<Images<Stage>> {
  const { docker } = engine;
  const { say = () => {} } = options;
  const dockerfile = readFileSync(join(projectRoot, 'docker/Dockerfile'), 'utf8');
  const buildOn = async (name: string): Promise<Images<Stage>> => {
    const programs = Object.entries<StageProgram>({ ...stages, tools });
    return (await buildMissing(engine, dockerfile, programs, name, say)) as Images<Stage>;
  };
  const named = options.base ?? process.env.UMPIRE_BASE_IMAGE;
  if (named) return await buildOn(named);
  const usual = await defaultBase(docker, dockerfile);
  if (!canPackHost()) return await buildOn(usual);
  // After a fallback, later commands should not wait for the same failure.
  const packed = hostBaseTag(nodePackage);
  const hasPackedTools =
    (await exists(docker, packed)) &&
    (await exists(docker, (await buildOf(docker, dockerfile, 'tools', tools, packed)).tag));
  if (hasPackedTools) return await buildOn(HOST);
  try {
    return await buildOn(usual);
  } catch (error) {
    if (!(error instanceof HarnessError)) throw error;
    say(
      `${error.message}\nusing a base image that is packed from this host instead of ${usual}`,
      true,
    );
    return await buildOn(HOST).catch((second: unknown) => {
      const both = `${error.message}\nA base packed from this host fails too: ${messageOf(second)}`;
      throw new HarnessError(error.code, both, error.advice);
    });
  }
}

async function buildMissing(
  engine: Engine,
  dockerfile: string,
  programs: readonly (readonly [string, StageProgram])[],
  baseName: string,
  say: Say,
): Promise<Record<string, string>> {
  const { docker } = engine;
  const [base] = await allEnded([
    getBase(docker, baseName, say),
    allEnded(programs.map(([, program]) => bundleOnce(program))),
  ]);
  const images: Record<string, string> = { base };
  let hasBuilt = false;
  const prepare = async (target: string, program: StageProgram): Promise<void> => {
    const asked = await buildOf(docker, dockerfile, target, program, base);
    images[target] = asked.tag;
    if (await exists(docker, asked.tag)) return;
    say(`building ${asked.tag} from ${base}`);
    await build(engine, asked);
    hasBuilt = true;
  };
  await allEnded(programs.map(([target, program]) => prepare(target, program)));
  if (hasBuilt) {
    await removeOld(docker, Object.values(images)).catch((error: unknown) =>
      say(`old images were not removed: ${messageOf(error)}`),
    );
  }
  return images;
}

async function buildOf(
  docker: Docker,
  dockerfile: string,
  target: string,
  program: StageProgram,
  base: string,
): Promise<Build> {
  const { Id: baseId } = await docker.getImage(base).inspect();
  const stage = stageOf(dockerfile, target);
  const bundle = await bundleOnce(program);
  const hash = createHash('sha256').update(baseId).update(stage).update(readFileSync(bundle));
  const tag = `umpire-${target}:${hash.digest('hex').slice(0, 12)}`;
  return { target, stage, bundle, file: program.file, tag, base };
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
    // Podman lists local images with this prefix.
    current.includes(tag.replace(/^localhost\//, '')) || createdMs > youngMs;
  await removeImages(docker, { isDry: false, keep });
}

/** Packs or pulls the base if the engine lacks it. Returns its tag. */
async function getBase(docker: Docker, name: string, say: Say): Promise<string> {
  if (name === HOST) {
    const packed = hostBaseTag(nodePackage);
    return (await exists(docker, packed)) ? packed : await packHostBase(docker, nodePackage);
  }
  if (await exists(docker, name)) return name;
  say(`pulling ${name}`);
  try {
    await followProgress(await docker.pull(name));
    return name;
  } catch (error) {
    throw new HarnessError(
      'base-image-missing',
      `the base image ${name} is not here and cannot be pulled: ${messageOf(error).trim()}`,
      `If the registry needs your login, run: docker pull ${name}. ${OTHER_BASE}`,
    );
  }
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

async function build({ docker, host }: Engine, asked: Build): Promise<void> {
  const { target, stage, bundle, file, tag, base } = asked;
  const context = mkdtempSync(join(tmpdir(), 'umpire-image-'));
  try {
    writeFileSync(join(context, 'Dockerfile'), stage);
    copyFileSync(bundle, join(context, file));
    const stream = await docker.buildImage(
      { context, src: ['Dockerfile', file] },
      {
        t: tag,
        buildargs: { ...buildProxies(host, process.env), BASE_IMAGE: base },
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
      `If apt-get needs a proxy, set HTTP_PROXY. ${OTHER_BASE}`,
    );
  } finally {
    rmSync(context, { recursive: true, force: true });
  }
}
