/** Servers that protect their connections to each other. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { parseServerConfig } from '../../../src/server/runtime/config/zoo-cfg.ts';
import { findFreePorts } from '../../../src/server/runtime/net/free-ports.ts';
import { type RunningServer, runServer } from '../../../src/server/runtime/run-server.ts';
import { hasOpenssl, makeCertificate } from '../../support/real-servers/certificate.ts';

if (!hasOpenssl) console.log('secure-peers: skipped, openssl is missing');

describe.skipIf(!hasOpenssl)('servers with TLS and passwords among themselves', () => {
  const dir = mkdtempSync(join(tmpdir(), 'umpire-secure-peers-'));
  const running: RunningServer[] = [];
  const log: string[] = [];
  let ports: number[];

  beforeAll(async () => {
    ports = await findFreePorts('127.0.0.1', 9);
    const [own, stranger] = [makeCertificate(), makeCertificate()];
    writeFileSync(join(dir, 'own.pem'), own.key + own.cert);
    writeFileSync(join(dir, 'stranger.pem'), stranger.key + stranger.cert);
  });
  afterEach(async () => {
    for (const server of running.splice(0)) await server.abandon();
  });
  afterAll(() => rmSync(dir, { recursive: true }));

  function start(sid: number, store: string, password = 'shared', other = {}): RunningServer {
    const members = [0, 1, 2].map(
      (at) => `server.${at + 1}=127.0.0.1:${ports[at]}:${ports[at + 3]};${ports[at + 6]}`,
    );
    const lines = [
      ...['tickTime=500', 'initLimit=60', 'syncLimit=60', 'preAllocSize=64', 'sslQuorum=true'],
      `dataDir=${join(dir, `${sid}-${store}-${password}`)}`,
      `ssl.quorum.keyStore.location=${join(dir, store)}`,
      ...['enableSasl', 'learnerRequireSasl', 'serverRequireSasl'].map(
        (name) => `quorum.auth.${name}=true`,
      ),
      'java.security.auth.login.config=/jaas.conf',
      `ssl.quorum.trustStore.location=${join(dir, store)}`,
    ]
      .filter((line) => !(line.split('=')[0] in other))
      .concat(Object.entries(other).map((entry) => entry.join('=')));
    const { config, tls, peerAuth, warnings } = parseServerConfig(
      [...members, ...lines].join('\n'),
      {
        file: 'zoo.cfg',
        readDynamicConfig: () => '',
        readLoginConfig: () => `
        QuorumServer {
          org.apache.zookeeper.server.auth.DigestLoginModule required
          user_peer="${password}";
        };
        QuorumLearner {
          org.apache.zookeeper.server.auth.DigestLoginModule required
          username="peer"
          password="${password}";
        };`,
        readMyId: () => `${sid}`,
      },
    );
    expect(warnings).toEqual([]);
    const write = (_: string, message: string, fields: unknown): void => {
      log.push(`${sid} ${message} ${JSON.stringify(fields)}`);
    };
    const server = runServer({
      config,
      tls,
      ...(peerAuth === undefined ? {} : { peerAuth }),
      log: { write, dump() {} },
      onHalt() {},
    });
    running.push(server);
    return server;
  }

  test('a server without a trusted certificate, or without the password, cannot join', async () => {
    const stranger = start(3, 'stranger.pem');
    const two = [start(1, 'own.pem'), start(2, 'own.pem')];
    await vi.waitFor(() => {
      expect(two.map((server) => server.isServing())).toEqual([true, true]);
    }, 30_000);
    await vi.waitFor(() => expect(log.join('\n')).toMatch(/TLS handshake failed/), 30_000);
    expect(stranger.isServing()).toBe(false);
    await stranger.abandon();
    const guessing = start(3, 'own.pem', 'guess');
    await vi.waitFor(() => expect(log.join('\n')).toMatch(/password is wrong/), 30_000);
    expect(guessing.isServing()).toBe(false);
    expect(log.join()).not.toMatch(/guess|shared/);
    await guessing.abandon();
    const third = start(3, 'own.pem');
    await vi.waitFor(() => expect(third.isServing()).toBe(true), 30_000);
    expect(third.mode()).toBe('follower');
  });

  test.each([
    { sslQuorum: false, 'quorum.auth.learnerRequireSasl': false },
    { sslQuorum: false, 'quorum.auth.learnerRequireSasl': true },
    { sslQuorum: true, 'quorum.auth.learnerRequireSasl': false },
  ])('during an upgrade, servers with %j serve, and one can restart', async (stage) => {
    const other = { ...stage, portUnification: true, 'quorum.auth.serverRequireSasl': false };
    log.length = 0;
    const three = [1, 2, 3].map((sid) => start(sid, 'own.pem', 'shared', other));
    await vi.waitFor(() => {
      expect(three.map((server) => server.isServing())).toEqual([true, true, true]);
    }, 30_000);
    const accepted = log.find((line) => line.includes('the quorum port accepted a server')) ?? '{}';
    const { from, to, ...protection } = JSON.parse(accepted.slice(accepted.indexOf('{')));
    expect(protection).toEqual({
      tls: stage.sslQuorum ? 'TLSv1.3' : 'none',
      certificate: stage.sslQuorum ? expect.stringContaining('CN=') : 'none',
      user: stage['quorum.auth.learnerRequireSasl'] ? 'peer' : 'none',
    });
    expect(log.join()).toContain(`connected to a server ${JSON.stringify({ from, to })}`);
    // The smallest id sends its first message and closes, so that the others call back.
    await three[0].abandon();
    await vi.waitFor(() => {
      expect(three.slice(1).map((server) => server.isServing())).toEqual([true, true]);
    }, 30_000);
    const again = start(1, 'own.pem', 'shared', other);
    await vi.waitFor(() => expect(again.isServing()).toBe(true), 30_000);
  });
});
