/** Recognizes the workers of an application among the services of its Compose file. */
import type { BackgroundProcess } from '../interfaces/processes.ts';
import { isBuiltInName } from '../nemesis/faults.ts';
import {
  type ComposeFile,
  type ComposeService,
  replicasOf,
} from '../world/container/compose/compose-file.ts';
import { commonNetworkOf } from '../world/container/compose/compose-system.ts';

const codeOf = ({ build, image }: ComposeService): string =>
  build === undefined ? `${image}` : `${build.context} ${build.dockerfile}`;

function hasSameCode(one: ComposeService, other: ComposeService): boolean {
  return codeOf(one) === codeOf(other) || (one.image !== undefined && one.image === other.image);
}

/** True if a service waits for the other, or has its host name in its settings. */
function refersTo(
  { depends_on = {}, links, environment, command }: ComposeService,
  key: string,
): boolean {
  const words = JSON.stringify([links, Object.values(environment ?? {}), command]).split(/[^\w-]+/);
  return key in depends_on || words.includes(key);
}

/**
 * A worker runs the code of a node, and uses another service. It has no port, and no service refers to it. `candidates` are the services
 * that are neither nodes nor databases.
 */
export function workersIn(
  file: ComposeFile,
  nodes: readonly string[],
  candidates: readonly string[],
): BackgroundProcess[] {
  const workers: BackgroundProcess[] = [];
  for (const name of candidates) {
    const service = file.services[name] as ComposeService;
    const others = Object.entries(file.services).filter(([key]) => key !== name);
    const isWorker =
      nodes.some((key) => hasSameCode(service, file.services[key] ?? {})) &&
      (service.ports ?? service.expose ?? service.network_mode) === undefined &&
      others.some(([key]) => refersTo(service, key)) &&
      !others.some(([, other]) => refersTo(other, name));
    const together = [...nodes, ...workers.map((worker) => worker.name), name];
    if (!isWorker || isBuiltInName(name) || commonNetworkOf(file, together) === undefined) continue;
    // Without such a policy it may be a script, which exits when it is done.
    const keepsRunning = service.restart === 'always' || service.restart === 'unless-stopped';
    workers.push({ name, count: replicasOf(service), schedule: keepsRunning ? undefined : 'once' });
  }
  return workers;
}
