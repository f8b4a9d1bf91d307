/**
 * The commands of nft that disturb the connections in the network namespace of one node, by the rule of breaks.ts.
 *
 * A filter can reset only the sender of a packet. So it lets a chosen message pass, and rejects the answer to it. The first end
 * then lacks an acknowledgement and sends its message again. The other end has no such connection any more, and answers with a reset
 * of its own. The probe counts those resets, and not the filter's.
 *
 * A filter cannot change a stream. For that it leads new connections to the proxies of interceptor.ts, and resets the older ones.
 */
import { BREAK_EVERY_MS, type BreakOrder, type Side } from '../../interfaces/breaks.ts';
import type { HostAndPort } from '../../interfaces/node-address.ts';

export const BREAKS_TABLE = 'ip umpire_breaks';
export const TRAFFIC_TABLE = 'ip umpire_traffic';
const DETOURS_TABLE = 'ip umpire_detours';

/** The proxies take free ports from here on, above those that Linux gives to connections. */
export const FIRST_PROXY_PORT = 61_100;

/** The marks of connections that get a reset at their next message, also after the heal. */
const [DOOMED, DOOMED_AFTER_REQUEST, DOOMED_AFTER_REPLY] = [1, 2, 3];

/** The end that has dialled a connection. No proxy changes it. */
const DIALLER = 'ct original ip saddr . ct original proto-src';

export interface Surroundings {
  /** The addresses of the node. */
  readonly own: readonly string[];
  /** The addresses from which clients come. The services of `uses` listen there, and have faults of their own. */
  readonly harness: readonly string[];
  /** The probes of links use this port. */
  readonly probePort: number;
}

export interface FilterOrder {
  readonly how: BreakOrder['how'] | 'cut' | 'delay';
  readonly percent?: number;
  readonly message?: number | undefined;
  readonly delayMs?: number;
  readonly sides?: readonly Side[];
  /** In the place of `sides`: the addresses of a service that the node dials. */
  readonly service?: readonly string[];
}

/** A port whose connections a proxy can take. */
export interface Detour extends HostAndPort {
  readonly proxyPort: number;
}

export const needsProxy = ({ how, message }: FilterOrder): boolean =>
  message !== undefined ||
  ['close', 'truncate', 'fragment', 'late-reply', 'blackhole', 'delay'].includes(how);

type Blocks = Readonly<Record<string, readonly string[]>>;

/** Replaces the table. The keys of `blocks` are such as `chain input`. */
function tableWith(table: string, blocks: Blocks): string {
  const texts = Object.entries(blocks).map(([head, lines]) => [`${head} {`, ...lines, '}']);
  return [
    `add table ${table}`,
    `delete table ${table}`,
    `table ${table} {`,
    ...texts.flat(),
    '}\n',
  ].join('\n');
}

const ENDPOINTS = ['type ipv4_addr . inet_service', 'flags dynamic', 'size 800'];

/** Collects the TCP ports that are dialled from and at the node, and the other address of each packet, also of a multicast. */
export function trafficRules({ probePort }: Surroundings): string {
  const hook = (name: string, device: string, other: string): readonly string[] => [
    `type filter hook ${name} priority -150`,
    `${device} "lo" return`,
    'meta l4proto igmp return',
    ...['sport', 'dport'].map((port) => `meta l4proto { tcp, udp } th ${port} ${probePort} return`),
    `add @partners { ip ${other} }`,
    'tcp flags & (syn | ack) == syn add @dialled { ip daddr . tcp dport }',
  ];
  return tableWith(TRAFFIC_TABLE, {
    'set dialled': ENDPOINTS,
    'set partners': ['type ipv4_addr', 'flags dynamic', 'size 65535'],
    'chain input': hook('input', 'iifname', 'saddr'),
    'chain output': hook('output', 'oifname', 'daddr'),
  });
}

/**
 * `turn` gives each fault marks of its own, because a connection keeps its mark. The kernel knows who has dialled a connection only
 * if a rule with `ct` existed at that time, so there are rules also without an order.
 */
export function breakRules(
  order: FilterOrder | undefined,
  turn: number,
  surroundings: Surroundings,
): string {
  const hook = (name: string, device: string): readonly string[] => [
    `type filter hook ${name} priority 10`,
    `${device} != "lo" meta l4proto tcp ct state new,established jump fault`,
    `${device} != "lo" tcp flags & rst == 0 ct state established jump doomed`,
  ];
  const message = `ct mark ${DOOMED} tcp flags & psh != 0`;
  return tableWith(BREAKS_TABLE, {
    'set silenced': ENDPOINTS,
    'chain fault': [],
    ...(order && faultChains(order, turn, surroundings)),
    'chain doomed': [
      `ct mark ${DOOMED_AFTER_REQUEST} ct direction reply reject with tcp reset`,
      `ct mark ${DOOMED_AFTER_REPLY} ct direction original reject with tcp reset`,
      `${message} ct direction original ct mark set ${DOOMED_AFTER_REQUEST}`,
      `${message} ct direction reply ct mark set ${DOOMED_AFTER_REPLY}`,
    ].map((rule) => `meta l4proto tcp ${rule}`),
    'chain input': hook('input', 'iifname'),
    'chain output': hook('output', 'oifname'),
  });
}

