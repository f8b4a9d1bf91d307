/** The container world for a system that comes as a Docker image or as a Compose file. */

import { resolve } from 'node:path';
import { required } from '../../base/assert.ts';
import { plainLines } from '../../base/plain-text.ts';
import { commandLine } from '../../build/installation.ts';
import { whyNotUsable } from '../../build/optional-packages.ts';
import { defineSystem } from '../../harness/define/define-system.ts';
import { systemIn } from '../../harness/define/opaque.ts';
import type { HostAndPort, NodeAddress } from '../../harness/interfaces/node-address.ts';
import { backgroundOf } from '../../harness/interfaces/processes.ts';
import { plainCluster } from '../../harness/plan/plan.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import { readComposeFile } from '../../harness/world/container/compose/compose-file.ts';
import {
  type ComposeSystem,
  composeSystem,
} from '../../harness/world/container/compose/compose-system.ts';
import {
  type ContainerHost,
  ContainerWorld,
} from '../../harness/world/container/container-world.ts';
import { type Engine, findEngine } from '../../harness/world/container/docker.ts';
import { type OpenEngine, openEngine } from '../../harness/world/container/open-engine.ts';
import { requireImage } from '../../harness/world/container/user-image.ts';
import { hostMounts } from '../../harness/world/isolation/enter-isolation.ts';
import type { ContainerRequest, PlacedServer } from '../../harness/world/real/real-group.ts';
import type { RealWorldOptions } from '../../harness/world/real/real-world.ts';
import { blockedNote, openNote } from '../../harness/world/shared/network-notes.ts';
import { worldOfProcesses } from '../plans/other-world.ts';

/** The engine and the possible faults are looked up once for the whole process. */
let opening: Promise<OpenEngine<never>> | undefined;

export async function makeImageWorld(
  options: RealWorldOptions,
  say: (text: string) => void,
): Promise<ContainerWorld> {
  const host = await hostOf(options, say, false);
  return new ContainerWorld({ ...options, host, diskLauncher: hostMounts() });
}

/** The server of a service that has an `image` runs in a container, whatever the world of the nodes is. */
export async function startServiceContainer(request: ContainerRequest): Promise<PlacedServer> {
  const { kind, options, onExit } = request;
  const { services, sandbox } = options;
  const placeOf = ({ host, ports }: Pick<NodeAddress, 'host' | 'ports'>): HostAndPort => ({
    host,
    port: ports.service as number,
  });
  const system = systemIn(
    defineSystem({
      name: 'service',
      ports: { service: kind.port },
      image: required(kind.image, 'the image of the service'),
      program: (self) => kind.program(placeOf(self), [placeOf(self)]),
    }),
  );
  const cluster = plainCluster(1);
  const host = await hostOf({ system, cluster }, options.print, true);
  const directory = request.makeFolder(host.sharedFolder);
  const allowed = sandbox?.allowed.tcp ?? [];
  const { servers, nodes, firewall, release } = await host.launch({
    cluster,
    directory,
    allowed,
    onExit,
  });
  const address = required(nodes?.[0], 'the address of the container');
  if (typeof firewall === 'string') services.note(openNote(firewall));
  return {
    ...placeOf(address),
    process: required(servers[0], 'the container'),
    isForwarded: address.isForwarded === true,
    diskLauncher: hostMounts(),
    async release(): Promise<void> {
      try {
        const blocked = typeof firewall === 'object' ? await firewall.takeBlocked(new Set()) : [];
        if (blocked.length > 0) services.note(blockedNote(blocked));
      } finally {
        await release();
      }
    },
  };
}

type Subject = Pick<RealWorldOptions, 'system' | 'cluster' | 'folder'>;

/** `mayBeForwarded`: clients may dial published ports where the host has no route to the containers. */
async function hostOf(
  options: Subject,
  say: (text: string) => void,
  mayBeForwarded: boolean,
): Promise<ContainerHost> {
  const { system } = options;
  const { name, nodes } = system;
  if (nodes.kind !== 'image' && nodes.kind !== 'compose') {
    throw new HarnessError(
      'no-such-world',
      `The system ${name} cannot run in the container world, because it has no \`image\`.`,
      `Add one, or use --world ${worldOfProcesses()}.`,
    );
  }
  // Compose has the images and the commands of its nodes.
  const { image, program } =
    nodes.kind === 'image' ? nodes : { image: '', program: () => ({ command: [] }) };
  const refusal = (code: string, remedy: string, why: string | undefined): HarnessError =>
    new HarnessError(
      code,
      `${nodes.kind === 'compose' ? nodes.file : `The image ${image}`} cannot run here.`,
      `${remedy}. See: ${commandLine('doctor')}`,
      why,
    );
  const engine = await findEngine();
  const unusable = whyNotUsable(['dockerode', 'testcontainers']);
  if (unusable !== undefined)
    throw refusal('no-docker-engine', `Run ${unusable.remedy}`, unusable.why);
  if (typeof engine === 'string')
    throw refusal('no-docker-engine', 'Install or start Docker', engine);
  const project = await readProject(options, engine);
  if (project === undefined) await requireImage(engine.docker, image);
  const serverOf = () => ({ image, program, mounts: new Map(), isTraced: false, isOfUser: true });
  opening ??= openEngine({ stages: {}, of: () => ({ system, serverOf }) }, say);
  const opened = await opening.catch((error: unknown) => {
    // Its advice names a world without images.
    const isOfEngine = error instanceof HarnessError && error.code === 'engine-fails';
    throw isOfEngine ? refusal(error.code, 'Repair the engine', error.why) : error;
  });
  return opened.host.withServers({
    system,
    compose: project,
    ...(mayBeForwarded && { morePorts: system.ports }),
    serverOf,
    clockMissing: 'the harness cannot move the clock of a program in an image',
  });
}

/** A job of many runs prints each warning once. */
const warned = new Set<string>();

async function readProject(
  { system: tested, cluster, folder = '.' }: Subject,
  { docker }: Engine,
): Promise<ComposeSystem | undefined> {
  const { nodes: compose, ports, background = [] } = tested;
  if (compose.kind !== 'compose') return undefined;
  const path = resolve(folder, compose.file);
  const file = await readComposeFile(path, compose.services);
  const taken = (await docker.listNetworks())
    .flatMap(({ IPAM }) => IPAM?.Config ?? [])
    .flatMap(({ Subnet }) => Subnet ?? []);
  const system = composeSystem(
    path,
    file,
    compose.services,
    ports,
    taken,
    background.map(({ name }) => name),
  );
  const serving = system.nodes.length - backgroundOf(tested).length;
  if (cluster.nodes !== serving) {
    throw new HarnessError(
      'compose-unfit',
      `The run has ${cluster.nodes} nodes, but \`nodes\` of the system names ${serving}.`,
      'Leave --nodes out: each replica of those services is a node. If the workloads differ in their nodes, choose one with --workload.',
    );
  }
  for (const warning of system.warnings) {
    if (!warned.has(warning)) process.stderr.write(`Warning: Compose: ${plainLines(warning)}\n`);
    warned.add(warning);
  }
  return { ...system, databases: compose.databases };
}
