/**
 * Turns a user's Compose file into that of one run. The run shares no name, port or data with the user's own project. Each node
 * gets an agent, which takes its place on the networks and lends it its network namespace.
 */
import { statSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { HarnessError } from '../../../harness-error.ts';
import { AGENT_RIGHTS } from '../container-agent.ts';
import {
  type ComposeFile,
  type ComposeService,
  firstPortOf,
  type Mount,
  type Resources,
} from './compose-file.ts';

export interface ComposeNode {
  readonly service: string;
  readonly ports: Readonly<Record<string, number>>;
  readonly restart: string;
}

/** A file that can be tested. */
export interface ComposeSystem {
  readonly file: ComposeFile;
  readonly nodes: readonly ComposeNode[];
  /** The key of a network that all nodes are on. */
  readonly network: string;
  /** The paths of this host that a service could write to. A run gets copies of them. */
  readonly copied: readonly string[];
}

export interface Project {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly toolsImage: string;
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

export const agentOf = (service: string): string => `${service}-umpire-agent`;
const networksOf = ({ networks }: ComposeService): NonNullable<ComposeService['networks']> =>
  networks ?? { default: null };

function mountOf(given: string | Mount): Mount {
  if (typeof given !== 'string') return given;
  const [source = '', target, mode = ''] = given.split(':');
  if (target === undefined) return { type: 'volume', target: source };
  return {
    type: source.startsWith('/') ? 'bind' : 'volume',
    source,
    target,
    read_only: /\bro\b/.test(mode),
  };
}

/** Throws a HarnessError for a file that a run cannot keep apart from the user's own data, or whose nodes cannot be cut off. */
export function composeSystem(
  path: string,
  file: ComposeFile,
  names: readonly string[],
  ports: ComposeNode['ports'],
): ComposeSystem {
  const unfit = (why: string, next: string): HarnessError =>
    new HarnessError(
      'compose-unfit',
      `The Compose file ${path} cannot be tested as it is.`,
      next,
      why,
    );
  const nodes = names.map((name): ComposeNode => {
    const service = file.services[name];
    if (service === undefined)
      throw unfit(
        `It has no service ${name}.`,
        `Choose \`nodes\` among: ${Object.keys(file.services).join(', ')}.`,
      );
    if (service.network_mode !== undefined)
      throw unfit(
        `The node ${name} has network_mode, so its links cannot be cut.`,
        'Put it on a network of the file.',
      );
    if ((service.deploy?.replicas ?? service.scale ?? 1) !== 1)
      throw unfit(`The node ${name} has replicas.`, 'Give each node a service of its own.');
    const own = Object.keys(ports).length > 0 ? ports : { client: firstPortOf(service) ?? 0 };
    if (Object.values(own)[0] === 0)
      throw unfit(
        `The node ${name} publishes and exposes no port.`,
        'Name its port in defineSystem, as in ports: { client: 8000 }.',
      );
    return { service: name, ports: own, restart: service.restart ?? 'no' };
  });
  const lists = names.map((name) => Object.keys(networksOf(file.services[name] as ComposeService)));
  const network = lists[0]?.find((one) => lists.every((list) => list.includes(one)));
  if (network === undefined)
    throw unfit('Its nodes have no network in common.', 'Add one to all of them.');
  for (const [name, resource] of [file.networks, file.volumes].flatMap((all) =>
    Object.entries(all ?? {}),
  ))
    if (resource?.external)
      throw unfit(
        `${name} is external, so faults could reach what is not part of the test.`,
        'Remove `external`.',
      );
  const copied = Object.values(file.services)
    .flatMap(({ volumes = [] }) => volumes.map(mountOf))
    .flatMap(({ type, source = '', read_only }) =>
      type === 'bind' && read_only !== true && holdsData(source) ? source : [],
    );
  const foreign = copied.find((one) => !isWithin(one, [dirname(path), process.cwd()]));
  if (foreign !== undefined)
    throw unfit(
      `A service can write to ${foreign}, which lies outside of the project.`,
      'Mount it with :ro, or use a named volume.',
    );
  return { file, nodes, network, copied: [...new Set(copied)].sort() };
}

const isWithin = (path: string, folders: readonly string[]): boolean =>
  folders.some((folder) => (path + sep).startsWith(folder + sep));

/** False for a socket or a device. Docker makes a folder for a path that does not exist. */
function holdsData(path: string): boolean {
  const stats = statSync(path, { throwIfNoEntry: false });
  return stats === undefined || stats.isFile() || stats.isDirectory();
}

export function projectFile(system: ComposeSystem, project: Project): object {
  const { file, nodes } = system;
  const { name, labels, toolsImage } = project;
  const services = Object.fromEntries(
    Object.keys(file.services).map((key) => [key, isolated(key, system, project)]),
  );
  for (const { service: key, ports } of nodes) {
    const { restart: _, tty: __, ...service } = services[key] as ComposeService;
    const members = (areMoved: boolean): object =>
      Object.fromEntries(
        Object.entries(service).filter(([member]) => OF_NETWORK.includes(member) === areMoved),
      );
    services[key] = {
      ...members(false),
      ...(service.deploy && { deploy: { ...service.deploy, ...{ restart_policy: undefined } } }),
      container_name: `${name}-${key}`,
      network_mode: `service:${agentOf(key)}`,
    };
    services[agentOf(key)] = {
      ...members(true),
      container_name: `${name}-${agentOf(key)}`,
      image: toolsImage,
      labels,
      cap_add: AGENT_RIGHTS,
      stdin_open: true,
      ports: [...new Set(Object.values(ports))].map((port) => `127.0.0.1::${port}`),
    };
  }
  const own = (all: Resources, kept: readonly string[]): object =>
    Object.fromEntries(
      Object.entries(all).map(([key, given]) => [
        key,
        {
          ...Object.fromEntries(kept.map((member) => [member, given?.[member]])),
          name: `${name}_${key}`,
          labels,
        },
      ]),
    );
  return {
    ...file,
    name: undefined,
    version: undefined,
    services,
    networks: own({ default: null, ...file.networks }, ['ipam', 'internal']),
    volumes: own(file.volumes ?? {}, []),
  };
}

/** Its container's name and the names of links to it become aliases. */
function isolated(
  key: string,
  { file, copied }: ComposeSystem,
  { name, labels, copies }: Project,
): ComposeService {
  const {
    container_name = key,
    ports: _,
    links: __,
    profiles: ___,
    ...service
  } = file.services[key] as ComposeService;
  const all = Object.values(file.services);
  const linked = all.flatMap(({ links = [] }) =>
    (links as readonly string[]).flatMap((link) =>
      link.startsWith(`${key}:`) ? link.slice(key.length + 1) : [],
    ),
  );
  const builder = all.findIndex(
    (one) =>
      one.build && (service.build ? one.build === service.build : one.image === service.image),
  );
  const networks = Object.entries(networksOf(service)).map(([network, given]) => [
    network,
    {
      ...given,
      aliases: [...new Set([key, container_name, ...linked, ...(given?.aliases ?? [])])],
    },
  ]);
  const redirected = (given: string | Mount): string | Mount => {
    const { type, source = '' } = mountOf(given);
    if (type !== 'bind' || !isWithin(source, copied)) return given;
    return typeof given === 'string' ? copies + given : { ...given, source: join(copies, source) };
  };
  return {
    ...service,
    labels: { ...service.labels, ...labels },
    volumes: (service.volumes ?? []).map(redirected),
    ...(service.network_mode === undefined && { networks: Object.fromEntries(networks) }),
    ...(builder >= 0 && { image: `${name}-image-${builder}` }),
    ...(service.build && {
      build: {
        ...service.build,
        ...{ tags: undefined },
        labels: { ...service.build.labels, ...labels },
      },
    }),
  };
}
