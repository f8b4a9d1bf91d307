/** What a program changes in built-in classes reaches no other process, start or run. */
import { expect, test } from 'vitest';
import { simulate } from '../../../src/harness/world/programs/simulate.ts';
import { outputOf, written } from '../../support/programs/written.ts';

test.each([
  ['[].own', "Object.defineProperty(Array.prototype, 'own', { value })"],
  ['new Map().own', 'Object.defineProperties(Map.prototype, { own: { get: () => value } })'],
  ['Math.own', "setImmediate(() => Reflect.defineProperty(Math, 'own', { value }))"],
  ["''.own", 'String.prototype.own = value'],
  ["new (require('net').Socket)().own", "require('net').Socket.prototype.own = value"],
  ['Date.own', 'Date.own = value'],
])('each start has its own %s', async (member, change) => {
  const file = written(`const value = process.argv[2]; console.log(${member}); ${change};
    setTimeout(() => console.log(${member}), 5);`);
  const [run] = await simulate({}, async (sim) => {
    const apps = ['a', 'b'].map((value) => sim.spawn(file, [value]));
    await sim.sleep(10);
    apps[0]?.start();
    await sim.sleep(10);
    return apps.map(({ output }) => output.join());
  });
  expect(run?.value).toEqual(['undefined,a,undefined,a', 'undefined,b']);
});

test('an assignment in a later callback ends with the run', async () => {
  await outputOf(written('setImmediate(() => { Set.prototype.own = 1 })'));
  expect('own' in Set.prototype).toBe(false);
});

test('refuses to freeze a built-in class', async () => {
  const file = written('Object.freeze({});\nObject.freeze(WeakSet.prototype)');
  await expect(outputOf(file)).rejects.toThrow(`cannot be simulated, at ${file}:2.`);
});

test.each([
  "require('http').ClientRequest.prototype.end",
  "require('stream').Readable.prototype.own",
  "require('http').STATUS_CODES[200]",
  "require('events').defaultMaxListeners",
  'TextDecoder.prototype.decode',
  "Object.getPrototypeOf(await require('fs').promises.open('.')).sync",
])('a change of %s ends with the run', async (member) => {
  const file = written(`(async () => { console.log(${member} === 7); ${member} = 7 })()`);
  expect(await outputOf(file, { runs: 2 })).toEqual(['false', 'false']);
});

test('a subscriber of a diagnostics channel ends with the run', async () => {
  const file = written(`const channel = require('diagnostics_channel').channel('a');
    channel.subscribe((message) => console.log(message)); channel.publish(1)`);
  expect(await outputOf(file, { runs: 2 })).toEqual(['1', '1']);
});
