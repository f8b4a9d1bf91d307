// `node random.mjs 'KIND COUNT'`: one random program for each seed. Its output does not depend on the speed of the machine.
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import net from 'node:net';
import { setImmediate as turn, setTimeout as sleep } from 'node:timers/promises';
import { drawFileCall, listAll } from './random-files.mjs';

const { log } = console;
let state = 0;

function pick(options) {
  state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
  return options[(state >>> 16) % options.length];
}

/** On the loopback, Linux has delivered a packet when its system call returns. */
async function settle() {
  await sleep(2);
  for (let count = 0; count < 8; count++) await turn();
}

const programs = {
  async files() {
    const root = mkdtempSync('files');
    for (let step = 0; step < 50; step++) log(await drawFileCall(pick)(root));
    log(listAll(root));
  },

  async sockets() {
    const options = () => ({ allowHalfOpen: pick([false, true]), noDelay: true });
    const server = net.createServer({ ...options(), pauseOnConnect: pick([false, true]) });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const client = net.connect({ ...options(), host: '127.0.0.1', port: server.address().port });
    const [[accepted]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
    const ends = [client, accepted].map((socket, number) => ({ socket, number, seen: [] }));
    for (const { socket, seen } of ends)
      for (const name of ['data', 'end', 'error', 'close']) socket.on(name, (value) => seen.push(`${name} ${value?.code ?? value}`));
    for (let step = 0; step < 7; step++) {
      const { socket, number, seen } = pick(ends);
      const name = pick(['write', 'write', 'write', 'write', 'pause', 'resume', 'resume', 'end', 'destroy', 'resetAndDestroy']);
      if (name !== 'write') socket[name]();
      else for (const text of pick([['a'], ['b', 'c']])) socket.write(text, (error) => seen.push(`wrote ${error?.code}`));
      await settle();
      log(number, name, ...ends.map((one) => `| ${one.socket.readyState} ${one.socket.bytesRead} ${one.seen.splice(0)}`));
    }
    for (const { socket } of ends) socket.destroy();
    server.close();
  },

  /** All timeouts of a program have one length, and none races with an immediate. */
  async timers() {
    const [start, clear] = pick([[setTimeout, clearTimeout], [setImmediate, clearImmediate]]);
    const handles = [];
    let [left, calls] = [40, 0];
    const plan = (label, isInTimer) => {
      const callback = function () {
        log(label, calls++);
        for (const child of 'ab') if (left-- > 0) plan(label + child, this?.refresh !== undefined);
      };
      pick([
        () => handles.push(start(callback)),
        () => handles.push(start(callback)),
        () => process.nextTick(callback),
        () => queueMicrotask(callback),
        () => clear(pick(handles)),
        // In a tick, Node may have chosen its next timer already.
        () => isInTimer && pick(handles).refresh(),
        () => log(pick(handles)?.hasRef()),
      ])();
    };
    for (const label of 'abcd') plan(label);
    for (let before = -1; before < calls; await new Promise((done) => start(() => start(done)))) before = calls;
  },
};

process.umask(0o22);
const [kind, count] = process.argv[2].split(' ');
for (let seed = 1; seed <= count; seed++) {
  log('seed', seed);
  state = Math.imul(seed, 0x9e3779b9);
  await programs[kind]();
}
