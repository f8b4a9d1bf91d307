/**
 * The `zoo.cfg` that each real server was given, beside the files that the server has left. The text is read without the server's
 * parser, so that checks can judge that parser.
 */
import type { ServerFiles } from '../../../harness/interfaces/world.ts';
import { GIVEN_FILE, IGNORED_HEADING } from '../nodes/stored-files.ts';
import type { ServerSetup, StoredFile } from './evidence.ts';

const STORED_NAME = /^(?:(.*)\/)?version-2\/(log|snapshot)\.([0-9a-f]+)(\.gz)?$/;

export function readSetups(files: ReadonlyMap<number, ServerFiles>): ServerSetup[] {
  return [...files].flatMap(([node, own]) => {
    const given = own.get(GIVEN_FILE);
    if (given === undefined) return [];
    const lines = new TextDecoder().decode(given).split('\n');
    const heading = lines.includes(IGNORED_HEADING) ? lines.indexOf(IGNORED_HEADING) : lines.length;
    const ignored = lines.flatMap((line, index) =>
      index > heading && line !== '' ? `${line.split('=')[0]} (line ${index + 1})` : [],
    );
    const stored = [...own].flatMap(([path, bytes]) => storedFile(path, bytes) ?? []);
    return { node, settings: settingsIn(lines.slice(0, heading)), ignored, stored };
  });
}

/** Skips lines that do not have the form `key=value`. */
export function settingsIn(lines: readonly string[]): Map<string, string> {
  const pairs = lines.map((line) => /^([^#=]+)=(.*)$/.exec(line)).filter((pair) => pair !== null);
  return new Map(pairs.map(([, key = '', value = '']) => [key, value]));
}

function storedFile(path: string, bytes: Uint8Array): StoredFile | undefined {
  const [, folder, kind, hex, suffix] = STORED_NAME.exec(path) ?? [];
  if (hex === undefined) return undefined;
  return {
    path,
    directory: folder === undefined ? 'data' : `data/${folder}`,
    kind: kind as StoredFile['kind'],
    zxid: BigInt(`0x${hex}`),
    sizeBytes: bytes.length,
    isCompressed: suffix !== undefined && bytes[0] === 0x1f && bytes[1] === 0x8b,
  };
}
