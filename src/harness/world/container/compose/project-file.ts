/**
 * Turns a user's Compose file into that of one run. The run shares no name, port or data with the user's own project. Each node
 * gets an agent, which takes its place on the networks and lends it its network namespace.
 */

import { join } from 'node:path';
import { ASSERTION_FILE } from '../../../../assertions/sink.ts';
import { AGENT_RIGHTS } from '../container-agent.ts';
import { builderOf, buildOf, type RunBuild } from './built-images.ts';
import { type ComposeService, type Mount, networksOf, type Resources } from './compose-file.ts';
import { ruleOf } from './compose-keys.ts';
import type { ComposeSystem } from './compose-system.ts';
import { assertionsFolder, deviceOf, isWithin, kindOf, mountOf, realPathOf } from './host-paths.ts';

export interface Project {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly toolsImage: string;
  /** Of `toolsImage`, such as `linux/arm64`. Without it, Compose asks for DOCKER_DEFAULT_PLATFORM. */
  readonly toolsPlatform: string;
  /** Changed Dockerfiles lie in this folder. */
  readonly directory: string;
  /** The copies lie in this folder, under their whole paths. */
  readonly copies: string;
}

/** Docker refuses these members for a container in the network namespace of another. */
const OF_NETWORK = [
  'networks',
  'hostname',
  'domainname',
  'dns',
  'dns_opt',
  'dns_search',
  'extra_hosts',
  'mac_address',
  'expose',
];

const ASSERTIONS_MOUNT = '/umpire-assertions';

/** The members that lead the assertions of a service to its file. */
export const assertionMembers = (
  key: string,
  service: ComposeService,
  project: Project,
): ComposeService => ({
  environment: { ...service.environment, [ASSERTION_FILE]: `${ASSERTIONS_MOUNT}/${key}` },
  volumes: [...(service.volumes ?? []), `${assertionsFolder(project)}:${ASSERTIONS_MOUNT}:z`],
});

export const agentOf = (service: string): string => `${service}-umpire-agent`;
export const dockerfileOf = (service: string, { directory }: Project): string =>
  join(directory, `${service}.Dockerfile`);
const imageOf = (service: string, { file }: ComposeSystem, { name }: Project): string =>
  `${name}-image-${Object.keys(file.services).indexOf(service)}`;

export function buildsOf(system: ComposeSystem, project: Project): Map<string, RunBuild> {
  const { file } = system;
  const built = Object.keys(file.services).filter((key) => file.services[key]?.build);
  return new Map(
    built.map((key) => [key, buildOf(file, key, (one) => imageOf(one, system, project))]),
  );
}

/** Undefined for a path that the run uses itself. */
function copyOf(path: string, { copied }: ComposeSystem, { copies }: Project): string | undefined {
  const real = realPathOf(path);
  return isWithin(real, copied) && kindOf(real) !== 'special' ? join(copies, real) : undefined;
}

export function projectFile(
  system: ComposeSystem,
  project: Project,
): { readonly services: Record<string, ComposeService>; readonly [other: string]: unknown } {
  const { file, nodes } = system;
  const { name, labels, toolsImage, toolsPlatform } = project;
  const builds = buildsOf(system, project);
  const services = Object.fromEntries(
    Object.keys(file.services).map((key) => [key, isolated(key, system, project, builds.get(key))]),
  );
  for (const { service: key, ports } of nodes) {
    const service = services[key] as ComposeService;
    const members = (areMoved: boolean): object =>
      Object.fromEntries(
        Object.entries(service).filter(([member]) => OF_NETWORK.includes(member) === areMoved),
      );
    services[key] = {
      ...members(false),
      container_name: `${name}-${key}`,
      network_mode: `service:${agentOf(key)}`,
    };
    services[agentOf(key)] = {
      ...members(true),
      container_name: `${name}-${agentOf(key)}`,
      image: toolsImage,
      platform: toolsPlatform,
      labels,
      cap_add: AGENT_RIGHTS,
      stdin_open: true,
      // Its output has the traffic with the databases, which no log of the engine may keep.
      logging: { driver: 'none' },
      ports: [...new Set(Object.values(ports))].map((port) => `127.0.0.1::${port}`),
    };
  }
  for (const [key, { port }] of system.databases ?? []) {
    const service = services[key];
    // The harness logs in through this port, so it needs no route to the container.
    if (service !== undefined && service.network_mode === undefined)
      service.ports = [`127.0.0.1::${port}`];
  }
  const own = (all: Resources, kept: (given: Resources[string]) => object): object =>
    Object.fromEntries(
      Object.entries(all).map(([key, given]) => [
        key,
        { ...kept(given), name: `${name}_${key}`, labels },
      ]),
    );
  return {
    ...file,
    name: undefined,
    version: undefined,
    services,
    networks: own({ default: null, ...file.networks }, (network) => ({
      ipam: network?.ipam,
      internal: network?.internal,
    })),
    volumes: own(file.volumes ?? {}, (volume) => {
      const options = volume?.driver_opts as object | undefined;
      if (ruleOf('volumes.*.driver_opts', options ?? {})?.kind !== 'rewritten') return {};
      const device = deviceOf(volume);
      if (device === undefined) return { driver_opts: options };
      const copy = copyOf(device, system, project);
      return { driver_opts: copy && { ...options, device: copy } };
    }),
  };
}

function isolated(
  key: string,
  system: ComposeSystem,
  project: Project,
  build: RunBuild | undefined,
): ComposeService {
  const { file, nodes } = system;
  const { labels } = project;
  const {
    container_name = key,
    links = [],
    ports: _,
    profiles: __,
    ...service
  } = file.services[key] as ComposeService;
  const linked = Object.values(file.services).flatMap((other) =>
    (other.links ?? []).flatMap((link) =>
      link.startsWith(`${key}:`) ? link.slice(key.length + 1) : [],
    ),
  );
  const names = [key, container_name, `${file.name}-${key}-1`, `${file.name}_${key}_1`, ...linked];
  const networks = Object.entries(networksOf(service)).map(([network, given]) => [
    network,
    { ...given, aliases: [...new Set([...names, ...(given?.aliases ?? [])])] },
  ]);
  // A link also orders the starts, and Compose 1 does not print that.
  const earlier = links.map((link) => [link.split(':')[0], { condition: 'service_started' }]);
  const redirected = (given: string | Mount): string | Mount => {
    const { type, source = '' } = mountOf(given);
    const copy = type === 'bind' ? copyOf(source, system, project) : undefined;
    if (copy === undefined) return given;
    return typeof given === 'string'
      ? copy + given.slice(source.length)
      : { ...given, source: copy };
  };
  const builder = build ? key : builderOf(file, service.image ?? '');
  const joined = nodes.find((node) => service.network_mode === `service:${node.service}`);
  return {
    ...service,
    labels: { ...service.labels, ...labels },
    logging: { driver: 'json-file' },
    depends_on: { ...Object.fromEntries(earlier), ...service.depends_on },
    volumes: (service.volumes ?? []).map(redirected),
    ...(service.network_mode === undefined && { networks: Object.fromEntries(networks) }),
    ...(joined && { network_mode: `service:${agentOf(joined.service)}` }),
    ...(builder && { image: imageOf(builder, system, project), pull_policy: undefined }),
    ...(build && {
      build: {
        ...service.build,
        ...({
          tags: undefined,
          cache_to: undefined,
          additional_contexts: build.contexts,
        } as object),
        ...(build.dockerfile &&
          ({ dockerfile: dockerfileOf(key, project), dockerfile_inline: undefined } as object)),
        labels: { ...service.build?.labels, ...labels },
      },
    }),
  };
}
