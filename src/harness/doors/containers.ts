/** Docker: its engine, images and Compose files. Its packages are loaded only when a container is needed. */

export { withComposeFaults } from '../define/compose-faults.ts';
export {
  type ComposeFile,
  type ComposeService,
  firstPortOf,
  isJob,
  readComposeFile,
  replicasOf,
} from '../world/container/compose/compose-file.ts';
export { type ComposeSystem, composeSystem } from '../world/container/compose/compose-system.ts';
export { mountOf } from '../world/container/compose/host-paths.ts';
export { type Engine, findEngine, removeImages, sweep } from '../world/container/docker.ts';
export type { DockerHost } from '../world/container/docker-host.ts';
export {
  type HostPackage,
  homeOfJava,
  hostBaseTag,
  packHostBase,
} from '../world/container/image-base.ts';
export { prepareImages, type StageProgram } from '../world/container/images.ts';
export {
  type FirstServers,
  type OpenEngine,
  openDockerHost,
  openEngine,
} from '../world/container/open-engine.ts';
export type { ServerImage } from '../world/container/server-container.ts';
export { requireImage } from '../world/container/user-image.ts';
