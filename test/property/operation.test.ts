/** Requests as the server reads them by hand, against the codecs of the protocol. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  type Operation,
  readerOf,
  readMulti,
  readOperation,
  tryDecode,
} from '../../src/server/core/pipeline/operation.ts';
import { readPath } from '../../src/server/core/pipeline/request-path.ts';
import { pathSumOf } from '../../src/server/core/tree/node-digest.ts';
import { nodeKey } from '../../src/server/core/tree/path.ts';
import {
  CreateMode,
  CreateRequest,
  MultiRequest,
  OpCode,
  SetDataRequest,
} from '../../src/wire/client.ts';
import { buffer, type Codec, decode, encode, nullableUstring } from '../../src/wire/jute.ts';
import { anyDamage, damage, valueOf } from '../arbitraries/shape.ts';
import { anyMultiRequest } from '../arbitraries/wire.ts';
import { createBody, multiBody, multiSetData, Pipeline } from '../support/server/pipeline.ts';

/** "/buckeroo" does not exist, and has the same length and CRC-32 as "/plumless". */
const pipeline = new Pipeline();
for (const path of ['/a', '/é', '/plumless']) pipeline.create(path);
const { tree } = pipeline.database;
const paths = [null, '', '/', 'a', '/a', '/b', '/é', '/plumless', '/buckeroo', '/zookeeper/quota'];

const anyDamaged = (bytes: fc.Arbitrary<Uint8Array>): fc.Arbitrary<Uint8Array> =>
  fc.oneof(
    bytes,
    fc.tuple(bytes, anyDamage).map(([whole, how]) => damage(whole, how)),
  );

/** Checks the sum, which the codecs do not have. */
function withoutSum({ pathSum, ...operation }: Operation): object {
  if (pathSum !== undefined) expect(pathSum).toBe(pathSumOf(nodeKey(operation.path)));
  return operation;
}

test('a path is the text that a reader finds, with the sum of its key', async () => {
  const known = fc.constantFrom(...paths).map((path) => encode(nullableUstring, path));
  const anyBytes = fc.uint8Array({ maxLength: 70 }).map((bytes) => encode(buffer, bytes));
  await fc.assert(
    fc.property(fc.oneof(known, anyBytes), (bytes) => {
      const path = decode(nullableUstring, bytes);
      const reader = readerOf(bytes);
      expect(readPath(reader, tree)).toEqual({ path, pathSum: pathSumOf(nodeKey(path ?? '')) });
      expect(reader.remaining).toBe(0);
    }),
    { numRuns: 500 },
  );
});

test.each([
  ['setData', SetDataRequest.plain],
  ['create', CreateRequest.plain],
  ['create2', CreateRequest.plain],
] as const)('%s is what its codec reads', async (name, plain) => {
  const codec = plain as Codec<{ readonly path: string | null }>;
  const type = OpCode[name];
  const bodies = fc
    .tuple(valueOf(codec), fc.constantFrom(...paths))
    .map(([request, path]) => encode(codec, { ...request, path }));
  await fc.assert(
    fc.property(anyDamaged(bodies), (body) => {
      const request = tryDecode(codec, body);
      const path = request?.path ?? (request !== undefined && name === 'setData' ? '' : undefined);
      const operation = readOperation(type, body, tree);
      expect(operation && withoutSum(operation)).toEqual(
        path === undefined ? undefined : { ...request, type, path },
      );
    }),
    { numRuns: 500 },
  );
});

test('a multi is what its codec reads', async () => {
  const writes = fc.array(
    fc.constantFrom(...paths.filter((path) => path !== null)).map((path) => multiSetData(path)),
  );
  let comparedCount = 0;
  await fc.assert(
    fc.property(anyDamaged(fc.oneof(anyMultiRequest, writes).map(multiBody)), (body) => {
      const parts = tryDecode(MultiRequest, body);
      const operations = readMulti(body, tree)?.map(withoutSum);
      if (parts === undefined || parts.some(({ request }) => request.path === null)) {
        expect(operations).toBeUndefined();
      } else if (!parts.some(({ request }) => 'flags' in request)) {
        // The flags of a create decide its type. The tests of the pipeline have these cases.
        expect(operations).toEqual(parts.map(({ type, request }) => ({ type, ...request })));
        comparedCount += parts.length;
      }
    }),
    { numRuns: 1000 },
  );
  expect(comparedCount).toBeGreaterThan(300);
});

test('a multi with setACL, reconfig, deleteContainer or getData cannot be read', () => {
  const body = multiBody([multiSetData('/a', 0)]).slice();
  for (const type of [OpCode.setACL, OpCode.reconfig, OpCode.deleteContainer, OpCode.getData]) {
    const path = encode(nullableUstring, '/a');
    const rest = { [OpCode.setACL]: 8, [OpCode.reconfig]: 16 }[type as 7] ?? 0;
    const part = [0, 0, 0, type, 0, 0, 0, 0, 0, ...path, ...new Uint8Array(rest)];
    expect(readMulti(Uint8Array.from([...part, ...body]))).toBeUndefined();
  }
});

test.each(['/', '/a/', '/a/n-', '/é/ü'])(
  'a sequential node %s has the same digest when decided and applied',
  (path) => {
    const applied = pipeline.submit(
      OpCode.create,
      createBody(path, CreateMode.persistentSequential),
    );
    expect(applied).toMatchObject({ err: 0, isDigestEqual: true });
  },
);
