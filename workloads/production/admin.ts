/** Requests to the admin server and the metrics of a real server. */
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { buffer } from 'node:stream/consumers';
import type { RealHost } from '../../src/harness/world/real/real-server.ts';
import type { Credentials } from '../../src/systems/zookeeper/nodes/certificates.ts';
import { SUPER_PASSWORD } from '../../src/systems/zookeeper/nodes/cluster.ts';
import { COMMANDS } from '../../src/systems/zookeeper/nodes/production-setup.ts';
import { Disturbed, expectEqual, WrongAnswer } from '../protocol/visit.ts';

export const PATIENCE_MS = 5000;
export const SUPER = `digest super:${SUPER_PASSWORD}`;

export interface Reply {
  readonly status: number | undefined;
  readonly headers: IncomingMessage['headers'];
  readonly body: Buffer;
}

export type Ask = (
  port: string,
  path: string,
  authorization?: string,
  upload?: Uint8Array,
) => Promise<Reply>;

/** With `tls`, the requests use HTTPS. */
export function askerOf({ host, ports = {} }: RealHost, tls?: Credentials): Ask {
  const request = tls === undefined ? httpRequest : httpsRequest;
  return (port, path, authorization, upload) =>
    new Promise((resolve, reject) => {
      const method = upload === undefined ? 'GET' : 'POST';
      const headers = authorization === undefined ? {} : { authorization };
      const signal = AbortSignal.timeout(PATIENCE_MS);
      request(
        { host, port: ports[port], path, method, headers, signal, agent: false, ...tls },
        (reply) => {
          const head = { status: reply.statusCode, headers: reply.headers };
          buffer(reply).then((body) => resolve({ ...head, body }), reject);
        },
      )
        .on('error', reject)
        .end(upload);
    });
}

/** The server has made the snapshot durable when it answers. `zxid` is hex. */
export async function orderSnapshot(
  ask: Ask,
  authorization: string,
): Promise<{ readonly zxid: string; readonly body: Buffer }> {
  const { status, headers, body } = await ask('admin', `${COMMANDS}/snapshot`, authorization);
  expectEqual('the status of snapshot', status, 200, status === 503 ? Disturbed : WrongAnswer);
  return { zxid: BigInt(`${headers.last_zxid}`).toString(16), body };
}
