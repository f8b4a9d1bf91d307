/** What client and server of one MySQL connection have agreed on. It decides the form of later packets. */
import { OWN_NAME } from './mysql-packets.ts';

const CAPABILITY = {
  /** MariaDB clears this bit if it has capabilities of its own. */
  mysql: 1 << 0,
  zlib: 1 << 5,
  tls: 1 << 11,
  noEof: 1 << 24,
  optionalColumns: 1 << 25,
  zstd: 1 << 26,
  attributes: 1 << 27,
};
const MARIADB_CACHES_COLUMNS = 1 << 4;
const LOGIN_BYTES = 32;

export interface Agreement {
  readonly isEncrypted: boolean;
  readonly isCompressed: boolean;
  /** Lists of columns have no end mark, and an OK packet ends the rows. */
  readonly hasNoEof: boolean;
  /** A result says whether it describes its columns. */
  readonly mayOmitColumns: boolean;
  /** Statements begin with a list of named values. */
  readonly hasAttributes: boolean;
  readonly isOfHarness: boolean;
}

/** `greeting` and `login` are the first packets of the server and of the client. */
export function agreementOf(greeting: Buffer, login: Buffer): Agreement {
  const server = Buffer.concat([greeting.subarray(greeting.indexOf(0) + 1)], LOGIN_BYTES);
  const client = Buffer.concat([login], LOGIN_BYTES);
  const shared = client.readInt32LE() & (server.readUInt16LE(13) | (server.readUInt16LE(18) << 16));
  const isOfMariaDb = ((client.readUInt8() | server.readUInt8(13)) & CAPABILITY.mysql) === 0;
  const ofMariaDb = isOfMariaDb ? client.readInt32LE(28) & server.readInt32LE(27) : 0;
  const has = (bits: number): boolean => (shared & bits) !== 0;
  return {
    isEncrypted: has(CAPABILITY.tls),
    isCompressed: has(CAPABILITY.zlib | CAPABILITY.zstd),
    hasNoEof: has(CAPABILITY.noEof),
    mayOmitColumns: has(CAPABILITY.optionalColumns) || (ofMariaDb & MARIADB_CACHES_COLUMNS) !== 0,
    hasAttributes: has(CAPABILITY.attributes),
    isOfHarness: login.includes(`program_name${String.fromCharCode(OWN_NAME.length)}${OWN_NAME}`),
  };
}
