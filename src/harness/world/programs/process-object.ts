/** What a guest learns about itself and its machine: `process`, `console`, `performance` and `node:os`. */
import { Console } from 'node:console';
import { constants } from 'node:os';
import { performance } from 'node:perf_hooks';
import real from 'node:process';
import { Readable, Writable } from 'node:stream';
import { types } from 'node:util';
import { HOME } from './file-calls.ts';
import { ENDED, guest, perGuest, refuse } from './guest.ts';
import type { AnyFunction } from './patches.ts';
import { refusal, refusing } from './refusals.ts';

/** On every host, because the simulated disk needs the flushes of directories that programs leave out on Windows. */
const PLATFORM = 'linux';
const MEMORY = { rss: 5e7, heapTotal: 2e7, heapUsed: 1e7, external: 0, arrayBuffers: 0 };
const REFUSED = ['abort', 'chdir', 'dlopen', 'loadEnvFile', 'resourceUsage', 'setgid', 'setuid'];

function output(fd: number): Writable {
  const stream = new Writable({
    write(chunk: Buffer, _, done): void {
      guest().write(chunk.toString());
      done();
    },
  });
  return Object.assign(stream, { fd });
}

const uptimeNs = (): number => Math.round(guest().uptimeMs() * 1e6);

function hrtime([seconds, nanoseconds] = [0, 0]): [number, number] {
  const ns = uptimeNs() - seconds * 1e9 - nanoseconds;
  return [Math.floor(ns / 1e9), ns % 1e9];
}

/** Calls the running guest's handlers of a signal. Without one the guest ends. */
export function raise(signal: NodeJS.Signals): void {
  const number = constants.signals[signal];
  if (signal !== 'SIGKILL' && guest().events.emit(signal, signal, number)) return;
  guest().events.removeAllListeners('exit');
  guest().exit({ code: 128 + number, reason: `it got ${signal}`, isCrash: false });
}

/** `process.env` turns every value into a string. */
export const environment = perGuest((owner): object => {
  const variables = new Proxy(
    {},
    { set: (target, name, value) => Reflect.set(target, name, `${value}`) },
  );
  for (const [name, value] of Object.entries(owner.options.environment))
    if (value !== undefined) Reflect.set(variables, name, value);
  return variables;
});

export const processObject = perGuest((owner) => {
  const { version, versions, release, features, config, arch, execPath } = real;
  const runs = (id: number): boolean => owner.options.processes().some((one) => one.pid === id);
  let pid = owner.random.int(100, 30_000);
  while (runs(pid)) pid++;
  owner.pid = pid;
  const refused = Object.fromEntries(REFUSED.map((name) => [name, refusal(`process.${name}`)]));
  return Object.assign(owner.events, refused as object, {
    ...{ version, versions, release, features, config, arch, execPath, pid },
    platform: PLATFORM,
    [Symbol.toStringTag]: 'process',
    title: 'node',
    ppid: 1,
    argv: [execPath, ...owner.options.argv],
    argv0: 'node',
    execArgv: [],
    env: environment(),
    stdin: Readable.from([]),
    stdout: output(1),
    stderr: output(2),
    cwd: () => HOME,
    umask: () => 0o22,
    getuid: () => 0,
    getgid: () => 0,
    hrtime: Object.assign(hrtime, { bigint: () => BigInt(uptimeNs()) }),
    uptime: () => uptimeNs() / 1e9,
    memoryUsage: Object.assign(() => ({ ...MEMORY }), { rss: () => MEMORY.rss }),
    cpuUsage: () => ({ user: 0, system: 0 }),
    nextTick: (action: AnyFunction, ...args: unknown[]) => real.nextTick(action, ...args),
    emitWarning: (warning: unknown) => owner.write(`Warning: ${warning}\n`),
    kill(target: number | string, signal: NodeJS.Signals | 0 = 'SIGTERM'): true {
      if (!runs(Number(target))) throw Object.assign(new Error('kill ESRCH'), { code: 'ESRCH' });
      if (signal === 0) return true;
      if (Number(target) !== pid) refuse('a signal to another process');
      if (owner.events.listenerCount(signal) > 0) owner.post(() => raise(signal));
      else if (/^SIG(TERM|INT|HUP|KILL|QUIT)$/.test(signal)) raise(signal);
      else refuse(`the signal ${signal}`);
      return true;
    },
    // The packages of lodash take their type checks from it.
    binding: (name: string) =>
      name === 'util' ? { ...types } : refuse(`process.binding('${name}')`),
    exit(code = owner.events.exitCode ?? 0): void {
      owner.events.exitCode = code;
      owner.emitExit(Number(code));
      // Packages such as signal-exit wrap it.
      Reflect.get(owner.events, 'reallyExit').call(owner.events, owner.events.exitCode);
    },
    reallyExit(code = 0): never {
      owner.events.removeAllListeners('exit');
      owner.exit({ code: Number(code), reason: `it called process.exit(${code})`, isCrash: false });
      throw ENDED;
    },
  });
});

export const consoleObject = perGuest((owner): object => {
  const { stdout, stderr } = processObject();
  const own = new Console({ stdout, stderr, colorMode: false, ignoreErrors: false });
  const starts = new Map<string, number>();
  const time = (label = 'default'): void => void starts.set(label, owner.uptimeMs());
  const timeLog = (label = 'default', ...data: unknown[]): void =>
    own.log(`${label}: ${(owner.uptimeMs() - (starts.get(label) ?? 0)).toFixed(3)}ms`, ...data);
  return Object.assign(own, { Console, time, timeLog, timeEnd: timeLog });
});

export const performanceObject = perGuest((owner): object => ({
  ...refusing('performance', performance, 0),
  now: () => owner.uptimeMs(),
  timeOrigin: owner.dateMs() - owner.uptimeMs(),
  // `fetch` reports to it, and no observer can exist.
  markResourceTiming(): void {},
}));

export const os: object = {
  hostname: () => guest().options.hostname,
  tmpdir: () => `${HOME}/tmp`,
  homedir: () => HOME,
  userInfo: () => ({ uid: 0, gid: 0, username: 'root', homedir: HOME, shell: null }),
  platform: () => PLATFORM,
  arch: () => real.arch,
  type: () => 'Linux',
  release: () => '6.1.0',
  endianness: () => 'LE',
  uptime: () => guest().site.queue.nowUs / 1e6,
  loadavg: () => [0, 0, 0],
  totalmem: () => 2 ** 32,
  freemem: () => 2 ** 31,
  availableParallelism: () => 1,
  cpus: () => [
    { model: 'simulated', speed: 0, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } },
  ],
  networkInterfaces: () => ({
    eth0: [
      {
        address: guest().options.machine.address,
        family: 'IPv4',
        mac: '02:00:00:00:00:01',
        internal: false,
      },
    ],
  }),
};
