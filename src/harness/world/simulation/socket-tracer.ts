/**
 * Records the messages and the cuts of a simulated TCP network. A message that passes a proxy is one message from end to
 * end, so it is lost if the proxy never passes it on. The traffic inside a service, and that of probes, is left out.
 */

import { observerOf } from '../../interfaces/observer.ts';
import type { System } from '../../interfaces/system.ts';
import {
  type Endpoint,
  type Link,
  linkKey,
  type MessageRecorder,
  type MessageText,
  type TracedMessage,
  type TracedQuery,
} from '../../messages/message-trace.ts';
import {
  describeMessage,
  type Narrator,
  narrateAny,
  narrateDecoded,
} from '../../messages/narrator.ts';
import type { Machine, Socket, WatchSegment } from './network.ts';

type Segment = Parameters<WatchSegment>[1];

/** A connection as the node or client that dialled it sees it. */
interface Call extends Link {
  readonly dialler: Socket;
  /** The messages that a proxy has yet to pass on. */
  readonly requests: TracedMessage[];
  readonly replies: TracedMessage[];
  /** Present if a node has dialled a service. */
  service?: { readonly unanswered: TracedQuery[]; end?: string };
}

/** A TCP connection. One that a proxy dialled has a call only if it continues one. */
interface Hop {
  readonly dialler: Socket;
  readonly narrate: Narrator<MessageText>;
  call?: Call | undefined;
  hasSpoken?: true;
}

export class SocketTracer {
  readonly #recorder: MessageRecorder;
  readonly #system: Pick<System, 'ports' | 'observers'>;
  readonly #endpoints = new WeakMap<Machine, Endpoint>();
  /** Each process of a client has a machine of its own. This map has the newest one. */
  readonly #machines = new Map<Endpoint, Machine>();
  readonly #hops = new WeakMap<Socket, Hop>();
  /** Calls to a proxy that it has not continued yet. */
  readonly #waiting = new Set<Call>();
  readonly #carried = new WeakMap<
    Segment,
    { messages: TracedMessage[]; bytes: Segment['bytes'] }
  >();
  readonly #links = new Map<string, { link: Link; isCut(): boolean; wasCut: boolean }>();

  constructor(recorder: MessageRecorder, system: Pick<System, 'ports' | 'observers'>) {
    this.#recorder = recorder;
    this.#system = system;
  }

  /** Records the connections that this machine dials. A node also has a name. */
  follow(machine: Machine, endpoint: Endpoint, name?: string): void {
    this.#endpoints.set(machine, endpoint);
    this.#machines.set(endpoint, machine);
    if (typeof endpoint === 'number') this.#recorder.nodeNames[endpoint - 1] = name ?? machine.name;
  }

  readonly watch: WatchSegment = (step, segment, { dueUs }, socket) => {
    const { nowUs } = socket.network.queue;
    if (step === 'sent') this.#sent(segment, socket, dueUs);
    else if (step === 'arrived') this.#arrived(segment, socket, nowUs);
    // A proxy does not report when it becomes silent, so the links are examined at each step.
    for (const known of this.#links.values()) {
      if (known.isCut() === known.wasCut) continue;
      known.wasCut = !known.wasCut;
      this.#recorder.setCut(known.link, known.wasCut, nowUs);
    }
  };

