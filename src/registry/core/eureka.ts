/** Eureka's API: its paths below `/eureka/v2` or `/eureka`, and its JSON. */
import * as z from 'zod';
import { unreachable } from '../../base/assert.ts';
import type { HttpRequest, HttpResponse } from './http.ts';
import {
  DEFAULT_NAMESPACE,
  type Instance,
  isInNamespace,
  parseJson,
  readInstance,
} from './instance.ts';
import { FROM_PEER } from './peer.ts';
import type { ReadRepair } from './read-repair.ts';
import type { Registry } from './registry.ts';
import type { Turn } from './turn.ts';

const OK: HttpResponse = { status: 200, body: '' };
const NOT_FOUND: HttpResponse = { status: 404, body: '' };
const MAX_CACHED = 10_000;

const batchSchema = z.looseObject({
  replicationList: z.array(
    z.looseObject({
      action: z.enum(['Register', 'Heartbeat', 'Cancel', 'StatusUpdate', 'DeleteStatusOverride']),
      appName: z.string(),
      id: z.string(),
      lastDirtyTimestamp: z.coerce.number().optional(),
      status: z.string().optional(),
      instanceInfo: z.unknown().optional(),
    }),
  ),
});
type PeerTask = z.infer<typeof batchSchema>['replicationList'][number];

export class EurekaApi {
  readonly #registry: Registry;
  readonly #readRepair: ReadRepair;
  readonly #turn: Turn;
  /** Answers to look-ups, by path. They are as old as the cache. */
  readonly #cache = new Map<string, HttpResponse>();

  constructor(registry: Registry, readRepair: ReadRepair, turn: Turn) {
    this.#registry = registry;
    this.#readRepair = readRepair;
    this.#turn = turn;
  }

  clearCache(): void {
    this.#cache.clear();
  }

