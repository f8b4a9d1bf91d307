/** The Docker engine of this host: its address, and the objects in it that belong to this project. */
import { existsSync } from 'node:fs';
import type Docker from 'dockerode';
import type { ContainerInfo, ImageInfo } from 'dockerode';
import { messageOf } from '../../../base/thrown.ts';
import { whyNotUsable } from '../../../build/optional-packages.ts';
import { ownerState } from '../../support/process-owner.ts';
import { whyNotOnPlatform } from '../shared/platform.ts';
import { addressOf, type EnginePlace, enginePlaces, hostOf } from './engine-address.ts';
import { limitRequests } from './engine-timeouts.ts';
import { IMAGE_LABEL, OWNER_LABEL, RUN_LABEL } from './labels.ts';

export interface Engine {
  readonly docker: Docker;
  /** As in DOCKER_HOST: `unix:///var/run/docker.sock`. */
  readonly host: string;
  readonly version: string;
}

/** The first engine that answers, or all addresses that were tried, each with its error. */
export async function findEngine(
  places: readonly EnginePlace[] = enginePlaces(process.env),
): Promise<Engine | string> {
  const obstacle = whyNotOnPlatform('container');
  if (obstacle !== undefined) return obstacle.why;
  const unusable = whyNotUsable(['dockerode', 'testcontainers']);
  if (unusable !== undefined && places.some(isThere)) return `${unusable.why}: ${unusable.remedy}`;
  if (places.every((place) => place.source === '' && !isThere(place)))
    return 'no socket of Docker or Podman was found, and DOCKER_HOST is not set';
  const failures: string[] = [];
  for (const { source, host, problem = '' } of places) {
    const found = host === undefined ? problem : await connect(host);
    if (typeof found !== 'string') return found;
    failures.push(`${[source, host].filter((word) => word).join(', ')}: ${found}`);
  }
  return `no Docker engine responds. Tried ${failures.join('; ')}`;
}

/** True if there is a socket or host at the address. An engine may still not answer there. */
function isThere({ host = '' }: EnginePlace): boolean {
  const address = addressOf(host);
  return (
    typeof address === 'object' && (!('socketPath' in address) || existsSync(address.socketPath))
  );
}

async function connect(named: string): Promise<Engine | string> {
  const address = addressOf(named);
  if (typeof address === 'string') return address;
  if ('socketPath' in address && !existsSync(address.socketPath)) return 'there is no such socket';
  try {
    const { default: DockerClient } = await import('dockerode');
    const docker = new DockerClient(address);
    limitRequests(docker);
    // Only this request has a short time limit. Podman starts several programs to report its version.
    await docker.ping();
    const { Version: version } = await docker.version();
    if (typeof version !== 'string')
      return 'the program that responds there is not a Docker engine';
    return { docker, host: hostOf(address), version };
  } catch (error) {
    const { code = '' } = error as { readonly code?: string };
    return connectProblems.get(code) ?? messageOf(error);
  }
}

const connectProblems: ReadonlyMap<string, string> = new Map([
  ['ECONNREFUSED', 'nothing listens there'],
  ['EACCES', 'this user may not use it; members of the group docker may'],
]);

/** True if the object is gone already or is being removed. Some engines answer 500 if another client removes an image too. */
function isGone(error: unknown): boolean {
  const { statusCode } = error as { readonly statusCode?: number };
  return statusCode === 404 || statusCode === 409 || isImageMissing(error);
}

const isImageMissing = (error: unknown): boolean =>
  messageOf(error).includes('unrecognized image ID');

async function unlessGone(work: Promise<unknown>): Promise<boolean> {
  try {
    await work;
    return true;
  } catch (error) {
    if (isGone(error)) return false;
    throw error;
  }
}

export interface Leftovers {
  readonly containers: readonly string[];
  readonly networks: readonly string[];
}

type Labels = Readonly<Record<string, string>>;

const isAgent = ({ Names }: ContainerInfo): boolean => Names[0]?.endsWith('-agent') === true;

/** The services of a Compose file can also share namespaces. A container that Podman refuses for that reason goes after the others. */
async function removeContainers(docker: Docker, all: readonly ContainerInfo[]): Promise<void> {
  const refused: ContainerInfo[] = [];
  const remove = async (container: ContainerInfo): Promise<void> => {
    try {
      await unlessGone(docker.getContainer(container.Id).remove({ force: true, v: true }));
    } catch (error) {
      if (!messageOf(error).includes('has dependent containers')) throw error;
      if (refused.push(container) === all.length) throw error;
    }
  };
  await Promise.all(all.map(remove));
  if (refused.length > 0) await removeContainers(docker, refused);
}

