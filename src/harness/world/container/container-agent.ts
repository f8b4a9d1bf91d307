/** The harness's side of one agent: starts its container, asks, and waits for answers. */

import type Docker from 'dockerode';
import type { GateReport } from '../real/call-gates.ts';
import { NodeFilter } from '../real/node-filter.ts';
import type { KernelClocks } from '../real/probes.ts';
import type { Relay } from '../real/socket-relay.ts';
import type {
  AgentAnswer,
  AgentMessage,
  AgentTask,
  AskOutcome,
  Examination,
} from './agent-protocol.ts';
import { HEARING_PORT } from './agent-protocol.ts';
import { awaitEngine } from './engine-timeouts.ts';
import { attach, type Streams, startPod } from './pod.ts';

export interface AgentOptions {
  readonly docker: Docker;
  readonly image: string;
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  /** By name. */
  readonly network: string;
  readonly publishedPort?: number;
  /** Further ports to publish, by name. */
  readonly morePorts?: Readonly<Record<string, number>>;
}

type AgentPlace = Omit<AgentOptions, 'image' | 'labels'>;

/** Podman does not grant NET_RAW by default. tcpdump and the legacy iptables need it. */
export const AGENT_RIGHTS = ['NET_ADMIN', 'NET_RAW'];
const ANSWER_TIMEOUT_MS = 15_000;

export class ContainerAgent {
  readonly id: string;
  /** In the run's network. */
  readonly address: string;
  /** In all its networks. */
  readonly addresses: readonly string[];
  /** The address of the engine's host in the run's network. */
  readonly gateway: string;
  /** On loopback; 0 where nothing is published. */
  readonly port: number;
  /** The same for `morePorts`. */
  readonly ports: Readonly<Record<string, number>>;
  readonly packetFilter: NodeFilter;
  readonly #conversation: Conversation;

  private constructor(
    { Id, NetworkSettings: { Networks, Ports } }: Docker.ContainerInspectInfo,
    gateway: string,
    { network, publishedPort, morePorts = {} }: AgentPlace,
    conversation: Conversation,
  ) {
    const mapped = (port: number | undefined): number =>
      Number(Ports[`${port}/tcp`]?.[0]?.HostPort ?? 0);
    this.id = Id;
    this.address = Networks[network]?.IPAddress as string;
    this.addresses = Object.values(Networks).map(({ IPAddress }) => IPAddress);
    this.gateway = gateway;
    this.port = mapped(publishedPort);
    this.ports = Object.fromEntries(
      Object.entries(morePorts).map(([key, own]) => [key, mapped(own)]),
    );
    this.#conversation = conversation;
    this.packetFilter = new NodeFilter({
      own: this.addresses,
      harness: [gateway],
      probePort: HEARING_PORT,
      run: async (task, ...args) => (await conversation.ask({ task, args })).output ?? '',
      intercept: async (order) =>
        (await conversation.ask({ task: 'intercept', order })).number ?? 0,
    });
  }

  static start(options: AgentOptions): Promise<ContainerAgent> {
    const { docker, image, name, labels, network, publishedPort, morePorts = {} } = options;
    return ContainerAgent.follow(options, async (onCreated) => {
      const started = await startPod(image, {
        docker,
        name,
        labels,
        networkMode: network,
        publishedPorts: [...new Set([publishedPort ?? [], Object.values(morePorts)].flat())],
        create: { OpenStdin: true, StdinOnce: true },
        host: { CapAdd: AGENT_RIGHTS },
        onCreated,
      });
      return started.getId();
    });
  }

  /** `start` has to call its argument before the container runs, and resolves with the container's id. */
  static async follow(
    place: AgentPlace,
    start: (onCreated: (id: string) => Promise<void>) => Promise<string>,
  ): Promise<ContainerAgent> {
    const { docker, name, network } = place;
    const conversation = new Conversation(name);
    try {
      const started = await start(async (id) => {
        const onLine = (line: string): void => conversation.read(line);
        const onErrorLine = (line: string): void => conversation.hear(line);
        conversation.open(await attach(docker, id, { onLine, onErrorLine }, { hasInput: true }));
      });
      await awaitEngine(`start ${name}`, conversation.ready);
      const info = await docker.getContainer(started).inspect();
      // The containers of an internal network have no gateway, but the host has that address too.
      const gateway =
        info.NetworkSettings.Networks[network]?.Gateway ||
        (await docker.getNetwork(network).inspect()).IPAM?.Config?.[0]?.Gateway;
      return new ContainerAgent(info, gateway ?? '', place, conversation);
    } catch (error) {
      conversation.close();
      throw error;
    }
  }

  /** Sockets in the network namespace of its server. */
  get relay(): Relay {
    return this.#conversation.relay;
  }

  close(): void {
    this.#conversation.close();
  }

  /** The listener gets the reports of the proxies that follow the calls to this service. */
  onGateReport(service: string, listener: (report: GateReport) => void): void {
    this.#conversation.gateListeners.set(service, listener);
  }

