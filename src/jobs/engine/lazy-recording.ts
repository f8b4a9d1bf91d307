/**
 * A recording on its way from a worker. Reading a large one holds up the main thread for up to a second, which leaves a run on
 * real servers undecided. So it is read only when it is used.
 */
import { deserialize, serialize } from 'node:v8';
import type { Recording } from '../../harness/recording/recording.ts';

export interface SerializedRecording {
  readonly bytes: Uint8Array;
  readonly keys: readonly string[];
}

export const serializeRecording = (recording: Recording): SerializedRecording => ({
  bytes: serialize(recording),
  keys: Object.keys(recording),
});

export function lazyRecording({ bytes, keys }: SerializedRecording): Recording {
  let read: Readonly<Record<string, unknown>> | undefined;
  const get = (key: string): unknown => {
    read ??= deserialize(bytes) as Record<string, unknown>;
    return read[key];
  };
  const members = keys.map((key) => [key, { enumerable: true, get: () => get(key) }] as const);
  return Object.defineProperties({}, Object.fromEntries(members)) as Recording;
}