function faultChains(order: FilterOrder, turn: number, surroundings: Surroundings): Blocks {
  const { how, percent = 100, sides = [], service } = order;
  const { own, harness, probePort } = surroundings;
  const [newer, afterRequest, afterReply, broken] = [0, 1, 2, 3].map((mark) => 4 * turn + mark);
  // A proxy would hide the address of a peer that dials this node.
  const dialled = needsProxy(order) ? `ct original ip saddr { ${own} }` : '';
  const ofSides = {
    clients: `ct original ip saddr { ${harness} }`,
    peers: `ip saddr != { ${harness} } ip daddr != { ${harness} } ${dialled}`,
  };
  const scopes = service
    ? [`ct original ip daddr { ${service} }`]
    : sides.map((one) => ofSides[one as keyof typeof ofSides]);
  const each = (rule: string): string[] => scopes.map((scope) => `${scope} ${rule}`);
  if (how === 'cut') return { 'chain fault': each('drop') };
  const first = [
    `tcp sport ${probePort} return`,
    `tcp flags & (syn | ack) == syn ct mark set ${newer}`,
  ];
  if (how === 'half-open' || needsProxy(order)) {
    const older =
      how === 'half-open'
        ? [
            ...each(`meta l4proto tcp add @silenced { ${DIALLER} }`),
            ...each(`ct mark set ${DOOMED} counter drop`),
          ]
        : each(
            `ct status & dnat == 0 ct mark != ${DOOMED}-3 tcp flags & psh != 0 ct mark set ${DOOMED}`,
          );
    // An end that has reset its connection sends nothing more, so the heal could not reset the other end.
    const spared = [`ct mark ${newer} return`, 'tcp flags & rst != 0 return'];
    return { 'chain fault': [...first, ...spared, ...older] };
  }
  const reject = `ct mark set ${broken} reject with tcp reset`;
  const choose = [
    `limit rate over ${1000 / BREAK_EVERY_MS}/second burst 1 packets ct mark ${newer} return`,
    `ct direction original ct mark set ${afterRequest}`,
    ...(how === 'reset' ? [`ct direction reply ct mark set ${afterReply}`] : []),
  ];
  const message = `tcp flags & psh != 0 ${how === 'reset' ? '' : 'ct direction original'}`;
  return {
    ...Object.fromEntries(scopes.map((_, index) => [`chain choose${index}`, choose])),
    'chain fault': [
      ...first,
      `ct mark ${broken} tcp flags & rst != 0 counter`,
      'tcp flags & rst != 0 return',
      ...(how === 'reset'
        ? []
        : [`ct mark ${afterRequest} ct direction reply tcp flags & (psh | fin) == 0 drop`]),
      `ct mark ${afterRequest} ct direction reply ${reject}`,
      `ct mark ${afterReply} ct direction original ${reject}`,
      `ct mark { ${DOOMED}-3, ${afterRequest}-${broken} } return`,
      ...each(`${message} numgen random mod 100 <= ${percent - 1}`).map(
        (rule, index) => `${rule} jump choose${index}`,
      ),
    ],
  };
}

/**
 * Leads new connections for `active` to their proxies. A proxy of another host's port dials that host at its own port number, which
 * these rules turn into the true one. So it does not meet itself. A new connection to one of `heldPorts` loses its first packet, so
 * its sender tries again a second later.
 */
export function detourRules(
  all: readonly Detour[],
  active: readonly Detour[],
  { own, harness }: Surroundings,
  heldPorts: readonly number[],
): string {
  const isIncoming = ({ host }: Detour): boolean => own.includes(host);
  const redirect = ({ host, port, proxyPort }: Detour): string =>
    `ip daddr ${host} tcp dport ${port} redirect to :${proxyPort}`;
  const onward = ({ host, port, proxyPort }: Detour): string =>
    `ip daddr ${host} tcp dport ${proxyPort} dnat to ${host}:${port}`;
  return tableWith(DETOURS_TABLE, {
    'chain prerouting': [
      'type nat hook prerouting priority -100',
      ...active.filter(isIncoming).map((one) => `ip saddr { ${harness} } ${redirect(one)}`),
    ],
    'chain output': [
      'type nat hook output priority -100',
      ...active.filter((one) => !isIncoming(one)).map(redirect),
      ...all.filter((one) => !isIncoming(one)).map(onward),
      ...heldPorts.map((port) => `oifname != "lo" tcp dport ${port} drop`),
    ],
  });
}

const TRIAL: Surroundings = { own: ['127.0.0.2'], harness: ['127.0.0.1'], probePort: 1 };
const TRIAL_DETOURS = [{ host: '127.0.0.3', port: 2, proxyPort: FIRST_PROXY_PORT }];

/** A host on which nft accepts these commands can disturb connections. */
export const BREAK_TRIAL = [
  trafficRules(TRIAL),
  breakRules({ how: 'lose-reply', percent: 50, sides: ['clients', 'peers'] }, 1, TRIAL),
  breakRules({ how: 'half-open', sides: ['clients'] }, 2, TRIAL),
  detourRules(TRIAL_DETOURS, TRIAL_DETOURS, TRIAL, []),
  ...[TRAFFIC_TABLE, BREAKS_TABLE, DETOURS_TABLE].map((table) => `delete table ${table}\n`),
].join('');
