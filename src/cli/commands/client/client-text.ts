/** The texts of `umpire client`: its command lines, and output as zkCli prints it. */

import type { WatchFired, ZkError } from '../../../client/core/program.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import type { Acl } from '../../../wire/client/acl.ts';
import type { Stat } from '../../../wire/client/stat.ts';
import { permissionLetters, permissionText } from '../../../wire/client.ts';
import { formatHex } from '../../../wire/zxid.ts';

/** Cuts a line into words. A word with spaces stands in single or double quotes. */
export function wordsOf(line: string): string[] {
  const words: string[] = [];
  // `shlex` would remove backslashes, and the quotes inside a word such as {"a":1}.
  const pattern = /\s*(?:"([^"]*)"|'([^']*)'|([^\s"']\S*))(?=\s|$)/y;
  const text = line.trimEnd();
  while (pattern.lastIndex < text.length) {
    const match = pattern.exec(text);
    if (match === null) {
      throw new UsageError({
        code: 'open-quote',
        what: 'A quote does not end, or does not stand around a whole word.',
        next: 'Write data with spaces as "two words".',
      });
    }
    words.push(match[1] ?? match[2] ?? match[3] ?? '');
  }
  return words;
}

const statFields = [
  ['cZxid', 'czxid'],
  ['ctime', 'ctime'],
  ['mZxid', 'mzxid'],
  ['mtime', 'mtime'],
  ['pZxid', 'pzxid'],
  ['cversion', 'cversion'],
  ['dataVersion', 'version'],
  ['aclVersion', 'aversion'],
  ['ephemeralOwner', 'ephemeralOwner'],
  ['dataLength', 'dataLength'],
  ['numChildren', 'numChildren'],
] as const;

export function statText(stat: Stat): string {
  const valueOf = (field: (typeof statFields)[number][1]): string => {
    const value = stat[field];
    if (field === 'ctime' || field === 'mtime') return dateText(Number(value));
    return typeof value === 'bigint' ? formatHex(value) : String(value);
  };
  return statFields.map(([name, field]) => `${name} = ${valueOf(field)}`).join('\n');
}

const dates = new Intl.DateTimeFormat('en-US', {
  weekday: 'short',
  month: 'short',
  day: '2-digit',
  hour: '2-digit',
  minute: '2-digit',
  second: '2-digit',
  hourCycle: 'h23',
  timeZoneName: 'short',
  year: 'numeric',
});

/** As Java prints dates: `Sun Dec 20 01:07:21 UTC 2026`. */
function dateText(ms: number): string {
  const parts = new Map(dates.formatToParts(ms).map(({ type, value }) => [type, value]));
  const at = (type: Intl.DateTimeFormatPartTypes): string => parts.get(type) ?? '';
  const time = `${at('hour')}:${at('minute')}:${at('second')}`;
  return `${at('weekday')} ${at('month')} ${at('day')} ${time} ${at('timeZoneName')} ${at('year')}`;
}

/** Zxids and sessions are hexadecimal text, because they exceed the numbers of most JSON readers. */
export function statJson(stat: Stat): Readonly<Record<string, string | number>> {
  return {
    czxid: formatHex(stat.czxid),
    mzxid: formatHex(stat.mzxid),
    pzxid: formatHex(stat.pzxid),
    ctimeMs: Number(stat.ctime),
    mtimeMs: Number(stat.mtime),
    version: stat.version,
    cversion: stat.cversion,
    aversion: stat.aversion,
    ephemeralOwner: formatHex(stat.ephemeralOwner),
    dataLength: stat.dataLength,
    numChildren: stat.numChildren,
  };
}

/** Undefined for binary data. */
export function readableText(data: Uint8Array): string | undefined {
  try {
    const text = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(data);
    // Other control characters would change the terminal.
    return /[^\P{Cc}\t\n\r]/u.test(text) ? undefined : text;
  } catch {
    return undefined;
  }
}

const ROW_BYTES = 16;