  /** The datagrams from other agents that have arrived here. */
  hasHeard(nonce: string): boolean {
    return this.#conversation.heard.has(nonce);
  }

  async filter(task: 'drop' | 'accept', from: string): Promise<void> {
    await this.#conversation.ask({ task, from });
  }

  async perform(
    task: Extract<AgentTask, { task: 'lose' | 'delay' | 'send' | 'names' }>,
  ): Promise<void> {
    await this.#conversation.ask(task);
  }

  async reach(host: string, tcpPort: number, nonce: string): Promise<boolean> {
    return (
      (await this.#conversation.ask({ task: 'reach', host, tcpPort, nonce })).isReached === true
    );
  }

  async ask(port: number, word: string): Promise<{ outcome: AskOutcome; text: string }> {
    const { ask } = await this.#conversation.ask({ task: 'ask', port, word });
    return ask ?? { outcome: 'silent', text: '' };
  }

  /** Captures everything that its server sends at these ports, in tcpdump's format. */
  async capture(ports: readonly number[], onChunk: (chunk: Uint8Array) => void): Promise<void> {
    this.#conversation.onCaptured = onChunk;
    await this.#conversation.ask({ task: 'capture', ports });
  }

  /** Resolves with the reason if packets are missing. */
  async endCapture(): Promise<string | undefined> {
    return (await this.#conversation.ask({ task: 'capture-end' })).output;
  }

  async clocks(): Promise<KernelClocks> {
    const { clocks } = await this.#conversation.ask({ task: 'clocks' });
    if (clocks === undefined) throw new Error('an agent read no clocks');
    return clocks;
  }

  async examine(): Promise<Examination> {
    const { examined } = await this.#conversation.ask({ task: 'examine' });
    if (examined === undefined) throw new Error('an agent examined nothing');
    return examined;
  }
}

const HEARD_KEPT = 1000;

class Conversation {
  readonly ready: Promise<void>;
  readonly heard = new Set<string>();
  readonly gateListeners = new Map<string, (report: GateReport) => void>();
  onCaptured: (chunk: Uint8Array) => void = () => {};
  readonly relay: Relay = {
    onReport: () => {},
    carryOut: async (order) => (await this.ask({ task: 'relay', order })).port,
  };
  readonly #name: string;
  readonly #waiters = new Map<number, (answer: AgentAnswer) => void>();
  #streams: Streams | undefined;
  #nextId = 1;
  #lastWords = '';
  #becomeReady: () => void = () => {};
  #fail: (error: Error) => void = () => {};

  constructor(name: string) {
    this.#name = name;
    this.ready = new Promise((ready, failed) => {
      this.#becomeReady = ready;
      this.#fail = failed;
    });
    // The caller awaits `ready`. A start that fails earlier reports an error of its own.
    this.ready.catch(() => {});
  }

  open(streams: Streams): void {
    this.#streams = streams;
    void streams.ended.then(() => this.#end());
  }

  close(): void {
    this.#streams?.close();
  }

  read(line: string): void {
    let message: AgentMessage;
    try {
      message = JSON.parse(line) as AgentMessage;
    } catch {
      // An engine writes its own complaints to the same stream.
      this.hear(line);
      return;
    }
    this.#take(message);
  }

  #take(message: AgentMessage): void {
    if ('isReady' in message) this.#becomeReady();
    else if ('heard' in message) this.#hear(message.heard);
    else if ('relayed' in message) this.relay.onReport(message.relayed);
    else if ('gated' in message) this.gateListeners.get(message.gated.service)?.(message.gated);
    else if ('captured' in message) this.onCaptured(Buffer.from(message.captured, 'base64'));
    else {
      this.#waiters.get(message.id)?.(message);
      this.#waiters.delete(message.id);
    }
  }

  /** A line on its standard error. */
  hear(line: string): void {
    if (line.trim() !== '') this.#lastWords = line;
  }

  ask(task: AgentTask): Promise<AgentAnswer> {
    const id = this.#nextId++;
    return new Promise((answered, failed) => {
      const end = (answer: AgentAnswer): void => {
        clearTimeout(timer);
        if (answer.error === undefined) answered(answer);
        else failed(new Error(answer.error));
      };
      const timer = setTimeout(() => {
        this.#waiters.delete(id);
        end({ id, error: `${this.#name} did not respond to ${task.task}` });
      }, ANSWER_TIMEOUT_MS);
      if (this.#streams === undefined) {
        end({ id, error: `${this.#name} has exited: ${this.#lastWords}` });
        return;
      }
      this.#waiters.set(id, end);
      this.#streams.write(JSON.stringify({ id, ...task }));
    });
  }

  #hear(nonce: string): void {
    this.heard.add(nonce);
    const [oldest] = this.heard;
    if (this.heard.size > HEARD_KEPT && oldest !== undefined) this.heard.delete(oldest);
  }

  #end(): void {
    this.#streams = undefined;
    const error = `${this.#name} has exited: ${this.#lastWords}`;
    this.#fail(new Error(error));
    for (const [id, end] of this.#waiters) end({ id, error });
    this.#waiters.clear();
  }
}
