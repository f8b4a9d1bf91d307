/** Finds and unpacks the logs and snapshots among the files of a server, for the readers that check its disk. */
import { Gunzip } from 'fflate';
import { parseHex } from '../../../wire/zxid.ts';

type Prefix = 'log.' | 'snapshot.';

/** A server of the harness with a `dataLogDir` has it at `log`. */
const patterns: Readonly<Record<Prefix, RegExp>> = {
  'log.': /^(?:log\/)?version-2\/log\.([0-9a-f]+)$/,
  'snapshot.': /^version-2\/snapshot\.([0-9a-f]+)(?:\.gz)?$/,
};

/** The zxid in the name of such a file; -1 for any other name. */
export function zxidIn(name: string, prefix: Prefix): bigint {
  return parseHex(patterns[prefix].exec(name)?.[1] ?? '') ?? -1n;
}

/** Names of log or snapshot files, oldest first. */
export function namesByZxid(files: ReadonlyMap<string, unknown>, prefix: Prefix): string[] {
  const named: Array<readonly [name: string, hex: string]> = [];
  for (const name of files.keys()) {
    const hex = patterns[prefix].exec(name)?.[1];
    if (hex !== undefined) named.push([name, hex]);
  }
  // The zxids have no leading zeros. So of two the longer one is newer.
  return named
    .sort(([, a], [, b]) => a.length - b.length || (a < b ? -1 : 1))
    .map(([name]) => name);
}

/** Passes the content of a snapshot to `sink`. Throws if a compressed one cannot be unpacked. */
export function unpack(
  name: string,
  bytes: Uint8Array,
  sink: { push(bytes: Uint8Array): void },
): void {
  if (name.endsWith('.gz')) new Gunzip((piece) => sink.push(piece)).push(bytes);
  else sink.push(bytes);
}

/** A copy of `zoo.cfg` in the data directory, whose files are the evidence of a run. */
export const GIVEN_FILE = 'given.cfg';
/** A line of `zoo.cfg`. */
export const IGNORED_HEADING =
  '# The server must warn that it ignores each of the following lines.';
