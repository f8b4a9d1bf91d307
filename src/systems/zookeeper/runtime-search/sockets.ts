/** One case of the search of a driver's sockets: the core and the other end send, pause and close on a few connections. */
import type { ConnectionId } from '../../../base/core.ts';
import { type Choices, demand } from '../../../harness/interfaces/search.ts';
import { isError, type OddCall } from '../../../harness/world/programs/odd-results.ts';
import type { ServerEffect } from '../../../server/core/context/seam.ts';
import { PlainStream } from './plain-stream.ts';
import { type Event, Rig, type Side, URGENT } from './rig.ts';

const CALLS: readonly OddCall[] = ['getaddrinfo', 'listen', 'accept', 'connect', 'recv', 'send'];
/** They lie on both sides of the sizes at which a driver takes another way. */
const SIZES = [10, 10, 1, 1025, 20_000, 300_000, 900_000];
const PORT = 4000;
const DIAL_MS = 3000;

class SocketsCase {
  readonly #choices: Choices;
  readonly #side: Side;
  readonly #rig: Rig;
  readonly #peer: Rig['computer']['machine'];
  readonly #streams: PlainStream[] = [];
  readonly #listener: string;
  #listening: 'no' | 'asked' | 'yes' = 'no';
  #judgedOdd = 0;

  constructor(choices: Choices, side: Side) {
    this.#choices = choices;
    this.#side = side;
    this.#rig = new Rig(choices, side, CALLS, choices.pick([256 * 1024, 20_000]));
    this.#peer = this.#rig.site.addComputer('peer').machine;
    this.#listener = choices.pick(['usual', URGENT]);
    this.#rig.onEvent = (event) => this.#take(event);
  }

