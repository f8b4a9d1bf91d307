/** The same bytes to Apache ZooKeeper and to our server: their replies are the same bytes. */
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ZooKeeper } from '../../src/api/client.ts';
import {
  AuthPacket,
  ConnectRequest,
  CreateRequest,
  encodeFrame,
  encodeRequest,
  GetAclRequest,
  GetAclResponse,
  OpCode,
  readReply,
} from '../../src/wire/client.ts';
import { FrameReader } from '../../src/wire/frame-reader.ts';
import {
  type ApacheServer,
  apacheMissing,
  fourLetterWord,
  freePorts,
  startApache,
} from '../support/real-servers/apache.ts';
import { startUmpire, type UmpireServer, untilMode } from '../support/real-servers/umpire.ts';

const missing = apacheMissing();
if (missing !== undefined) console.log(`raw-replies: skipped, ${missing}`);

const handshake = encodeFrame((writer) =>
  ConnectRequest.write(writer, {
    protocolVersion: 0,
    lastZxidSeen: 0n,
    timeoutMs: 10_000,
    sessionId: 0n,
    password: new Uint8Array(16),
    readOnly: false,
  }),
);
const addAuth = (xid: number, scheme: string, auth: string): Uint8Array =>
  encodeRequest({ xid, type: OpCode.auth }, AuthPacket, {
    type: 0,
    scheme,
    auth: new TextEncoder().encode(auth),
  });

/** Sends the requests after a handshake; the payloads of as many replies, fewer where the server closes. */
function replies(port: number, requests: readonly Uint8Array[]): Promise<Uint8Array[]> {
  return new Promise((resolve, reject) => {
    const frames = new FrameReader(1 << 20);
    const received: Uint8Array[] = [];
    const socket = connect({ host: '127.0.0.1', port, timeout: 20_000 });
    socket.write(Buffer.concat([handshake, ...requests]));
    socket.on('data', (chunk) => {
      frames.push(chunk);
      for (let frame = frames.next(); frame !== undefined; frame = frames.next()) {
        received.push(frame);
      }
      if (received.length > requests.length) socket.end();
    });
    socket.on('timeout', () => socket.destroy(new Error(`port ${port} does not answer`)));
    socket.on('error', reject);
    socket.on('close', () => resolve(received.slice(1)));
  });
}

/** The text without what differs between two servers: versions, times, addresses, ids and figures. */
function formOf(text: string): string {
  return (
    text
      .replace(/\d+\.\d+\.\d+-.* UTC$/gm, 'VERSION')
      .replace(/(?<=^dataL?o?g?Dir=).*/gm, 'DIRECTORY')
      .replace(/^0 expire at .*\n/gm, '')
      .replace(/^\d+ expire at \w{3} \w{3} \d\d \d\d:\d\d:\d\d \w+ \d{4}:$/gm, 'N expire at TIME:')
      .replace(/(?<=^Latency min.avg.max: ).*$/gm, 'N/N/N')
      // The last request may be a ping.
      .replace(/(?<=lop=)\w+(?=,)|(?<=lcxid=|lzxid=|lat=|recved=|sent=)\w+/g, 'N')
      .replace(/(?<=^(?:Received|Sent|Outstanding): ).*$/gm, 'N')
      .replace(/Sets \(\d+\)/g, 'Sets (N)')
      .replace(/\b0x[0-9a-f]{15,16}\b/g, 'SESSION')
      .replace(/(?<![\d.])\d+\.\d+(?![\d.])/g, 'N.N')
      .replace(/(?<=[=:/ \t])\d{2,}\b/g, 'N')
  );
}

/** The JSON of every command that the admin server lists. */
async function answersOf(port: number): Promise<Map<string, unknown>> {
  const url = `http://127.0.0.1:${port}/commands`;
  const list = await (await fetch(url)).text();
  const names = [...list.matchAll(/href="\/commands\/(\w+)"/g)].map(([, name = '']) => name);
  const answers = new Map<string, unknown>();
  // Resets come last, because they change the other answers.
  for (const name of names.sort((one, other) => +/reset/.test(one) - +/reset/.test(other))) {
    answers.set(name, await (await fetch(`${url}/${name}`)).json());
  }
  return answers;
}

