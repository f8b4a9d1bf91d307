/** The container world as its tests want it: engine, images and host, made once for a file. */

import { type Engine, findEngine } from '../../../src/harness/world/container/docker.ts';
import {
  DockerHost,
  type DockerHostOptions,
} from '../../../src/harness/world/container/docker-host.ts';
import { type Images, prepareImages } from '../../../src/harness/world/container/images.ts';
import { RUN_LABEL } from '../../../src/harness/world/container/labels.ts';
import { bundleWatchdog } from '../../../src/harness/world/container/open-engine.ts';
import { serverStage, umpireServer } from '../../../src/systems/zookeeper/hosts/image.ts';
import { zookeeper } from '../../../src/systems/zookeeper/system.ts';

const found = await findEngine();

/** Why nothing can be tested here; undefined if a Docker engine answers. */
export const engineMissing = typeof found === 'string' ? found : undefined;

export interface Sandbox {
  readonly engine: Engine;
  readonly images: Images<'server'>;
  readonly host: DockerHost;
  readonly options: DockerHostOptions;
}

export async function openSandbox(engine: Engine | string = found): Promise<Sandbox> {
  if (typeof engine === 'string') throw new Error(engine);
  const images = await prepareImages(engine, serverStage, {});
  const options: DockerHostOptions = {
    engine,
    toolsImage: images.tools,
    system: zookeeper,
    serverOf: () => umpireServer(images.server),
    watchdogFile: await bundleWatchdog(),
  };
  return {
    engine,
    images,
    options,
    host: await DockerHost.open(options),
  };
}

/** The image with Node.js and a shell, for tests that need no host. */
export async function baseImage(): Promise<string> {
  if (typeof found === 'string') throw new Error(found);
  return (await prepareImages(found, {}, {})).base;
}

/** Names of containers and networks of these runs that are in the engine. */
export async function namesOf(engine: Engine, isOurs: (run: string) => boolean): Promise<string[]> {
  const filters = { label: [RUN_LABEL] };
  const containers = await engine.docker.listContainers({ all: true, filters });
  const networks = await engine.docker.listNetworks({ filters });
  return [
    ...containers.map(({ Names, Labels }) => [Names[0] ?? '', Labels[RUN_LABEL] ?? ''] as const),
    ...networks.map(({ Name, Labels }) => [Name, Labels?.[RUN_LABEL] ?? ''] as const),
  ].flatMap(([name, run]) => (isOurs(run) ? [name] : []));
}