  run(): void {
    const [rig, choices] = [this.#rig, this.#choices];
    rig.run(async () => {
      do {
        const stream = await this.#open();
        while (choices.chance(880)) {
          this.#step(choices.chance(200) ? choices.pick(this.#streams) : stream);
          if (choices.chance(500)) await rig.site.pause(choices.pick([0.1, 2, 30]));
        }
        // Each other end reads again long before a driver gives up its last bytes.
        for (const { peer } of this.#streams) peer?.resume();
      } while (choices.chance(400));
      rig.calm();
      for (const stream of this.#streams) this.#resume(stream);
      await this.#settle();
      if (this.#side === 'server' && choices.chance(300)) await this.#halt();
      for (const { input, output } of this.#streams) {
        input.demandPrefix('The core');
        output.demandPrefix('The other end');
      }
    });
  }

  #settle(): Promise<void> {
    const debt = (): string | undefined => {
      this.#noteErrors();
      return this.#streams.find((stream) => stream.debt !== undefined)?.debt;
    };
    return this.#rig.until(
      () => debt() === undefined,
      2 * DIAL_MS,
      () => debt() ?? '',
    );
  }

  /** An error of the system may concern any connection that exists. */
  #noteErrors(): void {
    const odd = this.#rig.odd.slice(this.#judgedOdd);
    this.#judgedOdd += odd.length;
    if (odd.some(([, result]) => isError(result)))
      for (const stream of this.#streams) stream.isBroken = true;
  }

  #take(event: Event): void {
    this.#noteErrors();
    if (event.type === 'listening' || event.type === 'listen-failed') {
      demand(
        this.#listening === 'asked',
        `The core got ${event.type} for a port that was ${this.#listening === 'yes' ? 'open' : 'closed'}.`,
      );
      this.#listening = event.type === 'listening' ? 'yes' : 'no';
      demand(
        this.#listening === 'yes' || this.#rig.odd.some(([call]) => call === 'listen'),
        'A port was not opened, although no call failed.',
      );
    }
    if (!('connection' in event)) return;
    const isNew = event.type === 'connection-accepted';
    const stream = isNew
      ? this.#streams.at(-1)
      : this.#streams.find(({ id }) => id === event.connection);
    demand(
      stream !== undefined,
      `The core got ${event.type} for a connection that it does not know.`,
    );
    demand(
      !isNew ||
        (event.connection % 2 === 1 && this.#streams.every(({ id }) => id !== event.connection)),
      'An accepted connection has no new odd id.',
    );
    stream.id = event.connection;
    if (event.type === 'connection-closed')
      this.#rig.note(`the core loses connection ${stream.id}: ${event.reason}`);
    stream.take(event);
  }

  async #open(): Promise<PlainStream> {
    const [rig, choices] = [this.#rig, this.#choices];
    const isAccepted = this.#side === 'server' && choices.chance(500) && (await this.#listen());
    this.#noteErrors();
    const stream = new PlainStream(this.#streams.length);
    const port = PORT + this.#streams.push(stream);
    if (isAccepted) {
      rig.note('the other end dials');
      stream.peer = rig.site.network.dial(
        this.#peer,
        rig.computer.machine.address,
        PORT,
        DIAL_MS,
        stream.owner,
      );
    } else {
      const id = (2 * port) as ConnectionId;
      const host = choices.pick([this.#peer.address, 'peer']);
      stream.id = id;
      stream.isBroken = choices.chance(100);
      if (!stream.isBroken)
        this.#peer.listeners.set(port, (socket) => {
          stream.peer = socket;
          return stream.owner;
        });
      rig.note(
        `the core dials connection ${id} to ${host}, ${stream.isBroken ? 'which refuses' : 'which listens'}`,
      );
      rig.act(() => [
        {
          type: 'dial',
          connection: id,
          host,
          port,
          timeoutMs: DIAL_MS,
          turn: choices.pick([0, 1]),
        },
      ]);
      if (choices.chance(100)) this.#close(stream);
    }
    const isOver = (): boolean =>
      (stream.state !== 'opening' && (stream.peer?.isOpen ?? stream.state !== 'open')) ||
      stream.hasPeerSeenEnd;
    await rig.until(
      isOver,
      2 * DIAL_MS,
      () => 'A connection was neither opened nor reported as closed.',
    );
    stream.isBroken ||= stream.state === 'opening';
    return stream;
  }

  /** Returns true if the port is open. */
  async #listen(): Promise<boolean> {
    const [rig, listener] = [this.#rig, this.#listener];
    const isReopened = this.#listening === 'yes' && this.#choices.chance(300);
    if (this.#listening === 'no' || isReopened) {
      this.#listening = 'asked';
      rig.note(`the core ${isReopened ? 'closes its port and opens it again' : 'opens a port'}`);
      const listen: ServerEffect = {
        type: 'listen',
        listener,
        host: rig.computer.machine.address,
        port: PORT,
      };
      rig.act(() => (isReopened ? [{ type: 'unlisten', listener }, listen] : [listen]));
    }
    await rig.until(
      () => this.#listening !== 'asked',
      DIAL_MS,
      () => 'A port was neither opened nor reported as failed.',
    );
    const isOpen = rig.server.isListening(listener);
    demand(
      isOpen === (this.#listening === 'yes'),
      'The driver and the core disagree on whether the port is open.',
    );
    return isOpen;
  }

  #step(stream: PlainStream): void {
    const [rig, choices, { peer, id }] = [this.#rig, this.#choices, stream];
    const sizeBytes = choices.pick(SIZES);
    const step = choices.pick(['sends', 'sends', 'sends', 'pauses', 'resumes', 'closes']);
    const isOfCore = choices.chance(500);
    if (step === 'closes' && !choices.chance(400)) return;
    if (!isOfCore && (peer === undefined || peer.isEnded || stream.hasPeerClosed)) return;
    const isReset = step === 'closes' && !isOfCore && choices.chance(400);
    rig.note(
      `${isOfCore ? 'the core' : 'the other end'} ${isReset ? 'resets' : step} ${step === 'sends' ? `${sizeBytes} bytes on ` : ''}connection ${id}`,
    );
    if (isOfCore) {
      if (step === 'sends')
        this.#ifOpen(stream, (connection) => ({
          type: 'send',
          connection,
          bytes: stream.output.next(sizeBytes),
        }));
      if (step === 'resumes') this.#resume(stream);
      if (step === 'closes') this.#close(stream);
      if (step === 'pauses')
        this.#ifOpen(stream, (connection) => {
          stream.pausedAtBytes ??= stream.input.arrivedBytes;
          return { type: 'pause-reading', connection };
        });
    } else if (step === 'sends') {
      peer?.send(stream.input.next(sizeBytes));
      peer?.pump();
    } else if (step !== 'closes') peer?.[step === 'pauses' ? 'pause' : 'resume']();
    else if (isReset) {
      stream.isBroken = true;
      peer?.reset();
    } else if (
      stream.input.arrivedBytes === stream.input.sentBytes ||
      stream.input.sentBytes <= 20_000
    ) {
      stream.closer ??= 'peer';
      stream.hasPeerClosed = true;
      peer?.shutDown();
    }
  }

  #ifOpen(stream: PlainStream, effect: (connection: ConnectionId) => ServerEffect): void {
    this.#rig.act(() => (stream.state === 'open' ? [effect(stream.id as ConnectionId)] : []));
  }

  #resume(stream: PlainStream): void {
    this.#ifOpen(stream, (connection) => {
      stream.pausedAtBytes = undefined;
      return { type: 'resume-reading', connection };
    });
  }

  #close(stream: PlainStream): void {
    this.#rig.act(() => {
      if (stream.id === undefined || (stream.state !== 'open' && stream.state !== 'opening'))
        return [];
      stream.isBroken ||= stream.state === 'opening';
      stream.state = 'closed';
      stream.closer ??= 'core';
      return [{ type: 'close', connection: stream.id }];
    });
  }

  /** The last bytes of each connection leave before the server ends. */
  async #halt(): Promise<void> {
    const rig = this.#rig;
    rig.note('the core sends a few bytes on each connection, and halts');
    rig.mayHalt = true;
    rig.act(() => [
      ...this.#streams.flatMap((stream): ServerEffect[] => {
        if (stream.state !== 'open') return [];
        stream.state = 'closed';
        stream.closer = 'core';
        return [
          { type: 'send', connection: stream.id as ConnectionId, bytes: stream.output.next(2000) },
        ];
      }),
      { type: 'halt', code: 3, reason: 'done' },
    ]);
    await rig.until(
      () => rig.halts.length > 0,
      DIAL_MS,
      () => 'The driver never reported the halt.',
    );
    demand(rig.halts.join() === '3,done', `The driver reported the halt as "${rig.halts}".`);
    demand(rig.computer.machine.listeners.size === 0, 'A port is open after the halt.');
    // The process ends now, and its kernel sends only what it has.
    await rig.server.abandon();
    await this.#settle();
  }
}

export const socketsCase =
  (side: Side) =>
  (choices: Choices): void =>
    new SocketsCase(choices, side).run();
