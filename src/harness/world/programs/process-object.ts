/** What a guest learns about itself: `process` and `console`. */

import { Console } from 'node:console';
import { EventEmitter } from 'node:events';
import { type PathLike, readFileSync, realpathSync, statSync } from 'node:fs';
import { constants } from 'node:os';
import real from 'node:process';
import { Readable, Writable } from 'node:stream';
import { parseEnv, types } from 'node:util';
import { SINK, type Sink } from '../../../assertions/sink.ts';
import { settings } from './file-paths.ts';
import { ENDED, guest, perGuest, refuse } from './guest.ts';
import { PLATFORM, processFigures } from './machine-figures.ts';
import type { AnyFunction } from './patches.ts';
import { refusal, refusing, watching } from './refusals.ts';
import { fileError } from './system-error.ts';
import { setTimeZone } from './time-zone.ts';

const { emitWarning } = real;
/** The harness may have these only because of the way in which it was started. */
const OF_PARENT = ['send', 'disconnect'];

/** Each function of the real object is refused, unless the guest gets one of its own. */
const refused: object = Object.fromEntries(
  Object.entries(Object.getOwnPropertyDescriptors(real))
    .filter(
      ([name, { value }]) =>
        typeof value === 'function' &&
        !(name in EventEmitter.prototype) &&
        !OF_PARENT.includes(name),
    )
    .map(([name]) => [name, refusal(`process.${name}`)]),
);

function chdir(path: string): void {
  const target = realpathSync.native(path);
  if (!statSync(target).isDirectory()) throw fileError('chdir', 'ENOTDIR', settings().cwd, path);
  settings().cwd = target;
}

function umask(next?: number | string): number {
  const before = settings().umask;
  settings().umask =
    (typeof next === 'string' ? Number.parseInt(next, 8) : (next ?? before)) & 0o777;
  return before;
}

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
  const given = Object.entries(owner.options.environment).filter(
    ([, value]) => value !== undefined,
  );
  return new Proxy(Object.fromEntries(given.map(([name, value]) => [name, `${value}`])), {
    set(target, name, value): boolean {
      if (name === 'TZ') setTimeZone(`${value}`);
      return Reflect.set(target, name, `${value}`);
    },
    deleteProperty(target, name): boolean {
      if (name === 'TZ') setTimeZone('');
      return Reflect.deleteProperty(target, name);
    },
  });
});

/** As in Node.js, a variable that is already set keeps its value. */
function loadEnvFile(path?: PathLike): void {
  const variables = environment() as NodeJS.ProcessEnv;
  for (const [name, value] of Object.entries(parseEnv(readFileSync(path ?? '.env', 'utf8'))))
    variables[name] ??= value;
}

export const processObject = perGuest((owner) => {
  const { version, versions, release, features, config, arch, execPath } = real;
  const runs = (id: number): boolean => owner.options.processes().some((one) => one.pid === id);
  let pid = owner.random.int(100, 30_000);
  while (runs(pid)) pid++;
  owner.pid = pid;
  owner.events.on('warning', (warning) => owner.write(`(node:${pid}) ${warning}\n`));
  const own = watching({
    ...processFigures,
    ...{ version, versions, release, config, arch, execPath, pid },
    features: { ...features, typescript: 'transform' },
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
    cwd: () => settings().cwd,
    chdir,
    loadEnvFile,
    umask,
    exitCode: owner.events.exitCode,
    domain: null,
    debugPort: 9229,
    moduleLoadList: [],
    allowedNodeEnvironmentFlags: real.allowedNodeEnvironmentFlags,
    report: refusing('process.report', real.report),
    ...('finalization' in real && {
      finalization: refusing('process.finalization', real.finalization as object),
    }),
    sourceMapsEnabled: false,
    setSourceMapsEnabled(): void {},
    hasUncaughtExceptionCaptureCallback: () => false,
    hrtime: Object.assign(hrtime, { bigint: () => BigInt(uptimeNs()) }),
    uptime: () => uptimeNs() / 1e9,
    nextTick: (action: AnyFunction, ...args: unknown[]) => real.nextTick(action, ...args),
    emitWarning,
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
  // An assertion is no system call, so that adding one changes no trace.
  const sink: Sink = {
    seen: new Set(),
    write: (line) => owner.isDead || owner.options.print(line),
  };
  Object.defineProperty(owner.events, SINK, { value: sink });
  return Object.assign(owner.events, refused, own);
});

export const consoleObject = perGuest((owner): object => {
  const { stdout, stderr } = processObject();
  const own = new Console({ stdout, stderr, colorMode: false, ignoreErrors: false });
  const starts = new Map<string, number>();
  const time = (label = 'default'): void => void starts.set(label, owner.uptimeMs());
  const timeLog = (label = 'default', ...data: unknown[]): void =>
    own.log(`${label}: ${(owner.uptimeMs() - (starts.get(label) ?? 0)).toFixed(3)}ms`, ...data);
  // These act only in an inspector.
  for (const name of ['profile', 'profileEnd', 'timeStamp']) Reflect.set(own, name, () => {});
  const forTools = {
    context: () => own,
    createTask: () => ({ run: (work: () => unknown) => work() }),
  };
  return Object.assign(own, forTools, watching({ Console, time, timeLog, timeEnd: timeLog }));
});
