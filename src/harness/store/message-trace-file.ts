/** Writes and reads `messages.json`, the message trace of a run. */
import { existsSync, readFileSync } from 'node:fs';
import type { MessageTrace } from '../messages/message-trace.ts';
import {
  type Film,
  fromFilm,
  fromProgramFilm,
  type ProgramFilm,
} from '../recording/film-formats.ts';
import type { Recording } from '../recording/recording.ts';
import { parseStored, type StoredFormat } from '../support/stored-format.ts';
import type { RunDirectory } from './store.ts';

const FILE = 'messages.json';
const FORMAT: StoredFormat = { name: 'a message trace', version: 1 };

export interface WithFilms extends Pick<Recording, 'faults'> {
  readonly film?: Film;
  readonly programFilm?: ProgramFilm;
}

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

/** `stored` is the content of `recording.json`, where earlier releases kept the messages. */
export function readMessageTrace(
  directory: RunDirectory,
  stored: WithFilms,
  nodes: number,
): MessageTrace | undefined {
  if (stored.programFilm !== undefined) return fromProgramFilm(stored.programFilm);
  if (stored.film !== undefined) return fromFilm(stored.film, stored.faults, nodes);
  const file = directory.file(FILE);
  if (!existsSync(file)) return undefined;
  const text = readFileSync(file, 'utf8');
  const { v: _, ...trace } = parseStored<MessageTrace & { v?: number }>(text, file, FORMAT);
  return trace;
}
