/**
 * The part of Nacos' v1 API that clients need, below `/nacos/v1/ns`. Its default namespace and Eureka's
 * API show one list. Instances with `ephemeral=false` are kept by ZooKeeper.
 */
import * as z from 'zod';
import type { HttpRequest, HttpResponse } from './http.ts';
import {
  DEFAULT_CLUSTER,
  DEFAULT_NAMESPACE,
  type Instance,
  isInNamespace,
  isOfService,
  type NacosPlace,
  parseJson,
  qualifiedId,
  readInstance,
} from './instance.ts';
import type { Outcome, PersistentInstances } from './persistent.ts';
import type { Registry } from './registry.ts';
import type { Turn } from './turn.ts';

type Respond = (response: HttpResponse) => void;

const BEAT_MS = 5000;
/** Codes of answers to heartbeats. */
const GOOD = 10_200;
const UNKNOWN_INSTANCE = 20_404;
const DEFAULT_GROUP = 'DEFAULT_GROUP@@';
const OK: HttpResponse = { status: 200, body: 'ok' };

/** An instance as the parameters of a request or a heartbeat describe it. */
const describedSchema = z.looseObject({
  ip: z.string().min(1),
  port: z.coerce.number().int(),
  cluster: z.string().optional(),
  weight: z.coerce.number().default(1),
  metadata: z.unknown().optional(),
  isEnabled: z.boolean().default(true),
});

export class NacosApi {
  readonly #registry: Registry;
  /** Absent if no ensemble is configured. */
  readonly #persistent: PersistentInstances | undefined;
  readonly #turn: Turn;

  constructor(registry: Registry, persistent: PersistentInstances | undefined, turn: Turn) {
    this.#registry = registry;
    this.#persistent = persistent;
    this.#turn = turn;
  }

  /** `path`: the parts behind `/nacos/v1/ns`. Parameters stand in the query or in the body. */
  answer(
    { method, body }: HttpRequest,
    path: readonly string[],
    query: string,
    respond: Respond,
  ): void {
    const given = new URLSearchParams(`${query}&${body}`);
    const service = serviceOf(given);
    const isEphemeral = given.get('ephemeral') !== 'false';
    const route = `${method} ${path.join('/')}`;
    if (route === 'GET operator/metrics') respond(json({ status: 'UP' }));
    else if (service === '') respond({ status: 400, body: 'the parameter serviceName is missing' });
    else if (route === 'GET instance/list') this.#list(service, given, respond);
    else if (route === 'PUT instance/beat') respond(this.#beat(service, given));
    else if (route === 'POST instance') this.#register(service, given, isEphemeral, respond);
    else if (route === 'DELETE instance') this.#remove(service, given, isEphemeral, respond);
    else respond({ status: 404, body: 'there are: instance, instance/beat, instance/list' });
  }

  #register(service: string, given: URLSearchParams, isEphemeral: boolean, respond: Respond): void {
    const instance = this.#instanceOf(service, given, {
      ip: given.get('ip') ?? undefined,
      port: given.get('port') ?? undefined,
      weight: given.get('weight') ?? undefined,
      metadata: parseJson(given.get('metadata') ?? ''),
      isEnabled: (given.get('enabled') ?? given.get('enable')) !== 'false',
    });
    if (instance === undefined) {
      const body = 'the parameters ip and port are needed; port and weight are numbers';
      respond({ status: 400, body });
      return;
    }
    if (isEphemeral) {
      this.#registry.register(instance, false);
      respond(OK);
    } else if (this.#ephemerals(service, placeOf(given).namespace).length > 0) {
      respond({
        status: 400,
        body: `${service} has ephemeral instances: it cannot have both kinds`,
      });
    } else {
      this.#withZooKeeper(respond, (persistent) =>
        persistent.add(instance, placeOf(given), (outcome) => respond(answerTo(outcome, () => OK))),
      );
    }
  }

  #remove(service: string, given: URLSearchParams, isEphemeral: boolean, respond: Respond): void {
    const place = placeOf(given);
    if (isEphemeral) {
      this.#registry.cancel(service.toUpperCase(), idOf(place), false);
      respond(OK);
    } else {
      this.#withZooKeeper(respond, (persistent) =>
        persistent.remove(service.toUpperCase(), place, (outcome) =>
          respond(answerTo(outcome, () => OK)),
        ),
      );
    }
  }

  /** A heartbeat that describes its instance also registers it. */
  #beat(service: string, given: URLSearchParams): HttpResponse {
    const beat = this.#instanceOf(service, given, parseJson(given.get('beat') ?? ''));
    const id = beat?.instanceId ?? idOf(placeOf(given));
    const isKnown = this.#registry.renew(service.toUpperCase(), id, false);
    if (!isKnown && beat !== undefined) this.#registry.register(beat, false);
    const code = isKnown || beat !== undefined ? GOOD : UNKNOWN_INSTANCE;
    const clientBeatInterval = Math.ceil(BEAT_MS / this.#registry.config.timings.speed);
    return json({ clientBeatInterval, code, lightBeatEnabled: true });
  }

  /** Ephemeral instances come from this server's own list. ZooKeeper is asked only where there are none. */
  #list(service: string, given: URLSearchParams, respond: Respond): void {
    const { leases } = this.#registry;
    const { namespace } = placeOf(given);
    const clusters = (given.get('clusters') ?? '').split(',').filter((name) => name !== '');
    const isWanted = (instance: Instance): boolean =>
      isOfService(instance, service) &&
      isInNamespace(instance, namespace) &&
      (clusters.length === 0 || clusters.includes(clusterOf(instance)));
    const own = this.#ephemerals(service, namespace);
    const listOf = (instances: readonly Instance[], isEphemeral: boolean): HttpResponse => {
      const hosts = instances.filter(isWanted).map((instance) => ({
        ...hostOf(instance),
        healthy: !isEphemeral || leases.isHealthy(instance, this.#turn.now),
        ephemeral: isEphemeral,
      }));
      return json({
        // Clients look for the names that they asked for.
        name: given.get('serviceName'),
        clusters: given.get('clusters') ?? '',
        cacheMillis: Math.ceil(BEAT_MS / this.#registry.config.timings.speed),
        lastRefTime: this.#turn.wallMs,
        hosts: given.get('healthyOnly') === 'true' ? hosts.filter(({ healthy }) => healthy) : hosts,
      });
    };
    if (own.length > 0 || this.#persistent === undefined) respond(listOf(own, true));
    else {
      this.#persistent.list(service.toUpperCase(), (outcome) =>
        respond(answerTo(outcome, (instances) => listOf(instances, false))),
      );
    }
  }

  #ephemerals(service: string, namespace: string): readonly Instance[] {
    return this.#registry.leases
      .all()
      .filter((one) => isOfService(one, service) && isInNamespace(one, namespace));
  }

  #withZooKeeper(respond: Respond, use: (persistent: PersistentInstances) => void): void {
    if (this.#persistent !== undefined) use(this.#persistent);
    else {
      respond({
        status: 400,
        body: 'ephemeral=false needs a ZooKeeper ensemble: start the registry with --zookeeper',
      });
    }
  }

  /** Undefined if something is missing or has the wrong type. */
  #instanceOf(service: string, given: URLSearchParams, described: unknown): Instance | undefined {
    const known = describedSchema.safeParse(described).data;
    if (known === undefined) return undefined;
    const { ip, port, weight, metadata = {}, isEnabled } = known;
    const { namespace, cluster: named } = placeOf(given);
    const cluster = known.cluster || named;
    const value = {
      app: service,
      instanceId: idOf({ address: `${ip}:${port}`, cluster, namespace }),
      hostName: ip,
      ipAddr: ip,
      port: { $: port, '@enabled': 'true' },
      status: isEnabled ? 'UP' : 'OUT_OF_SERVICE',
      metadata,
      nacos: { clusterName: cluster, weight, namespace, service },
    };
    return readInstance(value, this.#turn.wallMs);
  }
}

