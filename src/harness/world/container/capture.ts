/**
 * The wire tap of the container world. Peers speak to each other directly here, so each agent captures what
 * its own server sends; after the run the packets of all of them, ordered by the one clock of the kernel
 * below them, are put together into the connections that they were.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../../base/thrown.ts';
import { PcapReader, type Segment } from '../../messages/wire-tap/pcap.ts';
import { Reassembly } from '../../messages/wire-tap/reassembly.ts';
import { type DecodeWire, type WireRecording, WireTap } from '../../messages/wire-tap/wire-tap.ts';
import { steadyWallNs } from '../real/probes.ts';
import type { ContainerAgent } from './container-agent.ts';
import { type ClockComparison, translator, wasSetBack } from './engine-clock.ts';

/** Payload that is kept for the end of a run. */
const MAX_KEPT_BYTES = 1024 * 1024 * 1024;
const COMPARE_EVERY_MS = 250;

export class Capture {
  readonly #agents: ReadonlyMap<number, ContainerAgent>;
  readonly #links: ReadonlyMap<number, string>;
  readonly #decode: DecodeWire;
  readonly #segments: Segment[] = [];
  readonly #comparisons: ClockComparison[] = [];
  #isOver = false;
  #keptBytes = 0;
  #failure: string | undefined;

  private constructor(
    agents: ReadonlyMap<number, ContainerAgent>,
    links: ReadonlyMap<number, string>,
    decode: DecodeWire,
  ) {
    this.#agents = agents;
    this.#links = links;
    this.#decode = decode;
  }

  /** Captures everything that servers send from now on. `links` maps ports to links. */
  static async start(
    agents: ReadonlyMap<number, ContainerAgent>,
    links: ReadonlyMap<number, string>,
    decode: DecodeWire,
  ): Promise<Capture> {
    const capture = new Capture(agents, links, decode);
    const ports = [...links.keys()];
    await Promise.all(
      [...agents.values()].map((agent) => {
        const reader = new PcapReader((segment) => capture.#keep(segment));
        return agent.capture(ports, (chunk) => capture.#read(reader, chunk));
      }),
    );
    // The loop also ends with its agent. `recording` reports that, because it asks the same agent.
    capture.#followClock().catch(() => {});
    return capture;
  }

  /** Ends the capture. Throws if it cannot be read. If its packets or their order are in doubt, it begins with a gap. */
  async recording(worldTime: (wallNs: bigint) => number): Promise<WireRecording> {
    this.#isOver = true;
    const losses = await Promise.all([...this.#agents.values()].map((agent) => agent.endCapture()));
    await this.#compareClocks();
    if (this.#failure !== undefined) throw new Error(`the capture failed: ${this.#failure}`);
    let now = 0;
    const tap = new WireTap([...this.#links.values()], () => now, this.#decode);
    const doubt = wasSetBack(this.#comparisons)
      ? "the clock of the engine's host was set back"
      : losses.find((loss) => loss !== undefined);
    if (doubt !== undefined) {
      for (const link of this.#links.values()) tap.connection(link, 1, 2).gap('forward', doubt);
    }
    const nodes = new Map([...this.#agents].map(([node, { address }]) => [address, node]));
    const reassembly = new Reassembly((from, to) => {
      const [dialler, acceptor] = [nodes.get(hostOf(from)), nodes.get(hostOf(to))];
      const link = this.#links.get(Number(to.slice(hostOf(to).length + 1)));
      if (link === undefined || dialler === undefined || acceptor === undefined) return undefined;
      return tap.connection(link, dialler, acceptor);
    });
    this.#segments.sort((a, b) => Number(a.timeNs - b.timeNs));
    const translate = translator(this.#comparisons);
    for (const segment of this.#segments) {
      now = Math.max(now, worldTime(translate(segment.timeNs)));
      reassembly.push(segment);
    }
    reassembly.end();
    return tap.recording();
  }

  async #followClock(): Promise<void> {
    while (!this.#isOver) {
      await this.#compareClocks();
      await sleep(COMPARE_EVERY_MS, undefined, { ref: false });
    }
  }

  /** All agents run on one kernel. */
  async #compareClocks(): Promise<void> {
    const [agent] = this.#agents.values();
    const askedNs = steadyWallNs();
    const { wallMs } = await (agent as ContainerAgent).clocks();
    this.#comparisons.push({ askedNs, answeredNs: steadyWallNs(), wallMs });
  }

  #read(reader: PcapReader, chunk: Uint8Array): void {
    try {
      reader.push(chunk);
    } catch (error) {
      this.#failure ??= messageOf(error);
    }
  }

  #keep(segment: Segment): void {
    this.#keptBytes += segment.payload.length;
    if (this.#keptBytes <= MAX_KEPT_BYTES) this.#segments.push(segment);
    else this.#failure ??= 'more was captured than is kept';
  }
}

const hostOf = (endpoint: string): string => endpoint.slice(0, endpoint.lastIndexOf(':'));
