/** The container world for a system that comes as a Docker image. */
import { commandLine } from '../../build/installation.ts';
import { HarnessError } from '../../harness/harness-error.ts';
import { worldOfProcesses } from '../../harness/runner/other-world.ts';
import { ContainerWorld } from '../../harness/world/container/container-world.ts';
import { findEngine } from '../../harness/world/container/docker.ts';
import { requireImage } from '../../harness/world/container/user-image.ts';
import type { RealWorldOptions } from '../../harness/world/real/real-world.ts';
import { openEngineOnce } from '../../systems/zookeeper/hosts/real-worlds.ts';

export async function makeImageWorld(
  options: RealWorldOptions,
  say: (text: string) => void,
): Promise<ContainerWorld> {
  const { system } = options;
  const { name, image, program } = system;
  if (image === undefined || program === undefined) {
    throw new HarnessError(
      'no-such-world',
      `The system ${name} cannot run in the world container, because it has no \`image\`.`,
      `Add one, or use --world ${worldOfProcesses()}.`,
    );
  }
  const refusal = (code: string, remedy: string, why: string | undefined): HarnessError =>
    new HarnessError(
      code,
      `The image ${image} cannot run here.`,
      `${remedy}. See: ${commandLine('doctor')}`,
      why,
    );
  const engine = await findEngine();
  if (typeof engine === 'string')
    throw refusal('no-docker-engine', 'Install or start Docker', engine);
  await requireImage(engine.docker, image);
  const opened = await openEngineOnce(say).catch((error: unknown) => {
    // Its advice names a world without images.
    const isOfEngine = error instanceof HarnessError && error.code === 'engine-fails';
    throw isOfEngine ? refusal(error.code, 'Repair the engine', error.why) : error;
  });
  const host = opened.host.withServers({
    system,
    serverOf: () => ({ image, program, mounts: new Map(), isTraced: false, isOfUser: true }),
    clockMissing: 'the harness cannot move the clock of a program in an image',
  });
  return new ContainerWorld({ ...options, host });
}
