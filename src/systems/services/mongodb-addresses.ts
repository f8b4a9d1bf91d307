/**
 * The members of a replica set tell drivers and each other their addresses. On real processes each caller has addresses of its own,
 * those of its links. So a link replaces the addresses in these messages, and nobody learns a way around the links.
 */
import type { Document } from 'mongodb';
import type { AddressPair, Translate } from '../../harness/interfaces/group.ts';
import type { HostAndPort } from '../../harness/interfaces/node-address.ts';
import { firstNameIn, HELLO, sizeOfMessage, withBody } from './mongodb-wire.ts';

const NAMES_MEMBERS = /^replSet(Heartbeat|GetStatus|GetConfig|Reconfig)$/;

export const addressOf = ({ host, port }: HostAndPort): string => `${host}:${port}`;

function replaced(value: unknown, addresses: ReadonlyMap<string, string>): unknown {
  if (typeof value === 'string') return addresses.get(value) ?? value;
  if (Array.isArray(value)) return value.map((one) => replaced(one, addresses));
  if (value?.constructor !== Object) return value;
  const fields = Object.entries(value as Document);
  return Object.fromEntries(fields.map(([name, one]) => [name, replaced(one, addresses)]));
}

/** Returns a function that gets the chunks of one direction, and returns the messages that end in them. */
function byMessages(change: (message: Buffer) => Buffer): (chunk: Buffer) => Buffer {
  let waiting: Buffer[] = [];
  let waitingBytes = 0;
  let wantedBytes = 4;
  let isReadable = true;
  let isFirst = true;
  return (chunk) => {
    if (!isReadable) return chunk;
    waiting.push(chunk);
    waitingBytes += chunk.length;
    if (waitingBytes < wantedBytes) return Buffer.alloc(0);
    let rest = Buffer.concat(waiting);
    const messages: Buffer[] = [];
    for (;;) {
      const size = rest.length < 4 ? 4 : sizeOfMessage(rest, isFirst);
      isReadable = size !== undefined;
      if (size === undefined) return Buffer.concat([...messages, rest]);
      wantedBytes = size;
      if (rest.length < size) break;
      messages.push(change(rest.subarray(0, size)));
      rest = rest.subarray(size);
      isFirst = false;
    }
    waiting = [rest];
    waitingBytes = rest.length;
    return Buffer.concat(messages);
  };
}

export function mongodbTranslator(pairs: readonly AddressPair[]): Translate {
  const toServer = new Map(pairs.map((one) => [addressOf(one.ofCaller), addressOf(one.ofServer)]));
  const toCaller = new Map(Array.from(toServer, ([own, other]) => [other, own]));
  /** A server responds to one request at a time. */
  let namesMembers = false;

  const requests = byMessages((message) => {
    const command = firstNameIn(message) ?? '';
    namesMembers = HELLO.test(command) || NAMES_MEMBERS.test(command);
    if (!namesMembers) return message;
    return withBody(message, (body) => {
      // Servers would agree on Snappy, and their heartbeats could then not be read.
      if ('internalClient' in body) delete body.compression;
      return replaced(body, toServer) as Document;
    });
  });
  const replies = byMessages((message) => {
    if (!namesMembers) return message;
    return withBody(message, (body) => {
      // A lone server in a container knows itself by its port in there.
      const [only, second] = toServer.keys();
      if (only !== undefined && second === undefined && 'me' in body) toCaller.set(body.me, only);
      return replaced(body, toCaller) as Document;
    });
  });
  return (chunk, isRequest) => (isRequest ? requests(chunk) : replies(chunk));
}