  #sent(segment: Segment, socket: Socket, dueUs: number): void {
    if (segment.kind === 'accept') this.#opened(socket);
    const hop = this.#hops.get(socket);
    if (hop === undefined || segment.kind === 'accept') return;
    const { bytes } = segment;
    const messages =
      bytes === undefined ? this.#ended(hop, socket, segment) : this.#spoke(hop, socket, bytes);
    for (const message of messages) message.dueUs = dueUs;
    this.#carried.set(segment, { messages, bytes });
  }

  #opened(dialler: Socket): void {
    const { machine, remote, network } = dialler;
    const from = this.#endpoints.get(machine);
    if (remote.narration?.isHidden) return;
    if (machine === remote || (from === undefined && !machine.narration?.proxy)) return;
    const hop: Hop = { dialler, narrate: this.#narrator(dialler) };
    this.#hops.set(dialler, hop).set(dialler.peer as Socket, hop);
    if (from === undefined) return;
    const proxy = remote.narration?.proxy;
    const to = proxy?.target(dialler.dialledPort) ?? this.#endpoints.get(remote) ?? remote.name;
    hop.call = { dialler, from, to, requests: [], replies: [] };
    if (typeof from === 'number' && remote.narration !== undefined)
      hop.call.service = { unanswered: [] };
    if (proxy !== undefined) this.#waiting.add(hop.call);
    const link = { from, to };
    if (this.#links.has(linkKey(link))) return;
    const isCut = (): boolean => {
      const own = this.#machines.get(from) as Machine;
      return proxy?.isCut() === true || network.isCut(own, remote) || network.isCut(remote, own);
    };
    this.#links.set(linkKey(link), { link, isCut, wasCut: false });
  }

  #narrator({ remote, dialledPort }: Socket): Narrator<MessageText> {
    const { ports } = this.#system;
    const decodeWire = observerOf(this.#system, 'wires')?.decode;
    const port = Object.keys(ports).find((name) => ports[name] === dialledPort);
    if (this.#endpoints.has(remote) && decodeWire !== undefined && port !== undefined) {
      return narrateDecoded(decodeWire, port);
    }
    const narrate = remote.narration?.narrator() ?? narrateAny;
    return (...chunk) =>
      narrate(...chunk).map((one) => (typeof one === 'string' ? describeMessage(one) : one));
  }

  /** Returns the messages for which this is the last hop. */
  #spoke(hop: Hop, socket: Socket, bytes: Uint8Array): TracedMessage[] {
    const isRequest = socket === hop.dialler;
    const texts = hop.narrate(bytes, isRequest);
    if (texts[0] === undefined) return [];
    if (!hop.hasSpoken) hop.call ??= this.#continuedCall(socket, texts[0].text);
    hop.hasSpoken = true;
    const { call } = hop;
    if (call === undefined) return [];
    const held = isRequest ? call.requests : call.replies;
    if (socket.machine.narration?.proxy !== undefined) return held.splice(0, texts.length);
    const messages = texts.map((text) => this.#add(call, isRequest, text));
    for (const message of messages) this.#pair(call, isRequest, message);
    if (socket.remote.narration?.proxy === undefined) return messages;
    for (const message of messages) held.push(message);
    return [];
  }

  /** A service replies in the order of the requests. What it sends while no request waits is not a reply. */
  #pair({ service }: Call, isRequest: boolean, message: TracedMessage): void {
    if (service === undefined || message.text === '') return;
    if (isRequest) {
      const query = { request: message, connection: service };
      service.unanswered.push(query);
      this.#recorder.queries.push(query);
      return;
    }
    const query = service.unanswered.shift();
    if (query !== undefined) query.reply = message;
  }

  /** Only an end that a node or a client causes or notices is shown. */
  #ended({ call, dialler }: Hop, socket: Socket, { kind }: Segment): TracedMessage[] {
    if (call?.dialler !== dialler || socket.peer?.isAbandoned === true) return [];
    const text = kind === 'reset' ? 'connection reset' : 'connection closed';
    if (call.service !== undefined) call.service.end ??= text;
    return [this.#add(call, socket === dialler, { text })];
  }

  /** Finds the call that began with the same message. A program may have given up earlier ones. */
  #continuedCall({ machine, remote }: Socket, first: string): Call | undefined {
    const alike = [...this.#waiting].filter(
      ({ dialler, to, requests }) =>
        dialler.remote === machine && to === remote.name && requests[0]?.text === first,
    );
    const call = alike.find(({ dialler }) => !dialler.isAbandoned) ?? alike.at(-1);
    if (call !== undefined) this.#waiting.delete(call);
    return call;
  }

  /** The message gets its due time when it begins its last hop. */
  #add({ dialler, from, to }: Call, isRequest: boolean, text: MessageText): TracedMessage {
    const { nowUs } = dialler.network.queue;
    return this.#recorder.add(
      isRequest ? { from, to } : { from: to, to: from },
      text,
      nowUs,
      nowUs,
    );
  }

  #arrived(segment: Segment, socket: Socket, nowUs: number): void {
    const carried = this.#carried.get(segment);
    if (carried === undefined) return;
    if (segment.kind === 'data' && socket.peer?.isAbandoned === true) return;
    // A segment whose sender died on the way may have lost its end.
    if (segment.bytes !== carried.bytes) carried.messages.pop();
    for (const message of carried.messages) message.arrivedUs = nowUs;
  }
}
