/** Any program as a service, and the part that `postgres` and `redis` share with it. */

import { messageOf } from '../../base/thrown.ts';
import { type FaultKind, hasTag } from '../../harness/interfaces/fault-kind.ts';
import type { NodeProgram } from '../../harness/interfaces/node-program.ts';
import type { ServiceProgram, SteppedProgram } from '../../harness/interfaces/service-program.ts';
import { NO_SERVICE, type UsedService } from '../../harness/interfaces/used-service.ts';
import type { QueryAnswer, Resume, ServiceEnd } from '../../harness/interfaces/used-services.ts';
import {
  ALL_SERVICE_FAULTS,
  faultsWith,
  onlyWithFiles,
  SERVICE_FAULTS,
  type ServiceFault,
  serviceFault,
} from '../../harness/nemesis/service-faults.ts';
import {
  checkArgument,
  checkOptionsBy,
  RULES,
  type Rule,
  whole,
} from '../../harness/world/programs/script-arguments.ts';
import { installationOf } from '../../harness/world/stepped/installation.ts';
import { whyNoStepper } from '../../harness/world/stepped/stepper.ts';
import type { Cluster } from './cluster.ts';
import { controlsOf, type SimulatedServer } from './controls.ts';
import { type Description, type Login, steppedOf } from './description.ts';
import { startRealCluster } from './real-cluster.ts';
import { startService } from './real-service.ts';
import { simulateCluster } from './simulated-cluster.ts';

/** How one node reaches a service. */
export interface ServiceAccess {
  /**
   * The URL that the node connects to. Like `host` and `port`, it goes through the node's own link, where Umpire injects network faults.
   */
  readonly url: string;
  /** The URL of a replica, through the same link. Without `replicas`, it equals `url`. */
  readonly readUrl: string;
  readonly host: string;
  readonly port: number;
  /** The random password of a real PostgreSQL or Redis server. All URLs contain it. */
  readonly password: string | undefined;
  /** The URL of the primary, bypassing network faults and the pooler. Use it in test code that inspects the data. */
  readonly directUrl: string;
}

/** The options that `postgres`, `redis` and `service` share. */
export interface CommonServiceOptions {
  /** Runs the server in a container of this Docker image, which must already be pulled or built. Default: a process on this host. */
  readonly image?: string;
  /** The faults that Umpire may inject into this service. Default: all, except that a default run stops a `service` only if it has files. */
  readonly faults?: readonly ServiceFault[];
}

/** The options of `service`. */
export interface ServiceOptions extends CommonServiceOptions {
  /** Returns the command that runs the service, as for a node. It must listen on this host and port, and keep its state in `data`. */
  program(self: { readonly host: string; readonly port: number }): NodeProgram;
  /** The port in a container and in the simulation. A process on this host gets a free port instead. Default: 8000. */
  readonly port?: number;
}

export const TEXT: Rule = ['a string', (value) => typeof value === 'string'];
export const isSetting = (value: unknown): boolean =>
  typeof value === 'string' || Number.isFinite(value);
export const SETTINGS: Rule = [
  'an object of strings and numbers',
  (value) => value?.constructor === Object && Object.values(value).every(isSetting),
];
const someOf = (faults: readonly ServiceFault[]): Rule => [
  `a list of some of ${faults.join(', ')}`,
  (value) => Array.isArray(value) && value.every((one) => faults.includes(one)),
];
const MOST_REPLICAS = 4;
export const DATABASE_RULES: Readonly<Record<keyof CommonServiceOptions | 'replicas', Rule>> = {
  image: TEXT,
  replicas: whole(0, MOST_REPLICAS),
  faults: someOf(ALL_SERVICE_FAULTS),
};

/**
 * Any program beside the system under test. It also runs in the simulation. Its `url` begins with `http://`.
 *
 * @example
 * ```ts
 * import { service } from 'umpire/services';
 * export const uses = { bank: service({ program: ({ host, port }) => ({ command: ['bank', `${host}:${port}`] }) }) };
 * ```
 */
export function service(options: ServiceOptions): UsedService<ServiceAccess, SimulatedServer> {
  checkOptionsBy('service', options, {
    image: TEXT,
    faults: someOf(SERVICE_FAULTS),
    program: RULES.condition,
    port: whole(1, 65_535),
  });
  checkArgument('program of service()', options.program, RULES.condition);
  return describedService(options, {
    port: options.port ?? 8000,
    program: ({ host, port }) => options.program({ host, port }),
    urlOf: ({ host, port }) => `http://${host}:${port}`,
  });
}

