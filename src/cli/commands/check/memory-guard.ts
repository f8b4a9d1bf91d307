/**
 * Runs `check` in a child process. Node.js aborts when its heap is full, and a program cannot catch that. So the parent
 * reports it as the verdict `unknown`.
 */
import { type IOType, spawn } from 'node:child_process';
import { existsSync, statSync } from 'node:fs';
import { constants } from 'node:os';
import { getHeapStatistics } from 'node:v8';

const IS_GUARDED = 'UMPIRE_IS_GUARDED';
/** The exit code of `unknown`. This process imports none of the program, so that it stays small. */
const UNKNOWN = 2;
const OUT_OF_MEMORY =
  /out of memory|Fatal JavaScript invalid|bad_alloc|allocation failed|(Map|Set) maximum size exceeded|Invalid string length/i;

/** No checker needs so much heap for a byte of its history, compressed or not. The tables of a search have their own limit. */
const HEAP_PER_BYTE = 10_000;

export function needsGuard(argv: readonly string[]): boolean {
  return argv[0] === 'check' && process.env[IS_GUARDED] === undefined && !isSmallHistory(argv);
}

/** For a small history, a second process would take longer than the check. */
function isSmallHistory(argv: readonly string[]): boolean {
  if (!argv.includes('--model') || argv.includes('-')) return false;
  const limit = getHeapStatistics().heap_size_limit / HEAP_PER_BYTE;
  const files = argv.filter((word) => existsSync(word)).map((path) => statSync(path));
  return files.every((file) => file.isFile() && file.size < limit);
}

/** Runs this process's command line again, and returns the exit code. */
export async function runGuarded(argv: readonly string[]): Promise<number> {
  const child = spawn(process.execPath, [...process.execArgv, process.argv[1] as string, ...argv], {
    env: { ...process.env, [IS_GUARDED]: '1' },
    stdio: streamsFor(argv),
  });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.on(signal, () => child.kill(signal));
  let errors = '';
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    errors += text;
  });
  const [code, signal] = await new Promise<[number | null, NodeJS.Signals | null]>(
    (ended, failed) => {
      child.on('error', failed).on('close', (...ending) => ended(ending));
    },
  );
  const hasVerdict = code !== null && code <= UNKNOWN + 1;
  if (signal !== 'SIGKILL' && (hasVerdict || !OUT_OF_MEMORY.test(errors))) {
    process.stderr.write(errors);
    return code ?? 128 + constants.signals[signal ?? 'SIGTERM'];
  }
  const why = reasonFor(signal, errors);
  const isJson = argv.includes('--json');
  if (!argv.includes('--quiet'))
    (isJson ? process.stderr : process.stdout).write(`unknown: ${why}\n`);
  if (isJson) process.stdout.write(`${JSON.stringify({ verdict: 'unknown', why })}\n`);
  return UNKNOWN;
}

function reasonFor(signal: NodeJS.Signals | null, errors: string): string {
  const shorter = 'a shorter history, or each key by itself.';
  if (signal === 'SIGKILL') {
    return `the check was killed, as the system does when it runs out of memory. Free some memory, or check ${shorter}`;
  }
  if (!errors.includes('heap out of memory'))
    return `the check ran out of memory. Check ${shorter}`;
  const megabytes = Math.round(getHeapStatistics().heap_size_limit / 2 ** 20);
  return (
    `the check ran out of memory: Node.js has a heap of ${megabytes} MB. ` +
    `Give it more with NODE_OPTIONS=--max-old-space-size=${4 * megabytes}, or check ${shorter}`
  );
}

/** A shell passes `<(command)` as an open file such as /dev/fd/63, which the child needs too. */
function streamsFor(argv: readonly string[]): (IOType | number)[] {
  const streams: (IOType | number)[] = ['inherit', 'inherit', 'pipe'];
  for (const word of argv) {
    const [path, file] = /\/(?:dev|proc\/self)\/fd\/(\d+)$/.exec(word) ?? [];
    if (path !== undefined && existsSync(path)) streams[Number(file)] ??= Number(file);
  }
  return Array.from(streams, (stream) => stream ?? 'ignore');
}
