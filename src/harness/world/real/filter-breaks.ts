/**
 * Breaks the connections of a node with the packet filter of its network namespace, by the rule of breaks.ts.
 *
 * A filter can reset only the sender of a packet. So it lets a chosen message pass, and rejects the answer to it. The first end
 * then lacks an acknowledgement and sends its message again. The other end has no such connection any more, and answers with a reset
 * of its own. The probe counts those resets, and not the filter's.
 */
import { BREAK_EVERY_MS, type NodeBreaks } from '../../interfaces/breaks.ts';
import type { ConnectionBreaks } from './bad-links.ts';

const TABLE = 'ip umpire_breaks';

/** Runs nft in the namespace of a node, and resolves with its output. */
type Nft = (node: number, commands: string) => Promise<string>;

interface Surroundings {
  /** The addresses from which clients come. The services of `uses` listen there, and have faults of their own. */
  readonly harness: readonly string[];
  /** The probes of links use this port. */
  readonly probePort: number;
}

/** Replaces the table. The kernel knows who has dialled a connection only if a rule with `ct` existed at that time. */
function tableWith(chains: Readonly<Record<string, readonly string[]>>): string {
  const hook = (name: string, device: string): readonly string[] => [
    `type filter hook ${name} priority 10`,
    `${device} != "lo" meta l4proto tcp ct state new,established jump connection`,
  ];
  const all = {
    connection: [],
    ...chains,
    input: hook('input', 'iifname'),
    output: hook('output', 'oifname'),
  };
  const texts = Object.entries(all).map(([name, rules]) => [`chain ${name} {`, ...rules, '}']);
  return [
    `add table ${TABLE}`,
    `delete table ${TABLE}`,
    `table ${TABLE} {`,
    ...texts.flat(),
    '}\n',
  ].join('\n');
}

/** `turn` gives each fault marks of its own, because a connection keeps its mark. */
function rulesOf(
  { how, percent, sides }: NodeBreaks,
  turn: number,
  { harness, probePort }: Surroundings,
): string {
  const [newer, afterRequest, afterReply, broken] = [0, 1, 2, 3].map((mark) => 4 * turn + mark);
  const reject = `ct mark set ${broken} reject with tcp reset`;
  const scopes = {
    clients: `ct original ip saddr { ${harness} }`,
    peers: `ip saddr != { ${harness} } ip daddr != { ${harness} }`,
  };
  const choose = [
    `limit rate over ${1000 / BREAK_EVERY_MS}/second burst 1 packets ct mark ${newer} return`,
    `ct direction original ct mark set ${afterRequest}`,
    ...(how === 'reset' ? [`ct direction reply ct mark set ${afterReply}`] : []),
  ];
  const message = `tcp flags & psh != 0 ${how === 'reset' ? '' : 'ct direction original'}`;
  const connection = [
    `tcp sport ${probePort} return`,
    `tcp flags & (syn | ack) == syn ct mark set ${newer}`,
    `ct mark ${broken} tcp flags & rst != 0 counter`,
    'tcp flags & rst != 0 return',
    ...(how === 'reset'
      ? []
      : [`ct mark ${afterRequest} ct direction reply tcp flags & (psh | fin) == 0 drop`]),
    `ct mark ${afterRequest} ct direction reply ${reject}`,
    `ct mark ${afterReply} ct direction original ${reject}`,
    `ct mark ${afterRequest}-${broken} return`,
    ...sides.map(
      (side) => `${scopes[side]} ${message} numgen random mod 100 <= ${percent - 1} jump ${side}`,
    ),
  ];
  return tableWith({ connection, clients: choose, peers: choose });
}

/** A host on which nft accepts these commands can break connections. */
export const BREAK_TRIAL = rulesOf(
  { how: 'lose-reply', percent: 50, sides: ['clients', 'peers'] },
  1,
  {
    harness: ['127.0.0.1'],
    probePort: 1,
  },
).concat(`delete table ${TABLE}\n`);

export function filterBreaks(nft: Nft, surroundings: () => Surroundings): ConnectionBreaks {
  let turn = 0;
  return {
    set: (node, order) => nft(node, order ? rulesOf(order, ++turn, surroundings()) : tableWith({})),
    hasBroken: async (node) => /counter packets [1-9]/.test(await nft(node, `list table ${TABLE}`)),
  };
}