export function describedService(
  { image, faults: asked }: CommonServiceOptions,
  description: Description,
): UsedService<ServiceAccess, SimulatedServer> {
  const { port, program, urlOf, refusals, replication, pooler } = description;
  const hasReplicas = (replication?.replicas ?? 0) > 0;
  // The sessions on a standby would be those of the pooler, which no application can close.
  const standbyFor = pooler === undefined ? replication?.fault : undefined;
  const possible = faultsWith({ refusals, standbyFor, replicas: hasReplicas });
  const faults = asked ?? possible;
  const kindOf = (name: string, fault: ServiceFault): FaultKind => {
    const kind = serviceFault(name, fault, refusals);
    const mayForget = replication === undefined && hasTag(kind, 'stops');
    if (mayForget && asked === undefined) return onlyWithFiles(kind, name);
    // Few Redis clients survive it by default, and only a hosted server with a replica does this.
    const isRare = fault === 'switchover' && !hasReplicas && asked === undefined;
    return isRare ? { ...kind, tags: [...(kind.tags ?? []), 'on-request'] } : kind;
  };
  checkArgument('faults of this service', faults, someOf(possible));
  const isCluster = replication !== undefined && image === undefined;
  if ((hasReplicas || pooler !== undefined) && image !== undefined) {
    const option = hasReplicas ? 'replicas' : 'pooler';
    throw new TypeError(
      `\`${option}\` cannot be combined with \`image\`. Leave \`image\` out, and install the server on this host`,
    );
  }
  const stepped = steppedOf(description);
  const whyNotSimulated = (): string | undefined => {
    if (image !== undefined) return 'an `image` cannot be simulated';
    if (description.whyNotSimulated !== undefined) return description.whyNotSimulated;
    const ofPooler = pooler && steppedOf(pooler.describe(NO_SERVICE, []));
    return (stepped && whyNotStepped(stepped)) ?? (ofPooler && whyNotStepped(ofPooler));
  };
  const running = <Server extends ServiceProgram & Login & Partial<Cluster>>(server: Server) => {
    const { password } = server;
    const select = description.queries?.();
    let wasKilled = false;
    return {
      ...server,
      program: server,
      ...(select && {
        query: (sql: string, done: (answer: QueryAnswer) => void) =>
          server.operate?.((at) => select(at, sql), done),
      }),
      accessOf(node: number): ServiceAccess {
        const { host, port } = server.linkOf(node);
        const url = urlOf({ host, port, password });
        const readUrl = urlOf({ host, port, ...server.readAddressOf?.(node), password });
        const directUrl = urlOf({ ...server, ...server.direct });
        return { url, readUrl, host, port, password, directUrl };
      },
      change(...[change, done]: Parameters<ServiceProgram['change']>): void {
        wasKilled ||= change.action === 'kill' || change.action === 'power-loss';
        server.change(change, done);
      },
      notes(): ServiceEnd[] {
        const notes: ServiceEnd[] = [];
        const obstacle = description.orphanNote?.(server.orphans?.() ?? []);
        if (obstacle !== undefined) notes.push({ state: 'obstacle', text: obstacle });
        const hint = server.hint?.();
        if (hint !== undefined) notes.push({ state: 'hint', ...hint });
        const premise = wasKilled ? description.durabilityNote : undefined;
        if (premise !== undefined) notes.push({ state: 'premise', text: premise });
        return notes;
      },
    };
  };
  return {
    variable: description.variable,
    readVariable: hasReplicas ? replication?.readVariable : undefined,
    faults: (name) => faults.map((fault) => kindOf(name, fault)),
    whyNotIn(world) {
      if (world === 'namespace' && image !== undefined)
        return 'network namespaces have no route to its container';
      return world === 'simulation' ? whyNotSimulated() : undefined;
    },
    async start(host, _, run) {
      if (run === undefined)
        throw new TypeError('it starts only in a run: put it into `uses` of defineSystem');
      if (isCluster) return running(await startRealCluster(description, host, run));
      return running(await startService({ ...description, image }, host, run));
    },
    simulate(site, name) {
      const why = whyNotSimulated();
      if (why !== undefined) throw new Error(`${why}. A test file can run it with --world process`);
      const simulated = (server: ServiceProgram & Partial<Cluster>) => {
        const readUrl = urlOf(server.readAddressOf?.(1) ?? server);
        const controls = (resume: Resume): SimulatedServer =>
          controlsOf(server, { url: urlOf(server), readUrl }, site, resume);
        return { ...running(server), controls };
      };
      if (isCluster) return simulateCluster(description, site, name, simulated);
      const server = stepped
        ? site.addServer?.(name, stepped)
        : site.addProgram?.(name, port, (host) => program({ host, port }));
      if (server === undefined)
        throw new TypeError('it can be simulated only together with Node.js programs');
      return simulated(server);
    },
  };
}

function whyNotStepped(program: SteppedProgram): string | undefined {
  try {
    const why = whyNoStepper();
    if (why !== undefined) return `to run on the simulated clock, ${why}`;
    installationOf(program);
    return undefined;
  } catch (error) {
    return messageOf(error).replace(/\.$/, '');
  }
}
