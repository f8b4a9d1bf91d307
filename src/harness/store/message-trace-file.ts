/** Writes and reads `messages.json`, the message trace of a run. */
import { existsSync, readFileSync } from 'node:fs';
import type { MessageTrace } from '../messages/message-trace.ts';
import type { Recording } from '../recording/recording.ts';
import { parseStored, type StoredFormat } from '../support/stored-format.ts';
import type { RunDirectory } from './store.ts';

const FILE = 'messages.json';
const FORMAT: StoredFormat = { name: 'a message trace', version: 1 };

/** Writes the recording's message trace, if it has one. Returns the rest of the recording. */
export function saveMessageTrace(
  directory: RunDirectory,
  recording: Recording,
): Omit<Recording, 'messageTrace'> {
  const { messageTrace, ...rest } = recording;
  if (messageTrace !== undefined) {
    directory.write(FILE, `${JSON.stringify({ v: FORMAT.version, ...messageTrace })}\n`);
  }
  return rest;
}

export function readMessageTrace(directory: RunDirectory): MessageTrace | undefined {
  const file = directory.file(FILE);
  if (!existsSync(file)) return undefined;
  const bytes = readFileSync(file);
  const { v: _, ...trace } = parseStored<MessageTrace & { v?: number }>(bytes, file, FORMAT);
  return trace;
}
