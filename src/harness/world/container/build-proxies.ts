/** The proxies for a build. The `docker` command adds them to its request, so the engine does not know them. */
import { clientConfig } from './engine-address.ts';

/** In the container of a build, such an address leads to that container. */
const LOOPBACK = /^(\w+:\/\/)?([^/]*@)?(localhost|127\.[\d.]+|\[::1\])(:|\/|$)/;

/** Build arguments from `proxies` in the configuration of `docker`, or else from variables such as `HTTP_PROXY`. */
export function buildProxies(host: string, environment: NodeJS.ProcessEnv): Record<string, string> {
  const { proxies = {} } = clientConfig(environment);
  const configured = proxies[host] ?? proxies.default;
  const buildArguments: Record<string, string> = {};
  for (const kind of ['http', 'https', 'ftp', 'all', 'no']) {
    const lower = `${kind}_proxy`;
    const upper = lower.toUpperCase();
    const value = configured
      ? configured[`${kind}Proxy`]
      : environment[lower] || environment[upper];
    if (!value || (kind !== 'no' && LOOPBACK.test(value))) continue;
    // apt reads only the names in lower case, and some programs only the others.
    buildArguments[lower] = value;
    buildArguments[upper] = value;
  }
  return buildArguments;
}
