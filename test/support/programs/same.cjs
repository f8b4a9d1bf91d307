// `node same.cjs NAME`: small programs that must print the same on real Node and in the simulation.
// They talk only to their own loopback servers, and write only into the working directory.
const crypto = require('node:crypto');
const { once } = require('node:events');
const fs = require('node:fs');
const http = require('node:http');
const net = require('node:net');
const { pipeline } = require('node:stream/promises');
const timers = require('node:timers/promises');
const { parseArgs, promisify } = require('node:util');
const zlib = require('node:zlib');

const { log } = console;
const host = '127.0.0.1';
const logCode = (error) => log(error.code);

async function serve(server) {
  await once(server.listen(0, host).unref(), 'listening');
  return { host, port: server.address().port };
}
const web = async (handler) => `http://${host}:${(await serve(http.createServer(handler))).port}/`;
const dial = async (...server) => net.connect(await serve(net.createServer(...server)));
const exiting = (program) => () => program().then(() => process.exit());

function traced(socket) {
  for (const name of ['connect', 'data', 'end', 'error', 'close']) {
    socket.on(name, (value) => log(name, `${value?.code ?? value}`));
  }
  return socket;
}

function attempt(...actions) {
  for (const action of actions) {
    try {
      log(action());
    } catch (error) {
      logCode(error);
    }
  }
}

async function webSocket(perMessageDeflate, Client = require('ws')) {
  const server = http.createServer();
  const sockets = new (require('ws').Server)({ server, perMessageDeflate });
  sockets.on('connection', (peer) => peer.on('message', (data) => peer.send(`${data}!`)));
  const client = new Client(`ws://${host}:${(await serve(server)).port}`);
  client.onopen = () => client.send('ab'.repeat(4000));
  client.onmessage = ({ data }) => {
    log(data.length, client.extensions);
    client.close(4001);
  };
  client.onclose = ({ code }) => log(code);
}

