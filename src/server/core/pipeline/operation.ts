/**
 * Decodes the bodies of write requests. A body that does not decode, or lacks a path, gives no operation.
 * The server answers it with a marshalling error, and it takes no zxid. Upstream gives it a zxid.
 */
import {
  CreateMode,
  NullableAcls,
  OpCode,
  type OpName,
  type OpRow,
  operationOf,
  partRow,
} from '../../../wire/client.ts';
import { type Codec, JuteReader, MalformedError } from '../../../wire/jute.ts';
import { type KnownPaths, readPath } from './request-path.ts';

/** The request of a write that has one path, with its code. Frequent ones also have the CRC-32 of the key of that path. */
type OperationOf<Row> = Row extends {
  readonly 1: infer C;
  readonly 3: Codec<infer T extends { readonly path: string | null }>;
  readonly 4: Codec<unknown>;
}
  ? T & { readonly type: C; readonly path: string; readonly pathSum?: number }
  : never;
export type Operation<N extends OpName = OpName> = OperationOf<OpRow<N>>;
export type CreateOperation = Operation<'create' | 'create2' | 'createContainer' | 'createTTL'>;

/** An operation as it was sent. */
interface Sent {
  type: number;
  path: string | null;
  readonly flags?: number;
}

/** With `tree` the result is the same, but it shares the paths of existing nodes. */
export function readOperation(
  type: number,
  body: Uint8Array,
  tree?: KnownPaths,
): Operation | undefined {
  const { request, txn } = operationOf(type) ?? {};
  if (!request || !txn) return undefined;
  let sent: Sent;
  try {
    sent = readSent(readerOf(body), type, tree);
  } catch (error) {
    return ignoreMalformed(error);
  }
  if (sent.path === null) {
    // Upstream decodes these two and finds the path wrong. For the others it has no answer but a marshalling error.
    if (type !== OpCode.setData && type !== OpCode.setACL) return undefined;
    sent.path = '';
  }
  return sent as Operation;
}

/** Reads what the codec of the request reads. The two most frequent requests are written out by hand. A test compares both. */
function readSent(reader: JuteReader, type: number, tree: KnownPaths | undefined): Sent {
  if (type === OpCode.setData) {
    const { path, pathSum } = readPath(reader, tree);
    return { type, path, pathSum, data: reader.buffer(), version: reader.int() } as Sent;
  }
  if (type === OpCode.create || type === OpCode.create2) {
    const { path, pathSum } = readPath(reader, undefined);
    const data = reader.buffer();
    const acl = NullableAcls.read(reader);
    return { type, path, pathSum, data, acl, flags: reader.int() } as Sent;
  }
  // A copy with the type would be slow to make.
  const sent = operationOf(type)?.request?.read(reader) as Sent;
  sent.type = type;
  return sent;
}

/** Reads what `MultiRequest` reads. An unknown create flag makes the whole request unreadable, as upstream. */
export function readMulti(body: Uint8Array, tree?: KnownPaths): readonly Operation[] | undefined {
  const reader = readerOf(body);
  const operations: Operation[] = [];
  try {
    for (;;) {
      const type = reader.int();
      const isDone = reader.bool();
      reader.int();
      if (isDone) return operations;
      if (partRow(type) === undefined) return undefined;
      const sent = readSent(reader, type, tree);
      const partType = sent.flags === undefined ? type : createTypeOf(type, sent.flags);
      if (sent.path === null || partType === undefined) return undefined;
      if (partType !== type) sent.type = partType;
      operations.push(sent as Operation);
    }
  } catch (error) {
    return ignoreMalformed(error);
  }
}

/** The operation that a create inside a multi is for upstream; undefined where the flags do not fit. */
function createTypeOf(type: number, flags: number): number | undefined {
  if (!isCreateFlag(flags)) return undefined;
  if (flags >= CreateMode.persistentTtl) return type === OpCode.createTTL ? type : undefined;
  if (flags === CreateMode.container) return OpCode.createContainer;
  return type === OpCode.createTTL ? OpCode.create : type;
}

export function isCreateFlag(flags: number): boolean {
  return flags >= CreateMode.persistent && flags <= CreateMode.persistentSequentialTtl;
}

export function isEphemeral({ type, flags }: CreateOperation): boolean {
  if (type === OpCode.createContainer) return false;
  return flags === CreateMode.ephemeral || flags === CreateMode.ephemeralSequential;
}

/** Whether a write would give its session a node. */
export function createsEphemeral(type: number, body: Uint8Array): boolean {
  const one = type === OpCode.multi ? undefined : readOperation(type, body);
  const operations = one === undefined ? (type === OpCode.multi ? readMulti(body) : []) : [one];
  return operations?.some((operation) => 'flags' in operation && isEphemeral(operation)) ?? false;
}

/** Undefined if the bytes don't decode. */
export function tryDecode<T>(codec: Codec<T>, body: Uint8Array): T | undefined {
  try {
    return codec.read(readerOf(body));
  } catch (error) {
    return ignoreMalformed(error);
  }
}

/** Its buffers are parts of the body. The server copies what it keeps. */
export function readerOf(body: Uint8Array): JuteReader {
  return new JuteReader(body, 0, body.length, 'view');
}

export function ignoreMalformed(error: unknown): undefined {
  if (error instanceof MalformedError) return undefined;
  throw error;
}
