/** Names the messages of one client connection: handshakes, requests, replies and watch events. */

import { type Narrator, narrateAny } from '../../../harness/messages/narrator.ts';
import { partsOf, plainOpName } from '../../../server/link/request-match.ts';
import {
  ConnectRequest,
  ConnectResponse,
  OpCode,
  ReplyHeader,
  RequestHeader,
  WatchEventType,
  WatcherEvent,
  Xid,
} from '../../../wire/client.ts';
import { errorName } from '../../../wire/error-code.ts';
import { FrameReader } from '../../../wire/frame-reader.ts';
import { JuteReader, MalformedError, ustring } from '../../../wire/jute.ts';
import { formatHex } from '../../../wire/zxid.ts';

/** A four-letter word reads as a larger length. */
const MAX_FRAME_BYTES = 1 << 28;

type Describe = (frame: JuteReader) => string;

export function zooKeeperNarrator(): Narrator {
  const asked = new Map<number, string>();
  const requests = stream(describeConnect, (frame) => {
    const { xid, type } = RequestHeader.read(frame);
    const text = describeRequest(type, frame);
    asked.set(xid, text);
    return text;
  });
  const replies = stream(describeConnected, (frame) => {
    const { xid, err } = ReplyHeader.read(frame);
    if (xid === Xid.notification) return describeEvent(frame);
    const request = asked.get(xid) ?? 'reply';
    // Pings share one negative xid.
    if (xid > 0) asked.delete(xid);
    return `${request}: ${err === 0 ? describeResult(request, frame) : errorName(err)}`;
  });
  return (bytes, isFromDialler) => (isFromDialler ? requests : replies)(bytes, isFromDialler);
}

/** After bytes that do not follow the protocol it only counts them. */
function stream(first: Describe, later: Describe): Narrator {
  const frames = new FrameReader(MAX_FRAME_BYTES);
  let describe: Describe | undefined = first;
  return (bytes, isFromDialler) => {
    if (describe === undefined) return narrateAny(bytes, isFromDialler);
    const texts: string[] = [];
    frames.push(bytes);
    try {
      for (let frame = frames.next(); frame !== undefined; frame = frames.next()) {
        texts.push(describe(new JuteReader(frame)));
        describe = later;
      }
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      describe = undefined;
      texts.push(...narrateAny(bytes, isFromDialler));
    }
    return texts;
  };
}

function describeConnect(frame: JuteReader): string {
  const { sessionId, lastZxidSeen } = ConnectRequest.read(frame);
  return sessionId === 0n
    ? 'open a session'
    : `resume session ${formatHex(sessionId)} at zxid ${formatHex(lastZxidSeen)}`;
}

function describeConnected(frame: JuteReader): string {
  const { sessionId, timeoutMs } = ConnectResponse.read(frame);
  return timeoutMs > 0
    ? `session ${formatHex(sessionId)}, timeout ${timeoutMs} ms`
    : 'session expired';
}

function describeRequest(type: number, frame: JuteReader): string {
  const parts = partsOf(type, frame)
    .filter((part) => part.type !== OpCode.multi)
    .map((part) => `${plainOpName(part.type)} ${part.path}`.trim())
    .join(', ');
  return type === OpCode.multi ? `multi (${parts})` : parts;
}

function describeResult(request: string, frame: JuteReader): string {
  // The header of a refused multi has no error either.
  if (request.startsWith('multi')) return 'answered';
  return request.startsWith('create ') ? `created ${ustring.read(frame)}` : 'ok';
}

function describeEvent(frame: JuteReader): string {
  const { type, path } = WatcherEvent.read(frame);
  const name = Object.entries(WatchEventType).find(([, code]) => code === type)?.[0];
  return `watch event ${name ?? type} ${path ?? ''}`.trim();
}