  /** `path`: the parts behind `/eureka/v2`, decoded. */
  answer(
    request: HttpRequest,
    path: readonly string[],
    query: URLSearchParams,
    respond: (response: HttpResponse) => void,
  ): void {
    const [root, app = '', ...rest] = path;
    const isOneApp = root === 'apps' && app !== '' && app !== 'delta' && rest.length === 0;
    const { repairs } = this.#registry.config;
    if (request.method === 'GET' && isOneApp && repairs.includes('read')) {
      this.#readRepair.repair(app.toUpperCase(), () => respond(this.#list(path)));
    } else respond(this.#answerAtOnce(request, path, query));
  }

  #answerAtOnce(
    request: HttpRequest,
    path: readonly string[],
    query: URLSearchParams,
  ): HttpResponse {
    const [, name = '', id = ''] = path;
    const app = name.toUpperCase();
    const registry = this.#registry;
    const isFromPeer = request.headers.has(Object.keys(FROM_PEER)[0] as string);
    const route = path.map((part, index) => (index === 1 || index === 2 ? '*' : part)).join('/');
    switch (`${request.method} ${route}`) {
      case 'GET apps':
        return this.#lookUp(path, isFromPeer);
      case 'GET apps/*':
      case 'GET vips/*':
      case 'GET svips/*':
        return this.#lookUp(path);
      case 'GET apps/*/*':
        return instanceAnswer(registry.leases.get(app, id));
      case 'GET instances/*':
        return instanceAnswer(registry.leases.all().find(({ instanceId }) => instanceId === name));
      case 'PUT apps/*/*/metadata':
        return this.#addMetadata(app, id, query);
      case 'GET copies/*':
        return json(registry.leases.copies(app, this.#turn.now));
      case 'POST apps/*':
        return this.#register(app, request.body, isFromPeer);
      case 'PUT apps/*/*': {
        const stamp = Number(query.get('lastDirtyTimestamp') ?? Number.NaN);
        const { statusCode, responseEntity } = this.#renew(app, id, stamp, isFromPeer);
        if (responseEntity === undefined) return { status: statusCode, body: '' };
        return { ...json({ instance: responseEntity }), status: statusCode };
      }
      case 'DELETE apps/*/*':
        return registry.cancel(app, id, isFromPeer) ? OK : NOT_FOUND;
      case 'PUT apps/*/*/status': {
        const status = query.get('value');
        if (status === null) return { status: 400, body: 'the query needs value=STATUS' };
        return registry.override(app, id, status, isFromPeer) ? OK : NOT_FOUND;
      }
      case 'DELETE apps/*/*/status': {
        const fallback = query.get('value') || undefined;
        return registry.override(app, id, undefined, isFromPeer, fallback) ? OK : NOT_FOUND;
      }
      case 'POST peerreplication/*':
        return this.#batch(request.body);
      default:
        return NOT_FOUND;
    }
  }

  #lookUp(path: readonly string[], isForPeer = false): HttpResponse {
    const key = [isForPeer, ...path].join('/');
    const cached = this.#cache.get(key);
    if (cached !== undefined) return cached;
    const fresh = this.#list(path, isForPeer);
    if (this.#cache.size >= MAX_CACHED) this.#cache.clear();
    this.#cache.set(key, fresh);
    return fresh;
  }

  /** Only peers see the instances of Nacos' other namespaces. */
  #list([kind = '', name]: readonly string[], isForPeer = false): HttpResponse {
    const { leases } = this.#registry;
    const isShown = (one: Instance): boolean => isForPeer || isInNamespace(one, DEFAULT_NAMESPACE);
    const all = leases.all().filter(isShown);
    if (name === undefined) return json(applicationsOf(all, all));
    if (kind === 'apps' && name === 'delta') {
      const changes = leases.changes(this.#turn.now);
      const changed = changes.map(({ instance, change }) => ({ ...instance, actionType: change }));
      return json(applicationsOf(changed.filter(isShown), all));
    }
    if (kind === 'apps') {
      const app = name.toUpperCase();
      const instance = all.filter((one) => one.app === app);
      return instance.length === 0 ? NOT_FOUND : json({ application: { name: app, instance } });
    }
    const field = kind === 'vips' ? 'vipAddress' : 'secureVipAddress';
    const found = all.filter((one) =>
      String(one[field] ?? '')
        .split(',')
        .includes(name),
    );
    return json(applicationsOf(found, found));
  }

  #register(app: string, body: string, isFromPeer: boolean): HttpResponse {
    const { instance: sent } = (parseJson(body) ?? {}) as { readonly instance?: unknown };
    const instance = readInstance(sent, this.#turn.wallMs);
    if (instance?.app !== app) {
      const wanted = `the body must be {"instance": {"app": "${app}", "hostName": …}}`;
      return { status: 400, body: wanted };
    }
    const missing = missingFields(instance).join(' and ');
    if (missing !== '') {
      if (this.#registry.config.isStrict === true)
        return { status: 400, body: `the instance lacks ${missing}` };
      const message = "Netflix's server would refuse this instance";
      this.#turn.effects.push({ type: 'log', level: 'warn', message, fields: { app, missing } });
    }
    this.#registry.register(instance, isFromPeer);
    return { status: 204, body: '' };
  }

  #addMetadata(app: string, id: string, query: URLSearchParams): HttpResponse {
    const instance = this.#registry.leases.get(app, id);
    if (instance === undefined) return NOT_FOUND;
    const { metadata: known } = instance;
    const metadata = { ...(typeof known === 'object' ? known : {}), ...Object.fromEntries(query) };
    this.#registry.register({ ...instance, metadata }, false);
    return OK;
  }

  /** A client, or a peer, with a newer copy is asked to register. A peer with an older one gets the newer one. */
  #renew(app: string, id: string, stamp: number, isFromPeer: boolean): PeerAnswer {
    if (!this.#registry.renew(app, id, isFromPeer)) return { statusCode: 404 };
    const known = this.#registry.leases.get(app, id);
    if (known === undefined || stamp > known.lastDirtyTimestamp) return { statusCode: 404 };
    const isOlder = isFromPeer && stamp < known.lastDirtyTimestamp;
    return isOlder ? { statusCode: 409, responseEntity: known } : { statusCode: 200 };
  }

  #batch(body: string): HttpResponse {
    const batch = batchSchema.safeParse(parseJson(body)).data;
    if (batch === undefined)
      return { status: 400, body: 'the body must be {"replicationList": […]}' };
    return json({ responseList: batch.replicationList.map((task) => this.#carryOut(task)) });
  }

  #carryOut(task: PeerTask): PeerAnswer {
    const { action, appName, id, lastDirtyTimestamp = Number.NaN, status, instanceInfo } = task;
    const registry = this.#registry;
    const done = (isDone: boolean): PeerAnswer => ({ statusCode: isDone ? 200 : 404 });
    switch (action) {
      case 'Register': {
        const instance = readInstance(instanceInfo, this.#turn.wallMs);
        if (instance === undefined) return { statusCode: 400 };
        registry.register(instance, true);
        return { statusCode: 200 };
      }
      case 'Heartbeat':
        return this.#renew(appName, id, lastDirtyTimestamp, true);
      case 'Cancel':
        return done(registry.cancel(appName, id, true));
      case 'StatusUpdate':
        return done(registry.override(appName, id, status, true));
      case 'DeleteStatusOverride':
        return done(registry.override(appName, id, undefined, true, status));
      default:
        return unreachable(action);
    }
  }
}

interface PeerAnswer {
  readonly statusCode: number;
  readonly responseEntity?: Instance;
}

function missingFields({ ipAddr, dataCenterInfo }: Instance): string[] {
  const name = (dataCenterInfo as { readonly name?: unknown } | undefined)?.name;
  return Object.entries({ ipAddr, 'dataCenterInfo.name': name })
    .filter(([, value]) => typeof value !== 'string' || value === '')
    .map(([field]) => field);
}

function instanceAnswer(instance: Instance | undefined): HttpResponse {
  return instance === undefined ? NOT_FOUND : json({ instance });
}

function json(value: unknown): HttpResponse {
  return { status: 200, body: JSON.stringify(value) };
}

/** `all` decides the hash code, by which Eureka's Java client compares its own list with the server's. */
function applicationsOf(instances: readonly Instance[], all: readonly Instance[]): object {
  const apps = new Map<string, Instance[]>();
  for (const instance of instances) {
    const known = apps.get(instance.app);
    if (known === undefined) apps.set(instance.app, [instance]);
    else known.push(instance);
  }
  const application = [...apps].map(([name, instance]) => ({ name, instance }));
  return { applications: { versions__delta: '1', apps__hashcode: hashCodeOf(all), application } };
}

/** `DOWN_1_UP_3_`. */
function hashCodeOf(instances: readonly Instance[]): string {
  const counts = new Map<string, number>();
  for (const { status } of instances) counts.set(status, (counts.get(status) ?? 0) + 1);
  return [...counts]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([status, count]) => `${status}_${count}_`)
    .join('');
}
