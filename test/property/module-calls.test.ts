/** A call through the channel of a module equals a direct call, or is refused as a mistake of the test. */
import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { plainValue } from '../../src/checker/history/plain-value.ts';
import { moduleClient } from '../../src/harness/define/module-client.ts';
import { ModuleChannel } from '../../src/harness/world/module/channel.ts';
import { hostModule } from '../../src/harness/world/module/host.ts';

async function clientOf(namespace) {
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const channel = new ModuleChannel();
  channel.open((line) => receive(line));
  const receive = await hostModule(namespace, (line) => channel.receive(line));
  return moduleClient(channel.call);
}

const values = fc.anything({
  ...{ withBigInt: true, withDate: true, withMap: true, withSet: true, withTypedArray: true },
  ...{ withSparseArray: true, withBoxedValues: true, withUnicodeString: true, maxDepth: 2 },
});
const outcomeOf = (promise) =>
  promise.then(
    (value) => ({ value }),
    (thrown) => ({ thrown }),
  );

test('the module gets the argument itself, and the answer is stored like that of a direct call', async () => {
  const seen = [];
  const client = await clientOf({ echo: (value) => seen.push(value) && value });
  const stored = async (answer) => plainValue(await answer);
  await fc.assert(
    fc.property(values, async (value) => {
      const [through, direct] = await Promise.all(
        [client.invoke({ f: 'echo', value }), value].map((one) => outcomeOf(stored(one))),
      );
      expect(seen.pop()).toStrictEqual(value);
      expect(through).toEqual('thrown' in direct ? { thrown: expect.any(TypeError) } : direct);
    }),
    { examples: [[1767225600000 * 1e6], [Infinity], [-0], [2n ** 70n], [[undefined]]] },
  );
});

test('a thrown value arrives as it is, alone and as a member or the cause of an error', async () => {
  class Conflict extends RangeError {
    get status() {
      return 409;
    }
  }
  const client = await clientOf({
    bare: (value) => Promise.reject(value),
    wrapped: (value) =>
      Promise.reject(Object.assign(new Conflict('no', { cause: value }), { value })),
  });
  await fc.assert(
    fc.property(values, async (value) => {
      expect(await outcomeOf(client.invoke({ f: 'bare', value }))).toStrictEqual({ thrown: value });
      const { thrown } = await outcomeOf(client.invoke({ f: 'wrapped', value }));
      expect(thrown).toBeInstanceOf(RangeError);
      const { constructor: Class, message, status, cause } = thrown;
      expect([Class.name, message, status, cause, thrown.value]).toStrictEqual([
        ...['Conflict', 'no', 409],
        ...[value, value],
      ]);
    }),
  );
});

test('the methods of an exported instance are operations, also those that `start` assigns', async () => {
  class Base {
    #size = 0;
    start() {
      this.#size = 7;
      this.late = () => 8;
    }
    size() {
      return this.#size;
    }
  }
  const client = await clientOf({ default: new (class extends Base {})() });
  expect(await Promise.all(['size', 'late'].map((f) => client.invoke({ f })))).toEqual([7, 8]);
  await expect(client.invoke({ f: 'toString' })).rejects.toThrow('It has: size, late');
});

test.each([
  ['a function as an argument', { f: 'echo', value: [() => {}] }, 'cannot reach the module'],
  ['an instance as an argument', { f: 'echo', value: new (class Id {})() }, 'cannot reach'],
  ['a thrown symbol', { f: 'fail' }, 'fail threw a symbol'],
])('%s is a mistake of the test', async (_, call, text) => {
  const client = await clientOf({ echo() {}, fail: () => Promise.reject(Symbol('a')) });
  await expect(client.invoke(call)).rejects.toMatchObject({
    name: 'TypeError',
    message: expect.stringContaining(text),
  });
});
