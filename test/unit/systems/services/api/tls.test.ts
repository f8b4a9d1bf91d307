/** The certificates of an API and the TLS server of the simulation, against the real client of Node.js. */
import { once } from 'node:events';
import { createServer } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { connect } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import { TlsServer } from '../../../../../src/harness/world/programs/tls-server.ts';
import { credentialsFor } from '../../../../../src/systems/services/api/certificates.ts';

const HOST = 'api.bank.example';
const credentials = credentialsFor(HOST, 'secret');
const LONG = Buffer.alloc(100_000, 'umpire');

/** The server sends back what it gets, and ends after `LONG`. */
async function connectWith(options) {
  const lacks = [];
  const server = createServer((socket) => {
    let sizeBytes = 0;
    const tls = new TlsServer(credentials, {
      send: (bytes) => socket.write(bytes),
      receive(bytes) {
        tls.write(bytes);
        sizeBytes += bytes.length;
        if (sizeBytes === LONG.length) tls.end();
      },
      rejected() {},
      unsupported(what) {
        lacks.push(what);
        socket.end();
      },
    });
    socket.on('data', (bytes) => tls.push(bytes)).on('error', () => {});
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const at = { host: '127.0.0.1', port: server.address().port };
  return {
    lacks,
    client: connect({ ...at, servername: HOST, ca: credentials.authority, ...options }),
  };
}

test('a client that trusts the authority exchanges data', async () => {
  const { client } = await connectWith({ ALPNProtocols: ['h2', 'http/1.1'] });
  await once(client, 'secureConnect');
  expect(client.alpnProtocol).toBe('http/1.1');
  client.write(LONG);
  expect((await buffer(client)).equals(LONG)).toBe(true);
});

test.for(['X25519', 'P-256', 'P-384', 'P-521'])('a client may offer only %s', async (ecdhCurve) => {
  const { client } = await connectWith({ ecdhCurve });
  client.write(LONG);
  expect((await buffer(client)).equals(LONG)).toBe(true);
});

test.for([
  [{ servername: 'other.example' }, /altnames/],
  [{ ca: credentialsFor(HOST, 'other').authority }, /verify|signature/],
])('the certificate fits only its host and its authority', async ([options, message]) => {
  const { client } = await connectWith(options);
  await expect(once(client, 'secureConnect')).rejects.toThrow(message);
});

test.for([
  [{ maxVersion: 'TLSv1.2' }, /before version 1.3/],
  [{ ALPNProtocols: ['h2'] }, /HTTP\/2/],
])('the server names what it lacks: %j', async ([options, lack]) => {
  const { client, lacks } = await connectWith(options);
  await once(client, 'error');
  expect(lacks).toEqual([expect.stringMatching(lack)]);
});

test('one secret always gives the same bytes', () => {
  const again = credentialsFor(HOST, 'secret');
  expect([again.certificate, again.sign(LONG)]).toEqual([
    credentials.certificate,
    credentials.sign(LONG),
  ]);
});
