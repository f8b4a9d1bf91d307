// A module in groups of three nodes. The lowest id that answers its pings leads, and the others pass their calls on to it.
import { link, serve } from '../controls/link.mjs';

const { BUG } = process.env;
const groupOf = (id) => Math.ceil(id / 3);
const heardMs = new Map();
let [self, links] = [0, new Map()];

const isAlive = (id, limitMs) => id === self || performance.now() - heardMs.get(id) < limitMs;
const leader = (limitMs = 2000) => [...links.keys()].find((id) => isAlive(id, limitMs));

export function start({ id, host, ports, nodes }) {
  self = id;
  serve(host, ports.peer, { echo: (value) => value });
  const own = nodes.filter((node) => groupOf(node.id) === groupOf(id));
  links = new Map(own.map((node) => [node.id, link(...node.dial.peer.split(':'))]));
  for (const [other, peer] of links) {
    heardMs.set(other, performance.now());
    setInterval(() => peer.call('echo').then(() => heardMs.set(other, performance.now()), () => {}), 500);
  }
}

export const role = () => ({ role: leader() === self || BUG === 'all-lead' ? 'leader' : 'follower', group: groupOf(self) });
export const echo = (value, key) =>
  key === 'local' ? value : links.get(leader(BUG === 'keeps-old-leader' ? Infinity : undefined)).call('echo', value);
