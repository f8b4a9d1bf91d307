/**
 * Apache ZooKeeper in a container, as a system under test. The image is built from this host's Java and
 * ZooKeeper.
 */
import { join } from 'node:path';
import type Docker from 'dockerode';
import {
  type HostPackage,
  hostBaseTag,
  packHostBase,
} from '../../../harness/world/container/image-base.ts';
import type { ServerImage } from '../../../harness/world/container/server-container.ts';
import { findApache } from '../nodes/apache.ts';
import { inContainer } from '../system.ts';

export async function prepareApacheImage(
  docker: Docker,
  say: (text: string) => void,
  jars?: string,
): Promise<ServerImage> {
  const { javaHome, folder, command } = findApache(jars);
  const trees = [join(javaHome, 'bin/java'), join(javaHome, 'lib'), join(javaHome, 'conf'), folder];
  const changes = [`ENTRYPOINT ${JSON.stringify(command)}`];
  const packed: HostPackage = { name: 'apache', needed: ['sh'], wanted: ['ps'], trees, changes };
  const tag = hostBaseTag(packed);
  const known = await docker.listImages({ filters: { reference: [tag] } });
  if (known.length === 0) {
    say(`packing ${tag} from this host`);
    await packHostBase(docker, packed);
  }
  return {
    image: tag,
    program: inContainer(),
    mounts: new Map(),
    isTraced: false,
  };
}
