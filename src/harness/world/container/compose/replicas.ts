/** Gives each replica of a node's service a service of its own, because each node needs its own agent and address. */
import {
  type ComposeFile,
  type ComposeService,
  networksOf,
  type Refuse,
  replicasOf,
} from './compose-file.ts';

/** The first replica keeps the key, so that other services can still refer to it. */
export function replicaKeysOf({ services }: ComposeFile, key: string): string[] {
  const length = replicasOf(services[key] ?? {});
  return Array.from({ length }, (_, index) => (index === 0 ? key : `${key}-replica-${index + 1}`));
}

/** As in Compose, the name of the service leads to all replicas, and a service that depends on it waits for all. */
export function withReplicasApart(file: ComposeFile, key: string, refuse: Refuse): ComposeFile {
  const service = file.services[key];
  const [first, ...others] = replicaKeysOf(file, key);
  if (first === undefined) throw refuse(`The node ${key} has 0 replicas.`, 'Give it at least one.');
  if (service === undefined || others.length === 0) return file;
  const taken = others.find((other) => other in file.services);
  if (taken !== undefined)
    throw refuse(`A replica of ${key} needs the name ${taken}.`, 'Rename that service.');
  const single = { ...service, scale: undefined, deploy: { ...service.deploy, replicas: 1 } };
  const services: Record<string, ComposeService> = { ...file.services, [key]: single };
  for (const [index, other] of others.entries()) {
    const names = [key, `${file.name}-${key}-${index + 2}`, `${file.name}_${key}_${index + 2}`];
    const networks = Object.entries(networksOf(service)).map(([network, given]) => [
      network,
      { ...given, aliases: [...names, ...(given?.aliases ?? [])] },
    ]);
    services[other] = { ...single, networks: Object.fromEntries(networks) };
  }
  for (const [name, one] of Object.entries(services)) {
    const condition = one.depends_on?.[key];
    if (condition === undefined) continue;
    const added = Object.fromEntries(others.map((other) => [other, condition]));
    services[name] = { ...one, depends_on: { ...one.depends_on, ...added } };
  }
  return { ...file, services };
}
