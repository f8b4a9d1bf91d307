/** Puts the bytes of a connection into words, for a message trace. */
import { shortened } from '../../base/plain-text.ts';
import type { MessageText } from './message-trace.ts';
import { StreamParser } from './wire-tap/stream-parser.ts';
import type { DecodeWire, WireMessage } from './wire-tap/wire-tap.ts';

/** Follows one connection. It returns one text for each message that ends in these bytes. */
export type Narrator<Text = string> = (
  bytes: Uint8Array,
  isFromDialler: boolean,
) => readonly Text[];

/** How a message trace shows the connections that a machine of a service accepts. */
export interface Narration {
  narrator(): Narrator<string | MessageText>;
  /** The trace leaves its connections out, because others carry the same messages. */
  readonly isHidden?: true;
  /** Set for a proxy, which the trace shows as a part of the link. */
  readonly proxy?: {
    /** The name of the machine behind a port. */
    target(port: number): string;
    isCut(): boolean;
  };
}

const TEXT_MAX = 160;
const HEAD_BYTES = 2048;
const HTTP_LINE = /^(?:([A-Z-]+ \S+) HTTP\/1\.[01]|HTTP\/1\.[01] (\d{3}[^\r\n]*))\r\n/;

/** The first line of an HTTP message that begins with these bytes, and otherwise their number. */
export const narrateAny: Narrator = (bytes) => {
  const line = HTTP_LINE.exec(String.fromCharCode(...bytes.subarray(0, HEAD_BYTES)));
  return [line?.[1] ?? line?.[2] ?? `${bytes.length} B`];
};

/** Names the messages of one connection with a system's decoder. Bytes that end no message get an empty text. */
export function narrateDecoded(decode: DecodeWire, link: string): Narrator<MessageText> {
  const texts: MessageText[] = [];
  const emit = ({ message, ...fields }: WireMessage): void => {
    texts.push(describeMessage(message, fields));
  };
  const [there, back] = decode(link, emit, emit);
  const [requests, replies] = [new StreamParser(there), new StreamParser(back)];
  return (bytes, isFromDialler) => {
    (isFromDialler ? requests : replies).push(bytes);
    return texts.length === 0 ? [{ text: '' }] : texts.splice(0);
  };
}

/** The fields become the detail, as `name=value`. Long texts are cut. */
export function describeMessage(
  name: string,
  fields: object = {},
  show: (value: unknown) => string = String,
): MessageText {
  const text = shortened(name, TEXT_MAX);
  const pairs = Object.entries(fields).map(([field, value]) => `${field}=${show(value)}`);
  return pairs.length === 0 ? { text } : { text, detail: shortened(pairs.join(' '), TEXT_MAX) };
}
