/**
 * Builds the missing images of the container world (docker/Dockerfile): `server` has the server,
 * and `tools` is used beside it. The tags contain a hash of the content, so an outdated image is never
 * used.
 */

import { createHash } from 'node:crypto';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { messageOf } from '../../../base/thrown.ts';
import { bundleServer } from '../../../build/bundle.ts';
import { projectRoot } from '../../../build/installation.ts';
import { HarnessError } from '../../../harness/harness-error.ts';
import { bundleOnce } from '../../../harness/runner/bundles.ts';
import { allEnded } from '../../../harness/world/container/all-ended.ts';
import { type Engine, removeImages } from '../../../harness/world/container/docker.ts';
import { followProgress } from '../../../harness/world/container/engine-timeouts.ts';
import {
  canPackHost,
  hostBaseTag,
  nodePackage,
  packHostBase,
} from '../../../harness/world/container/image-base.ts';
import { IMAGE_LABEL } from '../../../harness/world/container/labels.ts';
import type { ServerImage } from '../../../harness/world/container/server-container.ts';
import { inContainer } from '../system.ts';

export interface ImageOptions {
  /** `host` builds the base from this host. Default: the Dockerfile's base if it is available, else `host`. */
  readonly base?: string;
  /** Called with a line of text for every step that takes long. */
  readonly say?: (text: string) => void;
}

export interface Images {
  readonly base: string;
  readonly server: string;
  readonly tools: string;
}

const AGENT = 'src/harness/world/container/agent.ts';
const WATCHDOG = 'src/harness/world/container/watchdog-main.ts';
const SERVER = 'src/server/main.ts';
/** The name of each image's program in the Dockerfile. */
const PROGRAMS = { server: 'main.mjs', tools: 'agent.mjs' } as const;
type Target = keyof typeof PROGRAMS;
const OLD_AFTER_MS = 60 * 60_000;

/** Reads the base image's name from the Dockerfile, so that it is written only once. */
function defaultBase(dockerfile: string): string {
  const found = /^ARG BASE_IMAGE=(\S+)$/m.exec(dockerfile)?.[1];
  if (found === undefined) throw new Error('docker/Dockerfile names no BASE_IMAGE');
  return found;
}

export async function prepareImages({ docker }: Engine, options: ImageOptions): Promise<Images> {
  const { say = () => {} } = options;
  const dockerfile = readFileSync(join(projectRoot, 'docker/Dockerfile'), 'utf8');
  const [base, serverFile, agentFile] = await allEnded([
    findBase(docker, dockerfile, options, say),
    bundleOnce({ name: 'server', entryPoint: SERVER }),
    bundleOnce({ name: 'agent', entryPoint: AGENT }),
  ]);
  const { Id: baseId } = await docker.getImage(base).inspect();
  let hasBuilt = false;
  const prepare = async (target: Target, bundle: string): Promise<string> => {
    const stage = stageOf(dockerfile, target);
    const hash = createHash('sha256').update(baseId).update(stage).update(readFileSync(bundle));
    const tag = `umpire-${target}:${hash.digest('hex').slice(0, 12)}`;
    if (await exists(docker, tag)) return tag;
    say(`building ${tag} from ${base}`);
    await build(docker, { target, stage, bundle, tag, base });
    hasBuilt = true;
    return tag;
  };
  const [server, tools] = await allEnded([
    prepare('server', serverFile),
    prepare('tools', agentFile),
  ]);
  if (hasBuilt) {
    await removeOld(docker, [base, server, tools]).catch((error: unknown) =>
      say(`old images were not removed: ${messageOf(error)}`),
    );
  }
  return { base, server, tools };
}

/** The Dockerfile without its other stages. The legacy builder would build all that come before the target. */
function stageOf(dockerfile: string, target: Target): string {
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

/** The image of this project's server. `serverFile` replaces the image's own bundle. */
export function umpireServer(image: string, serverFile?: string): ServerImage {
  return {
    image,
    program: inContainer({ UMPIRE_TRACE: 'trace.ndjson' }),
    mounts: new Map(serverFile === undefined ? [] : [[serverFile, '/opt/umpire/main.mjs']]),
    isTraced: true,
  };
}

/** The program that removes containers after the harness has died. */
export function bundleWatchdog(outputFile: string): Promise<string> {
  return bundleServer({ entryPoint: WATCHDOG, outputFile });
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
  readonly target: Target;
  /** The text of the Dockerfile. */
  readonly stage: string;
  /** The path of the image's program. */
  readonly bundle: string;
  readonly tag: string;
  readonly base: string;
}

async function build(docker: Docker, { target, stage, bundle, tag, base }: Build): Promise<void> {
  const context = mkdtempSync(join(tmpdir(), 'umpire-image-'));
  try {
    writeFileSync(join(context, 'Dockerfile'), stage);
    copyFileSync(bundle, join(context, PROGRAMS[target]));
    const stream = await docker.buildImage(
      { context, src: ['Dockerfile', PROGRAMS[target]] },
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
