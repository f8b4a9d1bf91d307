/**
 * One network namespace and one address for each node, all on one bridge. The bridge is in the namespace of the harness,
 * which therefore reaches every node, also one that is cut off from the others.
 *
 * Addresses are static on both layers. A cut from one node to another gives the sender a hardware address for the
 * other that no host has: its packets are lost silently, on new connections and on open ones. TCP stalls in both
 * directions then, as it does in a real network.
 *
 * A probe does not ask what was injected. It is a TCP connect from the harness that travels harness → sender →
 * target, and its answer comes back directly. For this, each pair of nodes has an address that the harness routes to the
 * sender, the sender to the target, and the target takes as its own. Any answer, also a refusal, shows that the link from
 * sender to target is open. Nodes need no part in this: it works while they are paused or dead.
 */

import { readlinkSync } from 'node:fs';
import { connect } from 'node:net';
import { messageOf } from '../../../base/thrown.ts';
import type { ConnectionBreaks } from '../real/bad-links.ts';
import {
  type ClientLinks,
  DELAY_PROBE_MS,
  type LinkDefect,
  LOSS_PROBES,
} from '../real/bad-links.ts';
import { netemCommands } from '../real/netem.ts';
import { filteredNetwork, NodeFilter } from '../real/node-filter.ts';
import { allProcesses } from '../real/process-state.ts';
import type { LinkState, PeerNetwork } from '../real/real-world.ts';
import { DETOUR, FrameRelay } from './frame-relay.ts';
import { InterceptorProcess } from './interceptor-process.ts';
import { IpBatch } from './ip-batch.ts';
import { lossRules, runTool, toolPids, whyNoTool } from './link-tools.ts';

type Done = (error?: string) => void;

/** So many networks can exist in one namespace of the harness. */
const MAX_NETWORKS = 250;
/** A node has so many addresses for probes, one for each possible sender. */
const SENDERS_MAX = 16;
const HARNESS = 254;
/** A gateway with the hardware address `NO_HOST`. */
const DEAD_END = 253;
const NO_HOST = '02:00:00:00:00:00';
/** No server listens here. */
const PROBE_PORT = 1;
/** How long a packet and its answer may take before the link counts as blocked. */
const LINK_SILENCE_MS = 500;
const LINK_UP_TIMEOUT_MS = 30_000;

export class NamespaceNetwork implements PeerNetwork {
  readonly #hub = new IpBatch('shared');
  readonly #nodes: ReadonlyMap<number, IpBatch>;
  /** The namespace of each node, as the kernel names it. */
  readonly #namespaces = new Map<number, string | undefined>();
  /** Distinguishes the networks of several worlds; 0 before there is one. */
  #number = 0;
  /** Made for the first delay on a kernel without netem. */
  #relay: FrameRelay | undefined;
  /** Two runs of `tc` must not create the root of one device at the same time. */
  #shaping: Promise<unknown> = Promise.resolve();

  readonly #interceptors: InterceptorProcess[] = [];

