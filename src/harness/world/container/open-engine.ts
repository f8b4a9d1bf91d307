/** Finds the Docker engine, builds the images, and examines the faults. Docker's packages are loaded only then. */
import { messageOf } from '../../../base/thrown.ts';
import { commandLine } from '../../../build/installation.ts';
import { allEnded } from '../../support/all-ended.ts';
import { bundleOnce } from '../../support/bundles.ts';
import { HarnessError } from '../../support/harness-error.ts';
import { type Engine, findEngine } from './docker.ts';
import type { DockerHost, DockerHostOptions } from './docker-host.ts';
import type { Images, Say, StageProgram } from './images.ts';

export interface OpenEngine<Stage extends string> {
  readonly engine: Engine;
  readonly images: Images<Stage>;
  readonly host: DockerHost;
}

/** The servers with which a host is opened, and the stages of the Dockerfile that they need. */
export interface FirstServers<Stage extends string> {
  readonly stages: Readonly<Record<Stage, StageProgram>>;
  of(images: Images<Stage>): Pick<DockerHostOptions, 'system' | 'serverOf'>;
}

export async function openEngine<Stage extends string>(
  servers: FirstServers<Stage>,
  say: Say,
): Promise<OpenEngine<Stage>> {
  const found = await findEngine();
  const refusal = (code: string, remedy: string, why: string): HarnessError =>
    new HarnessError(
      code,
      'Servers cannot run in containers here.',
      `${remedy}, or use --world process. See: ${commandLine('doctor')}`,
      why,
    );
  if (typeof found === 'string')
    throw refusal('no-docker-engine', 'Install or start Docker', found);
  try {
    return await openDockerHost(found, servers, say);
  } catch (error) {
    if (error instanceof HarnessError) throw error;
    const why = `the engine at ${found.host} fails: ${messageOf(error).trim()}`;
    throw refusal('engine-fails', 'Repair the engine', why);
  }
}

export async function openDockerHost<Stage extends string>(
  engine: Engine,
  servers: FirstServers<Stage>,
  say: Say,
): Promise<OpenEngine<Stage>> {
  const { prepareImages } = await import('./images.ts');
  const [images, watchdogFile, { DockerHost }] = await allEnded([
    prepareImages(engine, servers.stages, { say }),
    bundleWatchdog(),
    import('./docker-host.ts'),
  ]);
  const options = { ...servers.of(images), engine, toolsImage: images.tools, watchdogFile };
  return { engine, images, host: await DockerHost.open(options) };
}

/** The program that removes containers after the harness has died. */
export const bundleWatchdog = (): Promise<string> =>
  bundleOnce({ name: 'watchdog', entryPoint: 'src/harness/world/container/watchdog-main.ts' });
