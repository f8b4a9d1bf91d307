/**
 * Layouts: how the providers of a service are written as nodes. Other programs read and write the same nodes: those of
 * Curator's ServiceDiscovery, which Spring Cloud ZooKeeper uses, and those of Dubbo.
 */

/** A provider as it is registered. */
export interface Endpoint {
  readonly host: string;
  readonly port: number;
  /** Its share of the calls, relative to the others; 0 for none. Default: 100 for Dubbo, 1 for Curator. */
  readonly weight?: number;
  /** Dubbo: the parameters of the URL. Curator: the metadata of Spring Cloud, in the payload. */
  readonly metadata?: Readonly<Record<string, string>>;
}

/** How the providers of a service are stored as znodes. */
export interface Layout {
  /** The node whose children are the providers of this service. */
  directoryOf(service: string): string;
  write(
    service: string,
    endpoint: Endpoint,
    nowMs: number,
  ): { readonly name: string; readonly data: string | null };
  /** Returns undefined if the node is not a provider that takes calls. `data` is null unless `hasData`. */
  read(name: string, data: string | null): Required<Endpoint> | undefined;
  /** The data of the nodes is needed to read them. */
  readonly hasData: boolean;
}

/**
 * `/services/NAME/ID` with JSON as data, as Curator writes it. Our ids are `host:port`, so that a provider replaces the node
 * of its earlier life. Without weight and metadata the payload is null, which every Java program can read. Otherwise it is that of
 * Spring Cloud, and a Java program needs Spring Cloud's classes.
 */
export function curatorLayout(root = '/services'): Layout {
  return {
    directoryOf: (service) => `${root}/${service}`,
    hasData: true,
    write(name, { host, port, weight, metadata }, nowMs) {
      const id = `${host}:${port}`;
      const facts = { ...metadata, ...(weight === undefined ? {} : { weight: String(weight) }) };
      const payload =
        Object.keys(facts).length === 0
          ? null
          : { '@class': SPRING_PAYLOAD, id, name, metadata: facts };
      const instance = {
        ...{ name, id, address: host, port, sslPort: null, payload },
        ...{ registrationTimeUTC: nowMs, serviceType: 'DYNAMIC', uriSpec: null },
      };
      return { name: id, data: JSON.stringify(instance) };
    },
    read(_, data) {
      const instance = parsed(data);
      const { address: host, port, enabled } = instance;
      if (typeof host !== 'string' || !isPort(port) || enabled === false) return undefined;
      const metadata = textsOf(objectOf(objectOf(instance.payload).metadata));
      return { host, port, weight: weightOf(metadata.weight, 1), metadata };
    },
  };
}

const SPRING_PAYLOAD = 'org.springframework.cloud.zookeeper.discovery.ZookeeperInstance';

type Fields = Readonly<Record<string, unknown>>;

/** Returns no fields if the text is not an object in JSON. */
function parsed(text: string | null): Fields {
  try {
    return objectOf(JSON.parse(text ?? ''));
  } catch {
    return {};
  }
}

function objectOf(value: unknown): Fields {
  return typeof value === 'object' && value !== null ? (value as Fields) : {};
}

function textsOf(fields: Fields): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(fields).map(([key, value]) => [key, String(value)]));
}

function isPort(value: unknown): value is number {
  return Number.isInteger(value) && (value as number) > 0 && (value as number) < 65_536;
}

function weightOf(text: string | undefined, otherwise: number): number {
  const weight = text === undefined ? otherwise : Number(text);
  return weight >= 0 && Number.isFinite(weight) ? weight : otherwise;
}

/**
 * `/dubbo/INTERFACE/providers/URL`, where the URL is encoded as Java does it, and has its parameters sorted. The nodes have no
 * data. Providers of other protocols are left out. `group` and `version` are metadata, and each is a service of its own
 * for Dubbo: choose the providers by `accepts` of the directory.
 */
export function dubboLayout({ root = '/dubbo', protocol = 'dubbo' } = {}): Layout {
  return {
    directoryOf: (service) => `${root}/${encodeAsJava(service)}/providers`,
    hasData: false,
    write(service, { host, port, weight, metadata }) {
      const parameters = {
        ...{ interface: service, side: 'provider', ...metadata },
        ...(weight === undefined ? {} : { weight: String(weight) }),
      };
      const query = Object.entries(parameters)
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .map(([key, value]) => `${key}=${value}`);
      const url = `${protocol}://${host}:${port}/${service}?${query.join('&')}`;
      return { name: encodeAsJava(url), data: null };
    },
    read(name) {
      const [, scheme, host, port, query = ''] = DUBBO_URL.exec(decodeFromJava(name)) ?? [];
      if (scheme !== protocol || host === undefined || !isPort(Number(port))) return undefined;
      const metadata = Object.fromEntries(
        query.split('&').flatMap((pair) => {
          const at = pair.indexOf('=');
          return at < 1 ? [] : [[pair.slice(0, at), pair.slice(at + 1)] as const];
        }),
      );
      if (metadata.enabled === 'false') return undefined;
      return { host, port: Number(port), weight: weightOf(metadata.weight, 100), metadata };
    },
  };
}

/** Protocol, user, host, port, path, parameters. */
const DUBBO_URL = /^([^:/?]+):\/\/(?:[^@/?]*@)?([^/?]+):(\d+)(?:\/[^?]*)?(?:\?(.*))?$/s;

/** URLEncoder of Java leaves fewer characters as they are than `encodeURIComponent`, and makes a plus of a space. */
function encodeAsJava(text: string): string {
  return encodeURIComponent(text)
    .replace(/[!'()~]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`)
    .replaceAll('%20', '+');
}

/** Returns an empty text if the encoding is broken. */
function decodeFromJava(text: string): string {
  try {
    return decodeURIComponent(text.replaceAll('+', ' '));
  } catch {
    return '';
  }
}
