/** The image of this project's server. */

import type { StageProgram } from '../../../harness/world/container/images.ts';
import type { ServerImage } from '../../../harness/world/container/server-container.ts';
import { inContainer } from '../system.ts';

export const serverStage: Readonly<Record<'server', StageProgram>> = {
  server: { name: 'server', entryPoint: 'src/server/main.ts', file: 'main.mjs' },
};

/** `serverFile` replaces the image's own bundle. */
export function umpireServer(image: string, serverFile?: string): ServerImage {
  return {
    image,
    program: inContainer({ UMPIRE_TRACE: 'trace.ndjson' }),
    mounts: new Map(serverFile === undefined ? [] : [[serverFile, '/opt/umpire/main.mjs']]),
    isTraced: true,
  };
}
