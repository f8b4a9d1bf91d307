/** An API in one run: its server, the links and the host name that lead to it, and what the harness can ask it. */
import { now, type Task } from '../../../base/task.ts';
import type { Address, Server } from '../../../harness/interfaces/group.ts';
import type { HostName } from '../../../harness/interfaces/host-name.ts';
import type { RecordedCall } from '../../../harness/interfaces/invariant.ts';
import type { HostAndPort } from '../../../harness/interfaces/node-address.ts';
import type { RunningService, ServiceSite } from '../../../harness/interfaces/running-service.ts';
import { guardedReaderOf } from '../description.ts';
import { followCalls, queryCalls } from './call-queries.ts';
import { callFaultsOf, type Disturbable } from './faults.ts';
import { httpProtocol } from './http-protocol.ts';
import { Provider, type ProviderOptions } from './provider.ts';

/** The address of an `api` without its host name and without TLS. It is for an application whose base URL the test sets. */
export interface ApiAccess {
  readonly url: string;
  readonly host: string;
  readonly port: number;
}

/** What the function of an invariant gets for an `api`. */
export interface ApiClient<State> {
  readonly state: State;
  /** The calls that it has carried out, in their order. */
  readonly calls: readonly RecordedCall[];
}

const PORT = 80;

export function* startApi(
  site: ServiceSite,
  hostName: HostName,
  options: ProviderOptions,
): Task<RunningService<ApiAccess> & Disturbable> {
  const { group } = site;
  const { router, routes, timeoutMs } = options;
  const provider = new Provider(site, options);
  const server: Server = yield* group.addListener(site.name, {
    port: PORT,
    reader: () => guardedReaderOf(httpProtocol(router), (why) => site.fail(why)),
    listen: (at) => provider.listen(at),
  });
  const address: Address = yield* group.addAddress(server, site.nodes);
  yield* group.addHostName(hostName, address, site.nodes);

  const client: ApiClient<unknown> = {
    state: provider.state,
    get calls() {
      return provider.entries.map(({ call }) => call);
    },
  };
  return {
    site,
    provider,
    servers: {
      all: () => [server.node],
      peers: () => [server.node],
      find: (role) => now(role === 'leader' ? server.node : undefined),
      recover: () => now(undefined),
    },
    accessOf(node): ApiAccess {
      const { host, port } = address.of(node);
      return { url: `http://${host}:${port}`, host, port };
    },
    operate: <T>(run: (at: HostAndPort) => Promise<T>) => group.call(() => run(server)),
    connect: async () => ({ client }),
    queryCalls: async (_, query) => queryCalls(provider.entries, Object.keys(routes), query),
    listChanges: followCalls(provider.entries),
    meaningOf: (text) => router.meaningOf(text),
    callFaults: callFaultsOf({ site, provider }, timeoutMs),
    isBusy: () => provider.webhooks.isBusy,
    notes: () => provider.webhooks.notes(),
  };
}
