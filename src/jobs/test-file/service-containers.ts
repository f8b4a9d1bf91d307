/** Starts the containers of services. The Docker libraries are loaded only if a service has an `image`. */
import type { StartContainer } from '../../harness/world/real/real-group.ts';

export const startContainer: StartContainer = async (request) =>
  await (await import('./image-world.ts')).startServiceContainer(request);
