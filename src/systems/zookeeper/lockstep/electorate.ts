/**
 * Plays the other voters in the elections of one server, by the wire alone. Fast Leader Election has a model of its own. The
 * model of ZAB lets a server believe in any leader, so the harness sends the votes for the one that the model chose.
 */
import type {
  HeldConnection,
  HeldDial,
  HeldNetwork,
} from '../../../harness/interfaces/held-network.ts';
import { StreamParser } from '../../../harness/messages/wire-tap/stream-parser.ts';
import { encodeInitialMessage, encodeNotification } from '../../../wire/election.ts';
import { JuteWriter } from '../../../wire/jute.ts';
import { electionStream } from '../nodes/wire-tap/election-stream.ts';
import type { TapMessage } from '../nodes/wire-tap/tap-event.ts';

interface Voter {
  readonly connection: HeldConnection;
  readonly parser: StreamParser;
  isIntroduced: boolean;
}

/** It serves one life of the server. */
export class Electorate {
  readonly #sid: number;
  readonly #servers: number;
  readonly #network: HeldNetwork;
  readonly #voters = new Map<number, Voter>();
  /** The server's first vote in its newest round. It names the server itself. */
  #own: Extract<TapMessage, { readonly message: 'notification' }> | undefined;
  #decidedRound = 0;

  constructor(sid: number, servers: number, network: HeldNetwork) {
    this.#sid = sid;
    this.#servers = servers;
    this.#network = network;
  }

  /** Of two servers, the one with the larger id dials. A dial of the smaller one only asks for that. */
  dialled({ to, connection }: HeldDial): void {
    if (to > this.#sid) return;
    this.#add(to, connection);
    connection.accept();
  }

  /** Sends the votes of all others. Returns false, and has to be called again, if the server is not ready for them. */
  elect(leader: number): boolean {
    for (let sid = this.#sid + 1; sid <= this.#servers; sid++) this.#dialAs(sid);
    const voters = [...this.#voters.values()].filter(
      ({ connection }) => connection.state === 'open',
    );
    for (const { connection, parser } of voters)
      for (const chunk of connection.read()) parser.push(chunk);
    const own = this.#own;
    if (own === undefined || own.round <= this.#decidedRound || voters.length < this.#servers - 1)
      return false;
    this.#decidedRound = own.round;
    const writer = new JuteWriter();
    writer.buffer(
      encodeNotification({
        state: 'looking',
        leader: BigInt(leader),
        zxid: BigInt(own.zxid),
        electionEpoch: BigInt(own.round),
        // The vote equals the server's own, or is better.
        peerEpoch: BigInt(own.peerEpoch + (leader === this.#sid ? 0 : 1)),
      }),
    );
    const vote = writer.finish();
    for (const { connection } of voters) connection.write(vote);
    return true;
  }

  #dialAs(sid: number): void {
    let voter = this.#voters.get(sid);
    if (voter === undefined || voter.connection.state === 'closed')
      voter = this.#add(sid, this.#network.connect(this.#sid, 'election'));
    if (voter.isIntroduced || voter.connection.state !== 'open') return;
    voter.isIntroduced = true;
    voter.connection.write(encodeInitialMessage({ sid: BigInt(sid), address: '127.0.0.1:3888' }));
  }

  #add(sid: number, connection: HeldConnection): Voter {
    const stream = electionStream(sid < this.#sid ? 'dialler' : 'acceptor', (vote) => {
      const isOpen = vote.message === 'notification' && vote.state === 'looking';
      if (isOpen && vote.round > (this.#own?.round ?? 0)) this.#own = vote;
    });
    const voter = { connection, parser: new StreamParser(stream), isIntroduced: false };
    this.#voters.set(sid, voter);
    return voter;
  }
}
