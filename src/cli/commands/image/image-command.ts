/** `umpire image`: the images of the container world, built where they are missing. */

import { commandLine } from '../../../build/installation.ts';
import { findEngine } from '../../../harness/world/container/docker.ts';
import { prepareImages } from '../../../harness/world/container/images.ts';
import { requireWorld } from '../../../harness/world/shared/platform.ts';
import { EnvironmentError } from '../../../jobs/summary/errors.ts';
import { serverStage } from '../../../systems/zookeeper/hosts/image.ts';
import type { Shell } from '../../shared/shell.ts';

export interface ImageCommandOptions {
  readonly base?: string;
}

export async function imageCommand(options: ImageCommandOptions, shell: Shell): Promise<number> {
  requireWorld('container');
  const engine = await findEngine();
  if (typeof engine === 'string') {
    throw new EnvironmentError({
      code: 'no-docker-engine',
      what: 'No image can be built here.',
      why: engine,
      next: `Install or start Docker. See: ${commandLine('doctor')}`,
    });
  }
  const images = await prepareImages(engine, serverStage, {
    ...options,
    say: (text) => shell.progress.line(text),
  });
  shell.print(`base    ${images.base}`);
  shell.print(`server  ${images.server}`);
  shell.print(`tools   ${images.tools}`);
  shell.printJson(images);
  return 0;
}
