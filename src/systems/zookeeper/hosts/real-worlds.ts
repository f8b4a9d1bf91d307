/** ZooKeeper's servers on this host: as processes, in network namespaces, and in containers. */

import { messageOf } from '../../../base/thrown.ts';
import type { SourcePatch } from '../../../build/bundle.ts';
import { gapIn } from '../../../harness/interfaces/primitives.ts';
import type { World } from '../../../harness/interfaces/world.ts';
import type { ClusterSpec } from '../../../harness/plan/plan.ts';
import { bundleOnce } from '../../../harness/support/bundles.ts';
import { HarnessError } from '../../../harness/support/harness-error.ts';
import type { ContainerHost } from '../../../harness/world/container/container-world.ts';
import {
  type FirstServers,
  type OpenEngine,
  openEngine,
} from '../../../harness/world/container/open-engine.ts';
import type { ServerImage } from '../../../harness/world/container/server-container.ts';
import { diskProgram } from '../../../harness/world/fuse/mounted-disk.ts';
import { interceptorProgram } from '../../../harness/world/namespace/interceptor-process.ts';
import type { RealWorldName, WorldPlan } from '../../../jobs/engine/testbed.ts';
import type { ZooKeeperEngine } from '../engine.ts';
import { findApache } from '../nodes/apache.ts';
import { isProduction } from '../nodes/cluster.ts';
import {
  inProduction,
  productionProgram,
  publishedPorts,
  UNTRACED,
} from '../nodes/production-setup.ts';
import { RUNTIME } from '../source-folders.ts';
import {
  APACHE_CLOCK_MISSING,
  isApache,
  type SystemName,
  serversOf,
  zookeeper,
} from '../system.ts';
import { patchesOf, zooEntries } from '../zoo.ts';
import { serverStage, umpireServer } from './image.ts';

type Say = (text: string) => void;

/** A file that workers or `node` run. It may contain bugs of the zoo, and has only a part of the server's runtime. */
export function programFile(
  name: string,
  entryPoint: string,
  zoo: readonly string[] = [],
): Promise<string> {
  return bundleWith(name, entryPoint, zoo, [RUNTIME]);
}

function serverFile(zoo: readonly string[]): Promise<string> {
  return bundleWith('server', 'src/server/main.ts', zoo, [
    'src/client/',
    'src/program/',
    'workloads/',
  ]);
}

/** The bundler refuses a patch whose file is not in the bundle, unless it is of the `foreign` folders. */
function bundleWith(
  name: string,
  entryPoint: string,
  zoo: readonly string[],
  foreign: readonly string[],
): Promise<string> {
  const patchesFor = (ids: readonly string[]): SourcePatch[] =>
    patchesOf(zooEntries(ids)).map((patch) =>
      Object.assign(patch, { isOptional: foreign.some((folder) => patch.file.startsWith(folder)) }),
    );
  return bundleOnce({ name, entryPoint, bugs: zoo, patches: () => patchesFor(zoo) });
}

interface UnderTest {
  readonly system: SystemName;
  readonly zoo: readonly string[];
  /** Where Apache's servers are; default: Debian's package. */
  readonly jars?: string | undefined;
}

export async function makeRealWorld(
  name: RealWorldName,
  engine: ZooKeeperEngine,
  plan: WorldPlan,
  say: Say,
): Promise<World> {
  const { cluster, seed, zoo = [], systemFolder: jars } = plan;
  const system = serversOf(plan);
  const tested = { zoo, system, jars };
  const options = {
    cluster,
    seed,
    diskProgram: diskProgram(),
    interceptorProgram: interceptorProgram(),
  };
  if (name === 'container') {
    return engine.makeContainerWorld({
      ...options,
      host: await containerHost(tested, cluster, say),
    });
  }
  const make = name === 'process' ? engine.makeProcessWorld : engine.makeNamespaceWorld;
  const servers = { system, serverFile: await serverFile(zoo) };
  return make(
    options,
    system === 'umpire' ? servers : { ...servers, apache: findApache(jars).command },
  );
}

/** Why processes are the better world here; undefined if containers can have all their faults. Never rejects. */
export async function whyNoContainers(say: Say): Promise<string | undefined> {
  try {
    const { support } = (await openEngineOnce(say)).host;
    return gapIn(support, 'cut') ?? gapIn(support, 'pause');
  } catch (error) {
    return (error instanceof HarnessError ? error.why : undefined) ?? messageOf(error);
  }
}

/** This project's server without bugs. */
export const ownServers: FirstServers<'server'> = {
  stages: serverStage,
  of: ({ server }) => ({ system: zookeeper, serverOf: () => umpireServer(server) }),
};

let opening: Promise<OpenEngine<'server'>> | undefined;
/** By the folder of their jars. */
const apacheImages = new Map<string | undefined, Promise<ServerImage>>();

/** The engine, the images and the possible faults are looked up once for the whole process. */
function openEngineOnce(say: Say): Promise<OpenEngine<'server'>> {
  opening ??= openEngine(ownServers, say);
  return opening;
}

async function containerHost(
  { zoo, system, jars }: UnderTest,
  cluster: ClusterSpec,
  say: Say,
): Promise<ContainerHost> {
  const { engine, images, host } = await openEngineOnce(say);
  // A bug of the zoo has a bundle of its own, which replaces the image's bundle.
  const own = umpireServer(images.server, zoo.length === 0 ? undefined : await serverFile(zoo));
  if (system === 'umpire' && isProduction(cluster)) {
    const server = { ...own, program: productionProgram(own.program), isTraced: false };
    return host.withServers({
      system: inProduction(zookeeper),
      serverOf: () => server,
      clockMissing: UNTRACED,
      morePorts: publishedPorts,
    });
  }
  if (system === 'umpire') return host.withServers({ serverOf: () => own });
  const { prepareApacheImage } = await import('./image-apache.ts');
  const preparing = apacheImages.get(jars) ?? prepareApacheImage(engine.docker, say, jars);
  apacheImages.set(jars, preparing);
  const apache = await preparing;
  return host.withServers({
    serverOf: (sid) => (isApache(system, sid) ? apache : own),
    clockMissing: APACHE_CLOCK_MISSING,
  });
}
