/** Decodes the wires of ZooKeeper, for any implementation of the server. */
import type { DecodeWire } from '../../../../harness/messages/wire-tap/wire-tap.ts';
import { clientStream } from './client-stream.ts';
import { electionStream } from './election-stream.ts';
import { quorumStream } from './quorum-stream.ts';

export const decodeZooKeeper: DecodeWire = (link, forward, backward) => {
  switch (link) {
    case 'client':
      return [clientStream('request', forward), clientStream('reply', backward)];
    case 'election':
      return [electionStream('dialler', forward), electionStream('acceptor', backward)];
    case 'quorum':
      // The learner opens the connection.
      return [quorumStream('to-leader', forward), quorumStream('to-learner', backward)];
    default:
      throw new Error(`ZooKeeper has no port for ${link}`);
  }
};