/** The same object with types in place of values. A list has the types of its first element. */
function kindsOf(value: unknown): unknown {
  if (Array.isArray(value)) return value.slice(0, 1).map(kindsOf);
  if (value === null || typeof value !== 'object') return value === null ? 'null' : typeof value;
  // Keys that are numbers or paths differ between servers.
  const entries = Object.entries(value).map(
    ([key, one]) => [/^\d|\//.test(key) ? 'KEY' : key, kindsOf(one)] as const,
  );
  return Object.fromEntries(entries.filter(([key]) => !onlyApache.has(key)));
}

/** Fields about TLS, about upstream's buffers, and one without a meaning. */
const onlyApache = new Set([
  ...['client_response', 'client_response_stats', 'fsync_threshold_exceed_count'],
  ...['non_mtlsremote_conn_count', 'non_mtlslocal_conn_count', 'provider_null'],
]);

const sortedLines = (text: string): string => [...new Set(text.split('\n'))].sort().join('\n');

describe.skipIf(missing !== undefined)('raw replies', () => {
  const dir = mkdtempSync(join(tmpdir(), 'umpire-raw-'));
  let control: ApacheServer;
  let ours: UmpireServer;
  let adminPorts: number[];

  beforeAll(async () => {
    const [controlPort = 0, ourPort = 0, ...free] = await freePorts(4);
    adminPorts = free;
    const withAdmin = (port = 0) => ({
      'admin.enableServer': 'true',
      'admin.serverAddress': '127.0.0.1',
      'admin.serverPort': port,
    });
    ours = startUmpire({ dir: join(dir, 'ours'), clientPort: ourPort, config: withAdmin(free[1]) });
    control = await startApache({
      dir: join(dir, 'control'),
      clientPort: controlPort,
      config: withAdmin(free[0]),
    });
    await untilMode(ourPort);
  });
  afterAll(async () => {
    await control.stop();
    await ours.stop();
    rmSync(dir, { recursive: true, force: true });
  });

  const both = (requests: readonly Uint8Array[]) =>
    Promise.all([control, ours].map(({ clientPort }) => replies(clientPort, requests)));

  test('to addauth carry the xid of the request', async () => {
    const requests = [addAuth(7, 'digest', 'u:p'), addAuth(-4, 'digest', 'u:p')];
    const [theirs, own] = await both([...requests, addAuth(9, 'unknown', 'u:p')]);
    expect(theirs).toHaveLength(3);
    expect(own).toEqual(theirs);
  });

  test('to getACL name a user once who was added several times', async () => {
    const users = ['u:p', 'u:p', 'v:q', 'u:p'].map((user, xid) => addAuth(xid, 'digest', user));
    const create = encodeRequest({ xid: 10, type: OpCode.create }, CreateRequest, {
      path: '/mine',
      data: null,
      acl: [{ perms: 31, id: { scheme: 'auth', id: '' } }],
      flags: 0,
    });
    const getAcl = encodeRequest({ xid: 11, type: OpCode.getACL }, GetAclRequest, {
      path: '/mine',
    });
    const [theirs, own] = (await both([...users, create, getAcl])).map((all) => {
      const { acl } = GetAclResponse.read(readReply(all.at(-1) as Uint8Array).body);
      // Upstream keeps them in a set without an order.
      return acl.map(({ perms, id }) => `${perms} ${id.scheme} ${id.id}`).sort();
    });
    expect(theirs).toHaveLength(2);
    expect(own).toEqual(theirs);
  });

  describe('to four-letter words', () => {
    let clients: ZooKeeper[] = [];

    beforeAll(async () => {
      clients = await Promise.all(
        [control, ours].map(({ clientPort }) => ZooKeeper.connect(`127.0.0.1:${clientPort}`)),
      );
      for (const client of clients) {
        await client.create('/watched', 'x');
        await client.create('/watched/ephemeral', null, { mode: 'ephemeral' });
        await client.getData('/watched', { watch: () => undefined });
        // The digest is printed for every 128th transaction.
        await Promise.all(Array.from({ length: 130 }, () => client.setData('/', 'y')));
      }
    });
    afterAll(() => Promise.all(clients.map((client) => client.close())));

    const answers = (word: string) =>
      Promise.all([control, ours].map(({ clientPort }) => fourLetterWord(clientPort, word)));

    test('mntr has the names of Apache, and values of the same kind', async () => {
      const [theirs = new Map(), own = new Map()] = (await answers('mntr')).map(
        (text) => new Map(text.split('\n').map((line) => line.split('\t') as [string, string])),
      );
      const kindOf = (value?: string): string | undefined =>
        value?.replace(/^\d+\.\d+$/, 'decimal').replace(/^-?\d+$/, 'whole');
      expect([...own.keys()].slice(0, 2)).toEqual([...theirs.keys()].slice(0, 2));
      const sameWork = [
        ...['znode_count', 'ephemerals_count', 'watch_count', 'global_sessions'],
        ...['cnt_updatelatency', 'connection_request_count', 'cnt_dbinittime'],
      ];
      for (const name of sameWork.map((one) => `zk_${one}`)) {
        expect([name, own.get(name)]).toEqual([name, theirs.get(name)]);
      }
      // Pings count as reads, and on a slow host the two clients send different numbers of them.
      expect(Number(own.get('zk_cnt_readlatency'))).toBeGreaterThan(0);
      own.delete('zk_version');
      for (const [name, value] of own) {
        expect([name, kindOf(value)]).toEqual([name, kindOf(theirs.get(name))]);
      }
    });

    test.each([
      ...['ruok', 'isro', 'gtmk', 'wchs', 'wchc', 'wchp', 'hash', 'dirs', 'conf', 'cons', 'stat'],
      ...['srvr', 'dump', 'crst', 'srst', 'stmk\0\0\0\0\0\0\x01\0', 'gtmk', 'nope'],
    ])('%j have the same form', async (word) => {
      const forms = (await answers(word)).map(formOf);
      // Upstream's connections have no order, and expire together or not as the speed of the host has it.
      const isUnordered = ['dump', 'cons', 'stat'].includes(word);
      const [theirs = '', own = ''] = isUnordered ? forms.map(sortedLines) : forms;
      if (word !== 'nope') expect(theirs).not.toBe('');
      expect(own).toBe(theirs);
    });

    test('the admin server has the commands and fields of Apache', async () => {
      const [theirs = new Map(), own = new Map()] = await Promise.all(adminPorts.map(answersOf));
      const missing = [...theirs.keys()].filter((name) => !own.has(name)).sort();
      expect(missing).toEqual([
        ...['get_trace_mask', 'initial_configuration', 'observer_connection_stat_reset'],
        ...['observers', 'set_trace_mask', 'system_properties'],
      ]);
      const newer = [...own.keys()].filter((name) => !theirs.has(name)).sort();
      expect(newer, 'came with 3.9').toEqual(['restore', 'snapshot']);
      for (const [name, answer] of own) {
        if (['environment', 'monitor', ...newer].includes(name)) continue;
        expect([name, kindsOf(answer)]).toEqual([name, kindsOf(theirs.get(name))]);
      }
    });
  });

  test.each(['srvr', 'stat', 'envi', 'mntr'])(
    'to %s name version and date of the build',
    async (word) => {
      const version =
        /ersion(?::|=|\t) ?\d+\.\d+\.\d+-.*, built on \d{4}-\d\d-\d\d \d\d:\d\d UTC\n/;
      for (const { clientPort } of [control, ours]) {
        expect(await fourLetterWord(clientPort, word)).toMatch(version);
      }
    },
  );
});
