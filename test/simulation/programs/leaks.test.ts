/** What would escape the simulation is named with its file and line, or is simulated. Compression is among the small programs. */

import { once } from 'node:events';
import { readFileSync, stat, writeFileSync } from 'node:fs';
import http from 'node:http';
import { type AddressInfo, connect, createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { simulate } from '../../../src/harness/world/programs/simulate.ts';
import { outputOf, written } from '../../support/programs/written.ts';

const accepted = vi.fn();
const server = createServer(accepted);
const port = (): number => (server.address() as AddressInfo).port;
beforeAll(async () => void (await once(server.listen(0, '127.0.0.1'), 'listening')));
afterAll(() => {
  server.close();
  expect(accepted).not.toHaveBeenCalled();
});

test.each([
  ['child_process.execSync', "require('child_process').execSync('true')"],
  ['worker_threads.Worker', "new (require('worker_threads').Worker)('', { eval: true })"],
  ['dgram.createSocket', "require('dgram').createSocket('udp4')"],
  ['TLS', "require('https').get('https://127.0.0.1:PORT')"],
  ['http2.connect', "require('http2').connect('http://127.0.0.1:PORT')"],
  ['fs.watch', "require('fs').watch(__dirname)"],
  ['crypto.subtle.generateKey', "crypto.subtle.generateKey('Ed25519', true, ['sign'])"],
  ['fs.openAsBlob', "require('fs').openAsBlob(__filename)"],
  [
    'as only root may',
    "for (const _ of '12') require('fs').writeFileSync('a', '', { mode: 0o444 })",
  ],
  ['MessageChannel', 'new MessageChannel()'],
  ['crypto.generateKeyPairSync', "require('crypto').generateKeyPairSync('ed25519')"],
  ['a hook on require', "require.extensions['.js'] = () => {}"],
  ['require.extensions..cjs', "require.extensions['.cjs'] = () => {}; require('./app.cjs')"],
  ['require.extensions..cjs', "require.extensions['.cjs'] = () => {}; require('./app')"],
  ['Module._load', "require('module')._load = () => {}"],
  ['Module.prototype.require', 'module.constructor.prototype.require = () => {}'],
  ['a write to', "require('fs').createWriteStream(__filename, { fs: undefined })"],
  ['a write to', "require('fs').symlinkSync(__filename, 'a'); require('fs').truncateSync('a')"],
  [
    'on the simulated disk',
    "require('fs').writeFileSync('a.json', '1'); require(process.cwd() + '/a')",
  ],
  ['a write to', "require('fs').writeFileSync(__filename, '')"],
])('names %s, also if the program catches the error', async (what, code) => {
  const filled = code.replace('PORT', `${port()}`);
  const file = written(`\ntry { ${filled} } catch {}`);
  const run = outputOf(file);
  for (const part of [what, `at ${file}:2.`, '--world process'])
    await expect(run).rejects.toThrow(part);
  expect(readFileSync(file, 'utf8')).toContain(filled);
});

test.each([
  ["new Intl.DateTimeFormat('en').format()", '1/1/2026'],
  ["require('http').starts = (require('http').starts ?? 0) + 1", '1'],
  ["starts = typeof starts === 'number' ? 2 : 1", '1'],
  ['new Date().getHours()', '0'],
  ["require.extensions['.hbs'] = (require.extensions['.hbs'] ?? 0) + 1", '1'],
  ['CustomEvent.prototype.starts = (CustomEvent.prototype.starts ?? 0) + 1', '1'],
  ["(p = require('util').inspect.prototype).starts = (p.starts ?? 0) + 1", '1'],
])('%s does not depend on the host or on earlier runs', async (code, output) => {
  const { TZ } = process.env;
  process.env.TZ = 'Asia/Tokyo';
  onTestFinished(() => {
    if (TZ === undefined) delete process.env.TZ;
    else process.env.TZ = TZ;
  });
  expect(await outputOf(written(`console.log(${code})`))).toEqual([output]);
  expect(new Date(0).getHours()).toBe(9);
});

test('a hook for an extension is not refused where Node.js prefers a JavaScript file', async () => {
  const file = written("require.extensions['.hbs'] = () => {}; console.log(require('./view'))");
  writeFileSync(join(dirname(file), 'view.js'), "module.exports = 'script'");
  writeFileSync(join(dirname(file), 'view.hbs'), 'template');
  expect(await outputOf(file)).toEqual(['script']);
});

test('a passing seed runs once, and a failing seed twice', async () => {
  const seeds: string[] = [];
  const run = simulate({ runs: 3 }, ({ seed }) => {
    seeds.push(seed);
    if (seed === '1-1') throw new Error('planted');
  });
  await expect(run).rejects.toThrow(/^seed 1-1: planted\nRepeat it with { seed: '1-1' }.$/);
  expect(seeds).toEqual(['1', '1-1', '1-1']);
});

test('a failure that does not repeat exactly names the first difference', async () => {
  const file = written(`
    console.log(new (require('async_hooks').AsyncResource)('a').asyncId());
    throw new Error('planted');`);
  const run = simulate({}, (sim) => sim.spawn(file) && sim.sleep(10));
  await expect(run).rejects.toThrow(
    /planted.*A replay may differ from this run: two runs of one seed differ.*app.cjs:2/s,
  );
});

test('a failure that does not come again says so', async () => {
  let count = 0;
  const run = simulate({}, () => expect(count++).toBe(1));
  await expect(run).rejects.toThrow('a second run of this seed passed');
});

test('a native class of a later Node.js is refused before any program runs', async () => {
  const native = Reflect.get(process, 'binding')('fs');
  native.FutureJob = class {};
  onTestFinished(() => void Reflect.deleteProperty(native, 'FutureJob'));
  await expect(outputOf(written(''))).rejects.toMatchObject({
    message: expect.stringContaining('cannot simulate programs'),
    why: expect.stringContaining('fs.FutureJob'),
  });
});

test('a method that native sockets inherit in a later Node.js is refused by its name', async () => {
  const base = Object.getPrototypeOf(Reflect.get(process, 'binding')('tcp_wrap').TCP.prototype);
  base.future = () => {};
  onTestFinished(() => void Reflect.deleteProperty(base, 'future'));
  const file = written("require('net').connect(80)._handle.future()");
  await expect(outputOf(file)).rejects.toThrow('the method future of a native socket');
});

test('programs do not have the globals of the test runner', async () => {
  Object.assign(globalThis, { ofRunner: 1 });
  onTestFinished(() => void Reflect.deleteProperty(globalThis, 'ofRunner'));
  expect(await outputOf(written("console.log(typeof ofRunner, 'ofRunner' in globalThis)"))).toEqual(
    ['undefined false'],
  );
});

test('a real server is out of reach', async () => {
  const file = written(
    `fetch('http://127.0.0.1:${port()}').catch((e) => console.log(e.cause.code))`,
  );
  expect(await outputOf(file)).toEqual(['ECONNREFUSED']);
  await expect(simulate({}, () => once(connect(port(), '127.0.0.1'), 'connect'))).rejects.toThrow(
    'ECONNREFUSED',
  );
});

test('names a real request of a script', async () => {
  const file = written('');
  await expect(simulate({}, () => stat(file, () => {}))).rejects.toThrow(
    /real FSREQCALLBACK.*leaks.test.ts\S*:\d+/,
  );
});

test.each([
  'for (;;);',
  '(async () => { for (;;) await 0; })()',
  '(function again() { process.nextTick(again); })()',
])('ends the endless loop %s', async (code) => {
  await expect(outputOf(written(code), { callbackLimitMs: 200 })).rejects.toThrow(
    'did not return to its event loop',
  );
  expect(await outputOf(written('setTimeout(console.log, 1, 1)'))).toEqual(['1']);
});

test('AsyncLocalStorage works after endless loops of promises', async () => {
  const storage = "const storage = new (require('async_hooks').AsyncLocalStorage)();";
  const loop = written(`${storage} storage.run(0, async () => { for (;;) await 0; })`);
  // Some terminations strike inside a hook, unless the hooks are off by then.
  for (let round = 0; round < 5; round++) {
    await expect(outputOf(loop, { callbackLimitMs: 1 })).rejects.toThrow('did not return');
  }
  const print = 'storage.run(1, setTimeout, () => console.log(storage.getStore()))';
  expect(await outputOf(written(storage + print))).toEqual(['1']);
});

test('lists all refusals of a run', async () => {
  const file = written(
    "setTimeout(() => require('dgram').createSocket('udp4'), 500);\nnew MessageChannel()",
  );
  await expect(outputOf(file)).rejects.toThrow(/MessageChannel.*:2.\n.*dgram.createSocket.*:1\./);
});

test.each([
  'process.hrtime(null)',
  'try { process.hrtime(null) } catch {}',
  'try { console.timeLog(Symbol()) } catch {}',
])("the simulator's error in %s is not a crash of the program", async (code) => {
  const file = written(code);
  const run = simulate({}, (sim) => sim.spawn(file, [], { mayCrash: true }) && sim.sleep(10));
  await expect(run).rejects.toThrow("Umpire's own code failed");
});

test('a saved descriptor restores a global', async () => {
  const file = written(`
    const [before, saved] = [fetch, Object.getOwnPropertyDescriptor(globalThis, 'fetch')];
    globalThis.fetch = () => {};
    Object.defineProperty(globalThis, 'fetch', saved);
    console.log(fetch === before);`);
  expect(await outputOf(file)).toEqual(['true']);
});

test('each loopback address has its own ports, and a wildcard covers them all', async () => {
  const file = written(`
    const [net, { once }] = [require('net'), require('events')];
    const listen = (host, port) =>
      once(net.createServer((one) => one.end(host)).unref().listen(port, host), 'listening');
    const read = (host, port) => once(net.connect(port, host), 'data');
    (async () => {
      for (const [step, ...args] of [
        [listen, '127.0.0.1', 80], [listen, '127.0.0.2', 80], [listen, '0.0.0.0', 81], [listen, '127.0.0.2', 82],
        [read, '127.0.0.2', 80], [read, '127.0.0.3', 80], [read, '127.0.0.3', 81],
        [listen, '127.0.0.3', 81], [listen, '0.0.0.0', 82],
      ]) process.stdout.write(await step(...args).then((got) => got + ',', ({ code }) => code + ','));
    })();`);
  expect(await outputOf(file)).toEqual([
    ',,,,127.0.0.2,ECONNREFUSED,0.0.0.0,EADDRINUSE,EADDRINUSE,',
  ]);
});

test('refuses to run where the globals are those of another context, as under Jest', async () => {
  const { globalAgent } = http;
  http.globalAgent = runInNewContext('({})');
  onTestFinished(() => void Object.assign(http, { globalAgent }));
  await expect(outputOf(written(''))).rejects.toThrow('not under Jest');
});

test('a replaced module can wrap the original', async () => {
  const os = written("export * from 'os'; export const hostname = () => 'other';", 'os.mjs');
  const file = written("console.log(require('node:os').hostname(), require('os').type())");
  expect(await outputOf(file, { simulatedModules: { os } })).toEqual(['other Linux']);
  await expect(outputOf(file, { simulatedModules: { os: 'none.js' } })).rejects.toThrow(
    'is not a file',
  );
});

test('a wrong argument of clearImmediate does not stop the immediates of the harness', async () => {
  expect(await outputOf(written('clearImmediate({}); setImmediate(console.log, 1)'))).toEqual([
    '1',
  ]);
});
