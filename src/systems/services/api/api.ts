/** A stand-in for another company's HTTP API, as a service that an application under test uses. */
import { randomUUID } from 'node:crypto';
import { isIP } from 'node:net';
import type { OwnFaults } from '../../../harness/define/checked-names.ts';
import type { HostName } from '../../../harness/interfaces/host-name.ts';
import type { UsedService } from '../../../harness/interfaces/used-service.ts';
import { serviceFault } from '../../../harness/nemesis/service-faults.ts';
import {
  checkArgument,
  checkOptionsBy,
  isRecord,
  RULES,
  type Rule,
  whole,
} from '../../../harness/support/arguments.ts';
import type { ApiFault } from './disturbance.ts';
import { faultRows } from './faults.ts';
import { ROUTE_KEY, type Route, Router } from './routes.ts';
import type { ApiAccess } from './running-api.ts';
import type { WebhookOptions } from './webhooks.ts';

/** The options of `api`. */
export interface ApiOptions<State> {
  /** Returns the `state` that the routes get. Umpire calls it for each run. Default: an empty object. */
  readonly state?: () => State;
  /** The path at which the application takes the events of `sendWebhook`, or an object that also signs them. */
  readonly webhook?: string | WebhookOptions;
  /** The header with which the application marks a repeated request, or `false` if the API knows none. Default: `Idempotency-Key`. */
  readonly idempotencyKey?: string | false;
  /** How long a timeout or a late response lasts, unless the application gives up earlier. Default: 3,000. */
  readonly timeoutMs?: number;
  /** The faults that Umpire may inject into this service. Default: all. */
  readonly faults?: readonly (ApiFault | ApiLinkFault)[];
}

/** The faults of the links that lead to an `api`. */
export type ApiLinkFault =
  | ('reset' | 'lose-reply' | 'close' | 'truncate' | 'fragment' | 'half-open')
  | ('blackhole' | 'cut' | 'delay');

const TIMEOUT_MS = 3000;
const LONGEST_TIMEOUT_MS = 120_000;

const isPath = (value: unknown): boolean => typeof value === 'string' && /^\/\S*$/.test(value);

const WEBHOOK: Rule = [
  "a path such as '/hooks/bank', or an object with such a `path` and a function `headers`",
  (value) => {
    if (!isRecord(value)) return isPath(value);
    const { path, headers = () => ({}), ...others } = value as Partial<WebhookOptions>;
    return isPath(path) && typeof headers === 'function' && Object.keys(others).length === 0;
  },
];

const ROUTES: Rule = [
  "an object of functions by method and path, such as { 'POST /charges': () => ({ ok: true }) }",
  (value) =>
    isRecord(value) &&
    Object.entries(value).every(
      ([key, route]) => ROUTE_KEY.test(key) && typeof route === 'function',
    ),
];

/** A plain name has the usual ports of both protocols. */
function placeOf(given: unknown): Omit<HostName, 'credentials'> | undefined {
  if (typeof given !== 'string') return undefined;
  const hasScheme = /^https?:\/\//.test(given);
  const url = URL.parse(hasScheme ? given : `https://${given}`);
  if (url === null || url.href !== `${url.origin}/`) return undefined;
  const { hostname: host, port, protocol } = url;
  const isName = /^[\w-]+(\.[\w-]+)*$/.test(host) && isIP(host) === 0 && host !== 'localhost';
  if (!isName || (port !== '' && !hasScheme)) return undefined;
  const usual = [
    { port: 443, isSecure: true },
    { port: 80, isSecure: false },
  ];
  return { host, ports: port ? [{ port: Number(port), isSecure: protocol === 'https:' }] : usual };
}

/**
 * Stands in for an outside HTTP or HTTPS API. The application keeps its real URL: Umpire resolves the host name, and supplies a
 * certificate that the application trusts.
 *
 * @example
 * ```ts
 * import { api } from 'umpire/services';
 * export const uses = { bank: api('api.bank.example', { 'POST /charges': ({ id }) => ({ id: `ch_${id}` }) }) };
 * ```
 */
// oxlint-disable-next-line typescript/no-explicit-any -- Without the option `state`, routes may add any property.
export function api<State = Record<string, any>>(
  host: string,
  routes: Readonly<Record<string, Route<NoInfer<State>>>>,
  options: ApiOptions<State> = {},
): UsedService<ApiAccess & OwnFaults<ApiFault | ApiLinkFault>> {
  const place = placeOf(host) as Omit<HostName, 'credentials'>;
  checkArgument('host of api()', host, [
    "a host name such as 'api.bank.example', or a URL without a path such as 'https://api.bank.example:8443'",
    () => place !== undefined,
  ]);
  checkArgument('routes of api()', routes, ROUTES);
  const rows = faultRows(options?.webhook !== undefined);
  checkOptionsBy('api', options, {
    state: RULES.condition,
    webhook: WEBHOOK,
    idempotencyKey: [
      'the name of a header, or false',
      (value) => value === false || (typeof value === 'string' && /^[\w-]+$/.test(value)),
    ],
    timeoutMs: whole(1, LONGEST_TIMEOUT_MS),
    faults: [
      `a list of some of ${[...rows.keys()].join(', ')}`,
      (value) => Array.isArray(value) && value.every((fault) => rows.has(fault)),
    ],
  });
  const { state = () => ({}), webhook, idempotencyKey = 'Idempotency-Key', faults } = options;
  const settings = {
    router: new Router(Object.keys(routes)),
    routes: routes as Readonly<Record<string, Route<unknown>>>,
    makeState: state,
    idempotencyKey: idempotencyKey === false ? undefined : idempotencyKey.toLowerCase(),
    timeoutMs: options.timeoutMs ?? TIMEOUT_MS,
    webhook: typeof webhook === 'string' ? { path: webhook } : webhook,
  };
  const chosen = [...rows].filter(([fault]) => faults?.some((one) => one === fault) !== false);
  let start: UsedService<ApiAccess>['start'] | undefined;
  return {
    showsCalls: true,
    faults: (name) => chosen.map(([fault, row]) => serviceFault(name, fault, row)),
    hostName: place.host,
    async prepare({ isSimulated }) {
      const { credentialsFor } = await import('./certificates.ts');
      const { startApi } = await import('./running-api.ts');
      // A replay needs the same bytes. Nothing outside of a simulation trusts its certificates.
      const credentials = credentialsFor(place.host, isSimulated ? 'simulation' : randomUUID());
      start = (site) => startApi(site, { ...place, credentials }, settings);
      return '';
    },
    start(site) {
      if (start === undefined) throw new Error('api() works only in `uses` of a test file');
      return start(site);
    },
  };
}
