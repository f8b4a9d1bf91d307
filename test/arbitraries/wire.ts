/**
 * Arbitraries for what is more than one record: transactions, multis, packets, election messages.
 */
import * as fc from 'fast-check';
import {
  CloseSessionTxn,
  ConnectRequest,
  ConnectResponse,
  Id,
  type MultiOperation,
  type MultiResult,
  OpCode,
  operationOf,
  Stat,
} from '../../src/wire/client.ts';
import type { Notification } from '../../src/wire/election.ts';
import type { Codec } from '../../src/wire/jute.ts';
import { type SubTxn, type Txn, type TxnBody, TxnHeader } from '../../src/wire/txn.ts';
import { anyBytes, anyInt, anyLong, anyText, valueOf } from './shape.ts';

function withReadOnly<T extends { readonly readOnly?: boolean }>(codec: Codec<T>): fc.Arbitrary<T> {
  return fc
    .tuple(valueOf(codec), fc.option(fc.boolean(), { nil: undefined }))
    .map(([value, readOnly]) => (readOnly === undefined ? value : { ...value, readOnly }));
}
export const anyConnectRequest = withReadOnly(ConnectRequest);
export const anyConnectResponse = withReadOnly(ConnectResponse);

/** A value of one of an operation's records. */
const valueAt = (type: number, column: 'request' | 'txn') =>
  valueOf(operationOf(type)?.[column] as Codec<unknown>);
const txnOf = (type: number) =>
  fc.record({ type: fc.constant(type), body: valueAt(type, 'txn') }, { noNullPrototype: true });
const { createSession, ...others } = OpCode;
export const anySubTxn = fc.oneof(
  ...Object.values(others)
    .filter((type) => operationOf(type)?.txn)
    .map(txnOf),
) as fc.Arbitrary<SubTxn>;

/** Paths of a closed session are never empty. */
const anyClosed = valueOf(CloseSessionTxn).map(({ paths }) => ({
  paths: paths.map((path) => `/${path}`),
}));
export const anyTxnBody: fc.Arbitrary<TxnBody> = fc.oneof(
  anySubTxn,
  txnOf(createSession) as fc.Arbitrary<TxnBody>,
  fc.record(
    { type: fc.constant(OpCode.closeSession), body: fc.option(anyClosed, { nil: null }) },
    { noNullPrototype: true },
  ),
  fc.record(
    { type: fc.constant(OpCode.multi), body: fc.array(anySubTxn, { maxLength: 4 }) },
    { noNullPrototype: true },
  ),
);
const anyDigest = fc.record(
  { version: fc.constant(2), treeDigest: anyLong },
  { noNullPrototype: true },
);
export const anyTxn: fc.Arbitrary<Txn> = fc
  .tuple(valueOf(TxnHeader), anyTxnBody, fc.option(anyDigest, { nil: undefined }))
  .map(([header, txn, digest]) => ({
    header: { ...header, type: txn.type },
    txn,
    ...(digest === undefined ? {} : { digest }),
  }));

const { create, create2, createContainer, createTTL, setData, check, error } = OpCode;
export const anyMultiRequest = fc.array(
  fc.oneof(
    ...[create, create2, createContainer, createTTL, OpCode.delete, setData, check].map((type) =>
      fc.record(
        { type: fc.constant(type), request: valueAt(type, 'request') },
        { noNullPrototype: true },
      ),
    ),
  ),
  { maxLength: 5 },
) as fc.Arbitrary<MultiOperation[]>;

const result = <T extends MultiResult>(
  fields: {
    [K in keyof T]: fc.Arbitrary<T[K]>;
  },
) => fc.record(fields, { noNullPrototype: true }) as fc.Arbitrary<T>;
const stat = valueOf(Stat);
export const anyMultiResponse: fc.Arbitrary<MultiResult[]> = fc.array(
  fc.oneof(
    result({ type: fc.constant(create), path: anyText }),
    result({ type: fc.constant(create2), path: anyText, stat }),
    result({ type: fc.constantFrom(OpCode.delete, check) }) as fc.Arbitrary<MultiResult>,
    result({ type: fc.constant(setData), stat }),
    result({ type: fc.constant(error), err: anyInt }),
  ),
  { maxLength: 5 },
);

export const anyPacket = fc.record(
  {
    type: anyInt,
    zxid: anyLong,
    data: fc.option(anyBytes, { nil: null }),
    authinfo: fc.option(fc.array(valueOf(Id), { maxLength: 3 }), { nil: null }),
  },
  { noNullPrototype: true },
);

export const anyNotification: fc.Arbitrary<Notification> = fc.record(
  {
    state: fc.constantFrom('looking', 'following', 'leading', 'observing'),
    leader: anyLong,
    zxid: anyLong,
    electionEpoch: anyLong,
    peerEpoch: anyLong,
    version: fc.constant(2),
    config: anyText,
  },
  { noNullPrototype: true },
);

export const anyForwarded = fc.record(
  { sessionId: anyLong, cxid: anyInt, type: anyInt, body: anyBytes },
  { noNullPrototype: true },
);
