/**
 * Keeps web pages away from all HTTP ports. A page can send a request to any address, and the browser then adds `Origin`. It can
 * also point its own name at this host (DNS rebinding), and then only `Host` shows it.
 */
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { isIP, type Socket } from 'node:net';
import { hostname } from 'node:os';

/** Nobody can register these names in the public DNS. */
const PRIVATE_NAME = /^[^.]*$|\.(localhost|internal|svc|cluster\.local)$/;
let namesOfHost: ReadonlySet<string> | undefined;

/** A call to one of the host's own addresses comes from that address, or from a loopback address. */
function isSameHost({ remoteAddress, localAddress }: Socket): boolean {
  if (remoteAddress === undefined) return false;
  return remoteAddress === localAddress || /^((::ffff:)?127\.|::1$)/.test(remoteAddress);
}

/** Returns the reason for which a request is refused. `configured` returns the host names of the server's own configuration. */
export function whyFromWebPage(
  { headers, socket }: IncomingMessage,
  configured: () => readonly string[] = () => [],
): string | undefined {
  const { host = '', origin, 'user-agent': agent = '' } = headers;
  if (origin !== undefined && origin.replace(/^https?:\/\//, '') !== host)
    return 'requests from a web page are refused: send this one without the header Origin';
  // Programs on other hosts may know this one by any name.
  if (origin === undefined && !isSameHost(socket) && !agent.startsWith('Mozilla/'))
    return undefined;
  const name = host.toLowerCase().replace(/^\[|\]?\.?(:\d+)?$/g, '');
  if (isIP(name) !== 0 || PRIVATE_NAME.test(name)) return undefined;
  namesOfHost ??= new Set(`${hostname()} ${hostsFile()}`.toLowerCase().split(/\s+/));
  const allowed = [...configured(), ...(process.env.UMPIRE_ALLOWED_HOSTS ?? '').split(',')];
  if (namesOfHost.has(name) || allowed.some((one) => one.trim().toLowerCase() === name))
    return undefined;
  return 'the header Host has no known name of this host, so the request may come from a web page: use an IP address, or list the name in UMPIRE_ALLOWED_HOSTS';
}

function hostsFile(): string {
  try {
    return readFileSync('/etc/hosts', 'utf8').replace(/#.*/g, '');
  } catch {
    // Windows has no such file.
    return '';
  }
}