  private constructor(nodes: number) {
    this.#nodes = new Map(
      Array.from({ length: nodes }, (_, index) => [index + 1, new IpBatch('own')] as const),
    );
  }

  /** Leaves nothing behind where it fails. */
  static async open(
    nodes: number,
    interceptorProgram?: readonly string[],
  ): Promise<NamespaceNetwork> {
    if (nodes >= SENDERS_MAX) throw new Error(`no more than ${SENDERS_MAX - 1} nodes are possible`);
    const network = new NamespaceNetwork(nodes);
    try {
      await network.#build();
      await network.#awaitLinks();
      network.#addFilters(interceptorProgram);
      return network;
    } catch (error) {
      await network.close();
      throw error;
    }
  }

  get harnessAddress(): string {
    return this.addressOf(HARNESS);
  }

  addressOf(node: number): string {
    return `10.77.${this.#number}.${node}`;
  }

  /** A command that runs the program after it in the namespace of a node. */
  launcherFor(node: number): readonly string[] {
    return ['nsenter', `--net=/proc/${this.#ip(node).pid}/ns/net`, '--'];
  }

  /** All processes in the namespace of a node, also those that its program started. */
  processesOf(node: number): readonly number[] {
    const { pid: own } = this.#ip(node);
    const namespace = this.#namespaces.get(node);
    if (namespace === undefined) return [];
    return allProcesses().filter(
      (pid) => pid !== own && !toolPids.has(pid) && namespaceOf(pid) === namespace,
    );
  }

  cut(from: number, to: number, done: Done): void {
    this.#setNeighbour(from, to, NO_HOST, done);
  }

  join(from: number, to: number, done: Done): void {
    this.#setNeighbour(from, to, this.#nextHop(from, to), done);
  }

  probe(from: number, to: number, done: (state: LinkState) => void): void {
    this.#reach(this.#probeAddress(from, to), done);
  }

  readonly delay: LinkDefect = {
    set: async (from, to, delayMs) => {
      if (whyNoTool('netem') === undefined) {
        const commands = netemCommands(
          'eth0',
          to,
          [this.addressOf(to), this.#probeAddress(from, to)],
          delayMs,
        );
        const shape = (): Promise<unknown> =>
          runTool([...this.launcherFor(from), 'tc', '-batch', '-'], commands);
        this.#shaping = this.#shaping.then(shape, shape);
        await this.#shaping;
        return;
      }
      this.#relay ??= new FrameRelay(this.#hub, this.#bridge, `10.79.${this.#number}`);
      await this.#relay.opened;
      this.#relay.setDelay(from, to, delayMs);
      await this.#ip(from).run([this.#neighbour(to, 'eth0', this.#nextHop(from, to))]);
    },
    measure: async (from, to) => {
      const startMs = performance.now();
      const state = await this.#stateOf(this.#probeAddress(from, to), DELAY_PROBE_MS);
      return state === 'open' ? performance.now() - startMs : Infinity;
    },
  };

  readonly loss: LinkDefect = {
    set: (from, to, percent) =>
      runTool([
        ...this.launcherFor(to),
        'nft',
        lossRules(from, this.#hardwareAddress(from), percent),
      ]),
    measure: async (from, to) => {
      // Each probe ends before TCP sends its packet again.
      const probes = Array.from({ length: LOSS_PROBES }, () =>
        this.#stateOf(this.#probeAddress(from, to)),
      );
      return (await Promise.all(probes)).filter((state) => state !== 'open').length;
    },
  };

  readonly #filters: NodeFilter[] = [];
  readonly #filtered = filteredNetwork(this.#filters);
  readonly breaks: ConnectionBreaks = this.#filtered.breaks;
  readonly usedLinks = this.#filtered.usedLinks;
  readonly retransmissions = this.#filtered.retransmissions;

  #addFilters(interceptorProgram: readonly string[] | undefined): void {
    for (const node of this.#nodes.keys()) {
      const launcher = this.launcherFor(node);
      const interceptor = new InterceptorProcess(launcher, interceptorProgram);
      this.#interceptors.push(interceptor);
      this.#filters.push(
        new NodeFilter({
          own: [this.addressOf(node)],
          harness: [this.harnessAddress],
          probePort: PROBE_PORT,
          run: (...command) => runTool([...launcher, ...command]),
          intercept: (task) => interceptor.carryOut(task),
        }),
      );
    }
  }

  /** The cut concerns only the node's own address, so probes of its other links still pass. */
  readonly clients: ClientLinks = {
    setCut: async (node, isCut) => {
      const verb = isCut ? 'add' : 'del';
      const [own, harness, deadEnd] = [node, HARNESS, DEAD_END].map((one) => this.addressOf(one));
      await this.#ip(node).run([
        this.#neighbour(DEAD_END, 'eth0', NO_HOST),
        `route ${verb} ${harness} via ${deadEnd} table 1`,
        `rule ${verb} from ${own} table 1`,
      ]);
      await this.#hub.run([
        this.#neighbour(DEAD_END, this.#bridge, NO_HOST),
        `route ${verb} ${own} via ${deadEnd}`,
      ]);
    },
    isCut: async (node) => {
      const state = await this.#stateOf(this.addressOf(node));
      if (state === 'unknown') throw new Error(`the harness has no route to server ${node}`);
      return state === 'blocked';
    },
  };

  #nextHop(from: number, to: number): string {
    return this.#hardwareAddress(to, this.#relay?.delays(from, to) === true ? DETOUR : 0);
  }

  #stateOf(host: string, silenceMs?: number): Promise<LinkState> {
    return new Promise((done) => this.#reach(host, done, silenceMs));
  }

  #reach(
    host: string,
    done: (state: LinkState) => void,
    silenceMs: number = LINK_SILENCE_MS,
  ): void {
    const socket = connect({ host, port: PROBE_PORT });
    let isDone = false;
    const finish = (state: LinkState): void => {
      if (isDone) return;
      isDone = true;
      clearTimeout(timer);
      socket.destroy();
      done(state);
    };
    // An answer may be waiting where this process was late itself. It is read before the second callback.
    const timer = setTimeout(() => setImmediate(() => finish('blocked')), silenceMs);
    socket.on('connect', () => finish('open'));
    socket.on('error', (error: NodeJS.ErrnoException) =>
      finish(error.code === 'ECONNREFUSED' ? 'open' : 'unknown'),
    );
  }

  async close(): Promise<void> {
    for (const interceptor of this.#interceptors) interceptor.close();
    const links = [...this.#nodes.keys()].map((node) => this.#linkName(node));
    await this.#relay?.close();
    const all = this.#number === 0 ? [] : [...links, ...(this.#relay?.devices ?? []), this.#bridge];
    // A link that was not made yet cannot be removed.
    await this.#hub.run(all.map((link) => `link del ${link}`)).catch(() => {});
    for (const ip of [this.#hub, ...this.#nodes.values()]) ip.close();
  }

  async #build(): Promise<void> {
    const nodes = [...this.#nodes.keys()];
    // A namespace exists once the first command in it has been carried out.
    await Promise.all(nodes.map((node) => this.#ip(node).run(['link set lo up'])));
    for (const node of nodes) this.#namespaces.set(node, namespaceOf(this.#ip(node).pid));
    await this.#addBridge();
    const bridge = this.#bridge;
    await this.#hub.run([
      `addr add ${this.addressOf(HARNESS)}/24 dev ${bridge}`,
      `link set ${bridge} up`,
      ...nodes.flatMap((node) => {
        const link = this.#linkName(node);
        return [
          `link add ${link} type veth peer name eth0 address ${this.#hardwareAddress(node)} netns ${this.#ip(node).pid}`,
          `link set ${link} master ${bridge} up`,
          // A cut concerns single addresses. So nothing may be sent to all nodes at once.
          `link set ${link} type bridge_slave bcast_flood off mcast_flood off`,
          this.#neighbour(node, bridge),
        ];
      }),
      ...nodes.flatMap((from) =>
        nodes
          .filter((to) => to !== from)
          .map((to) => `route add ${this.#probeAddress(from, to)} via ${this.addressOf(from)}`),
      ),
    ]);
    await Promise.all(
      nodes.map((self) => {
        const others = nodes.filter((node) => node !== self);
        return this.#ip(self).run([
          'link set eth0 addrgenmode none',
          `addr add ${this.addressOf(self)}/24 dev eth0`,
          'link set eth0 up',
          ...[...others, HARNESS].map((node) => this.#neighbour(node, 'eth0')),
          `route add local ${this.#probeAddress(0, self)}/28 dev lo`,
          ...others.map(
            (node) => `route add ${this.#probeAddress(0, node)}/28 via ${this.addressOf(node)}`,
          ),
        ]);
      }),
    );
  }

  /** The kernel brings a link up some time after `ip` has returned. Until then it drops packets, as a cut does. */
  async #awaitLinks(): Promise<void> {
    const giveUpMs = performance.now() + LINK_UP_TIMEOUT_MS;
    for (const node of this.#nodes.keys()) {
      while ((await this.#stateOf(this.addressOf(node))) !== 'open') {
        if (performance.now() > giveUpMs) throw new Error(`the link of node ${node} stays down`);
      }
    }
  }

  /** Other worlds, also of other processes, may have networks in the same namespace. */
  async #addBridge(): Promise<void> {
    for (let number = 1; number <= MAX_NETWORKS; number++) {
      this.#number = number;
      try {
        const address = this.#hardwareAddress(HARNESS);
        await this.#hub.run([`link add ${this.#bridge} address ${address} type bridge`]);
        return;
      } catch (error) {
        this.#number = 0;
        if (!messageOf(error).includes('File exists')) throw error;
      }
    }
    throw new Error(`there are ${MAX_NETWORKS} networks in this namespace already`);
  }

  #setNeighbour(from: number, to: number, hardwareAddress: string, done: Done): void {
    this.#ip(from)
      .run([this.#neighbour(to, 'eth0', hardwareAddress)])
      .then(
        () => done(),
        (error: unknown) => done(messageOf(error)),
      );
  }

  #neighbour(
    node: number,
    device: string,
    hardwareAddress: string = this.#hardwareAddress(node),
  ): string {
    return `neigh replace ${this.addressOf(node)} lladdr ${hardwareAddress} dev ${device} nud permanent`;
  }

  get #bridge(): string {
    return `umpire${this.#number}`;
  }

  #linkName(node: number): string {
    return `${this.#bridge}n${node}`;
  }

  #hardwareAddress(node: number, mark = 0): string {
    const bytes = [2, mark, 10, 77, this.#number, node];
    return bytes.map((byte) => byte.toString(16).padStart(2, '0')).join(':');
  }

  /** Leads to `to` through `from`. */
  #probeAddress(from: number, to: number): string {
    return `10.78.${this.#number}.${to * SENDERS_MAX + from}`;
  }

  #ip(node: number): IpBatch {
    const ip = this.#nodes.get(node);
    if (ip === undefined) throw new Error(`there is no node ${node}`);
    return ip;
  }
}

/** Undefined if the process has ended. */
function namespaceOf(pid: number): string | undefined {
  try {
    return readlinkSync(`/proc/${pid}/ns/net`);
  } catch {
    return undefined;
  }
}
