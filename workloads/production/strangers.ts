/**
 * Calls at the election port of a server with wrong credentials. The servers of a run have the right ones, so they never make it
 * refuse anything. No call gets as far as the election.
 */
import { connect } from 'node:tls';
import { type Credentials, credentialsOf } from '../../src/systems/zookeeper/nodes/certificates.ts';
import { PEER_USER } from '../../src/systems/zookeeper/nodes/production-setup.ts';
import { encodeInitialMessage } from '../../src/wire/election.ts';
import { answerChallenge } from '../../src/wire/sasl-digest.ts';
import { Disturbed, expectEqual } from '../protocol/visit.ts';
import { PATIENCE_MS } from './admin.ts';

/** A packet of SASL between servers has this number, a status, a length and a token. */
const MAGIC = Buffer.from('5f2435013501edcc', 'hex');
const HEAD_BYTES = 16;
const SUCCESS = 1;
/** This address is reserved for documents. It only stands in a certificate. */
const FOREIGN_HOST = '192.0.2.1';

type Outcome = 'closed before SASL' | 'password refused' | 'password accepted';

export interface ElectionPort {
  readonly host: string;
  readonly port: number;
  /** The host of the server's line in `zoo.cfg`. In a container it differs from `host`. */
  readonly memberHost: string;
}

export async function callAsStrangers(target: ElectionPort, seed: number): Promise<void> {
  const trusted = credentialsOf(seed, 'stranger', [target.memberHost]);
  const { ca } = trusted;
  const refused: Readonly<Record<string, Partial<Credentials>>> = {
    'no certificate': { ca },
    'a certificate of another authority': {
      ...credentialsOf(seed + 1, 'stranger', [target.memberHost]),
      ca,
    },
    'a certificate for another host': credentialsOf(seed, 'stranger', [FOREIGN_HOST]),
  };
  const what = 'the result of a call at the election port with';
  const guessed = await call(target, trusted);
  // This call also shows that the others fail only because of their certificates.
  if (guessed === 'closed before SASL')
    throw new Disturbed(`${what} a trusted certificate was "${guessed}"`);
  expectEqual(`${what} a wrong password`, guessed, 'password refused');
  for (const [name, credentials] of Object.entries(refused))
    expectEqual(`${what} ${name}`, await call(target, credentials), 'closed before SASL');
}

function packet(token: Uint8Array): Buffer {
  const numbers = Buffer.alloc(8);
  numbers.writeInt32BE(token.length, 4);
  return Buffer.concat([MAGIC, numbers, token]);
}

function call({ host, port }: ElectionPort, credentials: Partial<Credentials>): Promise<Outcome> {
  const socket = connect({ host, port, ...credentials, timeout: PATIENCE_MS });
  socket.write(encodeInitialMessage({ sid: 99n, address: `${host}:${port}` }));
  socket.write(packet(new Uint8Array()));
  let outcome: Outcome = 'closed before SASL';
  let input = Buffer.alloc(0);
  socket.on('data', (chunk: Buffer) => {
    input = Buffer.concat([input, chunk]);
    if (input.length < HEAD_BYTES || input.length < HEAD_BYTES + input.readInt32BE(12)) return;
    if (outcome !== 'closed before SASL') {
      if (input.readInt32BE(8) === SUCCESS) outcome = 'password accepted';
      socket.destroy();
      return;
    }
    outcome = 'password refused';
    const login = { user: PEER_USER, password: 'a guess' };
    const service = { cnonce: 'stranger', uri: 'zookeeper-quorum/zk-quorum-sasl-md5' };
    const answer = answerChallenge(input.subarray(HEAD_BYTES), login, service);
    input = Buffer.alloc(0);
    socket.write(packet(answer?.token ?? input));
  });
  return new Promise((resolve, reject) => {
    socket.on('timeout', () => {
      reject(new Disturbed(`the election port was silent for ${PATIENCE_MS} ms during SASL`));
      socket.destroy();
    });
    // A refusal may arrive as an alert or a reset, and `close` follows both.
    socket.on('error', () => {}).on('close', () => resolve(outcome));
  });
}
