/** The test file that `umpire init` writes for a Compose file. */
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { inspect } from 'node:util';
import { projectRoot } from '../../../build/installation.ts';
import {
  type ComposeFile,
  type ComposeService,
  firstPortOf,
  isJob,
  readComposeFile,
  replicasOf,
} from '../../../harness/world/container/compose/compose-file.ts';
import { mountOf } from '../../../harness/world/container/compose/host-paths.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';

type Named = readonly [name: string, service: ComposeService];

/** Words in the name or image of a service that only forwards or shows what others hold. */
const IN_FRONT =
  /proxy|nginx|traefik|envoy|caddy|balancer|gateway|bouncer|grafana|prometheus|kibana|admin|dashboard|exporter|(?<![a-z])(lb|ui)(?![a-z])/i;
const INTERPRETER = /(^|\/)(node|python[\d.]*|ruby|php|java|sh|bash|npm|npx)$/;

/** Services of one image can have different jobs, so the program that they start counts too. */
function programOf({ image, build, command }: ComposeService): string {
  const [first = '', ...rest] =
    typeof command === 'string' ? command.split(/\s+/) : (command ?? []);
  const script = INTERPRETER.test(first) && rest.find((word) => !word.startsWith('-'));
  return JSON.stringify([image ?? [build?.context, build?.dockerfile], first, script]);
}

const areReplicas = ([name, service]: Named, [otherName, other]: Named): boolean =>
  programOf(service) === programOf(other) ||
  name.replace(/\d+/g, '1') === otherName.replace(/\d+/g, '1');

/** An earlier criterion outweighs all later ones. */
function rankOf(group: readonly Named[], all: readonly Named[]): number[] {
  const services = group.map(([, service]) => service);
  const words = JSON.stringify(
    services.map((one) => [one.depends_on, one.environment, one.command]),
  );
  const mounts = services.flatMap(({ volumes = [] }) => volumes.map(mountOf));
  return [
    !group.some(([name, { image = '' }]) => IN_FRONT.test(`${name} ${image.split(':')[0]}`)),
    group.length,
    services.some((one) => firstPortOf(one) !== undefined),
    services.some(({ build }) => build),
    mounts.some(({ read_only }) => read_only !== true),
    // Of two clusters, such as Kafka and its ZooKeeper, the one that uses the other is tested.
    all.some((one) => !group.includes(one) && words.split(/[^\w.-]/).includes(one[0])),
  ].map(Number);
}

/** The nodes are the largest group of replicas that is no proxy. Among equals, the user's own and stateful programs come first. */
export function chooseNodes(file: ComposeFile): readonly string[] | undefined {
  const all = Object.entries(file.services);
  const fit = all.filter(
    ([name, service]) =>
      !isJob(file, name) && service.network_mode === undefined && replicasOf(service) === 1,
  );
  const candidates = fit.length > 0 ? fit : all;
  const groups = candidates
    .map((one) => candidates.filter((other) => areReplicas(one, other)))
    .map((group) => ({ group, rank: rankOf(group, all) }));
  groups.sort(
    (one, other) => other.rank.map((n, at) => n - (one.rank[at] ?? 0)).find(Boolean) ?? 0,
  );
  return groups[0]?.group.map(([name]) => name);
}

export async function composeTest(path: string): Promise<{
  readonly nodes: readonly string[];
  readonly text: string;
  readonly hasPorts: boolean;
}> {
  const file = await readComposeFile(path);
  const nodes = chooseNodes(file);
  if (nodes === undefined)
    throw new UsageError({
      code: 'no-services',
      what: `${path} has no services.`,
      next: 'Add one.',
    });
  const hasPorts = nodes.every((name) => firstPortOf(file.services[name] ?? {}) !== undefined);
  const ports = hasPorts
    ? ''
    : '\n  ports: { client: 8000 }, // Correct this: the Compose file names no port.';
  const text = readFileSync(join(projectRoot, 'examples/stacks/compose/starter.ts'), 'utf8')
    .replace("'compose.yaml'", () => inspect(basename(path)))
    .replace(
      /nodes: \[.*/,
      () => `nodes: [${nodes.map((name) => inspect(name)).join(', ')}],${ports}`,
    );
  return { nodes, text, hasPorts };
}