/** Containers first, then the networks that they were in, and the volumes and images of a Compose project. */
async function removeWhere(
  docker: Docker,
  isWanted: (labels: Labels) => boolean,
  isDry: boolean,
): Promise<Leftovers> {
  const filters = { label: [RUN_LABEL] };
  const containers = (await docker.listContainers({ all: true, filters })).filter(({ Labels }) =>
    isWanted(Labels),
  );
  const networks = (await docker.listNetworks({ filters })).filter(({ Labels }) =>
    isWanted(Labels ?? {}),
  );
  if (!isDry) {
    // Podman refuses to remove a container while another uses its network namespace.
    const { agents = [], others = [] } = Object.groupBy(containers, (one) =>
      isAgent(one) ? 'agents' : 'others',
    );
    await removeContainers(docker, others);
    await removeContainers(docker, agents);
    await Promise.all(networks.map(({ Id }) => unlessGone(docker.getNetwork(Id).remove())));
    for (const { Name, Labels } of (await docker.listVolumes({ filters })).Volumes ?? [])
      if (isWanted(Labels)) await unlessGone(docker.getVolume(Name).remove());
    for (const { Id, Labels } of await listImages(docker, RUN_LABEL))
      if (isWanted(Labels)) await unlessGone(docker.getImage(Id).remove({ force: true }));
  }
  return {
    containers: containers.map(({ Names, Id }) => Names[0]?.replace('/', '') ?? Id),
    networks: networks.map(({ Name }) => Name),
  };
}

export async function removeRun(docker: Docker, run: string): Promise<void> {
  await removeWhere(docker, (labels) => labels[RUN_LABEL] === run, false);
}

/**
 * Removes the containers and networks of runs whose harness is dead. With `isDry` only lists them. A harness on another machine or in
 * another pid namespace cannot be seen, but its agents exit with it.
 */
export async function sweep(docker: Docker, options = { isDry: false }): Promise<Leftovers> {
  const containers = await docker.listContainers({ all: true, filters: { label: [RUN_LABEL] } });
  const agents = containers.filter(isAgent);
  const isLeft = (labels: Labels): boolean => {
    const state = ownerState(labels[OWNER_LABEL] ?? '');
    if (state !== 'unknown') return state === 'dead';
    const own = agents.filter(({ Labels }) => Labels[RUN_LABEL] === labels[RUN_LABEL]);
    return own.length > 0 && own.every(({ State }) => State === 'exited');
  };
  return await removeWhere(docker, isLeft, options.isDry);
}

function listImages(docker: Docker, label: string): Promise<ImageInfo[]> {
  const list = (): Promise<ImageInfo[]> => docker.listImages({ filters: { label: [label] } });
  // Some engines fail if another client removes an image meanwhile.
  return list().catch((error: unknown) => {
    if (isImageMissing(error)) return list();
    throw error;
  });
}

/** This project's images, by tag or else by id, except those in use and those in `keep`. */
export async function removeImages(
  docker: Docker,
  options: {
    readonly isDry: boolean;
    readonly keep?: (tag: string, createdMs: number) => boolean;
  },
): Promise<string[]> {
  const { isDry, keep = () => false } = options;
  const images = await listImages(docker, IMAGE_LABEL);
  // Newest first, so that an image is removed before its base.
  const tags = images
    .sort((a, b) => b.Created - a.Created)
    .flatMap((image) => namesOf(image).filter((name) => !keep(name, image.Created * 1000)));
  if (isDry) return tags;
  const removed: string[] = [];
  for (const tag of tags) {
    if (await unlessGone(docker.getImage(tag).remove())) removed.push(tag);
  }
  return removed;
}

/**
 * If two images are built for one tag, the earlier one loses the tag. Older engines then give it this name.
 */
function namesOf({ Id, RepoTags }: ImageInfo): readonly string[] {
  const tags = (RepoTags ?? []).filter((tag) => tag !== '<none>:<none>');
  // A user's image inherits the label if it is built on one of ours.
  return tags.length > 0 ? tags.filter((tag) => /^(localhost\/)?umpire-\w+:/.test(tag)) : [Id];
}
