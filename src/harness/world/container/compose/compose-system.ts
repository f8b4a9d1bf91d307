/** Decides whether a Compose file can be tested: a run has to stay apart from the user's own data, and to cut its nodes off. */
import { BlockList, isIPv4 } from 'node:net';
import { dirname } from 'node:path';
import type { ComposeDatabase } from '../../../interfaces/compose-database.ts';
import {
  type ComposeFile,
  firstPortOf,
  networksOf,
  type Refuse,
  refusalOf,
} from './compose-file.ts';
import { reviewKeys } from './compose-keys.ts';
import { type Copies, planCopies } from './host-paths.ts';
import { replicaKeysOf, withReplicasApart } from './replicas.ts';

export interface ComposeNode {
  readonly service: string;
  readonly ports: Readonly<Record<string, number>>;
}

/** A file that can be tested. */
export interface ComposeSystem extends Copies {
  readonly path: string;
  readonly file: ComposeFile;
  readonly nodes: readonly ComposeNode[];
  /** The key of a network that all nodes are on. */
  readonly network: string;
  readonly databases?: ReadonlyMap<string, ComposeDatabase> | undefined;
}

/**
 * Throws a HarnessError for a file that cannot be tested. `taken`: the subnets that the engine's networks have. The `workers` become nodes
 * without ports.
 */
export function composeSystem(
  path: string,
  given: ComposeFile,
  keys: readonly string[],
  ports: ComposeNode['ports'],
  taken: readonly string[] = [],
  workers: readonly string[] = [],
): ComposeSystem {
  const refuse = refusalOf(path);
  const distinct = [...new Set([...keys, ...workers])];
  const names = distinct.flatMap((key) => replicaKeysOf(given, key));
  const ofWorkers = workers.flatMap((key) => replicaKeysOf(given, key));
  let file = withOwnContainers(given);
  for (const key of distinct) file = withReplicasApart(file, key, refuse);
  const nodes = names.map((name): ComposeNode => {
    const service = file.services[name];
    if (service === undefined)
      throw refuse(
        `It has no service ${name}, or the profile of that service is off.`,
        `Set COMPOSE_PROFILES, or choose \`nodes\` among: ${Object.keys(file.services).join(', ')}.`,
      );
    if (service.network_mode !== undefined)
      throw refuse(
        `The node ${name} has network_mode, so its links cannot be cut.`,
        'Put it on a network of the file.',
      );
    if (ofWorkers.includes(name)) return { service: name, ports: {} };
    const own = Object.keys(ports).length > 0 ? ports : { client: firstPortOf(service) ?? 0 };
    if (Object.values(own)[0] === 0)
      throw refuse(
        `The node ${name} publishes and exposes no port.`,
        'Name its port in defineSystem, as in ports: { client: 8000 }.',
      );
    return { service: name, ports: own };
  });
  const network = commonNetworkOf(file, names);
  if (network === undefined)
    throw refuse('Its nodes have no network in common.', 'Add one to all of them.');
  const warnings = reviewKeys(file, refuse);
  const copies = planCopies(file, [dirname(path), process.cwd()], refuse);
  const free = withFreeSubnets(file, taken, refuse, (text) => warnings.push(text));
  return {
    path,
    file: free,
    nodes,
    network,
    ...copies,
    warnings: [...warnings, ...copies.warnings],
  };
}

/** The key of a network that all these services are on. */
export function commonNetworkOf(file: ComposeFile, keys: readonly string[]): string | undefined {
  const lists = keys.map((key) => Object.keys(networksOf(file.services[key] ?? {})));
  return lists[0]?.find((one) => lists.every((list) => list.includes(one)));
}

/** `container:NAME` would lead to the user's own project, also if it names a service of this file. */
function withOwnContainers(file: ComposeFile): ComposeFile {
  const entries = Object.entries(file.services);
  const own = (text: string, prefix: string): string =>
    text.replace(/^container:([^:]+)/, (all, name) => {
      const key = entries.find(([, { container_name }]) => container_name === name)?.[0];
      return key === undefined ? all : prefix + key;
    });
  const services = entries.map(([key, given]) => {
    const service = { ...given };
    for (const member of ['network_mode', 'ipc', 'pid'])
      if (typeof given[member] === 'string') service[member] = own(given[member], 'service:');
    if (given.volumes_from) service.volumes_from = given.volumes_from.map((one) => own(one, ''));
    return [key, service];
  });
  return { ...file, services: Object.fromEntries(services) };
}

/** True if an IPv4 subnet has this address, or the first address of this other subnet. */
export function contains(subnet: string, other: string): boolean {
  const [[start = '', bits], [address = '']] = [subnet.split('/'), other.split('/')];
  if (!isIPv4(start) || !isIPv4(address)) return false;
  const list = new BlockList();
  list.addSubnet(start, Number(bits ?? 32));
  return list.check(address);
}

function withFreeSubnets(
  file: ComposeFile,
  taken: readonly string[],
  refuse: Refuse,
  warn: (text: string) => void,
): ComposeFile {
  const addresses = JSON.stringify({ ...file, networks: null }).match(/\d+(\.\d+){3}/g) ?? [];
  const networks = Object.entries(file.networks ?? {}).map(([name, network]) => {
    const { config = [] } = (network?.ipam ?? {}) as { readonly config?: { subnet?: string }[] };
    const subnet = config
      .flatMap(({ subnet }) => subnet ?? [])
      .find((own) => taken.some((one) => one === own || contains(one, own) || contains(own, one)));
    if (subnet === undefined) return [name, network];
    const inUse = `Another network of the engine uses the subnet ${subnet} of ${name}`;
    const address = addresses.find((one) => contains(subnet, one));
    if (address !== undefined)
      throw refuse(
        `${inUse}, and the file names the address ${address} in it.`,
        'Stop the other project with `docker compose down`, or use host names instead of addresses.',
      );
    warn(`${inUse}, so the run gets another one.`);
    return [name, { ...network, ipam: undefined }];
  });
  return { ...file, networks: Object.fromEntries(networks) };
}
