/** What docker/server/Dockerfile needs to build the image for users, with a base that needs no registry. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundleServer } from '../../../src/build/bundle.ts';
import { projectRoot } from '../../../src/build/installation.ts';
import { baseImage } from './sandbox.ts';

export interface ServerContext {
  readonly dockerfile: string;
  readonly context: string;
  readonly base: string;
}

export async function makeServerContext(folder: string): Promise<ServerContext> {
  const base = await baseImage();
  const context = join(folder, 'dist');
  for (const name of ['main', 'container/main']) {
    const outputFile = join(context, `${name}.js`);
    await bundleServer({ entryPoint: `src/server/${name}.ts`, outputFile });
  }
  const outputFile = join(context, 'container/zk-cli.js');
  await bundleServer({ entryPoint: 'src/cli/zk-cli.ts', outputFile });
  writeFileSync(join(context, 'licenses.txt'), 'npm run build collects the licenses.\n');
  return { dockerfile: join(projectRoot, 'docker/server/Dockerfile'), context, base };
}
