/** What a program changes in built-in classes reaches no other process, start or run. */
import { Readable } from 'node:stream';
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
  ['1n.own', 'setImmediate(() => { BigInt.prototype.own = value })'],
  ['Date.own', 'setImmediate(() => { Date.own = value })'],
  ["require('stream').PassThrough.prototype.own", "require('stream').Duplex.prototype.own = value"],
  ['Promise.own', 'globalThis.Promise = class extends Promise { static own = value }'],
  ['escape.own', 'escape = { own: value }'],
  ["(typeof own === 'string' ? own : undefined)", 'setImmediate(() => { own = value })'],
  [
    "{ 97: 'a', 98: 'b' }[require('events').defaultMaxListeners]",
    "setImmediate(() => { require('events').defaultMaxListeners = value.charCodeAt() })",
  ],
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

test('refuses a late change of a class that would reach other processes', async () => {
  const file = written("setImmediate(() => { require('stream').Readable.prototype.own = 1 })");
  await expect(outputOf(file)).rejects.toThrow('a change of Readable.prototype.own');
  expect('own' in Readable.prototype).toBe(false);
});

test('a variable of another process is not defined', async () => {
  const file =
    written(`const report = (use) => { try { use() } catch (error) { console.log(error.name) } };
    if (process.argv[2]) setImmediate(() => { own = 1 });
    setTimeout(report, 5, () => own);
    setTimeout(report, 5, () => { 'use strict'; own = 2 });`);
  const [run] = await simulate({}, async (sim) => {
    const apps = [['assigns'], []].map((args) => sim.spawn(file, args));
    await sim.sleep(10);
    return apps.map(({ output }) => output.join());
  });
  expect(run?.value).toEqual(['', 'ReferenceError,ReferenceError']);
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
])('a change of %s ends with the run', async (member) => {
  const file = written(`(async () => { console.log(${member} === 7); ${member} = 7 })()`);
  expect(await outputOf(file, { runs: 2 })).toEqual(['false', 'false']);
});

test('a change of the class of file handles ends with the run', async () => {
  const file = written(`require('fs').promises.open('.').then((handle) => {
    console.log(handle.sync === 7);
    Object.defineProperty(Object.getPrototypeOf(handle), 'sync', { value: 7 });
  })`);
  expect(await outputOf(file, { runs: 2 })).toEqual(['false', 'false']);
});

test('a subscriber of a diagnostics channel ends with the run', async () => {
  const file = written(`const channel = require('diagnostics_channel').channel('a');
    channel.subscribe((message) => console.log(message)); channel.publish(1)`);
  expect(await outputOf(file, { runs: 2 })).toEqual(['1', '1']);
});