/** Rows such as `00000010  68 65 6c 6c 6f …  hello`. */
export function hexDump(data: Uint8Array): string {
  const rows: string[] = [];
  for (let at = 0; at < data.length; at += ROW_BYTES) {
    const row = [...data.subarray(at, at + ROW_BYTES)];
    const hex = row.map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
    const text = row.map((byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '.'));
    const offset = at.toString(16).padStart(8, '0');
    rows.push(`${offset}  ${hex.padEnd(ROW_BYTES * 3 - 1)}  ${text.join('')}`);
  }
  return rows.join('\n');
}

export function aclText(acl: readonly Acl[]): string {
  return acl
    .map(({ perms, id }) => `'${id.scheme},'${id.id}\n: ${permissionText(perms)}`)
    .join('\n');
}

/** Reads `scheme:id:permissions`, separated by commas. An id may contain colons. */
export function parseAcl(text: string): readonly Acl[] {
  return text.split(',').map((entry) => {
    const [, scheme, id, rights = ''] = /^([^:]+):(.*):([cdrwa]+)$/.exec(entry.trim()) ?? [];
    if (scheme === undefined || id === undefined) {
      throw new UsageError({
        code: 'bad-acl',
        what: `${JSON.stringify(entry)} is not an entry of an access list.`,
        next: 'Write scheme:id:permissions, such as world:anyone:r or auth::cdrwa.',
      });
    }
    const perms = permissionLetters.reduce(
      (sum, [letter, bit]) => (rights.includes(letter) ? sum | bit : sum),
      0,
    );
    return { perms, id: { scheme, id } };
  });
}

/** As zkCli prints events of watches, and of the connection. */
export function eventText({ type, path }: WatchFired): string {
  if (type === 'session') return stateText('Expired');
  if (type === 'eventsMissed') {
    return `\nWATCHER::\n\nThe connection was lost for a while: events of the watch on ${path} may be missing.`;
  }
  const name = type.charAt(0).toUpperCase() + type.slice(1);
  return `\nWATCHER::\n\nWatchedEvent state:SyncConnected type:${name} path:${path}`;
}

export type StateName = 'SyncConnected' | 'ConnectedReadOnly' | 'Disconnected' | 'Expired';

export function stateText(state: StateName): string {
  return `\nWATCHER::\n\nWatchedEvent state:${state} type:None path:null`;
}

const refusals: Partial<Readonly<Record<ZkError['code'], string>>> = {
  NoNode: 'Node does not exist',
  NodeExists: 'Node already exists',
  NotEmpty: 'Node not empty',
  NoChildrenForEphemerals: 'Ephemerals cannot have children',
  BadVersion: 'The node has another version',
  NoAuth: 'Insufficient permission',
  NotReadOnly: 'The server has no leader, and serves only reads',
  InvalidAcl: 'Acl is not valid',
  AuthFailed: 'The server refused this identity',
  BadArguments: 'Arguments are not valid',
  NoWatcher: 'No such watcher',
  Unimplemented:
    'The server does not support this, or it is not enabled there (a TTL needs extendedTypesEnabled=true in zoo.cfg)',
  ReconfigDisabled:
    'Reconfiguration is not enabled: set reconfigEnabled=true in zoo.cfg on all servers',
  ReconfigInProgress: 'Another reconfiguration is in progress: try again when it has finished',
  NewConfigNoQuorum:
    'No quorum of the new members follows the leader: start the new servers first, and try again',
  QuotaExceeded: 'The quota would be exceeded (listquota shows it)',
  EphemeralOnLocalSession:
    'This session is local to its server, and cannot have ephemeral nodes (localSessionsUpgradingEnabled=true allows them)',
  SessionExpired: 'The session has expired. A new one begins: write the command again',
  ConnectionLoss: 'The connection was lost. A command that writes may have been carried out',
};

export function refusalText(error: ZkError): string {
  const text = refusals[error.code];
  // A TooLargeError explains itself.
  if (text === undefined || error.code === 'MarshallingError') return error.message;
  return error.path === undefined ? text : `${text}: ${error.path}`;
}