module.exports = {
  ticksAndPromises() {
    void Promise.resolve().then(() => process.nextTick(log, 'late tick'));
    queueMicrotask(() => log('microtask'));
    process.nextTick(log, 'tick');
  },
  immediateAfterIo() {
    fs.stat('.', () => {
      setTimeout(log, 0, 'timer');
      setImmediate(() => process.nextTick(log, 'between'));
      setImmediate(log, 'immediate');
    });
  },
  cleared() {
    clearTimeout(Number(setTimeout(log, 1, 'timer')));
    clearImmediate(setImmediate(log, 'immediate'));
    setTimeout(log, 5, 'end');
  },
  interval() {
    let count = 0;
    setInterval(function () {
      log(++count);
      if (count === 3) clearInterval(this);
    }, 1);
  },
  refreshed() {
    let count = 0;
    const timer = setTimeout(() => (++count < 3 ? timer.refresh() : log(count)), 1);
  },
  refreshedAfterItsEnd() {
    const timer = setTimeout(log, 1, 'its argument');
    setTimeout(() => timer.refresh(), 30);
  },
  unreferenced: () => log(setInterval(log, 50_000, 'never').unref().hasRef()),
  badCallback: () => attempt(() => process.nextTick(1)),
  abortedSleep: () => timers.setTimeout(50_000, 0, { signal: AbortSignal.timeout(1) }).catch(logCode),
  promisified: () => promisify(setTimeout)(1, 'value').then(log),
  busyWait() {
    for (const end = Date.now() + 5; Date.now() < end; );
    log('over');
  },
  dates() {
    class Day extends Date {}
    log(new Day() instanceof Date, new Date(0), typeof Date(), typeof process.hrtime.bigint());
  },
  thrown() {
    process.on('exit', log);
    setTimeout(() => JSON.parse('{'));
  },
  rejected() {
    process.on('exit', log);
    void Promise.reject(new Error('lost'));
  },
  handlers() {
    process.on('uncaughtException', (error, origin) => log(error.name, origin));
    process.on('unhandledRejection', (reason) => log(reason));
    process.nextTick(() => JSON.parse('{'));
    void Promise.reject(7);
  },
  exit() {
    process.stdout.write('no newline');
    attempt(() => process.exit(3));
  },
  beforeExit() {
    process.exitCode = 4;
    process.once('beforeExit', (code) => setTimeout(log, 1, code));
  },
  signal() {
    const timer = setTimeout(log, 50_000, 'never');
    process.on('SIGTERM', (name) => log(name, clearTimeout(timer)));
    process.kill(process.pid);
  },
  globals() {
    log(typeof answer);
    globalThis.answer = 42;
    log(answer, global === globalThis, parseArgs({ strict: false }).positionals);
  },
  asyncStorage() {
    const storage = new (require('node:async_hooks').AsyncLocalStorage)();
    for (const id of [1, 2]) storage.run(id, () => setTimeout(() => log(storage.getStore())));
  },
  random: () => log(crypto.randomUUID()[14], crypto.randomInt(5, 6), crypto.randomBytes(3).length),
  timedUuid() {
    const id = crypto.randomUUIDv7();
    const ageMs = Date.now() - Number.parseInt(id.replace('-', '').slice(0, 12), 16);
    log(/^[\da-f]{8}-[\da-f]{4}-7[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/.test(id), ageMs < 60_000);
  },
  envFile() {
    fs.writeFileSync('.env', 'KEPT=new\nQUOTED="a b" # comment');
    process.env.KEPT = 'old';
    process.loadEnvFile();
    log(process.env.KEPT, process.env.QUOTED);
    try {
      process.loadEnvFile('missing');
    } catch (error) {
      log(error.message);
    }
  },
  derivedKey: () => crypto.pbkdf2('a', 'b', 2, 8, 'sha1', log),
  digest: () => globalThis.crypto.subtle.digest('SHA-256', Buffer.from('a')).then(log),
  badGzip: () => zlib.gunzip(Buffer.from('no gzip'), logCode),
  lookup: () => require('node:dns').lookup(host, log),
  async refused() {
    // The port of a client's socket is taken, and has no listener.
    const holder = await dial();
    await once(holder, 'connect');
    traced(net.connect(holder.localPort, host)).on('close', () => holder.end());
  },
  portInUse: async () => net.createServer().on('error', logCode).listen(await serve(net.createServer())),
  async halfClose() {
    const answer = (peer) => peer.resume().on('end', () => peer.end('b'));
    traced(await dial({ allowHalfOpen: true }, answer)).end('a');
  },
  reset: async () => traced(await dial((peer) => peer.on('data', () => peer.resetAndDestroy()))).write('a'),
  async idleSocket() {
    const socket = await dial();
    socket.setTimeout(5, () => log('idle', socket.end().writable));
  },
  async backPressure() {
    const socket = await dial(async (peer) => log(Buffer.concat(await peer.toArray()).length));
    log(socket.write(Buffer.alloc(1e6)));
    socket.on('drain', () => socket.end());
  },
  async serverClose() {
    const server = net.createServer((peer) => {
      server.close(() => log('closed'));
      setTimeout(() => log('ends', peer.end().writable), 5);
    });
    net.connect(await serve(server));
  },
  keepAlive: exiting(async () => {
    const url = await web((_, response) => response.end('a'));
    for (const round of [1, 2]) {
      const request = http.get(url);
      const [response] = await once(request, 'response');
      log(round, await response.toArray(), request.reusedSocket, Object.keys(response.headers));
      await timers.setImmediate();
    }
  }),
  hangUp: async () => http.get(await web(({ socket }) => socket.destroy())).on('error', logCode),
  fetchEcho: exiting(async () => {
    const url = await web((request, response) => request.pipe(response.writeHead(201)));
    const response = await fetch(new Request(url, { method: 'POST', body: '[1]' }));
    log(response.status, await response.json());
  }),
  fetchGzip: exiting(async () => {
    const headers = { 'content-encoding': 'gzip' };
    const url = await web((_, response) => response.writeHead(200, headers).end(zlib.gzipSync('a')));
    log(await (await fetch(url)).text());
  }),
  fetchTimeout: exiting(async () => {
    await fetch(await web(() => {}), { signal: AbortSignal.timeout(20) }).catch(logCode);
  }),
  webSocket: () => webSocket(false, globalThis.WebSocket),
  compressedWebSocket: () => webSocket(true),
  fileErrors() {
    fs.mkdirSync('a/b', { recursive: true });
    attempt(() => fs.readFileSync('x'), () => fs.readFileSync('a'), () => fs.rmdirSync('a'));
    attempt(() => fs.mkdirSync('a'), () => fs.openSync('a', 'wx'), () => fs.closeSync(999));
  },
  descriptors() {
    const fd = fs.openSync('a', 'w+');
    fs.writeSync(fd, 'hello');
    fs.writeSync(fd, Buffer.from('xyz'), 1, 2, 7);
    fs.unlinkSync('a');
    fs.read(fd, Buffer.alloc(12), 1, 11, 0, log);
  },
  async fileHandle() {
    const file = await fs.promises.open('a', 'a+');
    log((await file.write('one\ntwo\nthree')).bytesWritten);
    await file.truncate(7);
    await file.sync();
    for await (const line of file.readLines({ start: 0 })) log(line);
  },
  directories() {
    fs.mkdirSync('a/b', { recursive: true });
    fs.writeFileSync('a/c', 'text');
    fs.symlinkSync('c', 'a/d');
    fs.renameSync('a', 'e');
    for (const entry of fs.readdirSync('e', { withFileTypes: true })) log(entry.name, entry.isFile());
    log(fs.statSync('e/d').size, fs.rmSync('e', { recursive: true }), fs.existsSync('e'));
  },
  async fileTimes() {
    fs.writeFileSync('a', '');
    const changes = [
      () => fs.linkSync('a', 'b'),
      () => fs.unlinkSync('b'),
      () => fs.chmodSync('a', 0o600),
      () => fs.appendFileSync('a', 'x'),
      () => fs.truncateSync('a'),
      () => fs.utimesSync('a', 1, 2),
    ];
    for (const change of changes) {
      const before = fs.statSync('a');
      await timers.setTimeout(50);
      change();
      log(['mtimeMs', 'ctimeMs'].map((name) => Math.sign(fs.statSync('a')[name] - before[name])));
    }
  },
  // The package signal-exit does this, and does nothing at all if the function is missing.
  wrappedExit() {
    const { reallyExit } = process;
    process.on('exit', log).reallyExit = (code) => {
      log('wrapped', code);
      reallyExit.call(process, 4);
    };
    process.exit(3);
  },
  typeBinding: () => log([[], Buffer.alloc(1)].map(process.binding('util').isTypedArray)),
  exitWithoutHandlers() {
    log('last');
    process.on('exit', log).reallyExit(5);
  },
  async fileStreams() {
    await pipeline(fs.createReadStream(__filename), zlib.createGzip(), fs.createWriteStream('a'));
    log(zlib.gunzipSync(fs.readFileSync('a')).length);
  },
  async fileSignals() {
    const aborted = { signal: AbortSignal.abort() };
    for (const write of [fs.promises.writeFile, promisify(fs.appendFile)])
      await write('a', 'x', aborted).catch(logCode);
    log(fs.existsSync('a'));
    const controller = new AbortController();
    const writing = fs.promises.writeFile('a', 'x', { signal: controller.signal });
    controller.abort();
    await writing.catch(logCode);
    await fs.promises.readFile('a', aborted).catch(logCode);
    log(fs.readFileSync('a', aborted));
  },
  async wholeFiles() {
    const file = await fs.promises.open('a', 'w');
    await Promise.all([file.writeFile(Buffer.alloc(600_000)), file.close()]);
    await fs.promises.writeFile('b', fs.createReadStream('a'));
    await fs.promises.appendFile('b', ['x', 'y']);
    log((await fs.promises.readFile('b')).length);
    await fs.promises.writeFile('b', 5).catch(logCode);
  },
  async folderTrees() {
    const recursive = { recursive: true };
    log(await fs.promises.mkdir('a/b', recursive), fs.mkdirSync('./a/c/d/', recursive));
    await fs.promises.rm('a').catch(logCode);
    await Promise.all([1, 2].map(() => fs.promises.mkdir('a/e/f', recursive)));
    await Promise.all([1, 2].map(() => fs.promises.rm('a', { ...recursive, force: true })));
    log(fs.existsSync('a'));
  },
  constructors() {
    const { AsyncLocalStorage } = require('node:async_hooks');
    for (const [value, Class] of [
      [new Date(), Date],
      [fs.statSync('.').mtime, Date],
      [new WeakRef({}), WeakRef],
      [new FinalizationRegistry(log), FinalizationRegistry],
      [new AsyncLocalStorage(), AsyncLocalStorage],
      [new net.Socket(), net.Socket],
      [fs.createReadStream(__filename), fs.ReadStream],
      [fs.createWriteStream('a'), fs.WriteStream],
      [fs.readdirSync(fs.mkdirSync('b') ?? '.', { withFileTypes: true })[0], fs.Dirent],
    ])
      log(value.constructor === Class, Class.name, Object.prototype.toString.call(value));
    log(new Date(0));
  },
  environmentHoldsText() {
    Object.assign(process.env, { A: 1, B: undefined });
    log([process.env.A, structuredClone(process.env).B]);
  },
  codeOfExitHandler() {
    process.on('exit', (code) => {
      log(code);
      process.exitCode = 6;
    });
  },
  timeZone() {
    process.env.TZ = 'America/New_York';
    const texts = ['2026-03-08T02:30', '2026-11-01T01:30', '2026-07-01', 'July 1 2026', '2026-07-01T00:00+02:00'];
    for (const date of [new Date(2026, 2, 7, 12), ...texts.map((text) => new Date(text))]) {
      log(date, `${date}`, date.getHours(), date.getTimezoneOffset(), date.toLocaleString('de'));
      log(date.setDate(date.getDate() + 1), Intl.DateTimeFormat('de').format(date));
    }
  },
  async subtleWithGivenKeys() {
    const { subtle } = crypto;
    const [data, iv] = [Buffer.alloc(32, 1), Buffer.alloc(12)];
    const secret = await subtle.importKey('raw', data, 'AES-GCM', false, ['encrypt', 'decrypt']);
    log(await subtle.encrypt({ name: 'AES-GCM', iv }, secret, data));
    await subtle.decrypt({ name: 'AES-GCM', iv }, secret, data).catch(({ name }) => log(name));
    for (const [namedCurve, id] of [['P-256', '06082a8648ce3d030107'], ['P-384', '06052b81040022'], ['P-521', '06052b81040023']]) {
      const der = Buffer.from([0x30, 8 + id.length / 2, 2, 1, 1, 4, 1, 7, 0xa0, id.length / 2, ...Buffer.from(id, 'hex')]);
      const key = crypto.createPrivateKey({ key: der, format: 'der', type: 'sec1' });
      const how = { name: 'ECDSA', namedCurve, hash: 'SHA-384' };
      const own = await subtle.importKey('jwk', key.export({ format: 'jwk' }), how, false, ['sign']);
      const signature = Buffer.from(await subtle.sign(how, own, data));
      fs.writeFileSync('signature', signature);
      log(crypto.verify('sha384', data, { key, dsaEncoding: 'ieee-p1363' }, signature));
    }
  },
  broadcast() {
    const [one, other] = [new BroadcastChannel('a'), new BroadcastChannel('a')];
    other.onmessage = ({ data }) => log(data, one.close(), other.close());
    one.postMessage(new Map([[1, 2]]));
  },
  async blobStream() {
    for await (const chunk of new Blob(['ab']).stream()) log(chunk);
  },
  figures() {
    require('node:perf_hooks').monitorEventLoopDelay().enable();
    performance.mark('a', { startTime: 1 });
    log(performance.measure('b', { start: 'a', end: 3 }).duration, performance.eventLoopUtilization().utilization <= 1);
    log(require('node:v8').getHeapStatistics().heap_size_limit > 0, process.resourceUsage().maxRSS > 0);
  },
  eventsOfProcess() {
    process.removeAllListeners('warning');
    for (const name of ['warning', 'uncaughtExceptionMonitor', 'uncaughtException'])
      process.on(name, ({ message }) => log(name, message));
    process.emitWarning('a');
    setImmediate(() => JSON.parse(''));
  },
  async timeoutsOfServer() {
    const limits = { headersTimeout: 50, requestTimeout: 100, connectionsCheckingInterval: 20 };
    const address = await serve(http.createServer(limits, () => {}));
    for (const rest of ['', 'Content-Length: 1\r\n\r\n']) {
      const socket = net.connect(address).on('error', () => {});
      socket.write(`PUT / HTTP/1.1\r\nHost: a\r\n${rest}`);
      log(`${await once(socket, 'data')}`.slice(0, 12));
    }
  },
  addressesOfBothEnds: exiting(async () => {
    const server = net.createServer();
    const client = net.connect(await serve(server));
    const [[accepted]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
    log(accepted.remoteAddress, client.localAddress, accepted.remotePort === client.localPort);
  }),
  unixSocket() {
    const server = net.createServer((socket) => socket.end('a') && server.close()).listen('socket');
    traced(net.connect('socket')).on('close', () => log(fs.existsSync('socket')));
  },
  immediateWithoutReference: () => log(setImmediate(log, 'never').unref().hasRef()),
  slashAtTheEnd: () => attempt(() => fs.writeFileSync('a', ''), () => fs.writeFileSync('b/', ''), () => fs.renameSync('a', 'b/')),
  contextOfUncaught() {
    const storage = new (require('node:async_hooks').AsyncLocalStorage)();
    process.on('uncaughtException', ({ code }) => log(code ?? storage.getStore()));
    storage.run(2, setTimeout, () => JSON.parse(''));
    void Promise.reject('text');
    process.exitCode = 260;
  },
  missingModule: () => import(`./${process.argv[2]}.mjs`).catch(logCode),
  esModules: async () => log((await import('./cycle-a.mjs')).default),
};

if (require.main === module) void module.exports[process.argv[2]]();