/** The default group is left out, so that Eureka's clients find the service by its plain name. */
function serviceOf(given: URLSearchParams): string {
  const name = given.get('serviceName') ?? '';
  const group = given.get('groupName');
  const full = name === '' || name.includes('@@') || group === null ? name : `${group}@@${name}`;
  return full.startsWith(DEFAULT_GROUP) ? full.slice(DEFAULT_GROUP.length) : full;
}

function placeOf(given: URLSearchParams): NacosPlace {
  return {
    address: `${given.get('ip')}:${Number(given.get('port'))}`,
    cluster: given.get('clusterName') || DEFAULT_CLUSTER,
    namespace: given.get('namespaceId') || DEFAULT_NAMESPACE,
  };
}

function idOf(place: NacosPlace): string {
  const isDefault = place.cluster === DEFAULT_CLUSTER && place.namespace === DEFAULT_NAMESPACE;
  return isDefault ? place.address : qualifiedId(place);
}

const clusterOf = ({ nacos }: Instance): string => nacos?.clusterName || DEFAULT_CLUSTER;

function hostOf(instance: Instance): object {
  const { instanceId, hostName, status, nacos } = instance;
  const { ipAddr = hostName, port, metadata = {} } = instance;
  return {
    instanceId,
    ip: ipAddr,
    port: (port as { readonly $?: number } | undefined)?.$ ?? 0,
    weight: nacos?.weight ?? 1,
    clusterName: clusterOf(instance),
    enabled: status === 'UP',
    metadata,
  };
}

function answerTo<T>(outcome: Outcome<T>, make: (value: T) => HttpResponse): HttpResponse {
  if (outcome.ok) return make(outcome.value);
  return { status: 503, body: `ZooKeeper does not serve this server: ${outcome.error}` };
}

function json(value: unknown): HttpResponse {
  return { status: 200, body: JSON.stringify(value) };
}
