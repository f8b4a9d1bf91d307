/** The test file that `umpire init` writes for a Compose file. */
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { inspect } from 'node:util';
import { projectRoot } from '../../../build/installation.ts';
import { whyNotUsable } from '../../../build/optional-packages.ts';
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
import { databaseKindOf } from '../../../systems/services/compose-recognition.ts';
import { applicationTest, type ProjectTest } from './application-test.ts';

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
  const used = all.filter((one) => !group.includes(one) && words.split(/[^\w.-]/).includes(one[0]));
  const hasPort = services.some((one) => firstPortOf(one) !== undefined);
  // A replica or a sentinel of a database has its image, and is no application.
  const isApplication = used.some(
    ([, other]) =>
      databaseKindOf(other) !== undefined &&
      services.every((one) => one.build !== undefined || one.image !== other.image),
  );
  return [
    !group.some(([name, { image = '' }]) => IN_FRONT.test(`${name} ${image.split(':')[0]}`)),
    isApplication && hasPort,
    isApplication,
    services.reduce((sum, one) => sum + replicasOf(one), 0),
    hasPort,
    services.some(({ build }) => build),
    mounts.some(({ read_only }) => read_only !== true),
    // Of two clusters, such as Kafka and its ZooKeeper, the one that uses the other is tested.
    used.length > 0,
  ].map(Number);
}

/** The nodes are the application of a database, or else the largest group of replicas that is no proxy. Among equals, the user's own and stateful programs come first. */
export function chooseNodes(file: ComposeFile): readonly string[] | undefined {
  const all = Object.entries(file.services);
  const fit = all.filter(
    ([name, service]) =>
      !isJob(file, name) && service.network_mode === undefined && replicasOf(service) > 0,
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

/** The nodes of a file without a database may speak any protocol, so this test only opens connections. */
const connectingTest = (system: readonly string[]): string =>
  readFileSync(join(projectRoot, 'examples/stacks/compose/starter.ts'), 'utf8').replace(
    /compose: '[^\]]*\],/,
    () => system.join('\n  '),
  );

/** `isBuilt`: the file builds the nodes from the project's own sources. */
export async function composeTest(
  path: string,
): Promise<ProjectTest & { readonly isBuilt: boolean }> {
  const file = await readComposeFile(path);
  const nodes = chooseNodes(file);
  if (nodes === undefined)
    throw new UsageError({
      code: 'no-services',
      what: `${path} has no services.`,
      next: 'Add one.',
    });
  const services = nodes.map((name) => file.services[name] as ComposeService);
  const system = [
    `compose: ${inspect(basename(path))},`,
    '// These services get the clients and the faults. The other services also run.',
    `nodes: [${nodes.map((name) => inspect(name)).join(', ')}],`,
  ];
  const steps: string[] = [];
  if (services.some((one) => firstPortOf(one) === undefined)) {
    system.push('ports: { client: 8000 }, // Correct this: the Compose file names no port.');
    steps.push('correct `ports` in the test file: the Compose file names none for these nodes');
  }
  const unusable = whyNotUsable(['dockerode', 'testcontainers']);
  if (unusable !== undefined) steps.push(unusable.remedy);
  const databases = Object.entries(file.services).filter(
    ([name, one]) => !nodes.includes(name) && !isJob(file, name) && databaseKindOf(one),
  );
  const kinds = databases.flatMap(([, one]) => databaseKindOf(one) ?? []);
  const names = databases.map(([name]) => name).join(', ');
  return {
    text:
      names === ''
        ? connectingTest(system)
        : applicationTest({ system, imports: [], databases: kinds }),
    found: `the nodes are ${nodes.join(', ')}${names && `, with their data in ${names}`}`,
    steps,
    hasDatabase: databases.length > 0,
    isBuilt: services.some(({ build }) => build !== undefined),
  };
}
