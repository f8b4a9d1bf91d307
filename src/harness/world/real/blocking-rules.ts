/** The parts of an nftables table that refuse a packet and record where it was going. */
import { hostPort } from '../../../base/host-port.ts';

export const BLOCKED_SETS = {
  blocked: 'ipv4_addr . inet_service',
  blocked6: 'ipv6_addr . inet_service',
};

export const addSets = (table: string, sets: Readonly<Record<string, string>>): string[] =>
  Object.entries(sets).map(
    ([name, type]) => `add set ${table} ${name} { type ${type}; flags dynamic; }`,
  );

export const BLOCKING_RULES = [
  'meta l4proto { tcp, udp } add @blocked { ip daddr . th dport }',
  'meta l4proto { tcp, udp } add @blocked6 { ip6 daddr . th dport }',
  'meta l4proto tcp reject with tcp reset',
  'reject',
];

/** `listed` is the output of `nft list`. */
export function elementsIn(listed: string, set: string): string[] {
  const [, elements] = new RegExp(`set ${set} \\{[^}]*elements = \\{([^}]*)`).exec(listed) ?? [];
  return elements?.split(',').map((element) => element.trim()) ?? [];
}

export function blockedIn(listed: string): string[] {
  return Object.keys(BLOCKED_SETS)
    .flatMap((set) => elementsIn(listed, set))
    .map((element) => element.split(' . '))
    .map(([host = '', port]) => hostPort(host, Number(port)));
}
